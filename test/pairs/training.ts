import { hash } from "node:crypto";
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import type { Job } from "../../cli/client/client.ts";
import { untilOrThrow } from "../harness/test-daemon.ts";
import { parseJsonOutput } from "../install/json-output.ts";
import { choicesOf, type Row, type Setting } from "./choices.ts";
import { BALLAST_BYTES, SALT, WAIT_SECONDS_MAX, type Site } from "./site.ts";
import { ownerOf, submit } from "./submit.ts";

const LAST_STEP = 9;
const STEPS_AT_ONCE = 3;
export const POLLING = { interval: 2_000, timeout: WAIT_SECONDS_MAX * 1_000 };

/** The run of project/train.sh for one row. It stands still after each three steps, until it may go on. */
export class Training {
  readonly row: Row;
  readonly name: string;
  readonly #site: Site;
  readonly #inputs: readonly (readonly [path: string, text: string])[];
  /** Those that must take part in each attempt. */
  readonly #ranks: readonly number[];
  #id = 0;
  #submitted = 0;
  #step = 0;

  constructor(site: Site, row: Row, name: string) {
    this.row = row;
    this.name = name;
    this.#site = site;
    this.#inputs = [["a", "code"], ...choicesOf(row).flatMap(({ input }) => (input ? [input] : []))];
    this.#ranks = row.nodes === "shared" || row.nodes === "separate" ? [0, 1] : [0];
  }

  /** The number of its newest job, task or trial. */
  get id(): number {
    return this.#id;
  }

  /** The number of its newest job, array or sweep. */
  get submitted(): number {
    return this.#submitted;
  }

  shell(script: string): Promise<string> {
    return this.#site.shell(ownerOf(this.row), script);
  }

  async show(): Promise<Job> {
    return parseJsonOutput(await this.shell(`gpumesh -o json job show ${this.#id}`)) as Job;
  }

  async start(): Promise<void> {
    this.#writeSettings();
    await this.submit();
    await this.untilResumed();
    await this.advance();
  }

