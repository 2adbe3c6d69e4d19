import { describeGoodput, measureLostWork } from "../../../model/metrics/goodput.ts";
import type { Attempt, Job } from "../../client/client.ts";
import { bestSaveIntervalMs } from "../../../model/job/save-interval.ts";
import { facts, table } from "../../output/table.ts";
import { checkpointFacts } from "./describe-checkpoint.ts";
import { invocationFacts } from "./describe-invocation.ts";
import { describeCuts } from "./describe-network.ts";
import { describeGpus } from "../node/describe-node.ts";
import { instant, span } from "../../output/times.ts";
import { visible } from "../../output/visible.ts";
import { describeItems } from "../map/describe-items.ts";
import { requestFacts, startFacts } from "./describe-request.ts";
import { exportFacts } from "./export-status.ts";
import { listWarnings } from "./warnings.ts";
import { OPTIONAL_DIRECTORY } from "../../../model/job/describe-command.ts";
import { describeComponentState } from "../../../model/text/component-state.ts";

/** Describes a job for users. The first line has its state and the reason. */
export function describeJob(job: Job, failedMembers: readonly Job[] = [], width = Infinity): string {
  const { wait, array } = job;
  const summary = facts([
    ["name", job.name],
    ...factRows({ component: job.component ? `${job.component.name} of job ${job.component.mainId}` : "" }),
    ...factRows({ ...invocationFacts(job), ...(job.components.length > 0 && { command: "" }) }),
    ["priority", job.priority],
    ["pool", job.pool],
    ["nodes", String(job.nodeCount)],
    ...factRows(requestFacts(job)),
    ...factRows(startFacts(job)),
    ...(job.alternative === 0 ? [] : [["alternative", String(job.alternative)] as const]),
    ...(array === null ? [] : [["tasks", membersOf(array)] as const]),
    ...(array?.items ? [["progress", describeItems(array.items)] as const] : []),
    ...(job.trial === null ? [] : [["sweep", `${job.trial.sweepId}: ${parametersOf(job)}`] as const]),
    ...(job.secrets.length === 0 ? [] : [["secrets", describeSecrets(job.secrets)] as const]),
    ...(job.removedAtMs === 0
      ? []
      : [["removed", `${instant(job.removedAtMs)} by ${job.removedBy}, with its files`] as const]),
    ...factRows(checkpointFacts(job, Date.now())),
    ...factRows(exportFacts(job)),
    ...factRows({ lost: job.lostFiles ?? "", warning: listWarnings(job).join("\n") }),
    ...factRows({ goodput: job.goodput ? describeGoodput(job.goodput, span) : "" }),
    ...describeInterruptions(job),
    ["workspace", `${job.workspace}/${job.experiment}`],
    ["submitted", `${instant(job.submittedAtMs)} by ${job.submittedBy}`],
    ...(array === null
      ? ([
          ["started", instant(job.startedAtMs)],
          ["ended", instant(job.endedAtMs)],
        ] as const)
      : []),
    ...(array === null && (job.state === "succeeded" || job.state === "failed")
      ? [["exit code", String(job.exitCode)] as const]
      : []),
  ]);
  const parts = [`${describeEnd(job)}\n`, ...describeCuts(job), summary];
  if (job.components.length > 0) parts.push(describeComponents(job, width));
  if (wait !== null && wait.nodes.length > 0) parts.push(describeWait(wait, width));
  if (failedMembers.length > 0) {
    const rows = failedMembers.map((member) => [jobName(member), String(member.exitCode), member.reason]);
    parts.push(table(["FAILED", "EXIT CODE", "REASON"], rows, width));
  }
  if (array !== null) parts.push(`All tasks: gpumesh job list --array ${job.id}\n`);
  if (job.attempts.length > 0) parts.push(describeAttempts(job, width));
  return parts.join("\n");
}

