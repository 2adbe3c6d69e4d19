import type { SavingIndex } from "./indexes/saving-index.ts";
import type { ClockJump } from "../model/clock-jump.ts";
import type { Account } from "../model/queueing/account.ts";
import type { MeshKeys } from "../model/secrets/ca-rotation.ts";
import type { ApiToken } from "../model/tokens/api-token.ts";
import type { ApplyResult, VotersMax } from "../model/command.ts";
import type { JobId, NodeId, PoolId } from "../model/ids.ts";
import type { DataSet } from "../model/data/data-set.ts";
import type { FileServer } from "../model/data/file-server.ts";
import type { JoinToken } from "../model/tokens/join-token.ts";
import type { IndexSet } from "../model/index-set.ts";
import type { JobArray } from "../model/job/job-array.ts";
import type { DaySums } from "../model/job/day-sums.ts";
import type { JobRecord, JobSummary, Submission } from "../model/job/job.ts";
import type { QueueOrders } from "../model/queueing/need.ts";
import type { NodeRecord } from "../model/node/node.ts";
import type { UserRecord } from "../model/users/user.ts";
import type { PoolsSettings } from "../model/pool/pool.ts";
import type { Quota, Usage } from "../model/queueing/quota.ts";
import type { StoredSecrets } from "../model/secrets/former-secrets.ts";
import type { Subscription } from "../model/events/subscription.ts";
import type { Sweep } from "../model/job/sweep.ts";
import type { WitnessSets } from "../model/node/witnesses.ts";
import type { CloudKey, CloudView } from "./cloud/cloud-records.ts";
import type { ResourceKey, ResourceView } from "./resources/resource-records.ts";
import type { MemberCounts } from "./indexes/array-index.ts";
import type { Allocation } from "./capacity.ts";
import type { DurationIndex } from "./indexes/duration-index.ts";
import type { JobClass } from "./indexes/job-index.ts";
import type { IndexedQueue } from "./indexes/order-index.ts";
import type { NodeIndex } from "./indexes/node-index.ts";
import type { RequestedShapes } from "./indexes/shape-index.ts";
import type { PreemptionCost } from "./planning/preemption-cost.ts";
import type { FreeCapacity } from "./planning/free-capacity.ts";
import type { FileView } from "./files/file-records.ts";
import type { BackupSchedule } from "../model/backup.ts";

/** The mesh's identity, and the authority that signs its certificates. */
export interface Mesh extends MeshKeys, StoredSecrets {
  readonly id: string;
  readonly founder: NodeId;
  /** Rises by one with each recovery from the loss of a majority, and jumps with each restore. */
  readonly recoveryEpoch: number;
  /** The epoch of the newest restore; absent without one. Later nodes, users and attempts get higher numbers. */
  readonly restoreEpoch?: number;
  readonly backups?: BackupSchedule;
  /** The oldest first; see `instantAfter`. */
  readonly clockJumps?: readonly ClockJump[];
  /** When the mesh was last recovered (Unix ms). */
  readonly recoveredAt: number | null;
  /** Jobs up to this number were submitted before the last recovery; 0 without one. */
  readonly jobFloor: number;
  /** A voter that has been lost for this long is replaced. */
  readonly voterReplaceAfterMs: number;
  readonly votersMax: VotersMax;
  /** See `nodeTimeoutMs`; absent for the defaults. */
  readonly nodeTimeoutMs?: number;
  readonly witnesses: WitnessSets;
  /** See `formatOf`; absent for 0. */
  readonly format?: number;
  /** Absent if no pool has settings. */
  readonly pools?: PoolsSettings;
  /** Pools that are not here serve their queue by need. */
  readonly queueOrders?: QueueOrders;
  /** The pools with `preemption: priority`, sorted. Absent until the mesh is migrated: the frozen state machine has that as the default. */
  readonly priorityPools?: readonly PoolId[];
  /** Sorted by name; absent before the first one. */
  readonly dataSets?: readonly DataSet[];
  /** Sorted by name; absent for none. */
  readonly fileServers?: readonly FileServer[];
  /** Sorted by name; absent before the first one. */
  readonly subscriptions?: readonly Subscription[];
  /** Absent while there are none. */
  readonly removed?: RemovedNodes;
  /** The number of the newest machine that the mesh asked a provider for; absent before the first one. */
  readonly newestMachine?: number;
  /** Sorted by name; absent before the first one. Certificates of users who are not here may do everything. */
  readonly people?: readonly UserRecord[];
  /** Sorted by name; absent before the first one. */
  readonly apiTokens?: readonly ApiToken[];
  /** Users have accounts of their own on the nodes, and workspaces are closed to each other. */
  readonly userIsolation?: boolean;
  /** Contributors change only their own jobs and data sets. */
  readonly ownJobsOnly?: boolean;
  /** The highest uid that the mesh has given out; absent before the first one. */
  readonly newestUid?: number;
}

