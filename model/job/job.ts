import type * as schemas from "../schemas.ts";
import type { z } from "zod";
import type { Blame } from "./blame.ts";
import type { DiskShortage } from "./disk-shortage.ts";
import type { GpuPart } from "./gpu-part.ts";
import type { FolderWarning } from "./folder-warning.ts";
import type { IdleWarning } from "./idle-limit.ts";
import type { JobWarning } from "./job-warning.ts";
import type { jobSpec } from "./job-spec.ts";
import type { Used } from "./day-sums.ts";
import type { Removal } from "./removal.ts";
import type { Volume } from "./volume.ts";
import type { CheckpointRecord, SaveHold } from "./checkpoint.ts";
import type { JobId, NodeId } from "../ids.ts";
import type { IndexSet } from "../index-set.ts";
import type { NetworkSurvey } from "../node/network-survey.ts";
import type { Secret } from "../secrets/secret.ts";
import type { Hang } from "./hang.ts";
import type { JobHold } from "./job-change.ts";
import type { MetricReading } from "../metrics/metric.ts";
import type { GpuTime } from "./gpu-time.ts";
import type { FairRule, JobAttempt, LastPreemption, PreemptionSum } from "./preemption.ts";
import type { PropertyWith } from "./job-properties.ts";
import type { ResolvedImage } from "./resolved-image.ts";
import type { ResumeTest } from "./resume-test.ts";
import type { VainPreemptions } from "./vain-preemptions.ts";
import type { HubSnapshot } from "../data/hub.ts";

/** Batch AI's scheduling priorities, from first to last. */
export const PRIORITIES = ["high", "normal", "low"] as const;
export const PRIORITY_POINTS_MAX = 1_000;
/** A number from -1000 to 1000, or a name: `low` is -1000, `normal` 0 and `high` 1000. */
export type Priority = (typeof PRIORITIES)[number] | number;

const POINTS = { high: PRIORITY_POINTS_MAX, normal: 0, low: -PRIORITY_POINTS_MAX } as const;

export function priorityPoints(priority: Priority): number {
  return typeof priority === "number" ? priority : POINTS[priority];
}

/**
 * What one node of the gang gives to the job. `wholeNode`: everything; nothing else runs there, as in Batch AI.
 * `share`: this many GPUs and CPU slots. With `part` the job has only that part of one GPU; such a job has one node
 * and one process. `memoryMiB` is the memory that is kept for the job, and a whole node must have at least that much;
 * absent for none.
 */
export type NodeShape = { readonly memoryMiB?: number } & (
  | { readonly kind: "wholeNode"; readonly gpusAtLeast: number }
  | { readonly kind: "share"; readonly gpus: number; readonly slots: number; readonly part?: GpuPart }
);

/** The most that all processes of the job together may use on one node. For an absent value the job sets no limit. */
export interface NodeLimits {
  readonly memoryMiB?: number;
  /** CPU time: 1.5 means one and a half CPUs. */
  readonly cpus?: number;
  /** Processes and threads at the same time; if absent, each node sets a limit by its own size. */
  readonly processes?: number;
  /** A node that cannot enforce a limit leaves it out. */
  readonly bestEffort?: true;
  /** The job may succeed although the kernel has killed a process of it for lack of memory. */
  readonly allowOomKills?: true;
}

export interface NamedValue {
  /** `$NAME` in its value stays as it is. */
  readonly literal?: true;
  readonly name: string;
  readonly value: string;
}

export interface InputDirectory {
  readonly id: string;
  readonly path: string;
}

export interface OutputDirectory {
  readonly id: string;
  readonly pathPrefix: string;
  readonly pathSuffix: string;
  /**
   * All attempts use the path as written; absent if each attempt makes a folder of its own between prefix and suffix.
   */
  readonly createNew?: false;
}

/** The exit codes after which a failed attempt is tried again. */
export type ExitCodeRule =
  | { readonly kind: "any" }
  | { readonly kind: "only"; readonly codes: readonly number[] }
  | { readonly kind: "except"; readonly codes: readonly number[] };

