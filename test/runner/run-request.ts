import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { canSetUp, readNeeds } from "./needs.ts";
import { addFaults, EMPTY_OUTCOME, type Outcome } from "./outcome.ts";
import { runQueue, type Queued } from "./queue.ts";
import type { Request } from "./request.ts";
import type { RunOptions } from "./run-unit.ts";
import type { Need, Unit } from "./suite.ts";
import { formatCounts, summarize, type Tally } from "./summary.ts";
import { readTally, writeTally } from "./tally.ts";

/** One call of the long run ends within this time. */
export const SLICE_MINUTES = 44;
export const SLICE_TALLY = "long-run.json";
/** Gets a line for each unit of the long stage that has run: source, unit, result and seconds. */
export const LONG_TIMES = "long-times.tsv";

const PROGRESS_EVERY_MS = 15_000;
const EXIT_UNFINISHED = 3;

export interface Machine {
  readonly whyNot: (need: Need) => string | undefined;
  readonly hasMicromamba: () => boolean;
  readonly runUnit: (unit: Unit, options: RunOptions) => Promise<Outcome>;
  readonly busySeconds: () => number;
  readonly describeSource: () => string;
  /** The folder of `SLICE_TALLY` and `LONG_TIMES`. */
  readonly recordsFolder: string;
  readonly print: (text: string) => void;
  readonly signal: AbortSignal;
}

/**
 * Runs the units that the machine can run, and names the others with the reason. The last line is `N passed, N failed`.
 * Returns the exit code: 3 while units are left for another slice, and otherwise 1 if anything failed.
 */
export function runRequest(request: Request, machine: Machine): Promise<number> {
  return new Run(request, machine).toEnd();
}

class Run {
  readonly #request: Request;
  readonly #machine: Machine;
  readonly #tallyFile: string | undefined;
  readonly #source: string;
  readonly #tally: Tally;
  readonly #canIsolate: boolean;
  /** The progress line of each running unit. */
  readonly #progress = new Map<Unit, string>();

  constructor(request: Request, machine: Machine) {
    this.#request = request;
    this.#machine = machine;
    const sliceTally = request.isSlice ? join(machine.recordsFolder, SLICE_TALLY) : undefined;
    this.#tallyFile = request.tallyFile ?? sliceTally;
    // A run that records nothing works without git.
    const isRecorded =
      this.#tallyFile !== undefined || request.units.some(({ suite }) => suite.stage === "long");
    this.#source = isRecorded ? machine.describeSource() : "";
    const earlier = this.#tallyFile === undefined ? {} : readTally(this.#tallyFile, this.#source);
    if (earlier === undefined)
      machine.print(`${this.#tallyFile} is not a tally of ${this.#source}, so the count starts over.`);
    this.#tally = earlier ?? {};
    this.#canIsolate = machine.whyNot("network namespaces") === undefined;
  }

