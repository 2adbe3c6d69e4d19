import { randomUUID } from "node:crypto";
import type { Duplex } from "node:stream";
import type { Content__Output } from "../../proto/gen/gpumesh/v1/Content.ts";
import type { Event__Output } from "../../proto/gen/gpumesh/v1/Event.ts";
import type { Explanation__Output } from "../../proto/gen/gpumesh/v1/Explanation.ts";
import type { Job__Output } from "../../proto/gen/gpumesh/v1/Job.ts";
import type { Leftovers__Output } from "../../proto/gen/gpumesh/v1/Leftovers.ts";
import type { ListFindingsReply__Output } from "../../proto/gen/gpumesh/v1/ListFindingsReply.ts";
import type { ListVotersReply__Output } from "../../proto/gen/gpumesh/v1/ListVotersReply.ts";
import type { SearchJobsReply__Output } from "../../proto/gen/gpumesh/v1/SearchJobsReply.ts";
import type { Mesh__Output } from "../../proto/gen/gpumesh/v1/Mesh.ts";
import type { Node__Output } from "../../proto/gen/gpumesh/v1/Node.ts";
import type { Quota__Output } from "../../proto/gen/gpumesh/v1/Quota.ts";
import type { Share__Output } from "../../proto/gen/gpumesh/v1/Share.ts";
import type { Sweep__Output } from "../../proto/gen/gpumesh/v1/Sweep.ts";
import type { UsageLine__Output } from "../../proto/gen/gpumesh/v1/UsageLine.ts";
import type { Fault } from "../../model/fault.ts";
import { caRotationCalls, type CaRotationCalls } from "./calls/ca-rotation-calls.ts";
import { Connection } from "./connection.ts";
import { contextFolder, holderOf, readContext, type ClientContext } from "./context.ts";
import { backupCalls, type BackupCalls } from "./calls/backup-calls.ts";
import { changeCalls, type ChangeCalls } from "./calls/change-calls.ts";
import { contentCalls, type ContentCalls } from "./calls/content-calls.ts";
import { eventCalls, type EventCalls } from "./calls/event-calls.ts";
import { fileCalls, type FileCalls } from "./calls/file-calls.ts";
import { fileServerCalls, type FileServerCalls } from "./calls/file-server-calls.ts";
import { carry, forwardPort, type Forward, type ForwardOptions } from "./forward.ts";
import { readJobLogs, type LogsOptions } from "./job-logs.ts";
import { readLastLines } from "./last-lines.ts";
import { membershipCalls, type MembershipCalls } from "./calls/membership-calls.ts";
import { nodeCalls, type NodeCalls } from "./calls/node-calls.ts";
import { peopleCalls, type PeopleCalls } from "./calls/user-calls.ts";
import { historyCalls, type HistoryCalls } from "./calls/history-calls.ts";
import { poolCalls, type PoolCalls } from "./calls/pool-calls.ts";
import { dataCalls, type DataCalls } from "./calls/data-calls.ts";
import { removalCalls, type RemovalCalls } from "./calls/removal-calls.ts";
import { resumeTestCalls, type ResumeTestCalls } from "./calls/resume-test-calls.ts";
import { selectionCalls, type SelectionCalls } from "./calls/selection-calls.ts";
import { secretCalls, type SecretCalls } from "./calls/secret-calls.ts";
import { submitCalls, type SubmitCalls, type SubmitOptions } from "./calls/submit-calls.ts";
import { subscriptionCalls, type SubscriptionCalls } from "./calls/subscription-calls.ts";
import { sweepCalls, type SweepCalls } from "./calls/sweep-calls.ts";
import { jobPages, type JobList, type JobsOptions } from "./job-pages.ts";
import type { LogPiece } from "./log-piece.ts";
import { StreamedCommand, type CommandOptions, type ExecOptions, type UserCommand } from "./user-command.ts";
import { hasEnded } from "./has-ended.ts";
import { watchJob } from "./watch-job.ts";

