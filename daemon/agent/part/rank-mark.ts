import { constants } from "node:fs";
import { join } from "node:path";
import { RANK_MARK_NAME } from "../../../scheduler/launch/layout.ts";
import { MPI_RANKS, reportsExitCode } from "../../../scheduler/model/command-line/exit-code.ts";
import type { JobSpec, ReportedExit } from "../../../scheduler/model/job/job.ts";
import { isUnderMpirun } from "../../../scheduler/model/job/ranks.ts";
import type { OpenFile } from "../../guarded-fs/files.ts";
import { openOutput } from "../../artifacts/logs/output-file.ts";
import type { AssignedEntry } from "../ledger.ts";

/** How much of a mark is read: enough for a few thousand ranks. */
const BYTES_MAX = 65_536;
const EXIT_CODE_MAX = 255;
/** Counts as a failure, so the job resumes from its previous checkpoint. */
const UNKNOWN_EXIT: ReportedExit = {
  command: MPI_RANKS,
  code: EXIT_CODE_MAX,
  endedBy: "stopped",
  reason: "the ranks' exit codes cannot be read",
};

/**
 * A file in which a node and the ranks that mpirun has started there tell each other, line by line, how far they are
 * (launch/mpi.ts, `RANK_SCRIPT`). Each rank writes `begun`. When the job must stop, the node writes `told`. From then on
 * each rank that ends writes `exit CODE` and `ended`, and waits until the node writes `over`. A file that cannot be read proves
 * nothing: the job may have put anything there.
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

  /** The exit codes of the ranks that have ended after `told`; false if the file cannot be read. */
  async readExitCodes(): Promise<readonly number[] | false> {
    return this.#use(constants.O_RDONLY, async (mark) => {
      const text = (await mark.read(0, BYTES_MAX)).toString("latin1");
      return Array.from(text.matchAll(/^exit (\d{1,3})$/gm), ([, code]) =>
        Math.min(Number(code), EXIT_CODE_MAX),
      );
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

/**
 * Stopped ranks give mpirun 0, but their own codes say whether a promised save is complete. Returns an exit for each code
 * other than 0. Ask only when no process of the part is left.
 */
export async function listFailedRanks(
  { kind, spec, attempt }: AssignedEntry,
  attemptDir: string,
  owner: number | null,
): Promise<readonly ReportedExit[]> {
  if (kind !== "started" || !isUnderMpirun(spec) || !reportsExitCode(spec, attempt)) return [];
  const codes = await new RankMark(attemptDir, owner).readExitCodes();
  if (codes === false) return [UNKNOWN_EXIT];
  const failures = new Set(codes.filter((code) => code !== 0));
  return [...failures].map((code) => ({ command: MPI_RANKS, code, endedBy: "stopped", reason: null }));
}
