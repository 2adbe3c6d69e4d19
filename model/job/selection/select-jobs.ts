import type { ArrayMember } from "../job.ts";
import { matchNames, parseJobWord, type JobWord } from "./job-word.ts";
import {
  ENDED,
  findSelectionFault,
  PURPOSES,
  UNENDED,
  type Purpose,
  type Selected,
  type SelectedJobs,
  type Selection,
} from "./selection.ts";
import { keepJobsOfUser, resolveUser } from "./whose-jobs.ts";

interface Named {
  readonly id: number;
  readonly name: string;
  readonly user: string;
}

/** A job, an array or a task. */
export interface ListedJob extends Named {
  readonly state: string;
  readonly member?: Readonly<Record<keyof ArrayMember, number>> | undefined;
  /** For a trial. */
  readonly sweep?: number | undefined;
  /** Only `JobSource.job` has to give them. */
  readonly components?: readonly { readonly name: string; readonly id: number }[];
}

export interface ListedSweep extends Named {
  readonly hasEnded: boolean;
}

/** All that the caller may see, the newest first. */
export interface JobSource {
  readonly caller: string;
  /** Jobs and arrays, without the tasks of arrays and without sidecars. With `upTo`, none has a higher number. */
  jobs(upTo?: number): AsyncIterable<ListedJob>;
  tasks(array: number): AsyncIterable<ListedJob>;
  sweeps(): AsyncIterable<ListedSweep>;
  /** The job of this number, if there is one. */
  job(id: number): AsyncIterable<ListedJob>;
}

/** A computation that says what to read. `runScans` in runtime/scans.ts drives it. */
type Scans<Result> = Generator<
  { readonly items: AsyncIterable<unknown>; visit(item: unknown): boolean | void },
  Result,
  void
>;

export class SelectionError extends Error {
  readonly code: "INVALID_ARGUMENT" | "NOT_FOUND";

  constructor(code: SelectionError["code"], message: string) {
    super(message);
    this.code = code;
  }
}

/** So many fit into one reply. */
export const SELECTED_MAX = 100_000;

/** Turns words and filters into jobs, arrays and sweeps, each once. Throws a SelectionError if a word names none. */
export function* selectJobs(source: JobSource, selection: Selection): Scans<SelectedJobs> {
  const fault = findSelectionFault(selection);
  if (fault !== null) throw new SelectionError("INVALID_ARGUMENT", fault);
  const { words = [], states = [], user } = selection;
  const purpose: Purpose = PURPOSES[selection.purpose ?? "read"];
  const usual = (words.length === 0 && purpose.statesOfUser) || purpose.states;
  const filter = {
    purpose,
    user,
    states: states.length > 0 ? states.filter((one) => purpose.states.includes(one)) : usual,
  };
  if (words.length === 0) {
    const found = yield* selectByFilter(source, filter, { user: resolveUser(source.caller, user) });
    if (found.jobs.length > 0 || user !== undefined) return limited(found);
    // The jobs of all users give the note on whose are left alone.
    return yield* selectByFilter(source, filter, {});
  }
  const [jobs, notes] = [new Map<number, Selected>(), new Set<string>()];
  for (const text of new Set(words)) {
    const found = yield* selectByWord(source, filter, text);
    for (const job of found.jobs) jobs.set(job.id, job);
    for (const note of found.notes) notes.add(note);
  }
  return limited({ jobs: [...jobs.values()], notes: [...notes] });
}

interface Filter {
  readonly purpose: Purpose;
  readonly user: string | undefined;
  readonly states: readonly string[];
}

function* selectByWord(source: JobSource, filter: Filter, text: string): Scans<SelectedJobs> {
  const word = parseJobWord(text);
  const one = (id: number): SelectedJobs => ({ jobs: [{ id, label: text, isSweep: false }], notes: [] });
  switch (word.kind) {
    case "fault":
      throw new SelectionError("INVALID_ARGUMENT", word.message);
    case "number": {
      const isSweep = (yield* filterAll(source.sweeps(), ({ id }) => id === word.id)).length > 0;
      return { jobs: [{ id: word.id, label: text, isSweep }], notes: [] };
    }
    case "task":
      // If the array has no such task, the number belongs to another job.
      if ((yield* filterAll(source.job(word.id), ({ member }) => member?.array === word.array)).length > 0)
        return one(word.id);
      throw new SelectionError(
        "NOT_FOUND",
        `there is no job ${text}; to see the tasks of the array: gpumesh job show ${word.array}`,
      );
    case "name":
      return yield* selectByName(source, filter.purpose, text);
    case "component":
      return yield* selectComponent(source, filter, word);
    case "tasks":
    case "range":
    case "pattern": {
      const found = yield* selectSeveral(source, filter, word, text);
      if (found.jobs.length > 0) return found;
      throw new SelectionError("NOT_FOUND", [describeNone(filter, word, text), ...found.notes].join(". "));
    }
  }
}

