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
  const { splitLocalWorkdir } = await import("../../../jobfile/local-workdir.ts");
  const read = readDocument(text);
  const local = read.kind === "document" ? splitLocalWorkdir(read.value) : null;
  if (local === null) return { text };
  return { ...local, workdir: local.workdir.replace(/^~(?=\/|$)/, () => environment["HOME"] ?? "~") };
}

/** The options with the file's folder, unless they name one. */
export function withLocalFolder<Flags extends object>(flags: Flags, { workdir }: FileWithFolder): Flags {
  return workdir === undefined ? flags : { workdir, ...flags };
}