  async toEnd(): Promise<number> {
    const { isSlice, units, wantsSummary } = this.#request;
    const { print, signal, recordsFolder } = this.#machine;
    // The machine may have got since what an earlier slice lacked.
    const hasRun = ({ name }: Unit): boolean =>
      name in this.#tally && this.#tally[name]?.unmetNeeds === undefined;
    const due = isSlice ? units.filter((unit) => !hasRun(unit)) : units;
    const left = await this.#runAll(due.flatMap((unit) => this.#runnablePart(unit)));

    if (units.some(({ suite }) => suite.stage === "long"))
      print(`The times of the long stage are in ${join(recordsFolder, LONG_TIMES)}`);
    if (signal.aborted)
      this.#tally["the run"] = addFaults(EMPTY_OUTCOME, ["stopped by a signal before the end"]);
    else if (left > 0)
      print(`${left} units are left. Run this command again, or delete ${this.#tallyFile} to start over.`);
    else if (isSlice && this.#tallyFile !== undefined) rmSync(this.#tallyFile, { force: true });
    if (wantsSummary) print(`\n${summarize(this.#tally)}`);

    if (left > 0 && !signal.aborted) return EXIT_UNFINISHED;
    return Number(Object.values(this.#tally).some(({ failed }) => failed > 0));
  }

  /** The unit without the files that the machine cannot run; none if nothing remains. */
  #runnablePart(unit: Unit): readonly Unit[] {
    if (unit.suite.kind === "program") return this.#admit(unit.name, unit.suite.needs) ? [unit] : [];
    const files = unit.files.filter((file) => this.#admit(file, readNeeds(file)));
    return files.length === 0 ? [] : [{ ...unit, files }];
  }

  /** Whether the machine meets the needs of a file or program. If not, records the skip or the failure. */
  #admit(name: string, needs: readonly Need[]): boolean {
    const { whyNot } = this.#machine;
    const unmet = needs.filter((need) => whyNot(need) !== undefined);
    if (unmet.length === 0) return true;
    const reasons = unmet.flatMap((need) => whyNot(need) ?? []);
    const mustRun = this.#request.forbidsSkips || unmet.some((need) => this.#isRequired(need));
    const faults = mustRun ? [`cannot run here: ${reasons.join("; ")}`] : [];
    this.#record(name, addFaults({ ...EMPTY_OUTCOME, unmetNeeds: reasons }, faults));
    return false;
  }

  #isRequired(need: Need): boolean {
    if (this.#request.required.includes(need)) return true;
    return this.#isStrict && canSetUp(need, this.#machine.hasMicromamba);
  }

  /** Root's set-up goes on after a failed download, which must not pass for a green run. */
  get #isStrict(): boolean {
    return this.#request.isStrict && this.#machine.whyNot("root") === undefined;
  }

  /** Returns the number of units for which the slice had no time. */
  async #runAll(units: readonly Unit[]): Promise<number> {
    if (units.length === 0) return 0;
    const { print, busySeconds } = this.#machine;
    const names = [...new Set(units.map(({ suite }) => suite.name))];
    print(`Running ${names.length > 40 ? `${units.length} units` : names.join(", ")}`);

    const busyAtStart = busySeconds();
    const endsAt = this.#request.isSlice ? performance.now() + SLICE_MINUTES * 60_000 : Infinity;
    const limits = {
      cores: availableParallelism(),
      minutesLeft: () => (endsAt - performance.now()) / 60_000,
    };
    const queued = units.map((unit) => ({ ...unit.suite, lane: this.#laneOf(unit), unit }));
    const ticker = setInterval(
      () => print(`     ${clock()} ${[...this.#progress.values()].join(", ")}`),
      PROGRESS_EVERY_MS,
    );
    const left = await runQueue(queued, limits, ({ unit }) => this.#runOne(unit));
    clearInterval(ticker);
    print(`Took ${clock()}, and ${Math.round(busySeconds() - busyAtStart)} CPU seconds of this machine`);
    return left.length;
  }

  #laneOf({ suite }: Unit): Queued["lane"] {
    // Without namespaces, the jobs of two meshes would want the same ports. The quick unit tests start no mesh.
    if (!this.#canIsolate && suite.name !== "unit") return { name: "the machine's network", width: 1 };
    return { name: suite.name, width: suite.kind === "tests" ? (suite.unitsAtOnce ?? 1) : 1 };
  }

  async #runOne(unit: Unit): Promise<void> {
    const { name, suite, files } = unit;
    const { print, runUnit, signal } = this.#machine;
    if (signal.aborted) return;
    const needs = suite.kind === "program" ? suite.needs : files.flatMap(readNeeds);
    const begun = performance.now();
    this.#progress.set(unit, name);
    const ran = await runUnit(unit, {
      signal,
      // One that makes hosts of its own may have to fetch their packages.
      isIsolated: this.#canIsolate && suite.cores !== undefined && !needs.includes("debootstrap"),
      onProgress: (ended) => {
        if (files.length > 1) this.#progress.set(unit, `${name} (${ended} of ${files.length} files)`);
      },
    });
    this.#progress.delete(unit);
    if (signal.aborted) return;

    // Files of CI skip themselves for what no set-up can give: public data, or an ability of the kernel.
    const mustRun = this.#request.forbidsSkips || (this.#isStrict && suite.stage === "long");
    const forbidden = mustRun ? (ran.skippedFiles ?? []) : [];
    const outcome = addFaults(
      ran,
      forbidden.map((file) => `${file} was asked for, but skipped all its tests`),
    );
    const seconds = Math.round((performance.now() - begun) / 1_000);
    this.#record(name, outcome);
    if (suite.stage === "long") this.#recordTime(name, outcome, seconds);
    print(`${resultOf(outcome).padEnd(4)} ${name}: ${formatCounts(outcome)} in ${seconds} s`);
  }

  #record(name: string, outcome: Outcome): void {
    this.#tally[name] = outcome;
    if (this.#tallyFile !== undefined) writeTally(this.#tallyFile, this.#source, this.#tally);
  }

  #recordTime(name: string, outcome: Outcome, seconds: number): void {
    const { recordsFolder } = this.#machine;
    const line = [this.#source, name, resultOf(outcome), seconds].join("\t");
    mkdirSync(recordsFolder, { recursive: true });
    appendFileSync(join(recordsFolder, LONG_TIMES), `${line}\n`);
  }
}

function resultOf({ passed, failed }: Outcome): string {
  if (failed > 0) return "FAIL";
  return passed > 0 ? "ok" : "skip";
}

/** The time since the start, such as `2:05`. */
function clock(): string {
  const seconds = Math.round(process.uptime());
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}
