import type { Message } from "./consensus/message.ts";
import type { RaftTiming } from "./core-config.ts";
import type { LogLine } from "./driver-options.ts";
import type { Environment } from "./environment.ts";
import type { Proposals } from "./proposals.ts";
import type { RaftLimits } from "./raft-limits.ts";
import type { RaftLog } from "./log/raft-log.ts";
import type { ReadRounds } from "./read-rounds.ts";
import type { StateMachine } from "./state-machine.ts";
import type { CompactionLimits } from "./log/synced-entries.ts";

/** What a member's loop needs, and the functions that it calls. */
export interface LoopOptions {
  readonly id: number;
  readonly log: RaftLog;
  readonly timing: RaftTiming;
  readonly limits: RaftLimits;
  readonly environment: Environment;
  readonly proposals: Proposals;
  readonly reads: ReadRounds;
  readonly send: (messages: readonly Message[]) => void;
  readonly machine: StateMachine;
  readonly compaction: CompactionLimits;
  readonly heldFrom: () => number | null;
  /** Sends the snapshot that this MsgSnap names. The result is reported with `reportSnapshot`. */
  readonly sendSnapshot: (message: Message) => void;
  readonly onApplied: (index: number) => void;
  readonly onTerm: (index: number, term: number) => void;
  /** Whether peers refuse this member because its store has lost votes or acknowledgements. */
  readonly silent: () => boolean;
  readonly onFatal: (error: Error) => void;
  readonly report: LogLine;
  readonly nameMember: (id: number) => string;
}
