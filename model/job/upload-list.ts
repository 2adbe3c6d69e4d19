/* The list of a job's uploaded files, which each node writes beside its copy of them. */

const RECORD = /^=(.*)\t(?:(\d+) (-?[\d.]+)|-> (.*))$/s;

/** Prints a record for each file and link of the working directory. The folder's mark holds those of the upload. */
export const LIST_UPLOADS = String.raw`find . -type f -printf '=%P\t%s %T@\0' -o -type l -printf '=%P\t-> %l\0'`;

/** Begins the name of the journal in a detached shell's working directory, which lists the later changes of `run --in`. */
export const JOURNAL_PREFIX = ".gpumesh-sent-";

export interface Upload {
  readonly size: number;
  readonly changedAtMs: number;
  /** The target of a link; empty for a file. */
  readonly link: string;
}

/** The list beside the copy in this folder: made when the copy was complete. Newer files were written by the job. */
export const unpackedMark = (folder: string): string => `${folder}.unpacked`;

/** The records of a list, by their paths. */
export function parseUploads(list: string): ReadonlyMap<string, Upload> {
  const uploads = new Map<string, Upload>();
  for (const record of list.split("\0")) {
    const [, path, size = 0, seconds = 0, link = ""] = RECORD.exec(record) ?? [];
    if (path) uploads.set(path, { size: Number(size), changedAtMs: Number(seconds) * 1_000, link });
  }
  return uploads;
}