export { ApiError, type ApiErrorCode } from "./api-error.ts";
export {
  addressesOf,
  contextFolder,
  ContextError,
  readContext,
  updateAddresses,
  type ClientContext,
} from "./context.ts";
export type { PutProgress } from "./calls/content-calls.ts";
export type { JobFile, JobFileList } from "./calls/file-calls.ts";
export type { Forward, ForwardOptions } from "./forward.ts";
export type { JoinToken, JoinTokenOptions, RemovalOptions } from "./calls/membership-calls.ts";
export type { LogsOptions } from "./job-logs.ts";
export type { Selected, SelectedJobs, Selection } from "../../model/job/selection/selection.ts";
export type { JobList, JobsOptions } from "./job-pages.ts";
export type { DrainOptions, ReserveOptions } from "./calls/node-calls.ts";
export type { LogPiece, LogStreamName } from "./log-piece.ts";
export type { EndedJobsOptions, FreedRoom } from "./calls/removal-calls.ts";
export type { JobUpdate } from "./calls/change-calls.ts";
export type { RerunOptions, SubmitOptions, Submitted, SubmittedTogether } from "./calls/submit-calls.ts";
export type { SubmittedSweep, SweepList, SweepOptions } from "./calls/sweep-calls.ts";
export { MeshUnreachable, type TriedAddress } from "./mesh-unreachable.ts";
export type { CommandOptions, ExecOptions, UserCommand } from "./user-command.ts";
export { hasEnded } from "./has-ended.ts";
export type { Fault };
export type { Attempt__Output as Attempt } from "../../proto/gen/gpumesh/v1/Attempt.ts";
export type { AttemptPart__Output as AttemptPart } from "../../proto/gen/gpumesh/v1/AttemptPart.ts";
export type { JobComponent__Output as JobComponent } from "../../proto/gen/gpumesh/v1/JobComponent.ts";
export type { ResumeTest__Output as ResumeTest } from "../../proto/gen/gpumesh/v1/ResumeTest.ts";
export type { Gpu__Output as Gpu } from "../../proto/gen/gpumesh/v1/Gpu.ts";
export type { HeldShare__Output as HeldShare } from "../../proto/gen/gpumesh/v1/HeldShare.ts";

/** The API's messages, as `api.proto` describes them; times are Unix milliseconds. */
export type Job = Job__Output;
export type Explanation = Explanation__Output;
export type Node = Node__Output;
export type Sweep = Sweep__Output;
export type Quota = Quota__Output;
export type Share = Share__Output;
export type UsageLine = UsageLine__Output;
export type Leftovers = Leftovers__Output;
export type MeshStatus = Mesh__Output;
export type MeshEvent = Event__Output;
export type StoredContent = Content__Output;
export type Voters = ListVotersReply__Output;
/** Whether a node should vote; with `automatic` the mesh decides. */
export type VoteWish = "automatic" | "preferred" | "barred";

export interface ConnectOptions {
  /** A context, or the folder that holds one. Default: `$GPUMESH_CONTEXT`, else `~/.config/gpumesh`. */
  readonly context?: ClientContext | string;
  /** How long a call is repeated, on all addresses in turn, before `MeshUnreachable`. Default: 30 s. */
  readonly retryForMs?: number;
  /** The same while no daemon has answered at all. Each address is tried at least once. Default: `retryForMs`. */
  readonly unansweredForMs?: number;
  /**
   * Called when a call has failed for 3 s, with the time left for more tries. Called once for calls that fail together.
   */
  readonly onTrouble?: (remainingMs: number) => void;
  /** Called every few seconds while the mesh copies a job's folder for a call, and with null when any call is over. */
  readonly onProgress?: (text: string | null) => void;
  /**
   * Called at each reply with the address that gave it, followed by others of the mesh. With this option the client
   * also uses these addresses; without it, only those of its context.
   */
  readonly onAddresses?: (addresses: readonly string[]) => void;
  /**
   * The folder in which the credentials are renewed when the mesh rotates its CA key. By default the folder of `context`,
   * and none if that is an object.
   */
  readonly renewIn?: string;
  /** Closes the connection when aborted. */
  readonly signal?: AbortSignal;
}