/**
 * What happens to a running attempt that loses a node. `restart`: it pauses, and if the node stays away, another attempt
 * starts elsewhere. `fail`: the same, but then the job has failed. `wait`: it goes on until the node is proven dead, so its
 * ranks are never fenced.
 */
export const NODE_LOSS_RULES = ["restart", "wait", "fail"] as const;
export type NodeLossRule = (typeof NODE_LOSS_RULES)[number];

/** How far another job must be before this one may begin. */
export const DEPENDENCY_RULES = [
  "after",
  "afterok",
  "afternotok",
  "afterstart",
  "aftercorr",
  "ready",
] as const;

/** Whether the other job must have ended. Only then can it pass on its files. */
export function needsEnd({ rule }: Pick<Dependency, "rule">): boolean {
  return rule !== "afterstart" && rule !== "ready";
}

/**
 * The other job or array must have ended: in any way, with success, or without. For `afterstart`, its start will do too.
 * With `aftercorr`, each task of an array needs the success of the other array's task with its index, or else of the whole.
 * With `ready`, the other job is a server, and must be ready at the start of each attempt.
 */
export interface Dependency {
  readonly rule: (typeof DEPENDENCY_RULES)[number];
  readonly job: JobId;
  /** Set if the job file names the job as an array task; it must then be that task. */
  readonly member?: ArrayMember;
}

/** A dependency that is not decided yet. */
export interface Wait extends Dependency {
  /** In an array: only these tasks wait. */
  readonly indexes?: IndexSet;
  /** The other job has the name of this singleton. */
  readonly singleton?: true;
}

/** A job as the parser of job files has normalised it. Its schema says what each property means. */
export type JobSpec = Readonly<z.infer<typeof jobSpec>>;

export type Items = NonNullable<JobSpec["items"]>;

export interface ArrayMember {
  readonly array: JobId;
  readonly index: number;
}

/** The tasks of an array, and how many of them may run at the same time; null for any number. */
export interface ArrayShape {
  readonly indexes: IndexSet;
  readonly atOnce: number | null;
  /** Once more tasks have failed, those that wait are cancelled; absent for no limit. */
  readonly maxFailures?: number;
}

/** The grace period, from SIGTERM to SIGKILL, for ranks that must stop although nothing has failed. */
export const NOTICE_MS = 30_000;

/** Identifies one attempt for ever: (recovery epoch, raft index). An order or report with another fence is stale. */
export type Fence = SentAttempt["fence"];

/** How one command (rank, mpirun, or remote shell) ended. */
export type ReportedExit = schemas.Inferred<typeof schemas.commandExit>;

/** What is known about one node's part of a gang, from that node's reports or from its loss. */
export type PartProgress = SentAttempt["parts"][number]["progress"];

/** One node's share of a gang. */
export interface Part extends Readonly<SentAttempt["parts"][number]> {
  /** Set while the part is paused on a lost node: how long the leader waits for that node. */
  readonly waitMs?: number;
  /** Since then (Unix ms) it holds nothing of its node, which still replicates its last checkpoint. */
  readonly releasedAt?: number;
  /** The image of its container, once it is prepared. */
  readonly image?: ResolvedImage;
}

/** Values for the launch that the leader chooses, because nothing else determines them. */
export type LaunchChoice = SentAttempt["launch"];

type SentAttempt = schemas.Inferred<typeof schemas.attempt>;

