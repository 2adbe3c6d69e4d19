import { closeSync, constants } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { openOutput } from "../../daemon/artifacts/logs/output-file.ts";
import { openPipe } from "../../daemon/agent/remote-shell/named-pipe.ts";
import type { Usage } from "../model/step.ts";

const RECORD_BYTES_MAX = 262_144;
const record = z.array(z.object({ name: z.string(), cpus: z.number(), gpus: z.array(z.number()) }));

/** The steps that srun has started from one part. They are kept in the job's files (client.sh), so they outlast a daemon. */
export class StepFiles {
  readonly #folder: string;
  readonly #owner: number | null;

  constructor(folder: string, owner: number | null) {
    this.#folder = folder;
    this.#owner = owner;
  }

  isAlive(call: string): boolean {
    const fd = openPipe(join(this.#folder, `${call}.alive`), "writer", this.#owner);
    if (fd !== null) closeSync(fd);
    return fd !== null;
  }

  /** The CPUs and GPUs of a call's step, while its srun lives. */
  async held(call: string): Promise<readonly Usage[]> {
    const file = this.isAlive(call)
      ? await openOutput(join(this.#folder, `${call}.step`), this.#owner)
      : null;
    if (file === null) return [];
    try {
      const { size } = await file.facts();
      return size === 0
        ? []
        : record.parse(JSON.parse((await file.read(0, Math.min(size, RECORD_BYTES_MAX))).toString()));
    } finally {
      await file.close();
    }
  }

  /** The file `steps` has a byte for each step so far. */
  nextId(): Promise<number> {
    return this.#append("steps", ".");
  }

  async hold(call: string, usage: readonly Usage[]): Promise<void> {
    await this.#append(`${call}.step`, JSON.stringify(usage));
  }

  /** Returns the size before. */
  async #append(name: string, text: string): Promise<number> {
    const file = await openOutput(
      join(this.#folder, name),
      this.#owner,
      constants.O_WRONLY | constants.O_APPEND,
    );
    if (file === null) throw new Error(`the job has removed ${name} from ${this.#folder}`);
    try {
      const { size } = await file.facts();
      await file.write(null, Buffer.from(text));
      return size;
    } finally {
      await file.close();
    }
  }
}
