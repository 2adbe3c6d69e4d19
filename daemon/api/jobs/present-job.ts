import { idleTimesOf } from "../../../model/job/idle-times.ts";
import { hasTooManyFailedItems } from "../../../state/array-outcome.ts";
import { networkWarning } from "../../../state/network-warning.ts";
import { listWarnings } from "../../../state/job-warnings.ts";
import { defined } from "../../../model/defined.ts";
import { setupCommand } from "../../../model/job/setup-command.ts";
import { specBy, writtenNumber } from "../../../model/job/alternatives.ts";
import { describeGpuPart, gpuPartOf } from "../../../model/job/gpu-part.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import type { NodeId } from "../../../model/ids.ts";
import {
  activeAttempt,
  isLive,
  isTerminal,
  isWholeJob,
  type JobRecord,
  type JobSpec,
  type JobSummary,
  type Outcome,
  type PastAttempt,
} from "../../../model/job/job.ts";
import type { GangInterface, NetworkSurvey } from "../../../model/node/network-survey.ts";
import { findDisplacement } from "../../../model/job/preemption.ts";
import { declaresSaveOnNotice } from "../../../model/job/saves-on-notice.ts";
import { serverAddress, serverPort } from "../../../model/job/server.ts";
import { tasksOfPart } from "../../../model/job/ranks.ts";
import { checkpointStatus, type CheckpointStatus } from "../../../scheduler/explain/checkpoint-status.ts";
import { withDroppedWork } from "../../../scheduler/explain/dropped-work.ts";
import { pastOf } from "../../../scheduler/explain/evictions.ts";
import { describeExport } from "../../../scheduler/explain/export-status.ts";
import { announceTurn } from "../../../scheduler/explain/fair-preemption.ts";
import { warnOfPlannedStop } from "../../../scheduler/explain/planned-stops.ts";
import { describePreempted } from "../../../scheduler/explain/preempted.ts";
import { goodputUntil } from "../../../state/goodput.ts";
import { gpuFailure } from "../../../state/nodes/gpu-failure.ts";
import { pauseStatus } from "../../../state/pause-status.ts";
import { backfillsFor } from "../../../state/protection.ts";
import { explainWait, NODES_LISTED_MAX } from "../../../scheduler/explain/wait.ts";
import type { WaitReason } from "../../../scheduler/explain/wait-reason.ts";
import { toShownSpec } from "../../../model/secrets/hidden-variables.ts";
import { namesOfSecrets } from "../../../model/secrets/secret.ts";
import { movesUpFrom, OVERDUE_EXIT_CODE } from "../../../model/job/time-limits.ts";
import type { Store } from "../../state-store/store.ts";
import type { ArrayMember } from "../../../proto/gen/gpumesh/v1/ArrayMember.ts";
import type { Attempt } from "../../../proto/gen/gpumesh/v1/Attempt.ts";
import type { AttemptNetwork } from "../../../proto/gen/gpumesh/v1/AttemptNetwork.ts";
import type { AttemptPart } from "../../../proto/gen/gpumesh/v1/AttemptPart.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { Wait } from "../../../proto/gen/gpumesh/v1/Wait.ts";
import { presentSlots } from "../nodes/present-slots.ts";
import { countGpus } from "./idle-jobs.ts";
import { presentInvocation } from "./present-invocation.ts";
import { remainsOf } from "../../../model/job/removal.ts";
import { describeLostFiles } from "../../../model/job/results.ts";
import { totalPausedMs } from "../../../model/job/time-limits.ts";
import { describeMissingMetric, presentTrial } from "./present-trials.ts";
import { presentWarnings } from "./present-warnings.ts";
import { findTimeLimit } from "../../../scheduler/explain/components.ts";

type StateView = ReturnType<Store["view"]>;

/** The fields that grow with the number of variables. */
export function presentSpec(stored: JobSpec): Pick<Job, "specJson" | "secrets"> {
  const spec = toShownSpec(stored);
  return { specJson: JSON.stringify(spec), secrets: namesOfSecrets(spec) };
}