/** An attempt as its nodes get it, with the fields that only the leader has. */
export interface Attempt extends SentAttempt {
  /** The first part is the head: rank 0 and mpirun run there. */
  readonly parts: readonly Part[];
  /** What its pool mounted for jobs when it was placed; absent for nothing. */
  readonly volumes?: readonly Volume[];
  /** The longest time that one of its nodes took to restore it. */
  readonly restoreMs?: number;
  /** The same for its other transfers before the start, and for the time that it held GPUs after its last process. */
  readonly fetchMs?: number;
  readonly copyMs?: number;
  /** Its program has not read the restored checkpoint so far. */
  readonly awaitsRead?: boolean;
  /** This job has run beside it with an overlapping directory on shared storage, so a named file may be that job's. */
  readonly overlapsWith?: JobId;
  /** It runs on the reservations of these jobs, each with the number of its newest attempt then. */
  readonly backfills?: readonly JobAttempt[];
  /** It has GPUs to which the victim of a short job is to return. */
  readonly isOnReturn?: true;
  /** The part of another component whose own failure ends this attempt, with the reason that it gave. */
  readonly culprit?: { readonly part: Part; readonly reason: string };
  /** Absent while none of its nodes has been away. */
  readonly absences?: Absences;
}

/** The absences of an attempt's nodes. Instants are Unix ms. */
export interface Absences {
  /** When the present pause began; absent if no part is paused. */
  readonly pausedAt?: number;
  /** The sum of the pauses that are over, which does not count against the time limit. */
  readonly pausedMs: number;
  /** When the newest of those pauses ended; absent for none. */
  readonly resumedAt?: number;
  /** How long it lasted. */
  readonly lastMs?: number;
  /** Until then a rank may fail because a node was away, so a failure uses no retry. */
  readonly excusedUntil: number;
}

/** What happens to the job once every part of the attempt is proven gone. */
export type Outcome =
  | { readonly kind: "succeed" }
  | { readonly kind: "fail"; readonly exitCode: number; readonly reason: string; readonly blame?: Blame }
  /** Another attempt follows. */
  | {
      readonly kind: "retry";
      readonly cause: RetryCause;
      readonly reason: string;
      /** The node whose part failed; absent if none did. */
      readonly node?: NodeId;
      readonly blame?: Blame;
    }
  | { readonly kind: "cancel"; readonly reason: string };

/** A folder as the nodes keep it. */
export interface Code {
  /** SHA-256 of the digests of its chunks. */
  readonly id: string;
  readonly bytes: number;
  /** The names of the nodes that keep it for the job. */
  readonly nodes: readonly string[];
  /** It is a tree of blocks, and `id` is the digest of its root. */
  readonly tree?: true;
}

/** A data set that a job reads. */
export interface JobData {
  readonly name: string;
  /** Where the job finds it; absent for a folder that the node chooses. It may be relative. */
  readonly path?: string;
  /** It is the submitter's folder at `path`, and has its name only in this job. */
  readonly upload?: true;
  /** The upload is a single file, which `content` has under the last name of `path`. */
  readonly isFile?: true;
  /** It comes from `hf://…` or `job://…`, and has its name only in this job. */
  readonly from?: string;
  /** Patterns that choose among the files of a repository of the hub. */
  readonly include?: readonly string[];
  readonly exclude?: readonly string[];
  /** The revision of an `hf://` source, which the submit has pinned. */
  readonly hub?: HubSnapshot;
  /**
   * The version of a `job://` source, which the submit has pinned. `source` names it, such as `job://12@save3/out`. With `hasSecrets`,
   * nobody has screened its files for that job's secrets.
   */
  readonly origin?: { readonly job: number; readonly source: string; readonly hasSecrets?: true };
  /** The version that the mesh had at submit; absent until then, and for `hub` until it is downloaded. */
  readonly content?: Code;
  /** It belongs to a workspace or job, so nodes close their copy to other jobs. */
  readonly isPrivate?: true;
}

/**
 * What a node needs to prepare its part, and expects to return: its container engine, an image's registry, the nodes
 * that keep the job's code, the server of a volume, or its pool's prolog, mounts and devices.
 */
export type Outage = "engine" | "registry" | "code" | "storage" | "pool";