/** The nodes that have left the mesh for good. Their certificates are refused for ever. */
export interface RemovedNodes {
  readonly numbers: IndexSet;
  /** The names of those whose certificates do not carry their number. */
  readonly names: readonly NodeId[];
}

/** What all ready nodes of a pool have together. */
export interface PoolSize {
  readonly gpus: number;
  readonly slots: number;
}

/** The answer to a request. It is kept so that the same request gets it again and changes nothing. */
export interface Answer {
  /** 0, 1, 2, ... in the order in which the requests were answered. */
  readonly sequence: number;
  readonly requestId: string;
  readonly result: ApplyResult;
}

/**
 * The state keeps this many answers, the newest ones. An answer is forgotten after this many later requests, not
 * after some time.
 */
export const ANSWERS_MAX = 4096;

/**
 * The replicated state, read-only. Records are immutable, and a change replaces the whole record. So a record read
 * here never changes. The view itself is live: code that uses it across an `await` sees later versions.
 */
export interface StateView {
  /** Raft index of the last command applied; 0 before the first. */
  readonly version: number;
  readonly mesh: Mesh | null;
  readonly tokens: ReadonlyMap<string, JoinToken>;
  /** The request that admitted each node; null for the bootstrap node. */
  readonly admissions: ReadonlyMap<NodeId, string | null>;
  readonly nodes: ReadonlyMap<NodeId, NodeRecord>;
  /** All jobs except members of arrays that have no record of their own. */
  readonly jobs: ReadonlyMap<JobId, JobSummary>;
  /** Any job, including members of arrays. Undefined for an array itself. */
  job(id: JobId): JobSummary | undefined;
  /** As `job`, with all details; undefined once it has ended. */
  liveJob(id: JobId): JobRecord | undefined;
  /** Sorted by number. */
  arrays(): Iterable<JobArray>;
  array(id: JobId): JobArray | undefined;
  memberCounts(array: JobArray): MemberCounts;
  /** Whether one of its tasks has neither run nor ended. */
  hasTasksToStart(array: JobArray): boolean;
  /** How many more tasks of the array may start before others have ended. */
  placesLeft(array: JobArray): number;
  /** By `quotaKey`. */
  readonly quotas: ReadonlyMap<string, Quota>;
  /**
   * What the jobs of a workspace or a user hold of a pool, by `holderKey`. For a workspace that is also its
   * `quotaKey`.
   */
  usageOf(key: string): Usage;
  /** What workspaces and users have used lately, by the same keys. */
  readonly accounts: ReadonlyMap<string, Account>;
  poolSize(pool: PoolId): PoolSize;
  readonly durations: Pick<DurationIndex, "meanOf">;
  /** What the mesh makes machines for, and these machines. */
  readonly cloud: CloudView;
  /** What Batch AI's API knows by name. */
  readonly resources: ResourceView;
  readonly files: FileView;
  /** The state itself, for a plan that looks at it through supposed changes. */
  readonly committed: StateView;
  readonly sweeps: ReadonlyMap<JobId, Sweep>;
  /** The newest job of each submitted trial, by the index of the trial. */
  trialsOf(sweep: JobId): ReadonlyMap<number, JobSummary>;
  /** The job of `bestTrial`, in constant time. */
  bestTrialOf(sweep: JobId): JobId | undefined;
  /** Trials that have not ended. */
  openTrialsOf(sweep: JobId): number;
  /** The latest time (Unix ms) from which a job or an array stands in the queue; 0 if there is none. */
  readonly newestQueuedFrom: number;
  /** The highest number that a job, an array or a sweep has taken; 0 if there is none. */
  readonly newestJob: number;
  /** The numbers of `jobs` and of arrays, the highest first. The state may change between two steps. */
  jobNumbers(below?: number): IteratorObject<JobId>;
  /**
   * Jobs in state `queued`, in no particular order. Leaves out members of arrays that have to wait for other members.
   */
  queuedJobs(): Iterable<JobRecord>;
  /** The same jobs, grouped by what they ask for. */
  jobClasses(): Iterable<JobClass>;
  /** The same lines, for code that runs in every cycle and cannot afford to visit each. */
  indexedQueue(): IndexedQueue;
  /** Jobs and arrays that were submitted to wait for this job or array. */
  dependentsOf(id: JobId): Iterable<JobId>;
  /** The jobs that have not ended, and the arrays with waiting tasks, that have the user and the name of this one. */
  namesakesOf(one: Submission): Iterable<JobId>;
  /** Queued jobs with a time before which they must not be placed. That time may have come. */
  jobsInBackoff(): Iterable<JobRecord>;
  /** Jobs whose attempt holds resources: starting, running or terminating. In no particular order. */
  activeJobs(): Iterable<JobRecord>;
  /** Starting jobs whose parts are all prepared. */
  preparedJobs(): Iterable<JobRecord>;
  /** Jobs in state `terminating`. */
  endingJobs(): Iterable<JobRecord>;
  /**
   * Jobs that may go to another alternative while they run: up to an earlier one that fits (see `movesUpFrom`), or
   * from spot machines to dedicated ones (see `mayLeaveSpot`). For some of them it is too early.
   */
  risingJobs(): Iterable<JobRecord>;
  /** Queued jobs with `diskShortages`. */
  jobsShortOfSpace(): Iterable<JobRecord>;
  /** Starting jobs with `listTightNodes`. */
  jobsRetryingSpace(): Iterable<JobRecord>;
  readonly saving: Omit<SavingIndex, "move">;
  /** The priorities, in points, of the starting and running jobs in the pool, each once. */
  pointsIn(pool: PoolId): Iterable<number>;
  /** The preemption costs of all starting and running jobs. */
  readonly preemptionCosts: ReadonlyMap<JobId, PreemptionCost>;
  /** Starting and running jobs with a time limit or a deadline, sorted by it, the earliest first. */
  limitedJobs(): Iterable<JobRecord>;
  /**
   * Queued jobs with a deadline, and arrays with a deadline and members that have no record yet and may still start.
   * Sorted by the latest time at which they have to start, the earliest first.
   */
  waitingWithDeadline(): Iterable<Submission>;
  /** The same for those with a begin time, sorted by that. */
  waitingToBegin(): Iterable<Submission>;
  /** The same for those that read files of the hub, downloaded or not, in no fixed order. It has no sidecar. */
  waitingWithHubData(): Iterable<Submission>;
  drainedNodes(): Iterable<NodeRecord>;
  /** Includes nodes whose reservation has not begun yet. */
  reservedNodes(): Iterable<NodeRecord>;
  /** Sorted by job. Empty for a node that gives nothing now, or that is unknown. */
  allocationsOf(node: NodeId): readonly Allocation[];
  /** What the node can give now; null if the node is unknown. */
  freeCapacityOf(node: NodeId): FreeCapacity | null;
  /** What each node can give now. The caller gets a copy and may change it. */
  freeCapacities(): NodeIndex;
  /** What the jobs of each pool have asked for so far. */
  readonly asked: { in(pool: PoolId): RequestedShapes };
  nodeByNumber(number: number): NodeRecord | null;
  /** The job, array or sweep that this request created; null if there is none. */
  madeByRequest(requestId: string): JobId | null;
  /** What removed jobs have used, by day. */
  readonly days: ReadonlyMap<number, DaySums>;
  /** The answers that are kept, by `placeOf`. */
  readonly answers: ReadonlyMap<number, Answer>;
  /** The answer to the request; null if there was none, or if it is no longer kept. */
  answerTo(requestId: string): ApplyResult | null;
}

/** `mesh`, `token/ID`, `admission/NODE`, `node/ID`, `job/NUMBER`, `array/NUMBER`, `sweep/NUMBER`, `quota/KEY`, `account/KEY`, `day/NUMBER`, `results/NUMBER`, `copies/ID`, `export/NUMBER` or `answer/PLACE`: see `recordKey`. */
export type RecordKey =
  | "mesh"
  | CloudKey
  | ResourceKey
  | `${"token" | "admission" | "node" | "job" | "array" | "sweep" | "quota" | "account" | "day" | "results" | "copies" | "export" | "answer"}/${string}`;