/** A limit that is left out stays as it is; null removes it. */
export interface QuotaLimits {
  /** Give a workspace or a user. */
  readonly workspace?: string;
  readonly user?: string;
  readonly pool: string;
  readonly gpus?: number | null;
  /** Counts jobs that are starting, running or being stopped. */
  readonly jobs?: number | null;
}

/**
 * A client of one mesh, through any daemon that answers. Every method rejects with `ApiError` if the mesh refuses the
 * call, with `MeshUnreachable` if no daemon could carry it out in time, and with the signal's reason if a signal was
 * aborted.
 */
export interface Mesh
  extends
    BackupCalls,
    ChangeCalls,
    ResumeTestCalls,
    ContentCalls,
    DataCalls,
    EventCalls,
    FileCalls,
    FileServerCalls,
    MembershipCalls,
    CaRotationCalls,
    NodeCalls,
    PeopleCalls,
    HistoryCalls,
    PoolCalls,
    RemovalCalls,
    SecretCalls,
    SelectionCalls,
    SubmitCalls,
    SubscriptionCalls,
    SweepCalls {
  readonly meshId: string;
  /** The name by which the mesh knows the caller, as in `Job.submittedBy`. */
  readonly user: string;
  /** `host:port` of the daemon that is asked next. After a call that succeeded, it is the one that has answered. */
  readonly address: string;
  job(id: number): Promise<Job>;
  /** Sets what the jobs of a workspace may hold of a pool at one time. */
  setQuota(quota: QuotaLimits, options?: { readonly requestId?: string }): Promise<void>;
  quotas(): Promise<readonly Quota[]>;
  /**
   * How much of each pool users and workspaces have used lately, and how much later their jobs stand in the queue for
   * it.
   */
  shares(): Promise<readonly Share[]>;
  /**
   * What jobs have used since a day, removed ones included.
   *
   * @param by what to add up by: `user`, `workspace`, `pool`, `name`, `day`, `week` or `month`
   */
  usage(by: readonly string[], options?: { readonly sinceMs?: number }): Promise<readonly UsageLine[]>;
  /** Why a job waits, and which single changes would start it now. */
  why(id: number): Promise<Explanation>;
  /** What would happen to a job if it were submitted now. Nothing is queued. */
  plan(jobFile: string, options?: Omit<SubmitOptions, "requestId">): Promise<Explanation>;
  /** Jobs page by page, the newest first. Each job comes once, even while others are submitted or end. */
  jobPages(options?: JobsOptions): AsyncIterable<JobList>;
  /** All pages as one list. */
  jobs(options?: JobsOptions): Promise<JobList>;
  /**
   * Ends a job, an array or a sweep. A job has 30 s to save its work. `now` ends it at once, even within these
   * 30 s.
   */
  cancel(
    id: number,
    options?: {
      readonly now?: boolean;
      /** Refuses a job that has started meanwhile. Of an array, it cancels only the queued tasks. */
      readonly onlyQueued?: boolean;
      /** A new job takes its place. The advice in the remark then has `NEW_JOB` for that job's number. */
      readonly isReplaced?: boolean;
      readonly requestId?: string;
      /** Learns the user and the unsaved work of another user's job. */
      readonly onRemark?: (remark: string) => void;
      /** With `now`: learns that the job keeps its outcome, as in "has already succeeded, and ...". */
      readonly onTooLate?: (text: string) => void;
    },
  ): Promise<void>;
  /** Says that a running job has just saved its work. */
  checkpointed(id: number): Promise<void>;
  /** One page of jobs in short, with a row for each array and sweep. */
  searchJobs(
    search: Pick<JobsOptions, "filter" | "limit"> & {
      readonly states?: string[];
      readonly arrayId?: number;
      readonly withFailedTasks?: boolean;
    },
  ): Promise<SearchJobsReply__Output>;
  status(): Promise<MeshStatus>;
  /** The members of raft, and the change to them that is under way. */
  voters(): Promise<Voters>;
  /** The findings of `gpumesh doctor`. */
  findings(): Promise<ListFindingsReply__Output>;
  /** Says whether a node should vote. The mesh changes its voters afterwards. */
  setVote(node: string, wish: VoteWish, options?: { readonly requestId?: string }): Promise<void>;
  /** Makes another voter the leader: the named one, or the one with most of the log. Returns the new leader's name. */
  transferLeader(node?: string): Promise<string>;
  /**
   * Changes the settings that are given.
   *
   * @param settings.voterReplaceAfterMs how long a voter must be lost before another replaces it; 1 s to 30 days
   * @param settings.votersMax the largest number of voters; 3 or 5
   * @param settings.userIsolation whether users and workspaces are isolated from each other
   * @param settings.nodeTimeoutMs how long jobs stay paused for a lost node at the most; up to 1 h, or -1 for the defaults
   */
  configure(
    settings: {
      readonly voterReplaceAfterMs?: number;
      readonly votersMax?: number;
      readonly userIsolation?: boolean;
      /** Whether contributors may change only their own jobs and data sets. */
      readonly ownJobsOnly?: boolean;
      readonly nodeTimeoutMs?: number;
    },
    options?: { readonly requestId?: string },
  ): Promise<void>;
  /** Yields the job now and after each change until it has ended, even if the leader changes. It may skip states. */
  watch(id: number, options?: { readonly signal?: AbortSignal }): AsyncIterable<Job>;
  /** The job once it has ended. */
  wait(id: number, options?: { readonly signal?: AbortSignal }): Promise<Job>;
  /**
   * The bytes of the job's logs. Each byte of each command and stream comes once and in order, whatever breaks
   * meanwhile. With `follow` it continues with the next attempt when the job is tried again, and ends when the job has
   * ended and all its logs are complete. A log that was lost with its node gives one `lost` piece. If output
   * was dropped at the log limit before it was read, the rest comes, and then an `ApiError` with the code `DATA_LOSS`.
   * The pieces of a job with components say whose they are.
   */
  logs(id: number, options?: LogsOptions): AsyncIterable<LogPiece>;
  /**
   * The last lines that a command of the job's newest attempt wrote to standard error. Rejects if its node does not
   * answer.
   */
  lastLines(id: number, command: string, count: number): Promise<readonly string[]>;
  /**
   * Connects a port of this machine to one on the node of a job's rank, even after the job has started again elsewhere.
   */
  forward(id: number, options: ForwardOptions): Promise<Forward>;
  /**
   * Carries one stream to and from a port on the node of a job's first rank. Resolves when it is closed.
   *
   * @param stream a Duplex of node:stream, which is not named here so that callers need no types of Node
   */
  connectPort(id: number, port: number, stream: AsyncIterable<Uint8Array>): Promise<void>;
  /** Runs a command beside a rank of a running job, with the user, environment, folder, GPUs and limits of the rank. */
  exec(id: number, options: ExecOptions): UserCommand;
  /** Runs a command on a node itself, outside its jobs, as the user of its daemon. */
  execOnNode(node: string, options: CommandOptions): UserCommand;
  close(): void;
}

