import type { Fault } from "../../model/fault.ts";
import { TOOLKIT_NAMES } from "../schema/toolkit-schema.ts";

/** The properties that only this kind of file has, and the command that takes the file. */
const KINDS = {
  sweep: { names: ["parameters", "job"], use: "for this file, use: gpumesh sweep create FILE" },
  pool: {
    names: ["setupTask", "healthChecks", "prolog", "epilog", "constrainGpus"],
    use: "for this file, use: gpumesh pool set POOL -f FILE",
  },
  job: {
    names: [...TOOLKIT_NAMES, "launch", "command", "properties"],
    use: "for this file, use: gpumesh job submit FILE",
  },
} as const;

type FileKind = keyof typeof KINDS;

/** The kind of the file; null if it has no property of any kind. */
export function kindOfFile(document: unknown): FileKind | null {
  const has = (name: string): boolean =>
    typeof document === "object" && document !== null && Object.hasOwn(document, name);
  return (["sweep", "pool", "job"] as const).find((kind) => KINDS[kind].names.some(has)) ?? null;
}

/** A fault if the document is a file of another kind; else null. */
export function faultOfKind(document: unknown, wanted: FileKind): Fault | null {
  const kind = kindOfFile(document);
  if (kind === null || kind === wanted) return null;
  return { path: "", found: `a ${kind} file`, allowed: `a ${wanted} file; ${KINDS[kind].use}` };
}