  /** No array or sweep can resume a run, so a single job does. */
  async submit(resumeFrom?: Setting): Promise<void> {
    const kind = resumeFrom === undefined ? this.row.kind : "job";
    this.#id = await submit(this.#site, { ...this.row, kind }, this.name, resumeFrom && [resumeFrom]);
    this.#submitted = this.#id;
    if (kind === "job") return;
    const findMember = async () => {
      const list = await this.shell(
        `gpumesh -o json job list ${kind === "array" ? `--array ${this.#id}` : ""}`,
      );
      const { jobs } = parseJsonOutput(list) as { jobs: Job[] };
      return jobs.find(({ member, trial }) => (member?.arrayId ?? trial?.sweepId) === this.#id)?.id;
    };
    this.#id = await vi.waitUntil(findMember, POLLING);
  }

  async advance(step = this.#step + STEPS_AT_ONCE): Promise<void> {
    while (this.#step < step) writeFileSync(this.#path(`step-${++this.#step}`), "");
    await this.#untilAllHave(`saved ${step}`);
  }

  /** Makes its last rank exit with an error. */
  crash(): void {
    writeFileSync(this.#path(`crash-${this.#ranks.at(-1)}`), "");
  }

  /** Waits until each rank has started at the step that it saved last. */
  untilResumed(): Promise<void> {
    return this.#untilAllHave(`started ${this.#step}`);
  }

  /** Waits until the mesh has replicated a checkpoint from after the last save. */
  async untilCheckpointed(): Promise<void> {
    const sinceMs = statSync(this.#path("journal")).mtimeMs;
    await vi.waitFor(async () => {
      const { checkpoint } = await this.show();
      expect(checkpoint?.savedAtMs).toBeGreaterThan(sinceMs);
      expect(checkpoint?.copies).toBeGreaterThan(1);
    }, POLLING);
  }

  async finish(): Promise<void> {
    await this.untilResumed();
    await this.advance(LAST_STEP);
    await this.shell(`gpumesh job wait ${this.#id}`);
    for (const rank of this.#ranks) {
      const saves = this.#readJournal().filter((line) => line.startsWith(`${rank} saved`));
      expect(saves, "no step is repeated").toHaveLength(LAST_STEP);
    }
    await this.checkResults();
    await this.#checkBuckets();
  }

  /** The mesh gives the models of an undisturbed run, inside and outside the checkpoint directory, and the log. */
  async checkResults(): Promise<void> {
    const files = this.#ranks.flatMap((rank) => [`model-${rank}`, `out/model-${rank}`]);
    const output = await this.shell(`cd "$(mktemp -d)"
      gpumesh job files get ${this.#id} --merge --to got >log 2>&1 || { cat log; exit 1; }
      cd got; cat ${files.join(" ")}`);
    expect(output).toBe(this.#ranks.map((rank) => this.#model(rank).repeat(2)).join(""));
    expect(await this.shell(`gpumesh job logs ${this.#id}`)).toContain("finished");
  }

  /** Ends the job, and returns what the reader of a failed test needs. */
  async abandon(): Promise<string> {
    if (this.#id === 0) return "nothing was submitted";
    const lines = ["job show", "job logs", "cancel --now"].map(
      (words) => `gpumesh ${words} ${this.#id} || true`,
    );
    return `${this.#readJournal().join("; ")}\n${await this.shell(lines.join("\n"))}`;
  }

  async #checkBuckets(): Promise<void> {
    const { export: status, checkpoint } = await this.show();
    expect(checkpoint?.problem).toBe("");
    for (const rank of this.#ranks) {
      const read = (folder: string) => this.shell(`rclone cat --include model-${rank} ${folder}`);
      const model = this.#model(rank);
      if (this.row.volume === "bucket") expect(await read(`s3:volume/${this.name}`)).toBe(model);
      if (this.row.export === "bucket")
        expect(await read(`${status?.url.replace("//", "")}/${status?.results}`)).toBe(model.repeat(2));
    }
  }

  #model(rank: number): string {
    const data = this.#inputs.map(([, text]) => text).join("");
    let weights = String(rank);
    for (let step = 1; step <= LAST_STEP; step++)
      weights = hash("sha256", `${weights} ${data} ${SALT} ${step}`);
    return `${weights}\n`;
  }

  #writeSettings(): void {
    const settings = [
      "rank=$GPUMESH_NODE_INDEX",
      `inputs="${this.#inputs.map(([path]) => path).join(" ")}"`,
      // In separate directories, all nodes write the same name.
      this.row.nodes === "separate" ? "" : "state=out/state-$rank",
      this.row.event === "prefetch" ? `ballast=${BALLAST_BYTES}` : "",
      this.row.volume === "bucket" ? `mirror=$GPUMESH_JOB_MOUNT_ROOT/v/${this.name}` : "",
    ];
    mkdirSync(this.#path("."));
    writeFileSync(this.#path("settings"), settings.join("\n"));
    writeFileSync(this.#path("journal"), "");
    for (const name of [".", "journal"]) chmodSync(this.#path(name), 0o777);
  }

  /** Gives up as soon as the job has failed. */
  async #untilAllHave(entry: string): Promise<void> {
    let askedAt = performance.now();
    const hasHappened = async () => {
      if (performance.now() - askedAt > 15_000) {
        expect((await this.show()).state).not.toBe("failed");
        askedAt = performance.now();
      }
      return this.#allHave(entry);
    };
    await untilOrThrow(hasHappened, POLLING.timeout, () => `all ranks have ${entry}`);
  }

  #allHave(entry: string): boolean {
    const journal = this.#readJournal();
    return this.#ranks.every((rank) => journal.includes(`${rank} ${entry}`));
  }

  #readJournal(): readonly string[] {
    return readFileSync(this.#path("journal"), "utf8").split("\n");
  }

  #path(name: string): string {
    return join(this.#site.control, this.name, name);
  }
}
