import type { Change } from "../../daemon/raft/consensus/change-entry.ts";
import type { DurableLog } from "../../daemon/raft/consensus/durable-log.ts";
import type { Effects } from "../../daemon/raft/consensus/effects.ts";
import type { Entry } from "../../daemon/raft/consensus/entry.ts";
import type { ConfState } from "../../daemon/raft/consensus/membership.ts";
import type { Message } from "../../daemon/raft/consensus/message.ts";
import { RaftCore } from "../../daemon/raft/consensus/raft-core.ts";
import type { Settings } from "../../daemon/raft/consensus/settings.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { oldConfig } from "./old-core.ts";
import type { OldCore, OldNode, OldReady } from "./old-core.ts";
import {
  showEffects,
  showMembership,
  showMessage,
  showOldStatus,
  showReady,
  showStatus,
} from "./transcript.ts";

export class Difference extends Error {}

/** Both cores have found an invariant broken. The twin must not be used again. */
export class Stopped extends Error {}

export interface TwinEffects {
  readonly effects: Effects;
  readonly ready: OldReady;
  /** Reports the write of these effects as finished. */
  readonly written: () => void;
  /** Reports their entries as applied. */
  readonly applied: () => void;
}

const HISTORY_LINES = 40;

/** One member with both cores on the same disk. It gives each input to both, and throws when they differ. */
export class Twin {
  readonly core: RaftCore;
  readonly node: OldNode;
  /** The last refusal of the old core. */
  refusal: Error | null = null;
  readonly #old: OldCore;
  readonly #settings: Settings;
  readonly #history: string[] = [];
  #wantsTimeout = false;

  constructor(old: OldCore, settings: Settings, durable: DurableLog, applied: number) {
    this.#old = old;
    this.#settings = settings;
    this.core = new RaftCore(settings, durable, applied);
    this.node = new old.RawNode(oldConfig(settings, durable, applied, () => (this.#wantsTimeout = true)));
    this.#compareStatus();
  }

  /** The old core draws when its role changes, and the new one at the next tick. Both get that tick's timeout. */
  tick(random: number): void {
    const { electionTicks } = this.#settings;
    if (this.#wantsTimeout)
      this.node.setRandomizedElectionTicks(electionTicks + Math.floor(random * electionTicks));
    this.#wantsTimeout = false;
    this.#give(
      `tick ${random}`,
      () => this.core.tick(random),
      () => this.node.tick(),
    );
  }

  receive(received: Message): void {
    this.#give(
      `receive ${showMessage(received)}`,
      () => this.core.receive(received),
      () => this.#stepOld(received),
    );
  }

  /** Returns whether the commands have entered the log. */
  propose(commands: readonly Uint8Array[]): boolean {
    const { id } = this.#settings;
    const entries = commands.map((data): Entry => ({ term: 0, index: 0, type: "EntryNormal", data }));
    const refusal = this.#give(
      `propose ${commands.map(({ length }) => length).join(", ")} bytes`,
      () => this.core.propose(commands),
      () => this.node.step(this.#old.message({ type: "MsgProp", from: id, to: id, entries })),
    );
    return this.#compareRefusal(refusal !== null);
  }

  proposeChange(change: Change): boolean {
    const refusal = this.#give(
      `propose ${JSON.stringify(change)}`,
      () => this.core.proposeChange(change),
      () => this.node.proposeConfChange({ ...change, kind: "v2" }),
    );
    return this.#compareRefusal(refusal !== null);
  }

  /** Returns the new membership, or null if the change is refused. */
  applyChange(change: Change): ConfState | null {
    let expected = "";
    const outcome = this.#give(
      `apply ${JSON.stringify(change)}`,
      () => this.core.applyChange(change),
      () => (expected = showMembership(this.node.applyConfChange({ ...change, kind: "v2" }))),
    );
    this.#compareRefusal(!outcome.ok);
    if (!outcome.ok) return null;
    this.#compare(showMembership(outcome.membership), expected);
    return outcome.membership;
  }

