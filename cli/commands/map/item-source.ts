import { relative, resolve } from "node:path";
import { dataVariable } from "../../../model/data/data-set.ts";
import { ITEMS_MAX } from "../../../model/job/items.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { parsePattern, type Pattern } from "./pattern.ts";

/** The files that `--over` names. */
export interface FileSource {
  readonly kind: "folder" | "data set" | "volume";
  readonly name: string;
  readonly over: string;
  readonly pattern: Pattern;
  /** As in the job's `items`. */
  readonly prefix: string;
}

/** Takes `PATTERN` for the folder, or `NAME:PATTERN` for one of these volumes or else a data set. */
export function parseOver(over: string, folder: string, volumes: readonly string[]): FileSource {
  const [, name, inside = ""] = /^(\w[\w.-]*):(?!\/\/)(.*)$/s.exec(over) ?? [];
  if (name !== undefined) {
    const named = { name, over, pattern: parsePattern(inside || "**") };
    return volumes.includes(name)
      ? { kind: "volume", ...named, prefix: `$GPUMESH_JOB_MOUNT_ROOT/${name}/` }
      : { kind: "data set", ...named, prefix: `$${dataVariable(name)}/` };
  }
  const below = relative(folder, resolve(folder, over));
  if (over.includes("://") || `${below}/`.startsWith("../"))
    throw refusal(
      over,
      `is outside ${folder}. For a bucket or a folder on the nodes, use --volume in=URL --over 'in:*.jpg'. For a data set, use --over 'NAME:*.jpg'`,
    );
  return { kind: "folder", name: folder, over, pattern: parsePattern(below), prefix: "" };
}

/** The paths that match, sorted. Throws if there are none, or too many. */
export async function selectFiles(
  { kind, name, over, pattern }: FileSource,
  paths: Iterable<string> | AsyncIterable<string>,
): Promise<readonly string[]> {
  const files: string[] = [];
  let other: string | undefined;
  for await (const path of paths) {
    if (!pattern.matches(path)) other ??= path;
    else if (path.includes("\uFFFD"))
      throw refusal(over, `matches ${path}, whose name is not valid UTF-8: rename the file`);
    else if (files.push(path) > ITEMS_MAX)
      throw refusal(over, `matches more than ${ITEMS_MAX} files: give a narrower pattern`);
  }
  if (files.length > 0) return files.toSorted();
  const example = other === undefined ? "" : `, which has files such as ${other}`;
  throw refusal(
    over,
    `matches no file in the ${kind} ${name}${example}; FOLDER/** matches all files below a folder`,
  );
}

function refusal(over: string, why: string): CliError {
  return new CliError(`--over ${JSON.stringify(over)} ${why}`, EXIT.usage);
}
