/** The storage that a log uses. A simulator's may lose data and fail as real disks do. */
export interface LogDevice {
  readonly database: LogDatabase;
  readonly openMarkBytes: () => Promise<MarkBytes>;
}

export type Operation =
  | { readonly type: "put"; key: Buffer; value: Buffer }
  | { readonly type: "del"; key: Buffer };

export interface KeyRange {
  readonly gte: Buffer;
  readonly lt: Buffer;
  readonly fillCache: false;
}

/** The contents of the database at one moment. */
export interface DatabaseSnapshot {
  close(): Promise<void>;
}

/** The part of `Level` that the log uses. Iterators return keys in order. */
export interface LogDatabase {
  readonly location: string;
  readonly status: "opening" | "open" | "closing" | "closed";
  open(): Promise<void>;
  get(key: Buffer, options?: { readonly snapshot: DatabaseSnapshot }): Promise<Buffer | undefined>;
  /** Atomic. With `sync` it resolves when the whole batch is on disk. */
  batch(operations: Operation[], options: { readonly sync: boolean }): Promise<void>;
  iterator(
    range: KeyRange & { readonly snapshot?: DatabaseSnapshot; readonly highWaterMarkBytes?: number },
  ): DatabaseIterator;
  keys(range: KeyRange & { readonly limit: number }): { all(): Promise<Buffer[]> };
  snapshot(): DatabaseSnapshot;
  close(): Promise<void>;
}

export interface DatabaseIterator extends AsyncIterable<[Buffer, Buffer]> {
  /** At most `count` pairs; an empty list at the end. */
  nextv(count: number): Promise<[Buffer, Buffer][]>;
  close(): Promise<void>;
}

/** The bytes of the file `last-synced`. */
export interface MarkBytes {
  /** Reads from the beginning of the file. Resolves with the number of bytes read, at most the length of `into`. */
  read(into: Buffer): Promise<number>;
  /** Resolves when the bytes are on disk. */
  write(bytes: Buffer, position: number): Promise<void>;
  close(): Promise<void>;
}
