import { formatInstant } from "../../../model/text/instant.ts";
import { exceptionAtEnd } from "./cause-in.ts";
import { readTail, type Stderr } from "./command-exit.ts";

/** How long after an exception the failure is reported: mpirun may end by then, or the ranks may print more. */
const SILENCE_MS = 60_000;

/**
 * Notices that a rank of an MPI job has failed while the others wait for it. A rank that fails in Python ends in
 * MPI_Finalize, where it waits for all others. They use their CPUs as if they computed. Only `python3 -m mpi4py` ends
 * them (mpi4py/run.py, `set_abort_status`). So the sign is an exception as the last output of all ranks, while mpirun
 * goes on.
 */
export class FailedRank {
  readonly #silenceMs: number;
  #outputBytes = 0;
  /** When the last new output was seen, on the clock of `look`. */
  #saidAt = 0;
  #lookedAt = 0;
  /** Undefined while there is new output. */
  #exception: string | null | undefined;

  constructor(hangAfterMs: number) {
    this.#silenceMs = Math.min(SILENCE_MS, hangAfterMs);
  }

  /** @param outputBytes of mpirun, whose output contains that of all ranks */
  async look(now: number, outputBytes: number, mpirun: Stderr): Promise<void> {
    this.#lookedAt = now;
    if (outputBytes === this.#outputBytes) {
      this.#exception ??= exceptionAtEnd(await readTail(mpirun).catch(() => ""));
      return;
    }
    this.#outputBytes = outputBytes;
    this.#saidAt = now;
    this.#exception = undefined;
  }

  /**
   * Null while there is nothing to report.
   *
   * @param clockStart when the clock of `look` was at 0, Unix ms
   */
  describe(clockStart: number): string | null {
    if (typeof this.#exception !== "string" || this.#lookedAt - this.#saidAt < this.#silenceMs) return null;
    const since = formatInstant(Math.round(clockStart + this.#saidAt));
    const seen = `the last output, at ${since}, is ${this.#exception}`;
    return `a rank seems to have failed, and the others wait for it: ${seen}; to end all ranks on an exception, use python3 -m mpi4py SCRIPT`;
  }
}
