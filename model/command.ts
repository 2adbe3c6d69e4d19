import type { JobAttempt, PreemptedAttempt } from "./job/preemption.ts";
import type { NoteClockJump } from "./clock-jump.ts";
import type { NoteExport, SetExport } from "./job/export.ts";
import type { FolderWarning } from "./job/folder-warning.ts";
import type { JobWarning } from "./job/job-warning.ts";
import type { NoteExecSession } from "./job/exec-session.ts";
import type { TestResume } from "./job/resume-test.ts";
import type { NoteIdle } from "./job/idle-limit.ts";
import type { CaRotationCommand } from "./secrets/ca-rotation.ts";
import type { ApiTokenCommand } from "./tokens/api-token.ts";
import type { QueueOrder } from "./queueing/need.ts";
import type { CloudCommand } from "./pool/cloud-command.ts";
import type { ArrayShape, Fence, JobSpec, ReservedPart, LaunchChoice } from "./job/job.ts";
import type { Link } from "./job/link.ts";
import type { JobId, NodeId, PoolId, Session } from "./ids.ts";
import type { JoinTerms } from "./tokens/join-token.ts";
import type { SetDataSet } from "./data/data-set.ts";
import type { SetFileServer } from "./data/file-server.ts";
import type {
  DrainNodes,
  MoveNode,
  ReleaseNodes,
  ReserveNodes,
  ResumeNodes,
  TurnReservation,
} from "./node/drain-command.ts";
import type { ForgetNode, RemoveNode, RevokeJoinToken } from "./node/membership-command.ts";
import type { PurgeJobs, RemoveJobs } from "./job/removal-command.ts";
import type { NodeFacts, VoteWish } from "./node/node.ts";
import type { PartReport } from "./job/part-report.ts";
import type { PoolSettings, SetupTask } from "./pool/pool.ts";
import type { UserAccessCommand } from "./users/user-command.ts";
import type { Quota } from "./queueing/quota.ts";
import type { PutOfResource, ResourceCommand } from "./resource.ts";
import type { NoteTold, SetSubscription } from "./events/subscription.ts";
import type { CheckpointChange, CheckpointRecord } from "./job/checkpoint.ts";
import type { NoteRungs, ResubmitSweep, StopSweep, SubmitSweep, SubmitTrial } from "./job/sweep-command.ts";
import type { NoteResultCopy } from "./job/results.ts";
import type { NoteHang } from "./job/hang.ts";
import type { NoteReadiness } from "./job/server.ts";
import type { BeginDue, ChangeJob } from "./job/job-change.ts";
import type { NoteBackup, SetBackupSchedule } from "./backup.ts";
import type { GpuTime } from "./job/gpu-time.ts";
import type { NoteCopies } from "./copies.ts";
import type { FailForSpace, NoteDiskSpace } from "./job/disk-shortage.ts";
import type { FailDownload, NoteDownload } from "./data/hub.ts";

/**
 * Every change of the replicated state is one of these commands. A command carries the time (`at`, Unix ms), random
 * values and secrets, so that every replica gets the same result when it applies the command.
 */
export type Command =
  | InitialiseMesh
  | AddJoinToken
  | RevokeJoinToken
  | AdmitNode
  | ConfigureMesh
  | RecoverMesh
  | SetBackupSchedule
  | NoteBackup
  | SetVote
  | DrainNodes
  | ResumeNodes
  | ReserveNodes
  | ReleaseNodes
  | TurnReservation
  | RegisterNode
  | NoteSilence
  | ExpireNode
  | NoteWait
  | RemoveNode
  | ForgetNode
  | UserAccessCommand
  | ApiTokenCommand
  | CaRotationCommand
  | ResourceCommand
  | ConfirmDead
  | ChangeWitnesses
  | RetireWitnesses
  | SubmitJob
  | CancelJob
  | ChangeJob
  | BeginDue
  | NoteDownload
  | FailDownload
  | CancelLate
  | NoteDiskSpace
  | FailForSpace
  | LeaveSpot
  | RemoveJobs
  | NoteResultCopy
  | NoteCopies
  | SetQuota
  | ClearNodes
  | MoveNode
  | SetPool
  | SetSecret
  | SetDataSet
  | SetFileServer
  | SetSubscription
  | NoteTold
  | SubmitSweep
  | SubmitTrial
  | NoteRungs
  | StopSweep
  | ResubmitSweep
  | PlaceGang
  | Preempt
  | StartGang
  | MoveGang
  | EndOverdue
  | NoteExport
  | SetExport
  | NoteHang
  | NoteReadiness
  | NoteIdle
  | NoteExecSession
  | TestResume
  | NoteCheckpoint
  | ReportPart
  | NoteClockJump
  | PurgeJobs
  | CloudCommand;