function describeComponents({ components }: Job, width: number): string {
  const rows = components.map((one) => [
    one.label,
    one.pool,
    one.nodes.join(",") || String(one.nodeCount),
    String(one.gpus ?? "all"),
    describeComponentState(one),
    one.address,
    visible(one.command.replace(OPTIONAL_DIRECTORY, "").replace(/\n.*/s, " ...")),
  ]);
  return table(["COMPONENT", "POOL", "NODES", "GPUS", "STATE", "ADDRESS", "COMMAND"], rows, width);
}

const ATTEMPTS_SHOWN_MAX = 10;

function describeAttempts(job: Job, width: number): string {
  const shown = job.attempts.slice(-ATTEMPTS_SHOWN_MAX);
  const rows = shown.flatMap((attempt) => attemptRows(job, attempt));
  const [main] = job.components;
  const title = main === undefined ? "" : `Attempts of ${main.label}:\n`;
  const text = title + table(TITLES, rows, width) + shown.map(describeIdle).join("");
  if (shown.length === job.attempts.length) return text;
  return `${text}These are the newest ${shown.length} attempts. All of them: gpumesh job show ${jobName(job)} --output json\n`;
}

/** A line such as `Attempt 2 was idle for 14s: 9s fetching, 5s restoring.` Leaves out what took less than a second. */
function describeIdle({ number, idle }: Attempt): string {
  if (!idle) return "";
  const causes = Object.entries({
    fetching: idle.fetchMs,
    restoring: idle.restoreMs,
    preparing: idle.preparationMs,
    paused: idle.pausedMs,
    "copying at its end": idle.copyMs,
  }).filter(([, ms]) => ms >= 1_000);
  if (causes.length === 0) return "";
  const allMs = causes.reduce((sum, [, ms]) => sum + ms, 0);
  const list = causes.map(([cause, ms]) => `${span(ms)} ${cause}`).join(", ");
  return `Attempt ${number} was idle for ${span(allMs)}: ${list}.\n`;
}

/** A row for each line of each value that is not empty. */
function factRows(values: Readonly<Record<string, string>>): readonly (readonly [string, string])[] {
  return Object.entries(values).flatMap(([name, value]) =>
    (value.match(/.+/g) ?? []).map((line, nth) => [nth === 0 ? name : " ", line] as const),
  );
}

const MINUTE_MS = 60_000;

/** What preemptions, drains and lost nodes have cost the job, and how often it should save its work. */
function describeInterruptions(job: Job): readonly (readonly [string, string])[] {
  const { evictions, ranMs, poolEvictions, poolRanMs } = job;
  const lostMs = measureLostWork(job);
  if (evictions + poolEvictions === 0) return [];
  const lost = lostMs === 0 ? "no work lost" : `${span(lostMs)} of work lost`;
  const own = evictions === 0 ? "none yet" : `${evictions}, one every ${span(ranMs / evictions)}; ${lost}`;
  const pool =
    poolEvictions === 0
      ? ""
      : `; pool average without preemptions: one every ${span(poolRanMs / poolEvictions)}`;
  // A job that has lost no work with its nodes saves on notice, so more saves would only cost time.
  const advice = evictions > 0 && lostMs === 0 ? [] : [["best to save", adviceFor(job)] as const];
  return [["interruptions", own + pool], ...advice];
}

/** By the job's own evictions or by those of its pool, whichever come more often. Others may have had safer machines. */
function adviceFor({ evictions, ranMs, poolEvictions, poolRanMs, saveMs, saveGapMs }: Job): string {
  const pasts = [
    { evictions, ranMs },
    { evictions: poolEvictions, ranMs: poolRanMs },
  ].filter((past) => past.evictions > 0);
  const every = (tookMs: number): string => {
    const bestMs = Math.min(...pasts.map((past) => bestSaveIntervalMs(tookMs, past)));
    return `every ${span(Math.max(1, Math.round(bestMs / MINUTE_MS)) * MINUTE_MS)}`;
  };
  const best =
    saveMs === 0
      ? `${every(MINUTE_MS)} if a save takes 1m, ${every(5 * MINUTE_MS)} if a save takes 5m`
      : `${every(saveMs)}, since a save takes ${span(Math.max(saveMs, 1_000))}`;
  return saveGapMs === 0 ? best : `${best}; now it saves every ${span(saveGapMs)}`;
}