const RETRY_FOR_MS_DEFAULT = 30_000;

/** Reads the context and makes a client for its mesh. The first call connects. Rejects with `ContextError`. */
export async function connectMesh(options: ConnectOptions = {}): Promise<Mesh> {
  const { context, retryForMs = RETRY_FOR_MS_DEFAULT } = options;
  const found =
    typeof context === "object" ? context : await readContext(contextFolder(context, process.env));
  const renewIn = typeof context === "object" ? undefined : contextFolder(context, process.env);
  const connection = new Connection(found, { renewIn, ...options, retryForMs });

  const job = (jobId: number): Promise<Job> => connection.unary("getJob", { jobId });

  const watch = (id: number, signal?: AbortSignal): AsyncIterable<Job> =>
    watchJob(connection, id, connection.signalWith(signal));

  return {
    meshId: found.meshId,
    get user() {
      return holderOf(found.certificate);
    },
    get address() {
      return connection.address;
    },
    job,
    async setQuota({ workspace = "", user = "", pool, gpus, jobs }, { requestId = randomUUID() } = {}) {
      const request = {
        requestId,
        workspace,
        user,
        pool,
        ...(gpus === undefined ? {} : { gpus: gpus ?? -1 }),
        ...(jobs === undefined ? {} : { jobs: jobs ?? -1 }),
      };
      await connection.unary("setQuota", request);
    },
    async quotas() {
      const reply = await connection.unary("listQuotas", {});
      return reply.quotas;
    },
    async shares() {
      const reply = await connection.unary("listShares", {});
      return reply.shares;
    },
    async usage(by, { sinceMs = 0 } = {}) {
      const reply = await connection.unary("getUsage", { by: [...by], sinceMs });
      return reply.lines;
    },
    ...backupCalls(connection),
    ...changeCalls(connection),
    ...resumeTestCalls(connection),
    ...contentCalls(connection),
    ...dataCalls(connection),
    ...eventCalls(connection),
    ...fileServerCalls(connection),
    ...fileCalls(connection),
    ...membershipCalls(connection),
    ...caRotationCalls(connection),
    ...nodeCalls(connection),
    ...peopleCalls(connection),
    ...historyCalls(connection),
    ...poolCalls(connection),
    ...removalCalls(connection, () => holderOf(found.certificate)),
    ...secretCalls(connection),
    ...selectionCalls(connection),
    ...submitCalls(connection),
    ...subscriptionCalls(connection),
    ...sweepCalls(connection),
    why: (jobId) => connection.unary("explainJob", { jobId }),
    plan: (jobFile, options) => connection.unary("planJob", { jobFile, ...options }),
    jobPages: (options) => jobPages(connection, options),
    async jobs(options) {
      const jobs: Job[] = [];
      let more = 0;
      for await (const page of jobPages(connection, options)) {
        jobs.push(...page.jobs);
        ({ more } = page);
      }
      return { jobs, more };
    },
    async cancel(
      id,
      { now = false, onlyQueued = false, isReplaced, requestId = randomUUID(), onRemark, onTooLate } = {},
    ) {
      const request = {
        jobId: id,
        requestId,
        ...(now && { now }),
        ...(onlyQueued && { onlyQueued }),
        ...(isReplaced && { isReplaced }),
      };
      const { remark, tooLate } = await connection.unary("cancelJob", request);
      if (tooLate) onTooLate?.(tooLate);
      if (remark) onRemark?.(remark);
    },
    async checkpointed(jobId) {
      await connection.unary("noteCheckpoint", { jobId });
    },
    searchJobs: (search) => connection.unary("searchJobs", search),
    status: () => connection.unary("getMesh", {}),
    voters: () => connection.unary("listVoters", {}),
    findings: () => connection.unary("listFindings", {}),
    async setVote(node, wish, { requestId = randomUUID() } = {}) {
      await connection.unary("setVote", { requestId, node, wish });
    },
    async transferLeader(node = "") {
      // The term makes a repeated call harmless: if a newer term has begun, the leader has already changed.
      const { term } = await connection.unary("getMesh", {});
      const reply = await connection.unary("transferLeader", { node, term });
      return reply.leader;
    },
    async configure(
      { voterReplaceAfterMs = 0, votersMax = 0, ...others },
      { requestId = randomUUID() } = {},
    ) {
      await connection.unary("configureMesh", { requestId, voterReplaceAfterMs, votersMax, ...others });
    },
    watch: (id, { signal } = {}) => watch(id, signal),
    async wait(id, { signal } = {}) {
      for await (const current of watch(id, signal)) if (hasEnded(current)) return current;
      throw new Error(`the status stream closed before job ${id} ended`);
    },
    logs: (id, options = {}) => readJobLogs(connection, job, id, options),
    lastLines: (id, command, count) => readLastLines(connection, id, command, count),
    forward: (id, options) => forwardPort(connection, id, options),
    connectPort: (jobId, port, stream) =>
      carry(connection, { jobId, port }, stream as Duplex, connection.signalWith(undefined)),
    exec: (jobId, { rank = 0, node: partNode = "", ...options }) =>
      new StreamedCommand(connection, { jobId, rank, partNode }, options),
    execOnNode: (node, options) => new StreamedCommand(connection, { node }, options),
    close: () => connection.close(),
  };
}
