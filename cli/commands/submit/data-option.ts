import { basename, isAbsolute, normalize } from "node:path";
import { isObject } from "../../../jobfile/merge-patch.ts";
import { dataVariable, isNamed } from "../../../model/data/data-set.ts";
import { isInProject, trimPath, type ProjectData } from "../../../model/data/project-data.ts";
import type { JobData } from "../../../model/job/job.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { parseHubAddress } from "../../../model/data/hub.ts";
import { defined } from "../../../model/defined.ts";

/** No name of a data set starts with a dot, or has a slash. */
const FOLDER = /^(?:\.|[^:]*\/)/;
/** No path of a data set starts with two slashes. */
const SOURCE = /^\w+:\/\//;
/** Leaves space for a number in a name. */
const NAME_LENGTH_MAX = 60;

/** The words of `--data` as the `data` of a job file. */
export function parseData(words: readonly string[] | undefined): readonly JobData[] | undefined {
  const entries = words?.map(parseWord);
  const variables = new Set(entries?.filter(isNamed).map(({ name }) => dataVariable(name)));
  return entries?.map((entry, index) => {
    if (isNamed(entry)) return entry;
    const plain = entry.name.replaceAll(/\W/g, "_").slice(-NAME_LENGTH_MAX);
    const unique = variables.has(dataVariable(plain)) ? `${plain}_${index}` : plain;
    variables.add(dataVariable(unique));
    return { ...entry, name: unique };
  });
}

function parseWord(word: string): JobData {
  if (SOURCE.test(word)) return parseSource(word);
  const [name = "", path] = word.split(/:(.*)/s);
  if (!FOLDER.test(word)) return defined({ name, path });
  const folder = checkInside(word);
  return { name: folder, path: folder, upload: true };
}

/** `SCHEME://SOURCE[:PATH][,OPTION=VALUE]...`. Its name is the last one in the source, unless an option gives another. */
function parseSource(word: string): JobData {
  const [place = "", ...options] = word.split(/,(?=[a-z]+=)/);
  const [, from = place, path] = /^(\w+:\/\/[^:]*):(.*)$/s.exec(place) ?? [];
  const unknown = options.find((option) => !/^(?:name|include|exclude)=/.test(option));
  if (unknown !== undefined)
    throw new CliError(
      `--data: unknown option ${unknown} in ${word}; give name=, include= or exclude=`,
      EXIT.usage,
    );
  const values = (name: string): readonly string[] | undefined => {
    const given = options.filter((option) => option.startsWith(`${name}=`));
    return given.length === 0 ? undefined : given.map((option) => option.slice(name.length + 1));
  };
  const name = values("name")?.at(-1) ?? basename(parseHubAddress(from)?.repo ?? from);
  return defined({ name, from, path, include: values("include"), exclude: values("exclude") });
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
