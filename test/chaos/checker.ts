import { KILL_MS, LEASE_MS } from "../../daemon/leader/timing.ts";
import type { Disturbance, Entry, History, MemorySample } from "./history.ts";
import { MEMORY_RUN_MINUTES_MIN } from "./options.ts";
import { SPOT_NODE_TIMEOUT_MS_DEFAULT } from "../../model/job/pause.ts";
import { excusedMs } from "../../state/pause.ts";

export type Rule = keyof typeof RULES;

export interface Violation {
  readonly rule: Rule;
  readonly text: string;
}

/** An attempt whose ranks ran, and which the mesh then requeued as interrupted. */
interface Interruption {
  readonly name: string;
  readonly reason: string;
  /** The disturbances that allow it. */
  readonly causes: readonly Disturbance[];
  /** When the last of its ranks started; Infinity if one never did. */
  readonly startedAt: number;
  /** A rank failed by itself, which counts as an interruption for a while after a node's return. */
  readonly hasFailed: boolean;
}

/** docs/internals/chaos.md states each rule, and the limits that it allows for. */
const RULES = {
  submits,
  gangs,
  attempts,
  gpus,
  survival,
  waits,
  explanations,
  outcomes,
  checkpoints,
  results,
  logs,
  accounts,
  memory,
  errors: ({ errors }: History) => errors,
  leftovers: ({ leftovers }: History) => leftovers,
};

const LEASE_SECONDS = LEASE_MS / 1_000;
const KILL_SECONDS = KILL_MS / 1_000;
/** A node is back in the mesh this long after its fault, at the latest. */
const RETURN_SECONDS = 5;
/** A shorter life of a daemon is mostly warm-up. */
const MEMORY_LIFE_SECONDS_MIN = 600;
const MEMORY_GROWTH_MAX = 1.15;
/** A daemon's first large transfer, such as the archive for a new machine, takes buffers that later ones use again. */
const MEMORY_STEP = { seconds: 30, growthMin: 1.1 };

export function check(history: History): readonly Violation[] {
  return (Object.keys(RULES) as Rule[]).flatMap((rule) =>
    Array.from(new Set(RULES[rule](history)), (text) => ({ rule, text })),
  );
}

export function* findInterruptions({
  journal,
  jobs,
  disturbances,
  witnesses,
}: History): Iterable<Interruption> {
  for (const [name, entries] of groupAttempts(journal)) {
    const [{ job, attempt, size }] = entries;
    const account = jobs.find(({ id }) => id === job)?.attempts.find(({ number }) => number === attempt);
    if (account?.outcome !== "retried") continue;
    const ends = [...new Map(entries.map(({ rank, at }) => [rank, at])).values()];
    const hasFailed = entries.some(({ event }) => event === "fail");
    // A node can be lost between a rank's exit and its report, or while the others wait for a rank to start.
    const isOpenEnded = ends.length < size || hasFailed || entries.some(({ event }) => event === "done");
    const restart = journal.find((entry) => entry.job === job && entry.attempt > attempt)?.at ?? Infinity;
    const from = (ends.length < size ? entries[0].at : Math.min(...ends)) - 2 * LEASE_SECONDS;
    const to = isOpenEnded ? restart : Math.max(...ends) + LEASE_SECONDS;
    const until = (each: Disturbance): number =>
      each.to + (hasFailed ? excusedMs(1_000 * (each.to - each.from)) / 1_000 : 0);
    const near = disturbances.filter(
      (each) => each.effect !== "none" && each.from <= to && until(each) >= from,
    );
    const direct = near.filter(
      ({ effect, nodes }) => effect !== "silence" && nodes.some((node) => account.nodes.includes(node)),
    );
    const silent = witnesses.filter((witness) => near.some(({ nodes }) => nodes.includes(witness)));
    const hasNoMajority = 2 * silent.length >= witnesses.length;
    const starts = entries.filter(({ event }) => event === "start").map(({ at }) => at);
    const first = direct.length === 0 && hasNoMajority ? near : direct;
    // Paused ranks write nothing, so their node can die long after their last entry.
    const pausedUntil = Math.min(restart, Math.max(...first.map((each) => each.to)) + RETURN_SECONDS);
    const deathsInPause = disturbances
      .filter((each) => each.effect === "death" && each.from > to && each.from <= pausedUntil)
      .filter(({ nodes }) => nodes.some((node) => account.nodes.includes(node)));
    const causes = [...first, ...deathsInPause];
    yield {
      name,
      reason: account.reason,
      causes,
      startedAt: starts.length < size ? Infinity : Math.max(...starts),
      hasFailed,
    };
  }
}

/** The interrupted attempts whose nodes all came back while the leader should still have waited. */
export function findNeedlessRestarts(history: History): readonly Interruption[] {
  return [...findInterruptions(history)].filter(({ causes, startedAt, hasFailed }) => {
    if (hasFailed || causes.length === 0 || causes.some(({ effect }) => effect === "death")) return false;
    const lostAt = Math.min(...causes.map(({ from }) => from)) + LEASE_SECONDS;
    const backAt = Math.max(...causes.map(({ to }) => to)) + RETURN_SECONDS;
    return backAt < lostAt + Math.min(lostAt - startedAt, SPOT_NODE_TIMEOUT_MS_DEFAULT / 1_000);
  });
}

