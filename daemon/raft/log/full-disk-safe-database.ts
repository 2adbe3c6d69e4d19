import { Level } from "level";
import { SerialQueue } from "../../../runtime/serial-queue.ts";
import type { DatabaseIterator, DatabaseSnapshot, KeyRange, LogDatabase, Operation } from "./log-device.ts";
import { damage } from "./raft-log.ts";
import type { FullDiskRetry } from "./full-disk-retry.ts";

/**
 * A `level` database whose writes survive a full disk. LevelDB itself cannot continue after one:
 * - It leaves a part of the record that did not fit in its log, and a restart finds nothing that follows it
 *   (DBImpl::Write).
 * - After a failed sync or compaction it refuses all writes (DBImpl::RecordBackgroundError).
 *
 * So this class writes one batch at a time. After a failure it opens the database again and repeats the batch, which is
 * safe: the same keys get the same values.
 */
export class FullDiskSafeDatabase implements LogDatabase {
  readonly location: string;
  readonly #level: LogDatabase;
  readonly #retry: FullDiskRetry;
  readonly #queue = new SerialQueue();
  #isOpen = false;
  /** The last operation of the newest written batch. It must be found whenever the database is opened again. */
  #newest: Operation | undefined;

  constructor(folder: string, retry: FullDiskRetry) {
    this.location = folder;
    this.#level = new Level<Buffer, Buffer>(folder, { keyEncoding: "buffer", valueEncoding: "buffer" });
    this.#retry = retry;
  }

  /** Remains "open" while the database is being opened again. */
  get status(): LogDatabase["status"] {
    return this.#isOpen ? "open" : this.#level.status;
  }

  async open(): Promise<void> {
    await this.#retry.untilDone(() => this.#level.open());
    this.#isOpen = true;
  }

  get(key: Buffer, options?: { readonly snapshot: DatabaseSnapshot }): Promise<Buffer | undefined> {
    return this.#level.get(key, options);
  }

  /** Resolves when the batch is written, however long the disk stays full. */
  batch(operations: Operation[], options: { readonly sync: boolean }): Promise<void> {
    const write = async (): Promise<void> => {
      if (!this.#isOpen) throw new Error("the raft log is closed");
      if (this.#level.status !== "open") await this.#openAnew(operations);
      try {
        await this.#level.batch(operations, options);
      } catch (error) {
        await this.#level.close();
        throw error;
      }
    };
    return this.#queue.run(async () => {
      await this.#retry.untilDone(write);
      this.#newest = operations.at(-1);
    });
  }

  iterator(...[options]: Parameters<LogDatabase["iterator"]>): DatabaseIterator {
    return this.#level.iterator(options);
  }

  keys(range: KeyRange & { readonly limit: number }): { all(): Promise<Buffer[]> } {
    return { all: () => this.#queue.run(() => this.#level.keys(range).all()) };
  }

  snapshot(): DatabaseSnapshot {
    return this.#level.snapshot();
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    await this.#queue.settled();
    await this.#level.close();
  }

  async #openAnew(toBeWritten: readonly Operation[]): Promise<void> {
    await this.#level.open();
    const newest = this.#newest;
    if (newest === undefined) return;
    const found = await this.#level.get(newest.key);
    const mayBe = [newest, ...toBeWritten.filter(({ key }) => key.equals(newest.key))];
    if (mayBe.some((operation) => isFoundAs(operation, found))) return;
    throw damage(this.location, "the last batch written before the disk was full is missing");
  }
}

function isFoundAs(operation: Operation, found: Buffer | undefined): boolean {
  return operation.type === "del" ? found === undefined : found?.equals(operation.value) === true;
}