/** The job as users see it at `now` (Unix ms), with the reason for its state in one line. */
export function presentJob(view: StateView, job: JobSummary, now: number, withoutSpec = false): Job {
  const record = isWholeJob(job) ? withDroppedWork(job) : withBlanks(job);
  const { state, spec } = record;
  const times = timesOf(record);
  const waits = explainWait(view, record.id, now);
  const checkpoint = checkpointStatus(view, record, now);
  const pausedMs = state.kind === "running" ? totalPausedMs(state.attempt, now) : 0;
  return {
    id: record.id,
    name: spec.name,
    workspace: spec.workspace,
    experiment: spec.experiment,
    pool: spec.pool,
    priority: String(spec.priority),
    nodeCount: spec.nodeCount,
    state: state.kind,
    submittedAtMs: record.submittedAt,
    submittedBy: record.submittedBy,
    startedAtMs: times.startedAt,
    endedAtMs: times.endedAt,
    exitCode: state.kind === "failed" ? state.exitCode : 0,
    reason: waits === null ? reasonOf(view, record, checkpoint) : describeWait(view, record, waits, now),
    wait: waits?.kind === "resources" ? presentWait(waits) : null,
    attempts: attemptsOf(view, record, now),
    ...(!withoutSpec && presentSpec(spec)),
    toolkit: record.removed === undefined ? spec.toolkit.kind : "",
    invocation: presentInvocation(record),
    checkpoint,
    alternative: writtenNumber(spec, spec.alternative),
    ...presentRemoval(record),
    ...(record.held && !isTerminal(state) && { heldBy: record.held.by }),
    ...presentPause(view, record),
    ...presentDisplayState(view, record),
    ...presentServer(record),
    ...(pausedMs > 0 && { pausedMs }),
    ...defined({ gpus: countGpus(view, record), export: describeExport(view, record) }),
    ...presentLosses(view, record),
    ...presentJobWarnings(view, record, now),
    ...pastOf(record, now),
    ...goodputUntil(view, record, now),
    lostMs: record.lostRunMs ?? 0,
    saveGapMs: record.saveGapMs ?? 0,
    saveMs: record.saveMs ?? 0,
    trial: presentTrial(record),
    member: presentMember(view, record),
  };
}

export function presentJobWarnings(view: StateView, job: JobSummary, now: number): Pick<Job, "warning"> {
  if (job.removed !== undefined) return {};
  const record = isWholeJob(job) ? job : withBlanks(job);
  return presentWarnings(
    ...listWarnings(view, record),
    presentLosses(view, record).filesAtRisk,
    warnOfPlannedStop(view, record, now),
  );
}

/** Only to be shown: the details that the summary lacks are empty. */
function withBlanks(summary: JobSummary): JobRecord {
  const { isShort: _, ...job } = summary;
  return { ...job, spec: { ...remainsOf(job.spec), ...job.spec } };
}

/** Null for a job that is no array task. */
export function presentMember(
  view: StateView,
  { id, spec: { member }, failedItems }: JobSummary,
): ArrayMember | null {
  if (member === undefined) return null;
  const verdict = hasTooManyFailedItems(view, id) && { hasTooManyFailedItems: true };
  return { arrayId: member.array, index: member.index, ...defined({ failedItems }), ...verdict };
}

function presentServer({ spec, state }: JobRecord): Pick<Job, "server"> {
  if (spec.ready === undefined || state.kind !== "running") return {};
  const { attempt, readyAt: readyAtMs = 0 } = state;
  return { server: { address: serverAddress(attempt), port: serverPort(attempt), readyAtMs } };
}

/** Empty for a job that is no running server. */
function describeReadiness(record: JobRecord): string {
  const { spec, state } = record;
  if (spec.ready === undefined || state.kind !== "running") return "";
  return state.readyAt === undefined
    ? `not ready: ${describeUnready(record)}`
    : `ready at ${serverAddress(state.attempt)}`;
}

/** The check that a running server has yet to pass. */
export function describeUnready({ spec: { ready }, state }: JobRecord): string {
  if (typeof ready !== "string" || state.kind !== "running") return "its ready command has not succeeded yet";
  const address = serverAddress(state.attempt);
  return `${ready === "port" ? `${address} is not open` : `GET http://${address}${ready} has not succeeded`} yet`;
}

export function presentDisplayState(view: StateView, job: JobSummary): Pick<Job, "displayState"> {
  if (job.state.kind === "queued" && job.held !== undefined) return { displayState: "held" };
  return pauseStatus(view, job) === null ? {} : { displayState: "paused" };
}

function presentPause(view: StateView, record: JobRecord): Pick<Job, "pause"> {
  const pause = pauseStatus(view, record);
  if (pause === null) return {};
  return {
    pause: { sinceMs: pause.since, untilMs: pause.until, nodes: pause.nodes.slice(0, NODES_LISTED_MAX) },
  };
}

const LOSSES_SHOWN_MAX = 10;

function presentLosses(
  { files, nodes }: StateView,
  { id }: JobRecord,
): Pick<Job, "lostFiles" | "filesAtRisk"> {
  const parts = files.copied.get(id)?.parts.filter(({ lost, node }) => lost && !nodes.has(node)) ?? [];
  const single = files.copied
    .get(id)
    ?.parts.find(({ notCopied, noSpaceOn }) => (notCopied ?? noSpaceOn) !== undefined);
  const why = single?.notCopied ?? `${single?.noSpaceOn} has too little free disk space; see gpumesh doctor`;
  return {
    ...(parts.length > 0 && { lostFiles: parts.slice(-LOSSES_SHOWN_MAX).map(describeLostFiles).join("\n") }),
    ...(single && { filesAtRisk: `the results on ${single.node} are not replicated: ${why}` }),
  };
}