function* selectComponent(
  source: JobSource,
  filter: Filter,
  word: Extract<JobWord, { readonly kind: "component" }>,
): Scans<SelectedJobs> {
  const whole = yield* selectByWord(source, filter, word.job);
  const id = whole.jobs[0]?.id ?? 0;
  const [job] = yield* filterAll(source.job(id), () => true);
  const components = job?.components ?? [];
  const found = components.find(({ name }) => name === word.name);
  if (found === undefined) {
    const known = components.map(({ name }) => `${word.job}+${name}`).join(", ");
    const why = known ? `no component ${word.name}; give one of ${known}` : `no components; give ${word.job}`;
    const isKnown = job !== undefined || whole.jobs[0]?.isSweep === true;
    throw new SelectionError("NOT_FOUND", isKnown ? `job ${id} has ${why}` : `there is no job ${id}`);
  }
  if (filter.purpose.component === "job") return whole;
  return { ...whole, jobs: [{ id: found.id, label: `${id}+${found.name}`, isSweep: false }] };
}

type Several = Extract<JobWord, { readonly kind: "tasks" | "range" | "pattern" }>;

function* selectSeveral(source: JobSource, filter: Filter, word: Several, text: string): Scans<SelectedJobs> {
  if (word.kind === "pattern") {
    const matches = matchNames([text]);
    // The name of each trial begins with that of its sweep and `_`.
    const takesSweep = ({ name }: Named) => matches(name) || (text.endsWith("*") && matches(`${name}_`));
    const user = resolveUser(source.caller, filter.user);
    return yield* selectByFilter(source, filter, { user, takesJob: ({ name }) => matches(name), takesSweep });
  }
  const { first, last } = word;
  const isWithin = (number = -1): boolean => number >= first && number <= last;
  if (word.kind === "range") {
    const takes = ({ id }: Named): boolean => isWithin(id);
    const user = filter.user ?? (filter.purpose.isOwn ? undefined : "all");
    const beyond = filter.purpose.staysInRange ? yield* findSweepsBeyond(source, last) : new Set<number>();
    const { jobs, notes } = yield* selectByFilter(
      source,
      { ...filter, user },
      { from: first, upTo: last, takesJob: takes, takesSweep: (one) => takes(one) && !beyond.has(one.id) },
    );
    const left = [...beyond]
      .filter(isWithin)
      .map(
        (id) =>
          `sweep ${id} has trials outside ${text}, which stay; to remove all of it: gpumesh job remove ${id}`,
      );
    return { jobs, notes: [...notes, ...left] };
  }
  const isTaken = ({ member, state }: ListedJob) => isWithin(member?.index) && filter.states.includes(state);
  return { jobs: (yield* filterAll(source.tasks(word.array), isTaken)).map(toSelected), notes: [] };
}

/** The sweeps with a trial whose number is higher than this. */
function* findSweepsBeyond(source: JobSource, last: number): Scans<ReadonlySet<number>> {
  const sweeps = new Set<number>();
  yield* scan(source.jobs(), ({ id, sweep }) => {
    if (id > last && sweep !== undefined) sweeps.add(sweep);
    return id <= last;
  });
  return sweeps;
}

interface Scope {
  readonly user?: string | undefined;
  readonly from?: number;
  readonly upTo?: number;
  readonly takesJob?: (job: Named) => boolean;
  readonly takesSweep?: (sweep: Named) => boolean;
}

/** A sweep takes the place of its trials if the filter takes all of them, whichever state they get into. */
function* selectByFilter(
  source: JobSource,
  { purpose, states, user }: Filter,
  { user: owner, from = 0, upTo, takesJob = () => true, takesSweep = () => true }: Scope,
): Scans<SelectedJobs> {
  const isOfUser = (one: Named): boolean => one.user === (owner ?? one.user);
  const [sweeps, partial] = [new Map<number, ListedSweep>(), new Set<number>()];
  if (purpose.takesSweeps)
    yield* scan(source.sweeps(), (sweep) => {
      const isCovered = (sweep.hasEnded ? ENDED : UNENDED).every((state) => states.includes(state));
      if (isCovered && isOfUser(sweep) && takesSweep(sweep)) sweeps.set(sweep.id, sweep);
      else if (!sweep.hasEnded) partial.add(sweep.id);
    });
  const jobs: ListedJob[] = [];
  yield* scan(source.jobs(upTo), (job) => {
    if (isOfUser(job) && states.includes(job.state) && !sweeps.has(job.sweep ?? 0) && takesJob(job))
      jobs.push(job);
    return job.id < from;
  });
  const found = [...jobs, ...sweeps.values()].toSorted((a, b) => b.id - a.id);
  const { kept, notes } = keepJobsOfUser(source.caller, found, user);
  const goingOn = partial.intersection(new Set(kept.map((one) => ("sweep" in one ? one.sweep : undefined))));
  return { jobs: kept.map(toSelected), notes: [...notes, ...[...goingOn].map(describePartialSweep)] };
}

/** For a selection that has only some trials of a sweep that has not ended. */
export function describePartialSweep(id: number): string {
  return `this takes only some trials of sweep ${id}, which may start more; for all of it: gpumesh sweep wait ${id}, or gpumesh sweep stop ${id}`;
}

