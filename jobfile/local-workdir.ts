import { isObject } from "./merge-patch.ts";
import { kindOfFile } from "./text/file-kind.ts";

/** The job of a job file or a sweep file, as it is written; null for any other document. */
export function findWrittenJob(document: unknown): Readonly<Record<string, unknown>> | null {
  if (!isObject(document)) return null;
  const kind = kindOfFile(document);
  const written = kind === "sweep" ? document["job"] : document;
  return kind !== "pool" && isObject(written) ? written : null;
}

/**
 * Takes a `workdir` that names a folder of the submitter's machine out of a job file or a sweep file.
 *
 * @returns the rest of the file as JSON, and the folder as it is written; null if the file names none
 */
export function splitLocalWorkdir(
  document: unknown,
): { readonly text: string; readonly workdir: string } | null {
  const written = findWrittenJob(document);
  const { workdir, ...job } = written ?? {};
  // The parser refuses a URL, and a second working directory.
  if (typeof workdir !== "string" || /^(?:[/$]|$|\w+:\/\/)/.test(workdir) || "workingDirectory" in job)
    return null;
  return { text: JSON.stringify(written === document ? job : { ...(document as object), job }), workdir };
}