/** The first command of a mesh: its identity, and the authority that signs its certificates. */
export interface InitialiseMesh {
  readonly kind: "initialiseMesh";
  readonly at: number;
  readonly meshId: string;
  readonly authority: { readonly certificatePem: string; readonly privateKeyPem: string };
  /** The daemon that made the mesh; it becomes node number 1. */
  readonly founder: NodeId;
  /** The `FORMAT` of that daemon. */
  readonly format: number;
  readonly ownJobsOnly?: true;
}

export interface AddJoinToken {
  readonly kind: "addJoinToken";
  readonly at: number;
  readonly id: string;
  /** SHA-256 of the secret, base64url. */
  readonly secretHash: string;
  readonly expiresAt: number;
  readonly terms?: JoinTerms;
}

/**
 * A daemon presented a join token; the result carries the daemon's node number. The same request id gives the same
 * answer.
 */
export interface AdmitNode {
  readonly kind: "admitNode";
  readonly at: number;
  readonly requestId: string;
  readonly node: NodeId;
  readonly tokenId: string;
  readonly secretHash: string;
  /** The node gets certificates that carry its number. */
  readonly numbered?: true;
}

/** Changes settings of the mesh; null leaves a setting as it is. */
export interface ConfigureMesh {
  readonly kind: "configureMesh";
  readonly at: number;
  readonly requestId: string;
  /** The mesh replaces a voter that has been lost for this long. */
  readonly voterReplaceAfterMs: number | null;
  /** At most this many daemons vote. */
  readonly votersMax: VotersMax | null;
  /** Absent to leave it as it is. */
  readonly userIsolation?: boolean;
  /** Absent for no change. */
  readonly ownJobsOnly?: boolean;
  /** Absent to leave it as it is; null for the defaults. */
  readonly nodeTimeoutMs?: number | null;
}

export type VotersMax = 3 | 5;

/**
 * A majority of the voters is lost for good, and one member continues alone with the state that it holds. Nobody
 * proposes this command: recovery writes it into that member's log while its daemon is stopped.
 */
export interface RecoverMesh {
  readonly kind: "recoverMesh";
  readonly at: number;
  readonly survivor: NodeId;
  /** The numbers of all other members. */
  readonly leftBehind: readonly number[];
  /** Set if the state comes from a backup, see `restoreEpochAt`. */
  readonly restoreEpoch?: number;
}

/** Says whether users want the node as a voter. */
export interface SetVote {
  readonly kind: "setVote";
  readonly at: number;
  readonly requestId: string;
  readonly node: NodeId;
  readonly vote: VoteWish;
}

/**
 * A daemon registers. It keeps its session if it returns on the same boot before the session has expired; else it
 * gets a new one.
 */
export interface RegisterNode {
  readonly kind: "registerNode";
  readonly at: number;
  readonly facts: NodeFacts;
  /** The number in the certificate of a node that a restored mesh does not know. */
  readonly readmitAs?: number;
  /** For how long the node has had parts but no lease; absent for 0. */
  readonly absentMs?: number;
}

/** The leader no longer hears the session and cannot prove its ranks dead, or it hears the session again. */
export interface NoteSilence {
  readonly kind: "noteSilence";
  readonly at: number;
  readonly node: NodeId;
  readonly session: Session;
  /** What is known, and what would settle it; null once the leader hears the node again. */
  readonly reason: string | null;
}

/** The leader has proven that no rank under the session's lease runs. */
export interface ExpireNode {
  readonly kind: "expireNode";
  readonly at: number;
  readonly node: NodeId;
  readonly session: Session;
  readonly reason: string;
}

