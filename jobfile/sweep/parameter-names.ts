/** As `--param` reads it: `${lr}` belongs to the shell. */
export const BRACES = /(?<!\$)\{([\w.-]+)\}/g;

/** The name of a typed parameter in the sweep file, and after `PARAM_`. */
export function nameInFile(name: string): string {
  return name.toUpperCase().replaceAll(/[-.]/g, "_");
}
