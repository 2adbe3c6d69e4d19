import { untilOrThrow } from "../harness/test-daemon.ts";
import type { CleanMachine } from "../install/clean-machines.ts";

const WAIT_MS_MAX = 400_000;

interface Attempt {
  readonly firstStep: number;
  readonly saves: { readonly step: number; readonly atMs: number }[];
}

/** A command in the foreground whose program prints "starts at step N" in each attempt, and "saved step N" after each save. */
export class Training {
  /** Rejects if the command fails. */
  readonly ended: Promise<string>;
  readonly #attempts: Attempt[] = [];
  #output = "";
  #reportsRead = 0;
  #hasEnded = false;

  constructor(shell: CleanMachine["does"], line: string) {
    this.ended = shell(line, (piece) => this.#read(piece));
    const end = (): void => void (this.#hasEnded = true);
    this.ended.then(end, end);
  }

  get output(): string {
    return this.#output;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Waits for the attempt, counted from 1, and returns the step at which it starts. */
  firstStep(attempt: number): Promise<number> {
    return this.#until(() => this.#attempts[attempt - 1]?.firstStep, `the start of attempt ${attempt}`);
  }

  /** Waits until a save of the attempt is `ageMs` old, and returns the step of the newest such save. */
  savedStep(attempt: number, ageMs: number): Promise<number> {
    return this.#until(
      () =>
        this.#attempts[attempt - 1]?.saves.findLast(({ atMs }) => performance.now() - atMs >= ageMs)?.step,
      `a save of attempt ${attempt} that is ${ageMs} ms old`,
    );
  }

  /** Waits for a save that has not been reported yet. */
  nextSave(): Promise<number> {
    const sinceMs = performance.now();
    return this.#until(
      () => this.#attempts.at(-1)?.saves.find(({ atMs }) => atMs > sinceMs)?.step,
      "another save",
    );
  }

  #read(piece: string): void {
    this.#output += piece;
    // A piece of stderr may arrive between a report and its line break.
    const reports = [...this.#output.matchAll(/(starts at|saved) step (\d+)\D/g)];
    for (const [, event, step] of reports.slice(this.#reportsRead)) {
      this.#reportsRead += 1;
      if (event === "saved")
        this.#attempts.at(-1)?.saves.push({ step: Number(step), atMs: performance.now() });
      else this.#attempts.push({ firstStep: Number(step), saves: [] });
    }
  }

  async #until(find: () => number | undefined, what: string): Promise<number> {
    await untilOrThrow(
      () => this.#hasEnded || find() !== undefined,
      WAIT_MS_MAX,
      () => what,
    );
    const step = find();
    if (step === undefined) throw new Error(`the command ended before ${what}`);
    return step;
  }
}
