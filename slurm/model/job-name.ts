/** The name of the native job. Slurm allows any character in a name, and gpumesh only those of `NAME_PATTERN`. */
export function nativeName(name: string): string {
  return name.replaceAll(/^\.|[^-.\w]/gu, "_").slice(0, 64) || "sbatch";
}
