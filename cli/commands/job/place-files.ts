import { join, resolve, sep } from "node:path";
import { arrangeResults, type Arrangement } from "../../../transfer/arrange-results.ts";
import { defined } from "../../../model/defined.ts";
import type { JobFile } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import type { ComponentFile } from "./component-files.ts";

export interface PlacedFile {
  readonly file: JobFile;
  /** The task, trial or sidecar that wrote it. */
  readonly jobId?: number;
  /** Absolute path on this machine. */
  readonly path: string;
}

/** As `arrangeResults`, below the folder. */
export function placeFiles(
  files: readonly ComponentFile[],
  folder: string,
  how: Arrangement,
): readonly PlacedFile[] {
  return arrangeResults(files, how).map(({ file, path }) => ({
    file,
    path: pathBelow(folder, path),
    ...defined({ jobId: file.jobId }),
  }));
}

/** The absolute path for a name that a node chose. */
export function pathBelow(folder: string, name: string): string {
  const root = resolve(folder);
  const path = join(root, name);
  if (!path.startsWith(join(root, sep))) throw new CliError(`${name} is not a valid file name`, EXIT.failed);
  return path;
}

export function describe({ node, path, sidecar }: Pick<ComponentFile, "node" | "path" | "sidecar">): string {
  const file = sidecar === undefined ? path : `${path} of ${sidecar}`;
  return node === "" ? file : `${file} on ${node}`;
}
