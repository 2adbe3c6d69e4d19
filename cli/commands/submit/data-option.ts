import { isAbsolute, normalize } from "node:path";
import { isObject } from "../../../jobfile/merge-patch.ts";
import { dataVariable } from "../../../model/data/data-set.ts";
import { isInProject, trimPath, type ProjectData } from "../../../model/data/project-data.ts";
import type { JobData } from "../../../model/job/job.ts";
import { CliError, EXIT } from "../../exit-code.ts";

/** No name of a data set starts with a dot, or has a slash. */
const FOLDER = /^(?:\.|[^:]*\/)/;
/** Leaves space for a number in a name. */
const NAME_LENGTH_MAX = 60;

/** The words of `--data` as the `data` of a job file. */
export function parseData(words: readonly string[] | undefined): readonly JobData[] | undefined {
  const variables = new Set(
    words?.filter((word) => !FOLDER.test(word)).map((word) => dataVariable(word.replace(/:.*/s, ""))),
  );
  return words?.map((word, index) => {
    const [name = "", path] = word.split(/:(.*)/s);
    if (!FOLDER.test(word)) return path === undefined ? { name } : { name, path };
    const folder = checkInside(word);
    const plain = folder.replaceAll(/\W/g, "_").slice(-NAME_LENGTH_MAX);
    const unique = variables.has(dataVariable(plain)) ? `${plain}_${index}` : plain;
    variables.add(dataVariable(unique));
    return { name: unique, path: folder, upload: true };
  });
}

/** The entries with a relative path. `--set` may have given any value, whose faults the mesh reports. */
export function findProjectData(data: unknown): readonly ProjectData[] {
  return [data]
    .flat()
    .filter((one): one is ProjectData => isObject(one) && typeof one["path"] === "string")
    .filter(isInProject)
    .map((one) => ({ ...one, path: checkInside(one.path) }));
}

function checkInside(word: string): string {
  const path = trimPath(normalize(word));
  if (!isAbsolute(path) && !/^\.\.?(?:\/|$)/.test(path)) return path;
  throw new CliError(
    `--data: ${word} is not a relative path below the working directory, such as ./images. For another folder, type gpumesh data put NAME FOLDER, then --data NAME:images`,
    EXIT.usage,
  );
}
