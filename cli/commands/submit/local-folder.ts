import { isObject } from "../../../jobfile/merge-patch.ts";
import type { Cli } from "../../cli.ts";

/** A job file or a sweep file, and the folder of this machine that it has named as its `workdir`. */
export interface FileWithFolder {
  /** Without that `workdir`, which only the caller can resolve. */
  readonly text: string;
  readonly workdir?: string;
}

/** Takes a relative `workdir` out of the file. It then counts as `--workdir` does. Any other file stays as it is. */
export async function splitLocalFolder(
  { environment }: Pick<Cli, "environment">,
  text: string,
): Promise<FileWithFolder> {
  if (!/\bworkdir["']?\s*:/.test(text)) return { text };
  const { readDocument } = await import("../../../jobfile/text/read-document.ts");
  const { kindOfFile } = await import("../../../jobfile/text/file-kind.ts");
  const read = readDocument(text);
  if (read.kind === "faults" || !isObject(read.value)) return { text };
  const kind = kindOfFile(read.value);
  const written = kind === "sweep" ? read.value["job"] : read.value;
  if (kind === "pool" || !isObject(written)) return { text };
  const { workdir, ...job } = written;
  // The parser refuses a URL, and a second working directory.
  if (typeof workdir !== "string" || /^(?:[/$]|$|\w+:\/\/)/.test(workdir) || "workingDirectory" in job)
    return { text };
  return {
    text: JSON.stringify(kind === "sweep" ? { ...read.value, job } : job),
    workdir: workdir.replace(/^~(?=\/|$)/, () => environment["HOME"] ?? "~"),
  };
}

/** The options with the file's folder, unless they name one. */
export function withLocalFolder<Flags extends object>(flags: Flags, { workdir }: FileWithFolder): Flags {
  return workdir === undefined ? flags : { workdir, ...flags };
}