function* selectByName(source: JobSource, purpose: Purpose, name: string): Scans<SelectedJobs> {
  const unended = purpose.name === "newest job" ? [] : yield* findUnended(source, purpose, name);
  const only = purpose.name === "only unended" ? unended : [];
  if (only.length > 1)
    throw new SelectionError(
      "INVALID_ARGUMENT",
      `${only.length} of your jobs named ${name} have not ended: ${listNamesakes(only)}. Give job numbers instead of the name`,
    );
  const meant = toSelected(only[0] ?? (yield* findNewest(source, purpose, name)));
  const older = unended.filter(({ id }) => id !== meant.id);
  const choice = `${name} means ${meant.isSweep ? "sweep" : "job"} ${meant.id}, your newest of that name`;
  const note = `${choice}. It leaves out older ones that have not ended: ${listNamesakes(older)}; to include them, give their numbers too`;
  return { jobs: [meant], notes: older.length > 0 ? [note] : [] };
}

/** The caller's jobs and sweeps of this name that have not ended. */
function* findUnended(source: JobSource, purpose: Purpose, name: string): Scans<(ListedJob | ListedSweep)[]> {
  const isMeant = (one: Named): boolean => one.name === name && one.user === source.caller;
  const sweeps = purpose.takesSweeps
    ? yield* filterAll(source.sweeps(), (one) => isMeant(one) && !one.hasEnded)
    : [];
  const isUnended = (job: ListedJob) => isMeant(job) && UNENDED.some((state) => state === job.state);
  const jobs = yield* filterAll(source.jobs(), isUnended);
  return [...sweeps, ...jobs];
}

function* findNewest(source: JobSource, purpose: Purpose, name: string): Scans<ListedJob | ListedSweep> {
  const isMeant = (one: Named): boolean => one.name === name && one.user === source.caller;
  const prefersJob = purpose.name === "newest job" || !purpose.takesSweeps;
  const sweeps = prefersJob ? [] : yield* filterAll(source.sweeps(), isMeant);
  const namesakes: ListedJob[] = [];
  yield* scan(source.jobs(), (job) => {
    if (job.id < (sweeps[0]?.id ?? 0)) return true;
    if (job.name === name) namesakes.push(job);
    return isMeant(job);
  });
  const own =
    namesakes.find(isMeant) ?? (prefersJob ? yield* filterAll(source.sweeps(), isMeant) : sweeps)[0];
  if (own !== undefined) return own;
  const [ofOthers] = namesakes;
  const next = ofOthers
    ? `job ${ofOthers.id} of ${ofOthers.user} has that name`
    : yield* describeNewest(source);
  throw new SelectionError("NOT_FOUND", `you have no job named ${name}; ${next}`);
}

function* describeNewest(source: JobSource): Scans<string> {
  let text = "to list jobs: gpumesh ps";
  yield* scan(source.jobs(), ({ id, name, user }) => {
    if (user === source.caller) text = `your newest is ${id} (${name}). To list jobs: gpumesh ps`;
    return user === source.caller;
  });
  return text;
}

const NAMESAKES_SHOWN_MAX = 20;

function listNamesakes(all: readonly (ListedJob | ListedSweep)[]): string {
  const shown = all
    .slice(0, NAMESAKES_SHOWN_MAX)
    .map((one) => `${one.id} (${"state" in one ? one.state : "a sweep"})`);
  return `${shown.join(", ")}${all.length > shown.length ? ", ..." : ""}`;
}

function describeNone({ purpose, user, states }: Filter, { kind }: Several, text: string): string {
  const isOwn = user === undefined && (kind === "pattern" || (kind === "range" && purpose.isOwn));
  const none = `${isOwn ? "you have" : "there is"} no job${kind === "pattern" ? " named" : ""} ${text}`;
  if (states === UNENDED) return `${none} that has not ended`;
  if (states === ENDED) return `${none} that has ended`;
  return states === purpose.states ? none : `${none} in these states`;
}

function toSelected(one: ListedJob | ListedSweep): Selected {
  const member = "member" in one ? one.member : undefined;
  return {
    id: one.id,
    label: member ? `${member.array}_${member.index}` : `${one.id}`,
    isSweep: "hasEnded" in one,
  };
}

function limited(selected: SelectedJobs): SelectedJobs {
  if (selected.jobs.length <= SELECTED_MAX) return selected;
  const cure = `select at most ${SELECTED_MAX} at a time, for example by a range of numbers`;
  throw new SelectionError("INVALID_ARGUMENT", `too many jobs (${selected.jobs.length}): ${cure}`);
}

/** Has the driver pass each item to `visit`, until that returns true. */
function* scan<Item>(items: AsyncIterable<Item>, visit: (item: Item) => boolean | void): Scans<void> {
  yield { items, visit };
}

function* filterAll<Item>(items: AsyncIterable<Item>, test: (item: Item) => boolean): Scans<Item[]> {
  const found: Item[] = [];
  yield* scan(items, (item) => void (test(item) && found.push(item)));
  return found;
}
