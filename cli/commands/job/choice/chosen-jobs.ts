import { Option, type Command } from "commander";
import type { Job, Mesh } from "../../../client/client.ts";
import { matchUser } from "../../../client/user-filter.ts";
import { note, present, print, withMesh, type Cli, type GlobalOptions } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { jsonDocument } from "../../../output/json.ts";
import { jobName } from "../describe-job.ts";
import { jobTable } from "../job-table.ts";
import { jobNamed, jobsInRange, jobsOfUser, jobWord, matchNames } from "./job-words.ts";
import { keepJobsOfUser } from "./whose-jobs.ts";

export const UNENDED = ["queued", "starting", "running", "terminating"] as const;
export const STATES = [...UNENDED, "succeeded", "failed", "cancelled"] as const;

export interface ChoiceFlags {
  readonly state?: readonly string[];
  readonly user?: string;
}

/** Lets a command take one job or several. */
export function addChoice(command: Command): Command {
  return command
    .argument(
      "[jobs...]",
      "numbers such as 12, 12_7 or 20-25, the name of your newest job of that name, or a pattern such as 'exp-*'",
    )
    .addOption(
      new Option("--state <states...>", "instead of numbers: your jobs in these states").choices(STATES),
    )
    .option("--user <name>", "the jobs of this user, me or all; also with a range or a pattern");
}

/** What a command has to say about one job. */
export interface Answer {
  readonly document: object;
  readonly text: (width: number) => string;
  readonly exitCode?: number;
}

interface Work {
  /** It changes jobs. So it leaves out those that have ended, a range means the caller's own, and a name must leave no choice. */
  readonly changes?: true;
  /** It still takes the ended jobs that a range or `--state` names. */
  readonly alsoEnded?: true;
  /** @param name how the user called the job */
  readonly ask: (mesh: Mesh, id: number, name: string) => Promise<Answer>;
}

/** How many jobs are asked about at the same time. */
const AT_ONCE_MAX = 32;

/**
 * Does a command's work for each job that the user chose, and prints the answers in order. As JSON, one job gives its
 * own document, and several give a list of them. A refusal for one of several does not stop the others.
 */
export async function answerForJobs(
  cli: Cli,
  options: GlobalOptions & ChoiceFlags,
  words: readonly string[],
  { ask, ...work }: Work,
): Promise<number> {
  checkChoice(words, options);
  return withMesh(cli, options, async (mesh) => {
    const names = await chosenJobs(cli, mesh, words, options, work);
    const ids = [...names.keys()];
    const nameOf = (id: number): string => names.get(id) ?? `${id}`;
    const [word = "", ...others] = words;
    const [only] = ids;
    const kind = word === "" || others.length > 0 ? "several" : jobWord(word).kind;
    if (only !== undefined && (kind === "number" || kind === "name")) {
      const { document, text, exitCode = EXIT.ok } = await ask(mesh, only, nameOf(only));
      await present(cli, options, document, text);
      return exitCode;
    }
    if (ids.length === 0) note(cli, "there is no such job");
    const documents: object[] = [];
    let exitCode: number = EXIT.ok;
    for (let at = 0; at < ids.length; at += AT_ONCE_MAX) {
      const asked = ids.slice(at, at + AT_ONCE_MAX).map(async (id) => ({
        id,
        answer: await ask(mesh, id, nameOf(id)).catch((error: unknown) => ({ error })),
      }));
      for (const one of asked) {
        const { id, answer } = await one;
        if ("error" in answer) note(cli, `job ${nameOf(id)}: ${refusalIn(answer.error)}`);
        else if (options.output === "json") documents.push({ jobId: id, ...answer.document });
        else await present(cli, options, null, (width) => apart(answer.text(width), id === ids[0]));
        exitCode ||= "error" in answer ? EXIT.failed : (answer.exitCode ?? EXIT.ok);
      }
    }
    if (options.output === "json") await print(cli, jsonDocument({ jobs: documents }));
    return exitCode;
  });
}

/** The mesh's message, if it refused one job. Throws every other error, because it concerns all jobs. */
function refusalIn(error: unknown): string {
  if (error instanceof Error && error.name === "ApiError") return error.message;
  throw error;
}

/** An empty line separates texts that have more than one line. */
function apart(text: string, isFirst: boolean): string {
  return isFirst || text.indexOf("\n") === text.length - 1 ? text : `\n${text}`;
}