/**
 * Leaders have waited this long for a lost node. Paused parts whose wait is over are given up.
 */
export interface NoteWait {
  readonly kind: "noteWait";
  readonly at: number;
  readonly node: NodeId;
  /** The session whose expiry proves that these parts do not run. */
  readonly session: Session;
  readonly waitedMs: number;
}

/** An operator has made sure that a silent machine is off, or that it runs nothing of the mesh. Its ranks count as dead. */
export interface ConfirmDead {
  readonly kind: "confirmDead";
  readonly at: number;
  readonly requestId: string;
  readonly node: NodeId;
  readonly by: string;
}

/** Adds the next set of witnesses beside the current one. */
export interface ChangeWitnesses {
  readonly kind: "changeWitnesses";
  readonly at: number;
  /** The generation of the current set, plus 1. */
  readonly generation: number;
  readonly members: readonly NodeId[];
}

/** The next set replaces the current one, because no node relies on the current one any more. */
export interface RetireWitnesses {
  readonly kind: "retireWitnesses";
  readonly at: number;
  /** The generation of the next set. */
  readonly generation: number;
  /** The sessions that have reported that they rely on the next set. */
  readonly reliedOnBy: readonly Session[];
}

export interface SubmitJob {
  readonly kind: "submitJob";
  readonly at: number;
  readonly requestId: string;
  readonly spec: JobSpec;
  /** Absent for a single job. */
  readonly array?: ArrayShape;
  /** The job's name in Batch AI's API, refused if it is taken; absent for other jobs. */
  readonly resource?: PutOfResource;
  /** More dependencies, on the jobs with these request ids. */
  readonly links?: readonly Link<string>[];
  readonly submittedBy: string;
}

/** An operator has checked the nodes: suspicions and missing GPUs from before no longer count. */
export interface ClearNodes {
  readonly kind: "clearNodes";
  readonly at: number;
  readonly requestId: string;
  readonly nodes: readonly NodeId[];
  readonly by: string;
  readonly reason: string;
}

/** An absent limit stays as it is; null removes it. */
export interface SetQuota {
  readonly kind: "setQuota";
  readonly at: number;
  readonly requestId: string;
  readonly quota: Pick<Quota, "workspace" | "pool"> & Partial<Quota>;
}

export interface SetPool extends Pick<PoolSettings, "healthChecks" | "volumes" | "jobSettings" | "rules"> {
  readonly kind: "setPool";
  readonly at: number;
  readonly requestId: string;
  readonly pool: PoolId;
  readonly setupTask: Omit<SetupTask, "version"> | null;
  /** Absent if it stays as it is. */
  readonly order?: QueueOrder;
  /** Absent if it stays as it is, unless `rules` have fair preemption. */
  readonly preemption?: "priority";
  /** The command is stale unless the pool's settings still have this version; 0 stands for none. */
  readonly replaces?: number;
}

export interface SetSecret {
  readonly kind: "setSecret";
  readonly at: number;
  readonly requestId: string;
  readonly name: string;
  /** Null removes the secret. */
  readonly sealed: string | null;
  /** Absent to keep the secret's present one. */
  readonly workspace?: string;
  readonly by: string;
}

/** Ends a job, or all tasks of an array. */
export interface CancelJob {
  readonly kind: "cancelJob";
  readonly at: number;
  readonly requestId: string;
  readonly job: JobId;
  readonly by: string;
  /**
   * The job gets no grace period, and loses the rest of one that has begun.
   */
  readonly now?: true;
  /** Spares a job, or the tasks of an array, that are not queued. */
  readonly onlyQueued?: true;
}

/** Cancels queued jobs, and members of arrays, that can no longer end by their deadline. */
export interface CancelLate {
  readonly kind: "cancelLate";
  readonly at: number;
}

/** A job that prefers spot machines goes to dedicated ones. If it runs, it is queued again for that. */
export interface LeaveSpot {
  readonly kind: "leaveSpot";
  readonly at: number;
  readonly job: JobId;
  readonly reason: string;
}