export function presentRemoval({
  removed,
}: Pick<JobRecord, "removed">): Pick<Job, "removedAtMs" | "removedBy"> {
  return { removedAtMs: removed?.at ?? 0, removedBy: removed?.by ?? "" };
}

export function presentWait({
  summary,
  needed,
  available,
  nodes,
  component,
}: Extract<WaitReason, { readonly kind: "resources" }>): Wait {
  const fits = nodes.map((node) => ({ ...node }));
  return {
    summary,
    nodesNeeded: needed.nodes,
    nodesAvailable: available,
    nodes: fits,
    ...defined({ component }),
  };
}

function timesOf(record: JobRecord): { readonly startedAt: number; readonly endedAt: number } {
  const { state, history } = record;
  const past = history.findLast((attempt) => attempt.startedAt !== null)?.startedAt ?? 0;
  const now = state.kind === "running" || state.kind === "terminating" ? state.startedAt : null;
  const ended = state.kind === "succeeded" || state.kind === "failed" || state.kind === "cancelled";
  return { startedAt: now ?? past, endedAt: ended ? state.endedAt : 0 };
}

/** Empty if the mesh copies no checkpoints of the job. */
function describeReplication({ spec }: JobRecord, checkpoint: CheckpointStatus | null): string {
  if (!checkpoint?.directory || checkpoint.shared) return "";
  if (!checkpoint.savedAtMs)
    return `${declaresSaveOnNotice(spec) ? "saves on SIGTERM" : "no checkpoint yet"} in ${checkpoint.directory}`;
  const subject = `checkpoint of ${formatInstant(checkpoint.savedAtMs)}`;
  if (checkpoint.copies === 0) return `${subject} is unavailable`;
  return `${subject} ${checkpoint.copies === 1 ? "has one copy" : "is replicated"}`;
}

/** Empty unless a job still waits for the reservation on which this one has started. */
function describeBackfill(view: StateView, record: JobRecord): string {
  const hosts = (activeAttempt(record)?.backfills ?? []).map(({ job }) => view.jobs.get(job));
  const waiting = hosts.filter(isLive).filter((host) => host.state.kind === "queued");
  const names = waiting.filter((host) => backfillsFor(record, host)).map(({ id }) => `job ${id}`);
  return names.length === 0 ? "" : `preemptible backfill on the reservation of ${names.join(" and ")}`;
}

/** Preemptions come first, because lists show only the beginning of a reason. */
function describeWait(
  view: StateView,
  record: JobRecord,
  { kind, summary }: WaitReason,
  now: number,
): string {
  if (record.state.kind !== "queued" && kind !== "stopping") return summary;
  const turn = kind === "resources" || kind === "room" ? announceTurn(view, record, now) : "";
  return [describePreempted(record), turn, summary].filter((text) => text !== "").join("; ");
}

function reasonOf(view: StateView, record: JobRecord, checkpoint: CheckpointStatus | null): string {
  const { state } = record;
  const cure = checkpoint?.resumableUntilMs
    ? `; to continue from its checkpoint: gpumesh job rerun ${record.id} --resume`
    : "";
  switch (state.kind) {
    case "queued":
      return state.because ?? "";
    case "terminating":
      return "reason" in state.outcome ? state.outcome.reason : "";
    case "failed": {
      const isOutOfTime = state.exitCode === OVERDUE_EXIT_CODE && record.spec.deadline === undefined;
      return state.reason + describeFullDisk(record, record.attempts) + (isOutOfTime ? cure : "");
    }
    case "cancelled":
      return state.reason + (record.idle?.attempt === record.attempts ? cure : "");
    case "running": {
      const [until, up] = [findTimeLimit(view, record), movesUpFrom(record)];
      return [
        gpuFailure(view, state.attempt) ?? "",
        describeReadiness(record),
        describeReplication(record, checkpoint),
        describePreempted(record),
        describeBackfill(view, record),
        state.hasSession ? "has an open ssh or exec session" : "",
        until === null ? "" : `until ${formatInstant(until)} at the latest`,
        up === null
          ? ""
          : `after ${formatInstant(up)}, moves to a preferred alternative when one has capacity`,
      ]
        .filter((text) => text !== "")
        .join("; ");
    }
    case "succeeded":
      return describeMissingMetric(record);
    case "starting":
      return "";
  }
}