/** Why another attempt follows. */
export type RetryCause =
  /** The job itself failed, which counts against its retries. */
  | { readonly kind: "failure" }
  /**
   * Its nodes interrupted the attempt. `inARow` counts such attempts, this one included, without a longer run between
   * them.
   */
  | { readonly kind: "interruption"; readonly inARow: number }
  /**
   * A service that its preparation needs is down, and the job waits for it without limit. `inARow` attempts have
   * found it so. With `isOfSpace` a node lacked disk space: that brings no back-off, and only passes the count on.
   */
  | { readonly kind: "outage"; readonly of: Outage; readonly inARow: number; readonly isOfSpace?: true }
  /** An operator wants a node to be free, the job moves `up`, or its nodes' images differ. This counts against no limit. */
  | { readonly kind: "move"; readonly up?: true }
  /** It reached its time limit, and has `onTimeLimit: requeue`. */
  /** `isStalled`: the attempt has left nothing new to resume from. */
  | { readonly kind: "timeLimit"; readonly isStalled?: true }
  /** A user has requeued it. This counts against no limit. */
  | { readonly kind: "requeue" }
  /** It hung, and has `onHang: restart`. */
  | { readonly kind: "hang" }
  /** Another job has preempted it. With `isTest` a resume test has, which counts against no limit. */
  | { readonly kind: "preemption"; readonly rule?: FairRule; readonly isTest?: true };

/** What is kept for a queued job on one node: everything that becomes free there, up to these amounts. */
export interface ReservedPart {
  readonly node: NodeId;
  readonly gpus: number;
  readonly slots: number;
  /** Absent for none. */
  readonly memoryMiB?: number;
  /** The sidecar that it is for; absent for the job itself. */
  readonly sidecar?: JobId;
}

export type JobState =
  /**
   * A job whose attempts are interrupted again and again has a back-off: it is not placed before `notBefore` (Unix
   * ms). Null for none.
   */
  | {
      readonly kind: "queued";
      readonly since: number;
      readonly notBefore: number | null;
      readonly because: string | null;
      /** The capacity that is reserved for it on each of its nodes, and that other jobs still have to leave. */
      readonly room?: readonly ReservedPart[];
      /** When the reservation is expected to be free (Unix ms), if no job was told to leave. */
      readonly roomFreeAt?: number;
      /** The `backfills` of the attempt that starts on this reservation. */
      readonly backfills?: readonly JobAttempt[];
      /** Those of its dependencies that do not hold yet; absent once the job may begin. */
      readonly waitsFor?: readonly Wait[];
    }
  | { readonly kind: "starting"; readonly attempt: Attempt }
  | {
      readonly kind: "running";
      readonly attempt: Attempt;
      readonly startedAt: number;
      /** The time (Unix ms) of its newest save, which may be a guess; absent for none. See `lastDeclaredAt`. */
      readonly savedAt?: number;
      /** A user has an ssh or exec session in it. */
      readonly hasSession?: true;
      /** When the server passed its readiness check (Unix ms). */
      readonly readyAt?: number;
    }
  | {
      readonly kind: "terminating";
      readonly attempt: Attempt;
      readonly startedAt: number | null;
      readonly outcome: Outcome;
      /** The time that its processes have from SIGTERM to SIGKILL; absent if it follows from the outcome. */
      readonly graceMs?: number;
      /** Only in a job with components: when their common grace period began (Unix ms). */
      readonly since?: number;
    }
  | { readonly kind: "succeeded"; readonly endedAt: number }
  | {
      readonly kind: "failed";
      readonly endedAt: number;
      readonly exitCode: number;
      readonly reason: string;
      readonly blame?: Blame;
    }
  | {
      readonly kind: "cancelled";
      readonly endedAt: number;
      readonly reason: string;
      /** A job that it waited for did not end as required; absent if a user or the deadline cancelled it. */
      readonly skipped?: true;
    };

/** As in jobs.proto. */
export type IdleTimes = Partial<
  Readonly<Record<"fetchMs" | "restoreMs" | "preparationMs" | "pausedMs" | "copyMs", number>>
>;