/** What each of the nodes lacks. */
export function describeWait(wait: NonNullable<Job["wait"]>, width = Infinity): string {
  const { nodesNeeded, nodesAvailable, nodes, component } = wait;
  const rows = nodes.map(({ node, fits, reason }) => [node, fits ? "yes" : "no", reason]);
  const needs = `${component ? `Component ${component}` : "The job"} needs ${nodesNeeded} ${nodesNeeded === 1 ? "node" : "nodes"}`;
  const have = `${nodesAvailable} ${nodesAvailable === 1 ? "is" : "are"} available now`;
  return `${needs}; ${have}:\n${table(["NODE", "FITS", "WHY"], rows, width)}`;
}

/** `job 12 (train) failed with exit code 3: ...`, safe for a terminal. */
export function describeEnd(job: Job): string {
  const verb = {
    succeeded: job.member?.hasTooManyFailedItems
      ? "ended with more failed items than its map allows"
      : "succeeded",
    failed: job.array === null ? `failed with exit code ${job.exitCode}` : "has failed",
    cancelled: "was cancelled",
  };
  const state = Object.hasOwn(verb, job.state) ? verb[job.state as keyof typeof verb] : `is ${job.state}`;
  const why = job.reason === "" ? "" : `: ${job.reason}`;
  const what = job.pause ? `is ${job.reason}` : `${state}${why}`;
  return visible(`${job.array === null ? "job" : "array"} ${jobName(job)} (${job.name}) ${what}`);
}

/** Its number, `12_7` for task 7 of array 12, or `12+gen` for a sidecar. */
export function jobName({ id, member, component }: Pick<Job, "id" | "member" | "component">): string {
  return member === null ? (component?.label ?? String(id)) : `${member.arrayId}_${member.index}`;
}

/** The parameters of a trial of a sweep. */
export function parametersOf({ trial }: Pick<Job, "trial">): string {
  return Object.entries(trial?.parameters ?? {})
    .map(([name, value]) => `${name}=${value}`)
    .join(" ");
}

function membersOf({ members, indexes, atOnce }: NonNullable<Job["array"]>): string {
  return `${members} (${indexes})${atOnce === 0 ? "" : `, at most ${atOnce} at one time`}`;
}

const TITLES = ["ATTEMPT", "NODE", "GPUS", "SLOTS", "STATE", "STARTED", "RAN", "REASON"];

/** One row for each node of the attempt. The first row also has what is true for the whole attempt. */
function attemptRows(job: Job, attempt: Attempt): readonly (readonly string[])[] {
  const { attempts } = job;
  const { gpus = 0, nodeCount } = job.components[0] ?? job;
  // An ended attempt has no record of its GPUs, but the last one had the job's.
  const had = attempt === attempts.at(-1) && gpus > 0 ? String(Number((gpus / nodeCount).toFixed(3))) : "";
  const ended = attempt.endedAtMs > 0 && attempt.startedAtMs > 0;
  const whole = [instant(attempt.startedAtMs), ended ? span(attempt.endedAtMs - attempt.startedAtMs) : ""];
  return attempt.parts.map((part, index) => [
    index === 0 ? String(attempt.number) : " ",
    part.node,
    (attempt.outcome && had) || describeGpus(part.gpus.length, part.gpuPart),
    part.slots === 0 ? "" : String(part.exactSlots ?? part.slots),
    attempt.outcome || (part.isReleased ? "released" : part.progress),
    ...(index === 0 ? whole : whole.map(() => " ")),
    (index === 0 ? attempt.reason : "") || part.activity || (index === 0 ? "" : " "),
  ]);
}

const SECRETS_NAMED_MAX = 12;

/** A batch script has one for each of its submitter's variables. */
function describeSecrets(names: readonly string[]): string {
  return names.length <= SECRETS_NAMED_MAX
    ? names.join(", ")
    : `${names.length} variables; --output json lists them`;
}