/** Follows the reason of an attempt's end. Its ranks cannot say it: sshfs gives them EIO or EPERM for ENOSPC. */
function describeFullDisk({ folderWarnings }: JobRecord, attempt: number): string {
  const warning = folderWarnings?.find(({ kind }) => kind === "diskFull");
  return warning?.attempt === attempt ? `; ${warning.text}` : "";
}

function attemptsOf(view: StateView, record: JobRecord, now: number): Attempt[] {
  const past = [...(record.older ?? []), ...record.history].map((attempt) => pastAttempt(record, attempt));
  const active = activeAttempt(record);
  if (active === null) return past;
  const { state } = record;
  const part = gpuPartOf(record.spec.shape);
  const gpuPart = part === null ? "" : describeGpuPart(part);
  const nodes = active.parts.map(({ node }) => node);
  const ownTopology = record.spec.environment.find(({ name }) => name === "NCCL_TOPO_FILE")?.value;
  const startedAt = state.kind === "running" || state.kind === "terminating" ? state.startedAt : null;
  const current: Attempt = {
    number: active.number,
    placedAtMs: active.placedAt,
    startedAtMs: startedAt ?? 0,
    endedAtMs: 0,
    outcome: "",
    reason: "",
    resumedFromMs: active.from?.at ?? 0,
    networks: networksOf(active.survey, nodes),
    // The causes are known once the nodes are prepared.
    ...(startedAt !== null && idleTimesOf(active, startedAt, now)),
    ...defined({ networkWarning: networkWarning(view, active) }),
    parts: active.parts.map(({ node, network, gpus, slots, progress, releasedAt }, index) => ({
      node,
      ...presentInterface(active.interfaces?.[index] ?? network),
      topologyFile: gpus.length === 0 ? "" : (ownTopology ?? topologyOf(view, node)),
      gpus: [...gpus],
      gpuPart,
      ...presentSlots(slots),
      progress: progress.kind,
      ...(releasedAt !== undefined && { isReleased: true }),
      commands: [...tasksOfPart(record.spec, index)],
    })),
  };
  return [...past, current];
}

function pastAttempt(record: JobRecord, attempt: PastAttempt): Attempt {
  const spec = specBy(record.spec, attempt.alternative);
  return {
    number: attempt.number,
    placedAtMs: attempt.placedAt,
    startedAtMs: attempt.startedAt ?? 0,
    endedAtMs: attempt.endedAt,
    outcome: outcomeWord(attempt.outcome),
    reason:
      "reason" in attempt.outcome ? attempt.outcome.reason + describeFullDisk(record, attempt.number) : "",
    resumedFromMs: attempt.resumedFromAt ?? 0,
    networks: networksOf(attempt.survey, attempt.nodes),
    ...defined({ idle: attempt.idle }),
    parts: attempt.nodes.map((node, index) => ({
      node,
      gpus: [],
      slots: 0,
      progress: "",
      commands: attempt.startedAt === null ? setupsOf(spec, index) : [...tasksOfPart(spec, index)],
    })),
  };
}

/** All that has run of an attempt that never started, as far as users may read its output. */
function setupsOf({ setup }: JobSpec, partIndex: number): string[] {
  return setup === undefined ? [] : [setupCommand(partIndex)];
}

function topologyOf(view: StateView, node: NodeId): string {
  return view.nodes.get(node)?.facts?.inventory.topologyFile ?? "";
}

function presentInterface(
  network: GangInterface | null,
): Pick<AttemptPart, "interface" | "address" | "rdma"> {
  if (network === null) return {};
  const { name, address, rdma, gidIndex } = network;
  const ports = rdma === undefined ? "all" : rdma.join(",") || "none";
  return { interface: name, address, rdma: gidIndex === undefined ? ports : `${ports} GID ${gidIndex}` };
}

function networksOf(survey: NetworkSurvey | undefined, nodes: readonly string[]): AttemptNetwork[] {
  return (survey ?? []).map(({ name, speedMbps, reason, cut = [] }) => ({
    name,
    speedMbps: speedMbps ?? 0,
    reason: reason ?? "",
    cuts: cut.map(([from, to]) => ({ from: nodes[from] ?? "", to: nodes[to] ?? "" })),
  }));
}

function outcomeWord(outcome: Outcome): string {
  if (outcome.kind !== "retry") return OUTCOME_WORDS[outcome.kind];
  const { kind } = outcome.cause;
  if (kind === "timeLimit" || kind === "requeue") return "requeued";
  return findDisplacement(outcome) ?? "retried";
}

const OUTCOME_WORDS: Readonly<Record<Exclude<Outcome["kind"], "retry">, string>> = {
  succeed: "succeeded",
  fail: "failed",
  cancel: "cancelled",
};