/** A finished attempt, kept for the job's history. */
export interface PastAttempt {
  readonly number: number;
  readonly placedAt: number;
  readonly startedAt: number | null;
  readonly endedAt: number;
  /** The format in force at its end; absent if unknown. */
  readonly format?: number;
  readonly nodes: readonly NodeId[];
  /** As in the spec of that attempt. */
  readonly alternative?: number;
  readonly survey?: NetworkSurvey;
  /** When the checkpoint that it restored was saved (Unix ms); absent for none, or if unknown. */
  readonly resumedFromAt?: number;
  /** Its mpirun had started no rank on any node; absent where one may have begun. */
  readonly noRankBegan?: true;
  /** No rank began because mpirun itself had failed. */
  readonly launchFailed?: true;
  /** Its program failed because the checkpoint directory existed. */
  readonly refusedDirectory?: true;
  /** No node has written more than logs. */
  readonly onlyLogs?: true;
  /** Of its newest checkpoint; absent for none. */
  readonly generation?: number;
  readonly idle?: IdleTimes;
  readonly outcome: Outcome;
}

/** What was submitted, by whom and when. */
export interface Submission {
  readonly id: JobId;
  readonly requestId: string;
  readonly spec: JobSpec;
  readonly submittedAt: number;
  /**
   * Since when the job counts as queued: `submittedAt`, but never earlier than that of an earlier job, whatever the
   * clocks said.
   */
  readonly queuedFrom: number;
  readonly submittedBy: string;
  /** Set once the details and files of the ended job are removed. */
  readonly removed?: Removal;
  /** The same for an array or sweep and for all its jobs. */
  readonly vainPreemptions?: VainPreemptions;
}

export interface JobRecord extends Submission {
  readonly state: JobState;
  /** While it is set, no further attempt begins. */
  readonly held?: JobHold;
  /** It had ended, and a user has requeued it. */
  readonly reopened?: true;
  /** Number of the newest attempt; 0 before the first. */
  readonly attempts: number;
  /** Attempts that ended as failures of the job itself. */
  readonly failures: number;
  /** Refused preparations in a row; a job that cannot be prepared anywhere fails instead of looping. */
  readonly refusals: number;
  /** The nodes that have refused it for lack of space since it last started, by name; absent for none. */
  readonly diskShortages?: readonly DiskShortage[];
  /** Interrupted attempts in a row; a job whose nodes always fail is not tried for ever. */
  readonly interruptions: number;
  /** How often it has been preempted by another job. */
  readonly preemptions: number;
  readonly preempted?: LastPreemption;
  /** Other jobs were stopped for its present or next attempt. */
  readonly hasPreempted?: true;
  /** When they last were (Unix ms), and how long a job with components then waits before it preempts again for new machines. */
  readonly preemptionPause?: { readonly since: number; readonly ms: number };
  /** At most one for each pool and rule. */
  readonly preemptionSums?: readonly PreemptionSum[];
  readonly resumeTest?: ResumeTest;
  /** The highest `saveNumber` so far; absent for none. */
  readonly declaredSaves?: number;
  readonly saveHolds?: readonly SaveHold[];
  /**
   * How long its ranks ran up to their newest save, from the save before it or from their start; absent if it has
   * never saved.
   */
  readonly saveGapMs?: number;
  /** The newest mark (Unix ms) of a job without snapshots. `passed` says why a stop at it was called off. `unsavedFrom` is as in the report. */
  readonly mark?: {
    readonly attempt: number;
    readonly at: number;
    readonly unsavedFrom?: number;
    readonly passed?: string;
  };
  /** An attempt has gone on without reading a declared checkpoint. */
  readonly ignoresCheckpoint?: true;
  /** How long the newest save took of which it has marked the beginning; absent for none. */
  readonly saveMs?: number;
  /** How long its ranks have run for the work that is saved; absent for none, or if unknown. */
  readonly savedRunMs?: number;
  /** How many attempts have added to `savedRunMs`. */
  readonly savingAttempts?: number;
  /** How long they ran for the work that was lost when attempts ended before the job was done. */
  readonly lostRunMs?: number;
  /** What its ended attempts have used; absent before the first has ended, or if unknown. */
  readonly used?: Used;
  /** Of all parts that have stopped. */
  readonly gpuTime?: GpuTime;
  /** Keeps a `JobSummary` from passing as a record, even with a whole `spec`. */
  readonly isShort?: never;
  /** The attempts that have run and no longer fit into `history`, without their reasons. */
  readonly older?: readonly PastAttempt[];
  /** Its checkpoints: first those that are passed over, then the others, the newest last; absent for none. */
  readonly steps?: readonly CheckpointRecord[];
  /** Why the newest snapshot of its checkpoint directory was not taken, and the cure; absent if it was. */
  readonly checkpointProblem?: string;
  /** The image of all its attempts, once one was prepared. */
  readonly image?: ResolvedImage;
  /** Says that a node has another one. */
  readonly imageWarning?: string;
  /** Its nodes had different digests, so the registry decides. */
  readonly refreshImage?: true;
  /** At most one of each kind. */
  readonly folderWarnings?: readonly FolderWarning[];
  /** At most one of each kind. */
  readonly warnings?: readonly JobWarning[];
  /** Only for a task of a map that has succeeded or failed. */
  readonly failedItems?: number;
  /** The secrets that an update took from it after so many attempts, whose output may have them. */
  readonly formerSecrets?: readonly (Secret & { readonly attempts: number })[];
  /** Absent if it never hung. */
  readonly hang?: Hang;
  readonly idle?: IdleWarning;
  /** A trial's metric, as of its newest rung or the end of an attempt. */
  readonly reading?: MetricReading;
  /** Early stopping cancels the trial, or has done so. */
  readonly stoppedEarly?: true;
  /** Newest last, at most `HISTORY_LENGTH_MAX`. */
  readonly history: readonly PastAttempt[];
}

