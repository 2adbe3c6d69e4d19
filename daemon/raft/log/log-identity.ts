import {
  decodeIdentity,
  encodeIdentity,
  IDENTITY_KEY,
  memberOfKey,
  PEER_KEYS,
  peerKey,
} from "./identity-record.ts";
import type { LogDatabase, Operation } from "./log-device.ts";
import { OPENINGS_KEPT_MAX } from "../peers/peer-identity.ts";
import type { KnownPeer, StoreIdentity } from "../peers/peer-identity.ts";
import { damage, LogError } from "./raft-log.ts";

const STORE_ID_BYTES = 16;
const OPENING_NAME_BYTES = 8;

export interface IdentityOptions {
  readonly folder: string;
  /** The number of the newest batch in the log. */
  readonly foundBatch: number;
  readonly randomBytes: (length: number) => Uint8Array;
  /** Called with the error of a failed write. Returns the one error that the log reports. */
  readonly fail: (error: unknown) => LogError;
}

/** As stored. `condemned` is the reason why the mesh refuses the store for good, or null. */
interface StoredIdentity extends StoreIdentity {
  readonly condemned: string | null;
}

/**
 * The part of a log database that says which store it is, and which peers its member has met. Each opening is counted
 * in a synced batch, so no two processes with the same store ever introduce themselves alike.
 */
export class LogIdentity {
  #store: StoreIdentity;
  readonly #database: LogDatabase;
  readonly #fail: (error: unknown) => LogError;
  readonly #peers: Map<number, KnownPeer>;
  /** Peers whose changes no batch has stored yet. */
  readonly #unwritten = new Set<number>();

  private constructor(
    store: StoreIdentity,
    peers: Map<number, KnownPeer>,
    database: LogDatabase,
    fail: (error: unknown) => LogError,
  ) {
    this.#store = store;
    this.#peers = peers;
    this.#database = database;
    this.#fail = fail;
  }

  /** Rejects with a LogError `damaged`, or with the database's error. */
  static async open(database: LogDatabase, options: IdentityOptions): Promise<LogIdentity> {
    const { folder, foundBatch, randomBytes, fail } = options;
    const hex = (length: number): string => Buffer.from(randomBytes(length)).toString("hex");
    const stored = await database.get(IDENTITY_KEY);
    // A store that lost its identity gets a new one. Peers then do not take it for the store that it was.
    const read =
      stored === undefined
        ? { ok: true as const, value: { storeId: hex(STORE_ID_BYTES), ...NEVER_OPENED } }
        : decodeIdentity<StoredIdentity>(IDENTITY_KEY, stored);
    if (!read.ok) throw damage(folder, `its identity ${read.fault}`);
    const { condemned, ...before } = read.value;
    if (condemned !== null) throw new LogError("refused", condemned);
    const opening = { name: hex(OPENING_NAME_BYTES), foundBatch };
    const store: StoreIdentity = {
      ...before,
      incarnation: before.incarnation + 1,
      openings: [...before.openings, opening].slice(-OPENINGS_KEPT_MAX),
    };
    const peers = await readPeers(database, folder);
    await database.batch([putIdentity({ ...store, condemned: null })], { sync: true });
    return new LogIdentity(store, peers, database, fail);
  }

  get store(): StoreIdentity {
    return this.#store;
  }

  /** Makes the store part of this recovery epoch, unless it is in a later one. Resolves when that is synced. */
  async enterEpoch(recoveryEpoch: number): Promise<void> {
    if (recoveryEpoch <= this.#store.recoveryEpoch) return;
    this.#store = { ...this.#store, recoveryEpoch };
    await this.#write([putIdentity({ ...this.#store, condemned: null })]);
  }

  /** Marks the store as refused: from now on opening it rejects with this reason. Resolves when that is synced. */
  async condemn(reason: string): Promise<void> {
    await this.#write([putIdentity({ ...this.store, condemned: reason })]);
  }

  /** Null for a member that this store has never met. */
  peer(member: number): KnownPeer | null {
    return this.#peers.get(member) ?? null;
  }

  /** Remembers a peer at once. Resolves when that is synced. */
  async meet(member: number, known: KnownPeer): Promise<void> {
    this.note(member, known);
    await this.#write(this.takeUnwritten());
  }

  /** Remembers a peer. The next batch stores it. */
  note(member: number, known: KnownPeer): void {
    this.#peers.set(member, known);
    this.#unwritten.add(member);
  }

  /** The operations that the next batch must include. A batch that fails ends the process, so nothing is taken back. */
  takeUnwritten(): Operation[] {
    const operations: Operation[] = [];
    for (const member of this.#unwritten) {
      const known = this.#peers.get(member);
      const key = peerKey(member);
      if (known !== undefined) operations.push({ type: "put", key, value: encodeIdentity(key, known) });
    }
    this.#unwritten.clear();
    return operations;
  }

  async #write(operations: Operation[]): Promise<void> {
    if (this.#database.status !== "open") throw new Error("the raft log is closed");
    await this.#database.batch(operations, { sync: true }).catch((error: unknown) => {
      throw this.#fail(error);
    });
  }
}

const NEVER_OPENED = { incarnation: 0, openings: [], recoveryEpoch: 0, condemned: null };

function putIdentity(stored: StoredIdentity): Operation {
  return { type: "put", key: IDENTITY_KEY, value: encodeIdentity(IDENTITY_KEY, stored) };
}

async function readPeers(database: LogDatabase, folder: string): Promise<Map<number, KnownPeer>> {
  const peers = new Map<number, KnownPeer>();
  const range = { gte: PEER_KEYS[0], lt: PEER_KEYS[1], fillCache: false } as const;
  for await (const [key, value] of database.iterator(range)) {
    const read = decodeIdentity<KnownPeer>(key, value);
    if (!read.ok) throw damage(folder, `the record of member ${memberOfKey(key)} ${read.fault}`);
    peers.set(memberOfKey(key), read.value);
  }
  return peers;
}
