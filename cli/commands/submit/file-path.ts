import { resolve } from "node:path";
import { DOLLAR } from "../../../model/text/template.ts";

const REFERENCE = `\${${DOLLAR.name}}`;

/**
 * The absolute path of a folder of this machine, as a job file needs it. Variables that the user typed stay variables.
 */
export function filePath(typed: string, here: string): string {
  const path = resolve(here, typed);
  const own = !typed.includes("$") ? path : `${path}/`.startsWith(`${here}/`) ? here : "";
  return own.replaceAll(/\$(?=[{\w])/g, () => REFERENCE) + path.slice(own.length);
}

/** The variables that a path from `filePath` needs. */
export function variablesOf(path = ""): readonly (typeof DOLLAR)[] {
  return path.includes(REFERENCE) ? [DOLLAR] : [];
}

/** A path from `filePath`, for users to read. */
export function shownPath(path: string): string {
  return path.replaceAll(REFERENCE, () => DOLLAR.value);
}