/** The fields of a specification that `inShort` keeps. */
export type SpecSummary = Pick<JobSpec, PropertyWith<{ kept: string }>>;

/**
 * The part of any job that every voter has in memory. Each `JobRecord` is one, but a summary cannot be stored as a
 * job. `isLive` gives the rest of a job that has not ended, and `Store.wholeJob` of any.
 */
export interface JobSummary extends Omit<JobRecord, "spec" | "isShort"> {
  readonly spec: SpecSummary;
  /** Set by `inShort`: `history` has only the last attempt, and `spec.toolkit` only describes the command. */
  readonly isShort?: true;
  /** The attempts that `inShort` has left out of `history`. */
  readonly earlier?: readonly AttemptFiles[];
}

/** Whether the job exists and has not ended. Such a job is whole in memory. */
export function isLive(job: JobSummary | undefined): job is JobRecord {
  return job !== undefined && !isTerminal(job.state);
}

/** Voters differ in this for an ended job, so `apply` asks `isLive` instead. */
export function isWholeJob(job: JobSummary): job is JobRecord {
  return job.isShort === undefined;
}

/** Says where an ended attempt has left files. */
export type AttemptFiles = Pick<PastAttempt, "number" | "nodes" | "startedAt" | "onlyLogs" | "generation">;

/** The oldest first. Also for a job that is in memory only in short. */
export function endedAttempts({ older = [], earlier = [], history }: JobSummary): readonly AttemptFiles[] {
  return [...older, ...earlier, ...history];
}

/** The counters of a job that never had nodes. */
export const UNTRIED = {
  attempts: 0,
  failures: 0,
  refusals: 0,
  interruptions: 0,
  preemptions: 0,
  history: [],
} as const;

/** Whether the job has neither run nor ended. An attempt that was only prepared does not count. */
export function isYetToStart({ state, history }: JobSummary): boolean {
  if (isTerminal(state) || ("startedAt" in state && state.startedAt !== null)) return false;
  return history.every(({ startedAt }) => startedAt === null);
}

/** The attempt that holds resources now, or null. */
export function activeAttempt(job: JobSummary): Attempt | null {
  const state = job.state;
  return state.kind === "starting" || state.kind === "running" || state.kind === "terminating"
    ? state.attempt
    : null;
}

/** True once the job has ended. Only a user can requeue it then. */
export function isTerminal({ kind }: Pick<JobState, "kind">): boolean {
  return kind === "succeeded" || kind === "failed" || kind === "cancelled";
}
