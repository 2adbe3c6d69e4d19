import type { Migrate } from "../../migration/migrate.ts";
import type { Proposal } from "../../model/admitted.ts";
import type { ApplyResult, Command } from "../../model/command.ts";
import type { JobRecord, JobSummary } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";
import type { MemberChange, MemberProgress, Members } from "../voters/members.ts";

export type { MemberChange, MemberProgress, Members } from "../voters/members.ts";

/**
 * The replicated state as the rest of the daemon uses it. Every change is a proposed command, and every read shows the
 * newest state that this daemon has applied. `store-contract.ts` has the tests that each implementation must pass.
 */
export interface Store {
  /**
   * Resolves when the command is committed by a majority and applied here. Rejects with a StoreError. After
   * `unknown-outcome`, which is also the code after `timeoutMs`, the command may still be applied at any later time.
   */
  propose(command: Command, options?: { readonly timeoutMs?: number }): Promise<ApplyResult>;
  /**
   * The newest state applied here. It is a live view that later commands change, and it may lag behind the leader's.
   */
  view(): StateView;
  /**
   * After it has resolved, `view()` shows everything that any daemon had acknowledged before the call. Rejects with
   * `unavailable`.
   */
  readBarrier(timeoutMs?: number): Promise<void>;
  /**
   * Calls `listener` after commands were applied, once for several, and never within an apply. Returns the function
   * that unsubscribes.
   */
  watch(listener: () => void): () => void;
  /**
   * A job of the view with all details, which ended jobs have only on the disk.
   * Null if they are gone: 0.4.0 stored the summaries of some jobs in their place.
   */
  wholeJob(job: JobSummary): Promise<JobRecord | null>;
  leadership(): Leadership;
  /** Calls `listener` on every change of `leadership()`. Returns the function that unsubscribes. */
  onLeadership(listener: (leadership: Leadership) => void): () => void;
  /** The raft members by number, as this daemon has applied them. */
  members(): Members;
  /**
   * Makes all these changes of the members together. Resolves when this daemon has applied them. Several changes go
   * through a joint membership, which ends by itself later. Rejects with a StoreError: `unavailable` while another
   * change is under way, `impossible` if no voter would be left.
   */
  changeMembers(changes: readonly MemberChange[], options?: { readonly timeoutMs?: number }): Promise<void>;
  /**
   * Hands the lead to another voter: the given one, or else the one with most of the log. Resolves with true when
   * another voter leads. Resolves with false after an election timeout without success, or if this daemon does not
   * lead.
   */
  transferLeader(to?: number): Promise<boolean>;
  /** What this leader knows about each member; empty unless this daemon leads. */
  memberProgress(): ReadonlyMap<number, MemberProgress>;
  /** The index at which this daemon's log ends. */
  lastIndex(): number;
}

/** The store for code that acts for users. It takes only those jobs and changes that have passed admission. */
export interface AdmittingStore extends Store {
  propose(command: Proposal, options?: { readonly timeoutMs?: number }): Promise<ApplyResult>;
}

export interface Leadership {
  /** Whether this daemon leads and has applied everything that was committed before its term, and the migration. */
  readonly leads: boolean;
  readonly term: number;
  /** The leader's number, or null if none is known. */
  readonly leader: number | null;
}

/**
 * - `not-leader`: ask the named leader.
 * - `unavailable`: nothing was done, so try again.
 * - `unknown-outcome`: it may still be done, so retry with the same request id.
 * - `too-large`, `impossible`: this request can never succeed.
 */
export type StoreErrorCode = "not-leader" | "unavailable" | "unknown-outcome" | "too-large" | "impossible";

export class StoreError extends Error {
  readonly code: StoreErrorCode;
  /** The leader's number, or null if none is known. */
  readonly leader: number | null;

  constructor(code: StoreErrorCode, message: string, leader: number | null = null) {
    super(message);
    this.name = "StoreError";
    this.code = code;
    this.leader = leader;
  }
}

/** The size limit of a command, as JSON in UTF-8. */
export const COMMAND_BYTES_MAX = 1024 * 1024;
export const PROPOSE_TIMEOUT_MS = 10_000;
export const READ_TIMEOUT_MS = 5_000;

/** Encodes the command for the log. Throws a StoreError `too-large`. */
export function encodeCommand(command: Command | Migrate): Buffer {
  const bytes = Buffer.from(JSON.stringify(command), "utf8");
  if (bytes.length <= COMMAND_BYTES_MAX) return bytes;
  throw new StoreError(
    "too-large",
    `the ${command.kind} command is ${bytes.length} bytes, over the limit of ${COMMAND_BYTES_MAX}: make it smaller`,
  );
}

/** Reads what `encodeCommand` wrote. Needs no check, because commands are checked before they are proposed. */
export function decodeCommand(bytes: Uint8Array): Command {
  return JSON.parse(
    Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("utf8"),
  ) as Command;
}