  read(name: Uint8Array): void {
    this.#give(
      "read",
      () => this.core.read(name),
      () => this.node.readIndex(name),
    );
  }

  transferLead(heir: number): void {
    this.#give(
      `transfer to ${heir}`,
      () => this.core.transferLead(heir),
      () => this.node.transferLeader(heir),
    );
  }

  campaign(): void {
    this.#give(
      "campaign",
      () => this.core.campaign(),
      () => this.node.campaign(),
    );
  }

  forgetLeader(): void {
    this.#give(
      "forget the leader",
      () => this.core.forgetLeader(),
      () => this.node.forgetLeader(),
    );
  }

  messageLost(to: number): void {
    this.#give(
      `message to ${to} lost`,
      () => this.core.messageLost(to),
      () => this.node.reportUnreachable(to),
    );
  }

  snapshotEnded(to: number, arrived: boolean): void {
    this.#give(
      `snapshot to ${to} arrived: ${arrived}`,
      () => this.core.snapshotEnded(to, arrived),
      () => this.node.reportSnapshot(to, arrived),
    );
  }

  get hasEffects(): boolean {
    return this.core.hasEffects || this.node.hasReady();
  }

  takeEffects(): TwinEffects {
    const isAnnounced = this.core.hasEffects;
    const effects = this.core.takeEffects();
    const ready = this.node.ready();
    const shown = showEffects(effects);
    this.#compare(shown, showReady(this.#old, ready));
    if (!isAnnounced) this.#compare("", shown);
    this.#note(shown.replaceAll(/^/gm, "    "));
    const { write, toApply } = effects;
    const written = (): void => {
      if (write === null) return;
      this.#give(
        `written ${JSON.stringify(write.receipt.last)} of term ${write.receipt.term}`,
        () => this.core.written(write),
        () => this.#respond(ready, this.#old.LOCAL_APPEND_THREAD),
      );
    };
    const applied = (): void =>
      this.#give(
        `applied ${toApply.at(-1)?.index}`,
        () => this.core.applied(toApply),
        () => this.#respond(ready, this.#old.LOCAL_APPLY_THREAD),
      );
    return { effects, ready, written, applied };
  }

  /** Makes up for the two faults of the old core that differential.long.test.ts shows. */
  #stepOld(received: Message): void {
    if (received.term === 0 && received.type !== "MsgReadIndex") return;
    this.#tolerate(() => this.node.step(this.#old.message(received)));
    if (received.type === "MsgSnap" && this.refusal !== null) throw new Error("a snapshot is half accepted");
  }

  #respond(ready: OldReady, thread: number): void {
    const responses = ready.messages.find(({ to }) => to === thread)?.responses ?? [];
    for (const response of responses) {
      if (response.to === this.#settings.id) this.#tolerate(() => this.node.step(response));
    }
  }

  #give<Result>(input: string, toNew: () => Result, toOld: () => unknown): Result {
    this.#note(input);
    let oldStops = false;
    try {
      this.#tolerate(toOld);
    } catch {
      oldStops = true;
    }
    let result: Result;
    try {
      result = toNew();
    } catch (error) {
      if (!oldStops) this.#compare(`stops: ${errorMessage(error)}`, "goes on");
      throw new Stopped(errorMessage(error), { cause: error });
    }
    if (oldStops) this.#compare("goes on", "stops");
    this.#compareStatus();
    return result;
  }

  #tolerate(input: () => unknown): void {
    this.refusal = null;
    try {
      input();
    } catch (error) {
      if (!(error instanceof this.#old.RaftError)) throw error;
      this.refusal = error;
    }
  }

  #compareRefusal(isRefused: boolean): boolean {
    this.#compare(`refused: ${isRefused}`, `refused: ${this.refusal !== null}`);
    return !isRefused;
  }

  #compareStatus(): void {
    this.#compare(showStatus(this.core.status(), this.core.matches()), showOldStatus(this.node));
  }

  #compare(found: string, expected: string): void {
    if (found === expected) return;
    const settings = JSON.stringify(this.#settings);
    const status = showStatus(this.core.status(), this.core.matches());
    const history = this.#history.slice(-HISTORY_LINES).join("\n");
    throw new Difference(
      `${settings}\n${history}\nnow ${status}\nnew core:\n${found}\nold core:\n${expected}`,
    );
  }

  #note(line: string): void {
    if (this.#history.length === 2 * HISTORY_LINES) this.#history.splice(0, HISTORY_LINES);
    this.#history.push(line);
  }
}
