import { NAME_PATTERN } from "../../../../model/text/resource-name.ts";
import type { Job, JobList, JobsOptions, Mesh, Sweep } from "../../../client/client.ts";
import { matchUser } from "../../../client/user-filter.ts";
import { jobNumber } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { parsePattern } from "../../map/pattern.ts";

/** What a word of the command line means. A word of digits, `-` and `_` alone is always made of numbers. */
type JobWord =
  | { readonly kind: "number"; readonly id: number; readonly member: string | null }
  /** Jobs by their numbers, or tasks of an array by their indexes. */
  | { readonly kind: "range"; readonly array: number | null; readonly first: number; readonly last: number }
  | { readonly kind: "name" }
  | { readonly kind: "pattern" };

/** Whether the text is a name with `*` or `?` in it. */
export function isNamePattern(text: string): boolean {
  return /^[-\w]*[*?][-\w*?]*$/.test(text);
}

/** A test for names, from names and patterns. */
export function matchNames(words: readonly string[]): (name: string) => boolean {
  const patterns = words.filter(isNamePattern).map(parsePattern);
  return (name) => words.includes(name) || patterns.some(({ matches }) => matches(name));
}

/** Throws a usage error for a word that can name no job. */
export function jobWord(text: string): JobWord {
  if (/[^-\d_]/.test(text)) {
    if (NAME_PATTERN.test(text)) return { kind: "name" };
    if (isNamePattern(text)) return { kind: "pattern" };
    const wanted = "give its number, e.g. 12, or its name";
    throw new CliError(`${JSON.stringify(text)} is not a job: ${wanted}`, EXIT.usage);
  }
  const [, array, first, last] = /^(?:(\d{1,15})_)?(\d{1,15})-(\d{1,15})$/.exec(text) ?? [];
  if (last === undefined)
    return { kind: "number", id: jobNumber(text), member: text.includes("_") ? text : null };
  if (Number(first) > Number(last)) throw new CliError(`${text}: give the lower number first`, EXIT.usage);
  return {
    kind: "range",
    array: array === undefined ? null : jobNumber(array),
    first: Number(first),
    last: Number(last),
  };
}

/** Throws a usage error unless the word can name one job. */
export function checkOneJob(text = ""): void {
  const { kind } = jobWord(text);
  if (kind === "range" || kind === "pattern")
    throw new CliError(`${text} names several jobs, but this command takes one: give one number`, EXIT.usage);
}

/** The number of the job that a word names: `12`, `12_7`, or the name of the caller's newest job of that name. */
export async function jobNamed(mesh: Mesh, text = ""): Promise<number> {
  checkOneJob(text);
  const word = jobWord(text);
  if (word.kind !== "number") return (await newestNamed(mesh, text)).id;
  if (word.member !== null) await checkMember(mesh, word.id, word.member);
  return word.id;
}

/** Throws if array 12 has no task 7, because the number would belong to another job. */
async function checkMember(mesh: Mesh, id: number, text: string): Promise<void> {
  const [array, index] = text.split("_").map(Number);
  const { member } = await mesh.job(id);
  if (member?.arrayId === array && member?.index === index) return;
  throw new CliError(
    `there is no job ${text}; to see the tasks of the array: gpumesh job show ${array}`,
    EXIT.failed,
  );
}

/** The caller's newest job of that name, or else their newest sweep. */
export async function newestNamed(mesh: Mesh, name: string): Promise<Job | Sweep> {
  let ofOthers: Job | undefined;
  for await (const { jobs } of mesh.jobPages()) {
    const named = jobs.filter((job) => job.name === name);
    const own = named.find(({ submittedBy }) => submittedBy === mesh.user);
    if (own !== undefined) return own;
    ofOthers ??= named[0];
  }
  const sweep = (await mesh.sweeps()).sweeps.find(
    (one) => one.name === name && one.submittedBy === mesh.user,
  );
  if (sweep !== undefined) return sweep;
  const theirs =
    ofOthers === undefined ? "" : `; job ${ofOthers.id} of ${ofOthers.submittedBy} has that name`;
  throw new CliError(`you have no job named ${name}${theirs}`, EXIT.failed);
}

/** The jobs of a range, the newest first. */
export async function jobsInRange(
  mesh: Mesh,
  { array, first, last }: Extract<JobWord, { readonly kind: "range" }>,
): Promise<readonly Job[]> {
  if (array !== null) {
    const { jobs } = await mesh.jobs({ array });
    return jobs.filter(({ member }) => member !== null && member.index >= first && member.index <= last);
  }
  const { jobs } = await mesh.jobs({ upTo: last, limit: last - first + 1 });
  return jobs.filter(({ id }) => id >= first);
}

/**
 * The jobs of a user, the newest first; `user` is as for `matchUser`. `more` only says whether older ones follow, because
 * nobody counts them.
 */
export async function jobsOfUser(
  mesh: Mesh,
  user: string | undefined,
  { limit = Infinity, ...options }: JobsOptions = {},
): Promise<JobList> {
  const isChosen = matchUser(mesh.user, user);
  const jobs: Job[] = [];
  for await (const page of mesh.jobPages(options)) {
    jobs.push(...page.jobs.filter(({ submittedBy }) => isChosen(submittedBy)));
    if (jobs.length > limit) break;
  }
  return { jobs: jobs.slice(0, limit), more: jobs.length > limit ? 1 : 0 };
}

/** The number of the caller's newest job or sweep of this name. */
export async function findJobOrSweep(mesh: Mesh, name: string): Promise<number> {
  const isMeant = (one: Pick<Job, "name" | "submittedBy">): boolean =>
    one.name === name && one.submittedBy === mesh.user;
  const sweep = (await mesh.sweeps()).sweeps.find(isMeant);
  if (sweep === undefined) return (await newestNamed(mesh, name)).id;
  for await (const { jobs } of mesh.jobPages())
    for (const job of jobs) {
      if (job.id < sweep.id) return sweep.id;
      if (isMeant(job) && !job.trial) return job.id;
    }
  return sweep.id;
}
