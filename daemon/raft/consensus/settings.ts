import type { WindowLimits } from "./feed.ts";

export interface Settings extends WindowLimits {
  readonly id: number;
  /** The shortest election timeout. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Size of the entries in one message, but at least one entry. */
  readonly messageBytesMax: number;
  /** Size of the entries that are being applied, but at least one entry. */
  readonly applyingBytesMax: number;
  /** Size of the data that a leader has appended and not applied, but at least one batch. */
  readonly uncommittedBytesMax: number;
  /** Names a member in log lines. */
  readonly nameMember: (id: number) => string;
}
