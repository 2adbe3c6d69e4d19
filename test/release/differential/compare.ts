import { isDeepStrictEqual } from "node:util";
import type { MigratingState } from "../../../daemon/state-store/migrating-state.ts";
import { encodeCommand } from "../../../daemon/state-store/store.ts";
import type { History, Machine } from "./histories.ts";

const REASON_FIELDS: ReadonlySet<string> = new Set(["reason", "because"]);
const ENTRIES_BETWEEN_RESTARTS = 97;

/** The first entry after which two voters disagree, and what each has then. */
export interface Divergence {
  readonly history: number;
  readonly index: number;
  readonly command: History[number];
  /** The key of a record, or `result` for the answer to the command. */
  readonly key: string;
  readonly released: unknown;
  readonly present: unknown;
}

/** Gives each history to a voter of either state machine. Null if they agree after every entry, apart from the wording of reasons. */
export function findDivergence(
  old: Machine,
  today: Machine,
  histories: readonly History[],
): Divergence | null {
  for (const [history, entries] of histories.entries()) {
    const [one, other] = [new Voter(old), new Voter(today)];
    for (const [nth, command] of entries.entries()) {
      const [index, data] = [nth + 1, encodeCommand(command)];
      for (const key of one.apply(index, data).union(other.apply(index, data))) {
        if (one.read(key) === other.read(key)) continue;
        const [released, present] = [
          parseWithoutWording(one.read(key)),
          parseWithoutWording(other.read(key)),
        ];
        if (!isDeepStrictEqual(released, present)) return { history, index, command, key, released, present };
      }
    }
  }
  return null;
}

/** It restarts from its stored records now and then, so that their readers are compared too. */
class Voter {
  readonly #machine: Machine;
  readonly #records = new Map<string, string>();
  #state: MigratingState;
  #result = "null";

  constructor(machine: Machine) {
    this.#machine = machine;
    this.#state = new machine.MigratingState();
  }

  /** Returns the keys that the entry has written. */
  apply(index: number, data: Uint8Array): ReadonlySet<string> {
    if (index % ENTRIES_BETWEEN_RESTARTS === 0) this.#restart();
    this.#result = JSON.stringify(this.#state.apply({ index, term: 1, data }));
    const changes = this.#state.takeChanges();
    for (const { key, value } of changes)
      if (value === null) this.#records.delete(key);
      else this.#records.set(key, Buffer.from(value).toString());
    return new Set(["result", ...changes.map(({ key }) => key)]);
  }

  /** JSON; `null` for a record that does not exist. */
  read(key: string): string {
    return key === "result" ? this.#result : (this.#records.get(key) ?? "null");
  }

  #restart(): void {
    this.#state = new this.#machine.MigratingState();
    const restoration = this.#state.restore();
    for (const key of this.#records.keys().toArray().toSorted())
      restoration.put(key, Buffer.from(this.read(key)));
    restoration.finish();
  }
}

function parseWithoutWording(json: string): unknown {
  return JSON.parse(json, (key, value: unknown) =>
    REASON_FIELDS.has(key) && typeof value === "string" && value !== "" ? "a reason" : value,
  );
}
