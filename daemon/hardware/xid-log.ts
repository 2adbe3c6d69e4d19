import { z } from "zod";
import { readDisposable, writeDurably } from "../../runtime/node-files.ts";
import type { KernelLog } from "./kernel-log.ts";
import { concernsGpu, type Xid, xidIn } from "./nvidia-smi-parser/xid.ts";

/**
 * The GPU errors in the kernel log of this boot. Some repeat thousands of times, so only the first of each GPU and code
 * is kept.
 */
export class XidLog {
  readonly #log: Pick<KernelLog, "readNew" | "close">;
  readonly #resetsFile: string;
  /** The time of the last reset (Unix ms), by PCI bus id. */
  readonly #resets: Record<string, number>;
  readonly #first = new Map<string, Xid>();

  /** @param resetsFile records resets for the next daemon, which reads the same kernel log again */
  constructor(log: Pick<KernelLog, "readNew" | "close">, resetsFile: string) {
    this.#resetsFile = resetsFile;
    this.#resets = readResets(resetsFile);
    this.#log = log;
  }

  /** All errors up to now. */
  read(): readonly Xid[] {
    this.#log.readNew((message, at) => {
      const xid = xidIn(message, at);
      if (xid === null || at <= (this.#resets[xid.pciBusId] ?? -Infinity)) return;
      const key = `${xid.pciBusId} ${xid.code}`;
      if (concernsGpu(xid) && !this.#first.has(key)) this.#first.set(key, xid);
    });
    return [...this.#first.values()];
  }

  /** Drops the errors of GPUs that were reset at this time (Unix ms). */
  async noteReset(pciBusIds: readonly string[], at: number): Promise<void> {
    for (const id of pciBusIds) this.#resets[id] = at;
    for (const [key, xid] of this.#first) if (pciBusIds.includes(xid.pciBusId)) this.#first.delete(key);
    await writeDurably(this.#resetsFile, JSON.stringify(this.#resets));
  }

  close(): void {
    this.#log.close();
  }
}

/** Without a whole file, all errors count. */
function readResets(file: string): Record<string, number> {
  return readDisposable(file, (text) => z.record(z.string(), z.number()).parse(JSON.parse(text))) ?? {};
}
