import { writeFileSync } from "node:fs";

/** Runs one check. `work` throws if it fails, and returns what it saw. A failure does not end the part. */
export type Check = (title: string, work: () => Promise<string>) => Promise<void>;

/** Thrown by a check that this machine cannot run. */
export class Skip extends Error {}

export interface Ended {
  readonly line: string;
  /** Null after a signal. */
  readonly code: number | null;
  readonly seconds: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface Outcome {
  readonly title: string;
  readonly result: "passed" | "failed" | "skipped";
  readonly seen: string;
}

export interface PartReport {
  readonly name: string;
  seconds: number;
  readonly checks: Outcome[];
  readonly commands: Ended[];
}

/** Prints each outcome, and rewrites the file after it, so that an interrupted run leaves a report too. */
export class Report {
  readonly #path: string;
  readonly #parts: PartReport[] = [];
  #beganMs = 0;

  constructor(path: string) {
    this.#path = path;
  }

  begin(name: string): void {
    this.#parts.push({ name, seconds: 0, checks: [], commands: [] });
    this.#beganMs = performance.now();
    console.log(`\n${name}`);
  }

  record(command: Ended): void {
    this.#part.commands.push(command);
  }

  readonly check: Check = async (title, work) => {
    try {
      this.#add({ title, result: "passed", seen: await work() });
    } catch (error) {
      this.addError(title, error);
    }
  };

  addError(title: string, error: unknown): void {
    const seen = error instanceof Error ? error.message : String(error);
    this.#add({ title, result: error instanceof Skip ? "skipped" : "failed", seen });
  }

  /** Returns whether no check has failed. */
  summarize(): boolean {
    const results = Object.groupBy(
      this.#parts.flatMap(({ checks }) => checks),
      ({ result }) => result,
    );
    const counts = Object.entries(results).map(([result, checks]) => `${checks.length} ${result}`);
    console.log(
      `\n${counts.join(", ")}. The report is ${this.#path}; it has this machine's name and addresses, and its GPU's serial number.`,
    );
    return results.failed === undefined;
  }

  get #part(): PartReport {
    const part = this.#parts.at(-1);
    if (part === undefined) throw new Error("no part has begun");
    return part;
  }

  #add(outcome: Outcome): void {
    const part = this.#part;
    part.checks.push(outcome);
    part.seconds = Math.round((performance.now() - this.#beganMs) / 1_000);
    const seen = outcome.seen.trim().replaceAll("\n", "\n      ");
    console.log(`  ${outcome.result} at ${part.seconds} s: ${outcome.title}\n      ${seen}`);
    writeFileSync(this.#path, `${JSON.stringify({ parts: this.#parts }, null, 2)}\n`);
  }
}
