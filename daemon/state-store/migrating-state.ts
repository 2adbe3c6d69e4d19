import { createFrozenState, isFrozen, leaveFrozenFormats, type FrozenState } from "../../migration/frozen.ts";
import { keepPreemption, needsMigration, requeueOldAttempts, type Migrate } from "../../migration/migrate.ts";
import type { ApplyResult, Command } from "../../model/command.ts";
import type { MeshEvent } from "../../model/events/mesh-event.ts";
import { APPLIED } from "../../state/refusal.ts";
import type { StateView } from "../../state/state-view.ts";
import type { CommittedEntry } from "../raft/driver-options.ts";
import type { RecordChange, Restoration, StateMachine } from "../raft/state-machine.ts";
import { decodeRecord, ReplicatedState, type CommandStamp } from "./replicated-state.ts";
import { decodeCommand } from "./store.ts";

/** Stored once the mesh has left the frozen formats. Its key sorts first, so the frozen machine then reads no record. */
const MIGRATED: { readonly key: string; readonly value: Uint8Array } = {
  key: "_migrated",
  value: Buffer.from("true"),
};

/**
 * The replicated state of a mesh of any format. The frozen state machine applies the entries of
 * its formats, and its records are stored as it wrote them. Today's state follows those records, and takes over at
 * the entry that raises the format.
 */
export class MigratingState implements StateMachine {
  readonly #present: ReplicatedState;
  #frozen: FrozenState | null = null;
  #isMarked = false;

  /** @param onEvents gets what the commands bring about */
  constructor(onEvents?: (events: readonly MeshEvent[]) => void) {
    this.#present = new ReplicatedState(onEvents);
  }

  /** The present state. A snapshot from the leader replaces it with another object. */
  get view(): StateView {
    return this.#present.view;
  }

  apply(entry: CommittedEntry): ApplyResult {
    const { index } = entry;
    const command = decodeCommand(entry.data) as Command | Migrate;
    if (command.kind === "migrate") return this.#migrate(command, index);
    if (command.kind === "initialiseMesh" && this.view.mesh === null && isFrozen(command))
      this.#frozen = createFrozenState();
    if (this.#frozen === null) return this.#present.apply(command, index);
    const result = this.#frozen.apply(entry);
    this.#follow(this.#frozen, { index, at: command.at });
    return result;
  }

  /** A second one changes nothing. */
  #migrate({ at }: Migrate, index: number): ApplyResult {
    if (this.#frozen === null) return APPLIED;
    leaveFrozenFormats(this.#frozen, at);
    this.#follow(this.#frozen, { index, at });
    return APPLIED;
  }

  #follow(frozen: FrozenState, command: CommandStamp): void {
    this.#present.follow(frozen.takeChanges(), command, (state) => {
      state.files.audits = frozen.view.files.audits;
      if (needsMigration(state)) return;
      this.#frozen = null;
      keepPreemption(state);
      requeueOldAttempts(state, command);
    });
  }

  takeChanges(): readonly RecordChange[] {
    const changes = this.#present.takeChanges();
    if (this.#isMarked || this.#frozen !== null || this.view.mesh === null) return changes;
    this.#isMarked = true;
    return [MIGRATED, ...changes];
  }

  restore(): Restoration {
    const present = this.#present.restore();
    let [isMarked, mayBeFrozen] = [false, true];
    let frozen: ReturnType<typeof beginFrozen> | undefined;
    return {
      put: (key, value) => {
        if (key === MIGRATED.key) {
          [isMarked, mayBeFrozen] = [true, false];
          return;
        }
        present.put(key, value);
        // A backup begins with this record.
        if (key === "mesh") mayBeFrozen = needsMigration(decodeRecord(value) as Pick<StateView, "mesh">);
        if (mayBeFrozen) (frozen ??= beginFrozen()).restoration.put(key, value);
      },
      finish: () => {
        present.finish();
        frozen?.restoration.finish();
        this.#frozen = frozen && needsMigration(this.view) ? frozen.state : null;
        this.#isMarked = isMarked;
      },
    };
  }
}

function beginFrozen(): { readonly state: FrozenState; readonly restoration: Restoration } {
  const state = createFrozenState();
  return { state, restoration: state.restore() };
}
