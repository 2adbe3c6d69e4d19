import { extname } from "node:path";
import { shownPath } from "../../../transfer/manifest.ts";
import { mayBeSave, TABLE } from "../../../transfer/save-names.ts";

export const BYTECODE = /(?:^|\/)__pycache__\//;

/** One node's file or link at a path. */
export interface NodeVersion {
  readonly path: string;
  readonly changedAtMs: number;
  readonly part: {
    readonly job: number;
    readonly node: string;
    /** Both as in `JobInput`. */
    readonly writtenFrom?: number;
    readonly sidecar?: { readonly main: number; readonly name: string };
  };
}

/** No try on another node would end otherwise. */
export class ConflictingInputs extends Error {
  override readonly name = "ConflictingInputs";
}

/**
 * The nodes of a gang had a folder each, so none has overwritten another. Versions from before the start do not count, and a
 * sidecar's comes from another setup, so it is the last choice. Logs all arrive, under their nodes' names.
 *
 * @param keepsAll different versions are no conflict, and keep their path
 */
export async function chooseAmongNodes<Version extends NodeVersion>(
  path: string,
  versions: readonly Version[],
  isEqual: (one: Version, other: Version) => Promise<boolean>,
  keepsAll = false,
): Promise<readonly Version[]> {
  const written = versions.filter(({ changedAtMs, part }) => changedAtMs >= (part.writtenFrom ?? -Infinity));
  const preferred = versions.filter((one) => one.part.sidecar === undefined || written.includes(one));
  const newest = (preferred.length > 0 ? preferred : versions).reduce((best, one) =>
    one.changedAtMs > best.changedAtMs ? one : best,
  );
  for (const other of written) {
    if (other === newest || BYTECODE.test(path) || (await isEqual(newest, other))) continue;
    if (keepsAll) return written;
    if (!mayBeSave(path) && !TABLE.test(path))
      return written.map((one) =>
        one === newest ? one : { ...one, path: withLabel(path, nameWriter(one.part)) },
      );
    const job = other.part.sidecar?.main ?? other.part.job;
    throw new ConflictingInputs(
      `${nameWriter(newest.part)} and ${nameWriter(other.part)} wrote different versions of ${shownPath(path)} in job ${job}, and one folder cannot hold both. Give each node's files their own names, or fetch them all: gpumesh job files get ${job}`,
    );
  }
  return [newest];
}

/** As a download numbers the files of a map: `scores.000500.csv`. */
export function withLabel(path: string, label: string): string {
  const extension = extname(path);
  return `${path.slice(0, path.length - extension.length)}.${label}${extension}`;
}

function nameWriter({ node, sidecar }: NodeVersion["part"]): string {
  return sidecar === undefined ? node : `${node}+${sidecar.name}`;
}
