/** The core of release 0.5.0, taken from git. The tests know only its outer interface. */
import { execFileSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import type { Change } from "../../daemon/raft/consensus/change-entry.ts";
import type { DurableLog, HardState } from "../../daemon/raft/consensus/durable-log.ts";
import type { Entry, Payload } from "../../daemon/raft/consensus/entry.ts";
import type { ConfState } from "../../daemon/raft/consensus/membership.ts";
import type { Message } from "../../daemon/raft/consensus/message.ts";
import type { Settings } from "../../daemon/raft/consensus/settings.ts";
import { RELEASED_COMMITS, repositoryRoot } from "../machine.ts";

/** Besides those of the wire, it has types for proposals and for the work of the disk and the state machine. */
export interface OldMessage extends Omit<Message, "type"> {
  readonly type: string;
  readonly responses: readonly OldMessage[];
}

export interface OldReady {
  readonly messages: readonly OldMessage[];
  readonly readStates: readonly { readonly index: number; readonly requestCtx: Uint8Array }[];
}

export type OldChange = Change & { readonly kind: "v2" };

export interface OldNode {
  tick(): void;
  setRandomizedElectionTicks(ticks: number): void;
  step(message: OldMessage): void;
  proposeConfChange(change: OldChange): void;
  applyConfChange(change: OldChange): ConfState;
  readIndex(name: Uint8Array): void;
  transferLeader(to: number): void;
  campaign(): void;
  forgetLeader(): void;
  reportUnreachable(member: number): void;
  reportSnapshot(member: number, arrived: boolean): void;
  hasReady(): boolean;
  ready(): OldReady;
  basicStatus(): HardState & { readonly lead: number; readonly raftState: string };
  status(): { readonly progress: ReadonlyMap<number, { readonly match: number }> };
}

export interface OldCore {
  readonly RawNode: new (config: object) => OldNode;
  /** The class of its expected refusals. */
  readonly RaftError: new (...args: never[]) => Error;
  readonly LOCAL_APPEND_THREAD: number;
  readonly LOCAL_APPLY_THREAD: number;
  message(fields: Partial<OldMessage>): OldMessage;
  encodeConfChange(change: object): Payload;
  decodeConfChange(entry: Entry): object | null;
  asV2(change: object): OldChange;
}

/** Unpacks the release with its simulators into an empty folder, and loads its core. */
export async function installOldCore(folder: string): Promise<OldCore> {
  const parts = [
    "package.json",
    "daemon",
    "package",
    "proto",
    "runtime",
    "scheduler",
    "transfer",
    "test/sim",
  ];
  const archive = execFileSync("git", ["archive", RELEASED_COMMITS["0.5.0"], ...parts], {
    cwd: repositoryRoot,
    maxBuffer: 2 ** 28,
  });
  execFileSync("tar", ["-x", "-C", folder], { input: archive });
  symlinkSync(join(repositoryRoot, "node_modules"), join(folder, "node_modules"));
  return (await import(join(folder, "daemon/raft/core/core.ts"))) as OldCore;
}

/** The mode in which all releases have run it. `onDraw` is called whenever it wants a new election timeout. */
export function oldConfig(
  settings: Settings,
  storage: DurableLog,
  applied: number,
  onDraw: () => void,
): object {
  const ignore = (): void => {};
  return {
    id: settings.id,
    storage,
    applied,
    electionTick: settings.electionTicks,
    heartbeatTick: settings.heartbeatTicks,
    asyncStorageWrites: true,
    preVote: true,
    checkQuorum: true,
    stepDownOnRemoval: true,
    disableProposalForwarding: true,
    maxSizePerMsg: settings.messageBytesMax,
    maxCommittedSizePerReady: settings.applyingBytesMax,
    maxUncommittedEntriesSize: settings.uncommittedBytesMax,
    maxInflightMsgs: settings.inflightMessagesMax,
    maxInflightBytes: settings.inflightBytesMax,
    randomizedElectionTicks: (ticks: number) => {
      onDraw();
      return ticks;
    },
    logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
  };
}