function checkChoice(words: readonly string[], { state, user }: ChoiceFlags): void {
  const isFilter = words.map(jobWord).every(isFilterWord);
  if (words.length === 0 && state === undefined && user === undefined)
    throw new CliError(
      "which job? Give its number or name, several such as 20-25, or --state queued",
      EXIT.usage,
    );
  if (words.length > 0 && (state !== undefined || (user !== undefined && !isFilter)))
    throw new CliError(
      `cannot combine job ${words.join(" ")} with --state or --user: give either jobs or filters`,
      EXIT.usage,
    );
}

/** A range of tasks names its array, so it is no filter. */
function isFilterWord(word: ReturnType<typeof jobWord>): boolean {
  return word.kind === "pattern" || (word.kind === "range" && word.array === null);
}

/** The numbers of the jobs, each with what the user calls it: `12`, or `12_7`. */
async function chosenJobs(
  cli: Cli,
  mesh: Mesh,
  words: readonly string[],
  { state, user }: ChoiceFlags,
  { changes, alsoEnded }: Omit<Work, "ask">,
): Promise<ReadonlyMap<number, string>> {
  const skipsEnded = changes && !alsoEnded;
  const isMeant = (job: Job): boolean => !skipsEnded || isUnended(job);
  if (words.length === 0) {
    const { jobs } = await jobsOfUser(mesh, user, { states: state ?? (changes ? UNENDED : []) });
    return new Map(jobs.filter(isMeant).map((job) => [job.id, jobName(job)]));
  }
  const names = new Map<number, string>();
  for (const text of words) {
    const word = jobWord(text);
    if (word.kind === "range" || word.kind === "pattern") {
      const isRange = word.kind === "range";
      const all = await (isRange
        ? jobsInRange(mesh, word)
        : jobsMatching(mesh, text, user, skipsEnded ? UNENDED : []));
      // A sweep would start new trials in place of the changed ones.
      const sweeps = skipsEnded && !isRange ? await sweepsMatching(mesh, text, user) : [];
      const found = all
        .filter((job) => isMeant(job) && !sweeps.includes(job.trial?.sweepId ?? 0))
        .map((job) => ({ ...job, user: job.submittedBy }));
      const whose = user ?? (changes && isFilterWord(word) ? undefined : "all");
      const jobs = keepJobsOfUser(cli, mesh, found, whose);
      const isOwn = user === undefined && (!isRange || found.length > 0);
      const none = `${isOwn ? "you have" : "there is"} no job${isRange ? "" : " named"}`;
      if (jobs.length + sweeps.length === 0)
        throw new CliError(`${none} ${text}${skipsEnded ? " that has not ended" : ""}`, EXIT.failed);
      for (const job of jobs) names.set(job.id, jobName(job));
      for (const id of sweeps) names.set(id, `${id}`);
    } else {
      const only = changes && word.kind === "name" ? await onlyUnended(mesh, text) : null;
      const id = only ?? (await jobNamed(mesh, text));
      names.set(id, word.kind === "number" ? text : `${id}`);
    }
  }
  return names;
}

async function jobsMatching(
  mesh: Mesh,
  pattern: string,
  user: string | undefined,
  states: readonly string[],
): Promise<readonly Job[]> {
  const matches = matchNames([pattern]);
  return (await jobsOfUser(mesh, user, { states })).jobs.filter(({ name }) => matches(name));
}

/** The numbers of the user's sweeps that have not ended. */
async function sweepsMatching(
  mesh: Mesh,
  pattern: string,
  user: string | undefined,
): Promise<readonly number[]> {
  const [matches, isChosen] = [matchNames([pattern]), matchUser(mesh.user, user)];
  return (await mesh.sweeps()).sweeps
    .filter(({ name, submittedBy, ended }) => isChosen(submittedBy) && !ended && matches(name))
    .map(({ id }) => id);
}

const isUnended = ({ state }: Job): boolean => UNENDED.some((one) => one === state);

/** The caller's only job of that name that has not ended; null if there is none. Throws if there are several. */
async function onlyUnended(mesh: Mesh, name: string): Promise<number | null> {
  const { jobs } = await jobsOfUser(mesh, "me", { states: UNENDED });
  const named = jobs.filter((job) => job.name === name);
  if (named.length <= 1) return named[0]?.id ?? null;
  const all = named.map(({ id }) => id).join(" ");
  throw new CliError(
    `${named.length} of your jobs named ${name} have not ended:\n${jobTable(named, Date.now(), Infinity)}` +
      `Give job numbers instead of the name. To select all of these jobs: ${all}`,
    EXIT.usage,
  );
}
