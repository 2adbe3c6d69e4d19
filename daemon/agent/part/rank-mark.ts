import { constants } from "node:fs";
import { join } from "node:path";
import { RANK_MARK_NAME } from "../../../launch/layout.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { isUnderMpirun } from "../../../model/job/ranks.ts";
import type { OpenFile } from "../../guarded-fs/files.ts";
import { openOutput } from "../../artifacts/logs/output-file.ts";

/** How much of a mark is read: enough for a few thousand ranks. */
const BYTES_MAX = 65_536;

/**
 * A file in which a node and the ranks that mpirun has started there tell each other, line by line, how far they are
 * (launch/mpi.ts, `rankScript`). Each rank writes `begun`. Before format 9, the node writes `told` when the job must stop. From then on
 * each rank that ends writes `ended`, and waits until the node writes `over`. A file that cannot be read proves nothing: the job may
 * have put anything there.
 */
export class RankMark {
  readonly #path: string;
  readonly #owner: number | null;

  /** @param owner the uid of the part's user; null for the daemon's own */
  constructor(attemptDir: string, owner: number | null) {
    this.#path = join(attemptDir, RANK_MARK_NAME);
    this.#owner = owner;
  }

  /** Ask this only when no process of the part is left. */
  async hasNoneBegun(): Promise<boolean> {
    return this.#use(constants.O_RDONLY, async (mark) => (await mark.facts()).size === 0);
  }

  /** Tells the ranks that have begun. False if none has. */
  async tell(word: "told" | "over"): Promise<boolean> {
    return this.#use(constants.O_WRONLY | constants.O_APPEND, async (mark) => {
      if ((await mark.facts()).size === 0) return false;
      await mark.write(null, Buffer.from(`${word}\n`));
      return true;
    });
  }

  /** True when as many ranks have ended as have begun. */
  async haveAllEnded(): Promise<boolean> {
    return this.#use(constants.O_RDONLY, async (mark) => {
      const lines = (await mark.read(0, BYTES_MAX)).toString("latin1").split("\n");
      const count = (word: string): number => lines.filter((line) => line === word).length;
      return count("ended") >= count("begun");
    });
  }

  async #use<Answer>(access: number, ask: (mark: OpenFile) => Promise<Answer>): Promise<Answer | false> {
    const mark = await openOutput(this.#path, this.#owner, access).catch(() => null);
    if (mark === null) return false;
    try {
      return await ask(mark);
    } catch {
      return false;
    } finally {
      await mark.close().catch(() => undefined);
    }
  }
}

/** True if mpirun should start ranks of this part, and none has begun. Ask only when no process of the part is left. */
export async function hasNoRankBegun(
  spec: JobSpec,
  attemptDir: string,
  owner: number | null,
): Promise<boolean> {
  return isUnderMpirun(spec) && new RankMark(attemptDir, owner).hasNoneBegun();
}