/** One node of a planned gang, with the facts that the plan rests on. */
export interface PlannedPart {
  readonly node: NodeId;
  readonly session: Session;
  readonly placeable: number;
  readonly gpus: readonly string[];
  readonly slots: number;
}

/**
 * Places a whole gang or nothing: it is refused if one of its facts no longer holds. The command's raft index becomes
 * the fence.
 */
export interface PlaceGang {
  readonly kind: "placeGang";
  readonly at: number;
  readonly job: JobId;
  /** The attempt that this placement begins: one more than the job's newest. */
  readonly attempt: number;
  /** The number of the alternative by which the job runs; absent for the preferred one. */
  readonly alternative?: number;
  readonly parts: readonly PlannedPart[];
  readonly launch: LaunchChoice;
  /** The same for each of the job's sidecars, in their order; absent for a job without components. */
  readonly sidecars?: readonly Pick<PlaceGang, "parts" | "launch">[];
  /** Both as in `Attempt`. */
  readonly backfills?: readonly JobAttempt[];
  readonly isOnReturn?: true;
}

/**
 * Preempts other jobs for a queued job that does not fit. They end, are queued again, and the capacity that they leave is
 * kept for this job. The command is refused if one of them may not be preempted.
 */
export interface Preempt {
  readonly kind: "makeRoom";
  readonly at: number;
  readonly job: JobId;
  /** Empty if jobs that are already ending leave enough capacity. */
  readonly victims: readonly PreemptedAttempt[];
  /** As in `PlaceGang`. */
  readonly alternative?: number;
  /** One for each node of the gang, and of each sidecar. */
  readonly room: readonly ReservedPart[];
  /** When the reservation is expected to be free (Unix ms), if the job waits until others end by themselves; else null. */
  readonly freeAt: number | null;
  /** As in `Attempt`, once the job starts there. */
  readonly backfills?: readonly JobAttempt[];
}

/** Every part is prepared: the ranks may start. A job with components takes one for its servers, and one for the others. */
export interface StartGang {
  readonly kind: "startGang";
  readonly at: number;
  readonly job: JobId;
  readonly attempt: number;
}

/** Ends the whole gang and queues the job again: the gang must leave a drained or reserved node, or it moves up. */
export interface MoveGang extends Omit<StartGang, "kind"> {
  readonly kind: "moveGang";
  /** An earlier alternative of the job fits; absent if the gang must leave a node. */
  readonly up?: true;
}

/** Ends a gang that has run for as long as it may, or whose job must end by its deadline. */
export interface EndOverdue {
  readonly kind: "endOverdue";
  readonly at: number;
  readonly job: JobId;
  readonly attempt: number;
  /** The gang gets a grace period; before a deadline, not after it. */
  readonly withNotice?: true;
}

/** A user reports that a running job has saved its work, or its first node that a step of it is complete and copied. */
export interface NoteCheckpoint {
  readonly kind: "noteCheckpoint";
  readonly at: number;
  readonly job: JobId;
  readonly step?: CheckpointRecord;
  /** Instead of a save. */
  readonly change?: CheckpointChange;
  /** Instead of a save. */
  readonly folderWarning?: FolderWarning;
  /** Instead of a save. */
  readonly warning?: JobWarning;
}

export interface ReportPart {
  readonly kind: "reportPart";
  readonly at: number;
  readonly job: JobId;
  readonly attempt: number;
  readonly fence: Fence;
  readonly node: NodeId;
  readonly report: PartReport;
  /** With the report `stopped`: the leader's samples of the part. */
  readonly gpuTime?: GpuTime;
  /** The entry is also a `StartGang`, which follows the report. The report stands if that is refused. */
  readonly thenStart?: true;
}

/** The result of applying a command. A refusal changes nothing. */
export type ApplyResult =
  | { readonly kind: "applied" }
  | { readonly kind: "job"; readonly job: JobId }
  | { readonly kind: "node"; readonly number: number; readonly session: Session }
  | { readonly kind: "refused"; readonly code: RefusalCode; readonly reason: string };

export type RefusalCode =
  /** A fact that the command names has changed since it was read: read again, then decide again. */
  "stale" | "not-found" | "already-exists" | "not-permitted" | "impossible";
