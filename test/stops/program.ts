import { chmodSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export const SAVE_EVERY = 10;
export const LAST_STEP = 40;

/** A line of the journal of train.py. */
export interface Entry {
  /** Counts the program's starts, from 1. */
  readonly run: number;
  readonly rank: number;
  /** In a save, `half` follows the weights, `whole` the step, and `saved` the touch of the mark file, if there is one. */
  readonly event: "started" | "stepped" | "half" | "stopping" | "whole" | "saved" | "answered" | "finished";
  readonly step: number;
  /** How many steps the weights have. */
  readonly weights: number;
  readonly atMs: number;
  /** Only with `saved`. */
  readonly isPeriodic?: boolean;
  /** Only with `started`: whether the rank has found its answers. */
  readonly hasAnswers?: boolean;
}

export interface Settings {
  readonly ranks: number;
  readonly rankVariable: string;
  readonly catchesSigterm: boolean;
  /** After which saves it touches the mark file. */
  readonly touches: "never" | "periodic" | "always";
}

/** They hold for one run. Without any, the program loads its save and waits. */
export interface Orders {
  /** It trains up to this step. */
  readonly limit?: number;
  /** The save of this step waits between its halves until the program is asked to save. */
  readonly holdsAt?: number;
  /** After the save of this step, each rank writes a file of answers. */
  readonly answersAt?: number;
  /** The file `save-now` asks it to save. */
  readonly watchesFile?: boolean;
  /** A save during a stop waits between its halves. */
  readonly isPaused?: boolean;
  readonly printsMuch?: boolean;
  readonly ending?: string;
  /** With `killed` by SIGKILL, else by an exception. */
  readonly crash?: string;
}

/** Drives train.py through the files of its control folder. */
export class Program {
  readonly folder: string;
  readonly #settings: Settings;
  #run = 0;
  #orders: Orders = {};

  constructor(folder: string, settings: Settings) {
    this.folder = folder;
    this.#settings = settings;
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "journal.log"), "");
    for (const name of [".", "journal.log"]) chmodSync(join(folder, name), 0o777);
    this.#announceRun(1);
  }

  /** The run that gets the orders. */
  get run(): number {
    return this.#run;
  }

  /** A command line that asks for a save, and ends once the directory has been quiet for a second after it. */
  get saveCommand(): string {
    return `cd ${this.folder}; touch save-now; until [ -e saved-now ]; do sleep 0.2; done; sleep 1`;
  }

  /** A command line for after the training. It is as quick as a shell can be. */
  get nextCommand(): string {
    return `test -e ${this.folder}/finished || : >${this.folder}/early`;
  }

  get hasNextRunEarly(): boolean {
    return existsSync(join(this.folder, "early"));
  }

  /** Whether all ranks have started once more. If so, that run gets the orders from now on. */
  findNewRun(): boolean {
    if (!this.allHave("started", undefined, this.#run + 1)) return false;
    this.#run += 1;
    this.#orders = {};
    this.#announceRun(this.#run + 1);
    return true;
  }

  order(more: Orders): void {
    this.#orders = { ...this.#orders, ...more };
    this.#write(`orders-${this.#run}.json`, this.#orders);
  }

  allHave(event: Entry["event"], step?: number, run = this.#run): boolean {
    const entries = this.readJournal().filter(
      (one) => one.run === run && one.event === event && one.step === (step ?? one.step),
    );
    return new Set(entries.map(({ rank }) => rank)).size === this.#settings.ranks;
  }

  readJournal(): readonly Entry[] {
    const lines = readFileSync(join(this.folder, "journal.log"), "utf8").split("\n");
    return lines.slice(0, -1).map((line) => JSON.parse(line) as Entry);
  }

  #announceRun(run: number): void {
    this.#write("settings.json", { ...this.#settings, run, saveEvery: SAVE_EVERY, lastStep: LAST_STEP });
  }

  #write(name: string, value: object): void {
    const path = join(this.folder, name);
    writeFileSync(`${path}.next`, JSON.stringify(value));
    renameSync(`${path}.next`, path);
  }
}