export function medianMebibytes(samples: readonly MemorySample[]): number {
  return samples.map(({ mebibytes }) => mebibytes).toSorted((a, b) => a - b)[samples.length >> 1] ?? 0;
}

function* submits({ submissions, jobs, journal }: History): Iterable<string> {
  if (submissions.length === 0) yield "no submit was acknowledged";
  for (const { id, name, jobs: wanted } of submissions) {
    const found = jobs.filter(({ submission }) => submission === id).length;
    if (found !== wanted)
      yield `${name} was acknowledged as ${id}, and has ${found} jobs instead of ${wanted}`;
  }
  const byId = Map.groupBy(submissions, ({ id }) => id);
  for (const [id, { length }] of byId) if (length > 1) yield `${length} submits got the number ${id}`;
  for (const { id, submission } of jobs) if (!byId.has(submission)) yield `no submit got job ${id}`;
  const known = new Set(jobs.map(({ id }) => id));
  for (const { job } of journal) if (!known.has(job)) yield `job ${job} ran, but the mesh does not know it`;
}

/** A gang with a missing rank waits until the mesh ends it, and `survival` and `outcomes` demand a cause for that. */
function* gangs({ journal, disturbances }: History): Iterable<string> {
  const started = new Map<string, readonly number[]>();
  for (const entry of dropStandstills(journal, disturbances)) {
    const name = nameAttempt(entry);
    const ranks = started.get(name) ?? [];
    if (entry.event === "prepared" && ranks.length > 0)
      yield `${name} started before ${entry.node} was prepared`;
    if (entry.event !== "start") continue;
    if (ranks.includes(entry.rank)) yield `rank ${entry.rank} of ${name} started twice`;
    started.set(name, [...ranks, entry.rank]);
  }
}

function* attempts({ journal, disturbances }: History): Iterable<string> {
  const newest = new Map<number, number>();
  for (const entry of dropStandstills(journal, disturbances)) {
    const other = newest.get(entry.job) ?? 0;
    if (entry.attempt < other)
      yield `${nameAttempt(entry)} ran on ${entry.node} after attempt ${other} began`;
    else newest.set(entry.job, entry.attempt);
  }
}

function* gpus({ journal }: History): Iterable<string> {
  for (const gpu of new Set(journal.flatMap((entry) => entry.gpus))) {
    const entries = journal.filter((entry) => entry.gpus.includes(gpu));
    const last = new Map(entries.map((entry) => [nameAttempt(entry), entry]));
    const users = new Map<string, number>();
    for (const entry of entries) {
      const name = nameAttempt(entry);
      users.set(name, entry.gpuFraction);
      if ([...users.values()].reduce((sum, fraction) => sum + fraction) > 1)
        yield `${[...users.keys()].join(" and ")} used ${gpu} at the same time`;
      if (last.get(name) === entry) users.delete(name);
    }
  }
}

function* survival(history: History): Iterable<string> {
  for (const { name, reason, causes } of findInterruptions(history))
    if (causes.length === 0) yield `${name} was interrupted on healthy nodes: ${reason}`;
}

function waits(history: History): Iterable<string> {
  return findNeedlessRestarts(history).map(
    ({ name, reason }) => `${name} restarted, although its nodes came back in time: ${reason}`,
  );
}

function* explanations(history: History): Iterable<string> {
  for (const { subject, reason } of history.explanations)
    if (reason === "") yield `${subject} without a reason`;
  for (const job of history.jobs)
    for (const { number, outcome, reason } of job.attempts)
      if (reason === "" && !["", "succeeded"].includes(outcome))
        yield `attempt ${job.id}.${number} was ${outcome} without a reason`;
}

function* outcomes({ submissions, jobs, journal }: History): Iterable<string> {
  const ran = groupAttempts(journal);
  for (const { id, submission, state, exitCode, reason, attempts } of jobs) {
    const asked = submissions.find((each) => each.id === submission);
    if (asked === undefined || (asked.isCancelled && state === "cancelled")) continue;
    if (state !== (asked.exitCode === 0 ? "succeeded" : "failed") || exitCode !== asked.exitCode)
      yield `job ${id} (${asked.name}) is ${state} with exit code ${exitCode}: ${reason}`;
    const entries = ran.get(nameAttempt({ job: id, attempt: attempts.at(-1)?.number ?? 0 }));
    const done = entries?.filter(({ event }) => event === "done").length ?? 0;
    if (state === "succeeded" && done !== entries?.[0].size)
      yield `job ${id} (${asked.name}) succeeded, but only ${done} of its ranks finished`;
  }
}

