import type { CommittedEntry } from "../../../daemon/raft/driver-options.ts";
import type { RecordChange, Restoration, StateMachine } from "../../../daemon/raft/state-machine.ts";
import type { PutRequest } from "./kv.ts";

const KEY_LENGTH_BYTES = 2;

/** The command of a put: the key's length, the key, the value. */
export function encodePut({ key, value }: PutRequest): Buffer {
  const bytes = Buffer.allocUnsafe(KEY_LENGTH_BYTES + key.length + value.length);
  bytes.writeUInt16BE(key.length);
  bytes.set(key, KEY_LENGTH_BYTES);
  bytes.set(value, KEY_LENGTH_BYTES + key.length);
  return bytes;
}

/** A state of keys and values. Like the daemon's state it consists of records that are stored with the log. */
export class KeyValues implements StateMachine {
  #values = new Map<string, Uint8Array>();
  readonly #changed = new Set<string>();

  apply({ data }: CommittedEntry): void {
    const command = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
    const keyEnd = KEY_LENGTH_BYTES + command.readUInt16BE();
    const key = command.toString("latin1", KEY_LENGTH_BYTES, keyEnd);
    this.#values.set(key, command.subarray(keyEnd));
    this.#changed.add(key);
  }

  takeChanges(): readonly RecordChange[] {
    const changes = [...this.#changed].map((key) => ({ key, value: this.#values.get(key) ?? null }));
    this.#changed.clear();
    return changes;
  }

  restore(): Restoration {
    const values = new Map<string, Uint8Array>();
    return {
      put: (key, value) => void values.set(key, value),
      finish: () => {
        this.#values = values;
        this.#changed.clear();
      },
    };
  }
}
