import { appendFile, lchown, mkdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { SerialQueue } from "../../../runtime/serial-queue.ts";
import { USAGE_FOLDER_NAME } from "../../../launch/layout.ts";
import { networkTraffic, type Traffic } from "../../hardware/network-traffic.ts";
import type { GpuUse } from "../gpus/gpu-watch.ts";

const EVERY_MS = 10_000;
/** After so many lines, an hour, only each sixth one is written: 3 MB in a month. */
const FINE_LINES = 360;
const COARSE_EVERY = 6;

/**
 * Notes how much a part uses its GPUs, and what goes through its machine's network cards. The file `usage/usage.csv` is one
 * of the job's files, so users and the dashboard read it like the others. Jobs that end at once have none.
 */
export class UsageLog {
  readonly #folder: string;
  readonly #owner: number | null;
  readonly #gpus: () => readonly GpuUse[];
  readonly #everyMs: number;
  #begun = false;
  #lines = 0;
  readonly #writes = new SerialQueue();

  /**
   * @param attemptDir the attempt's folder, which belongs to the daemon
   * @param owner the uid of the part's user; null for the daemon's own
   */
  constructor(attemptDir: string, owner: number | null, gpus: () => readonly GpuUse[], every = EVERY_MS) {
    this.#folder = join(attemptDir, USAGE_FOLDER_NAME);
    this.#owner = owner;
    this.#gpus = gpus;
    this.#everyMs = every;
  }

  /** Writes until the signal aborts. Only the first call has an effect. */
  begin(signal: AbortSignal): void {
    if (this.#begun || signal.aborted) return;
    this.#begun = true;
    let before = { atMs: performance.now(), ...networkTraffic() };
    const timer = setInterval(() => {
      this.#lines += 1;
      if (this.#lines > FINE_LINES && this.#lines % COARSE_EVERY !== 0) return;
      const now = { atMs: performance.now(), ...networkTraffic() };
      const seconds = (now.atMs - before.atMs) / 1_000;
      const rates = {
        received: (now.received - before.received) / seconds,
        sent: (now.sent - before.sent) / seconds,
      };
      before = now;
      // A full disk is told elsewhere, and the job can do without.
      this.#writes.run(() => this.#write(rates)).catch(() => undefined);
    }, this.#everyMs).unref();
    signal.addEventListener("abort", () => clearInterval(timer));
  }

  async #write({ received, sent }: Traffic): Promise<void> {
    const path = join(this.#folder, "usage.csv");
    const gpus = this.#gpus();
    const isNew = await stat(path).then(
      () => false,
      () => true,
    );
    if (isNew) {
      // An attempt whose folder has gone gets no new one.
      await mkdir(this.#folder).catch(() => undefined);
      const titles = gpus.flatMap(({ index }) => [`gpu${index}_percent`, `gpu${index}_memory_mib`]);
      await appendFile(path, row(["unix_seconds", "received_bytes_per_s", "sent_bytes_per_s", ...titles]));
      if (this.#owner !== null) await lchown(path, this.#owner, -1);
    }
    const use = gpus.flatMap(({ gpuPercent, memoryUsedMiB }) => [gpuPercent ?? "", memoryUsedMiB ?? ""]);
    const now = Math.round(Date.now() / 1_000);
    await appendFile(path, row([now, Math.round(received), Math.round(sent), ...use]));
  }
}

function row(cells: readonly (string | number)[]): string {
  return `${cells.join(",")}\n`;
}