function* checkpoints({ journal, replicated }: History): Iterable<string> {
  const saves = new Set<string>();
  const resumedFrom = new Map<string, number>();
  for (const entry of journal) {
    const { event, job, attempt, step } = entry;
    if (event === "save") saves.add(`${job} ${step}`);
    if (event !== "start") continue;
    const name = nameAttempt(entry);
    if (step > 0 && !saves.has(`${job} ${step}`))
      yield `${name} resumed from step ${step}, which it never saved`;
    if (step === 0 && attempt > (replicated[job] ?? Infinity))
      yield `${name} began from scratch, although a checkpoint was replicated`;
    if ((resumedFrom.get(name) ?? step) !== step) yield `the ranks of ${name} resumed from different steps`;
    resumedFrom.set(name, step);
  }
}

function* results(history: History): Iterable<string> {
  for (const { name, text } of history.results)
    if (text !== `${name}\n`) yield `the result of ${name} reads ${JSON.stringify(text)}`;
}

function* logs({ logs: followed, journal, disturbances }: History): Iterable<string> {
  for (const { job, pieces } of followed) {
    // A follower begins with the attempt that is the newest at that time.
    const entries = journal.filter((entry) => entry.job === job);
    const first = pieces[0]?.attempt ?? entries.at(-1)?.attempt ?? 0;
    for (const start of entries.filter(({ event, attempt }) => event === "start" && attempt >= first)) {
      const isOwn = ({ attempt, rank }: Pick<Entry, "attempt" | "rank">): boolean =>
        attempt === start.attempt && rank === start.rank;
      const texts = pieces.filter(isOwn).map(({ text }) => text);
      const steps = texts.join("").split("\n").slice(0, -1).map(Number);
      const printed = entries.filter((entry) => isOwn(entry) && entry.event === "step").length;
      const mayBeLost = disturbances.some(({ effect, to }) => effect !== "none" && to >= start.at);
      const whose = `the follower of rank ${start.rank} of ${nameAttempt(start)}`;
      if (steps.some((step, index) => step !== start.step + index + 1))
        yield `${whose} got ${steps.join(" ")}`;
      else if (steps.length < printed && !(mayBeLost && texts.includes(null)))
        yield `${whose} got ${steps.length} of ${printed} lines`;
    }
  }
}

function* accounts({ submissions, jobs, journal }: History): Iterable<string> {
  const users = new Map(
    jobs.map((job) => [job.id, submissions.find(({ id }) => id === job.submission)?.user]),
  );
  const uids = new Map<string, number>();
  for (const { job, uid } of journal) {
    const user = users.get(job);
    if (user === undefined) continue;
    if (uid === 0) yield `a job of ${user} ran as root`;
    for (const [other, otherUid] of uids)
      if ((other === user) !== (otherUid === uid))
        yield `${other} had uid ${otherUid}, and ${user} had ${uid}`;
    if (!uids.has(user)) uids.set(user, uid);
  }
}

function* memory({ memory: samples, minutes }: History): Iterable<string> {
  const lives = [...Map.groupBy(samples, ({ node, pid }) => `daemon ${pid} of ${node}`)].filter(
    ([, life]) => (life.at(-1)?.at ?? 0) - (life[0]?.at ?? 0) >= MEMORY_LIFE_SECONDS_MIN,
  );
  if (lives.length === 0 && minutes >= MEMORY_RUN_MINUTES_MIN)
    yield "no daemon lived long enough to show a leak";
  for (const [name, life] of lives) {
    const third = Math.floor(life.length / 3);
    const [before, after] = [medianMebibytes(life.slice(third, -third)), medianMebibytes(life.slice(-third))];
    const betweenMedians = life.slice(
      Math.floor(life.length / 2) - 1,
      life.length - Math.floor(third / 2) + 1,
    );
    const step = largestStepMebibytes(betweenMedians);
    if (after - step > before * MEMORY_GROWTH_MAX) yield `${name} grew from ${before} MiB to ${after} MiB`;
  }
}

function largestStepMebibytes(samples: readonly MemorySample[]): number {
  const steps = samples.map((from) => {
    const to = samples.findLast(({ at }) => at <= from.at + MEMORY_STEP.seconds) ?? from;
    return to.mebibytes > from.mebibytes * MEMORY_STEP.growthMin ? to.mebibytes - from.mebibytes : 0;
  });
  return Math.max(...steps);
}

/** "After a whole machine stood still, ranks may run until their shims have looked": docs/internals/fencing.md. */
function dropStandstills(journal: readonly Entry[], disturbances: readonly Disturbance[]): readonly Entry[] {
  const standstills = disturbances.filter(({ effect }) => effect === "standstill");
  // A rank reads the clock before it writes, so its line can have a time from just before the standstill.
  return journal.filter(
    ({ node, at }) =>
      !standstills.some(
        ({ nodes, from, to }) => nodes.includes(node) && at >= from - 1 && at <= to + KILL_SECONDS,
      ),
  );
}

/** The lines of the ranks, by the name of their attempt. */
function groupAttempts(journal: readonly Entry[]): ReadonlyMap<string, readonly [Entry, ...Entry[]]> {
  const ofRanks = journal.filter(({ event }) => event !== "prepared");
  return Map.groupBy(ofRanks, nameAttempt) as Map<string, [Entry, ...Entry[]]>;
}

function nameAttempt({ job, attempt }: Pick<Entry, "job" | "attempt">): string {
  return `attempt ${job}.${attempt}`;
}
