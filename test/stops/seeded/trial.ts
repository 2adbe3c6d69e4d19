import { chmodSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hasEnded, type Job, type SubmitOptions } from "../../../cli/client/client.ts";
import { HANG_MS } from "../../../runtime/testing/hang.ts";
import { untilOrThrow } from "../../harness/test-daemon.ts";
import type { TestMesh } from "../../harness/test-mesh.ts";
import { SYSTEM_PYTHON } from "../../machine.ts";
import { dateSave, describeEntry, type Entry, type Folder, type Operation } from "./journal.ts";
import { mergeRanks, type History, type Run } from "./oracle.ts";
import { countRanks, findMarkPattern, findWriter, writeScript } from "./script.ts";
import type { Interruption, Traits } from "./traits.ts";

/** A save that is to be killed waits for the second. A child server lives for half of it, which must outlast each other save. */
const GRACE_SECONDS = { ample: HANG_MS / 1_000, short: 14 };
/** After so long a program goes on, although the mesh has not reported its last save. */
const REPORT_MS_MAX = HANG_MS;
const WAIT_MS_MAX = 3 * HANG_MS;
const LOOKS = { firstMs: 100, maxMs: 200 };
const CALLS = { firstMs: 500, maxMs: 1_500 };

/** The event that befalls the mesh once for all trials of a batch. */
export interface MeshEvent {
  /** The program is at its last wait before the moment. Resolves when it is to go on. */
  approach(): Promise<void>;
  /** The program is at its moment, on these nodes. Resolves to whether one of them is lost. */
  arrive(nodes: readonly string[]): Promise<boolean>;
}

/** The job of one seed. */
export class Trial {
  readonly traits: Traits;
  readonly #mesh: TestMesh;
  readonly #control: string;
  readonly #runs: (Pick<Run, "hasLostNode" | "hangs" | "replicatedAtMs"> & { readonly attempt: number })[] =
    [];
  #id = 0;
  #attempt = 0;
  #replicatedAtMs = 0;

  constructor(mesh: TestMesh, traits: Traits) {
    this.traits = traits;
    this.#mesh = mesh;
    this.#control = join(mesh.dir, `seed-${traits.seed}`);
  }

  /** Brings the job through all its interruptions, to its end. */
  async run(player: string, code: SubmitOptions["code"] & {}, event: MeshEvent): Promise<History> {
    await this.#submit(player, code);
    for (const interruption of this.traits.interruptions) {
      const script = await this.#startRun();
      const hasLostNode = await this.#interrupt(interruption, script, event);
      const hangs = this.traits.onSigterm !== "dies" && interruption.lastSave === "hangs";
      this.#runs.push({ attempt: this.#attempt, hasLostNode, hangs, replicatedAtMs: this.#replicatedAtMs });
    }
    await this.#startRun();
    this.#runs.push({ attempt: this.#attempt, hasLostNode: false, replicatedAtMs: 0 });
    const { marks } = this.traits;
    return {
      runs: this.#runs.map((run) => ({ ...run, ...this.#readJournal(run.attempt) })),
      marks: marks !== "never",
      isNamed: marks === "named",
      directory: "out",
      concerns: this.#concerns,
    };
  }

  /** gpumesh makes the checkpoint directory itself, and merges only that between separate folders. */
  readonly #concerns = (rank: number, path: string): boolean =>
    path !== "out" &&
    (this.traits.nodes !== "two with separate folders" ||
      path.startsWith("out/") ||
      findWriter(path) === rank);

  async untilSucceeded(): Promise<void> {
    const isOver = async () => hasEnded(await this.#mesh.client.job(this.#id));
    await untilOrThrow(isOver, WAIT_MS_MAX, () => "the job's end", CALLS);
    const { state } = await this.#mesh.client.job(this.#id);
    if (state !== "succeeded") throw new Error(`the job is ${state}`);
  }

  /** Ends the job, and returns what the reader of a failed test needs. */
  async abandon(): Promise<string> {
    if (this.#id === 0) return "nothing was submitted";
    const { client } = this.#mesh;
    const job = await client.job(this.#id);
    const stderr = await this.#mesh.log(this.#id, "stderr").catch(String);
    await client.cancel(this.#id, { now: true }).catch(async (error: unknown) => {
      if (!hasEnded(await client.job(this.#id))) throw error;
    });
    const describeJournal = (attempt: number) => {
      const { entries } = this.#readJournal(attempt);
      const since = (atMs: number) => ((atMs - (entries[0]?.atMs ?? 0)) / 1_000).toFixed(1);
      const told = entries.filter(({ kind }) => !["write", "close", "page", "wait", "ask"].includes(kind));
      return `journal ${attempt}: ${told.map((entry) => `${since(entry.atMs)}s ${describeEntry(entry)}`).join(", ")}`;
    };
    return [
      `job ${job.id} is ${job.state}: ${job.reason}`,
      ...job.attempts.map(({ number, outcome, reason }) => `attempt ${number} ${outcome}: ${reason}`),
      `warnings: ${job.warning ?? "none"}`,
      ...this.#listAttempts().map(describeJournal),
      stderr.slice(-2_000),
    ].join("\n");
  }

  async #submit(player: string, code: SubmitOptions["code"] & {}): Promise<void> {
    const { traits } = this;
    const { seed, nodes, marks, onSigterm, server, interruptions } = traits;
    const ranks = countRanks(traits);
    mkdirSync(this.#control);
    chmodSync(this.#control, 0o777);
    this.#write("settings.json", { ranks, server, catchesSigterm: onSigterm !== "dies" });
    const play = `${SYSTEM_PYTHON} -IS ${player} ${this.#control}`;
    const mayHang = interruptions.some(({ lastSave }) => lastSave === "hangs");
    const job = {
      name: `seed-${seed}`,
      command: server === "sibling" ? `${play} serve & ${play}` : play,
      nodeCount: ranks,
      slotsPerNode: 1,
      ...(ranks > 1 && { everyNode: true, shared: nodes === "two with a shared folder" }),
      checkpoint: "out",
      ...(marks === "named" && { checkpointMark: findMarkPattern(traits) }),
      savesOnNotice: onSigterm === "promised",
      stopGrace: `${mayHang ? GRACE_SECONDS.short : GRACE_SECONDS.ample}s`,
      maxRetries: interruptions.length,
    };
    const result = await this.#mesh.client.submit(JSON.stringify(job), { code });
    if (result.kind === "faults") throw new Error(`the job is refused: ${JSON.stringify(result.faults)}`);
    this.#id = result.jobId;
  }

  async #startRun(): Promise<readonly Operation[]> {
    const findNext = () => this.#listAttempts().find((attempt) => attempt > this.#attempt);
    await this.#untilProgram("a start", () => findNext() !== undefined);
    this.#attempt = findNext() ?? 0;
    const found = mergeRanks(this.#readJournal(this.#attempt).found, this.#concerns);
    const script = writeScript(this.traits, this.#runs.length, found);
    this.#write(`script-${this.#attempt}`, script);
    return script;
  }

  /** Resolves to whether the job has lost a node. */
  async #interrupt(
    { event, cause }: Interruption,
    script: readonly Operation[],
    meshEvent: MeshEvent,
  ): Promise<boolean> {
    const readEntries = () => this.#readJournal(this.#attempt).entries;
    const isOpenWait = (operation: Operation) => operation.kind === "wait" && operation.ms === undefined;
    const waits = script.filter(isOpenWait).length;
    for (let index = 0; index < waits; index++) {
      const findWait = () => readEntries().filter(isOpenWait)[index];
      await this.#untilProgram("its next wait", () => findWait() !== undefined);
      await this.#untilReported(readEntries(), event === "lost node");
      if (index === waits - 1 && event !== "none") await meshEvent.approach();
      this.#write(`go-${findWait()?.stamp}`, {});
    }
    await this.#untilProgram("its moment", () => readEntries().some(({ kind }) => kind === "moment"));
    if (event === "lost node") {
      const { attempts } = await this.#look();
      if (await meshEvent.arrive(attempts.at(-1)?.parts.map(({ node }) => node) ?? [])) return true;
    }
    if (cause === "stop") await this.#mesh.client.requeueJob(this.#id);
    return false;
  }

  async #untilReported(entries: readonly Entry[], mayLoseNode: boolean): Promise<void> {
    const whole = entries.findLastIndex(({ kind }) => kind === "save whole");
    // At any other end, the folder of a job without marks is all that counts.
    if (whole < 0 || (this.traits.marks === "never" && !mayLoseNode)) return;
    const savedAtMs = dateSave(entries.slice(0, whole));
    const isOver = async () => {
      await this.#look();
      return this.#replicatedAtMs >= savedAtMs || Date.now() - savedAtMs > REPORT_MS_MAX;
    };
    await untilOrThrow(isOver, WAIT_MS_MAX, () => "a report of the save", CALLS);
  }

  async #look(): Promise<Job> {
    const job = await this.#mesh.client.job(this.#id);
    const { copies = 0, savedAtMs = 0 } = job.checkpoint ?? {};
    if (copies >= 2) this.#replicatedAtMs = Math.max(this.#replicatedAtMs, savedAtMs);
    return job;
  }

  /** Asks the mesh only now and then, to give up soon after the job has ended. */
  async #untilProgram(what: string, holds: () => boolean): Promise<void> {
    let looks = 0;
    const look = async () => {
      if (++looks % 50 === 0 && hasEnded(await this.#mesh.client.job(this.#id)))
        throw new Error(`the job has ended before ${what}`);
      return holds();
    };
    await untilOrThrow(look, WAIT_MS_MAX, () => what, LOOKS);
  }

  /** The attempts in which the program has read its folder. */
  #listAttempts(): readonly number[] {
    return readdirSync(this.#control)
      .flatMap((name) => /^journal-(\d+)$/.exec(name)?.[1] ?? [])
      .map(Number)
      .filter((attempt) => attempt <= this.#attempt || this.#readJournal(attempt).found.length > 0)
      .toSorted((a, b) => a - b);
  }

  #readJournal(attempt: number): Pick<Run, "found" | "entries"> {
    const text = readFileSync(join(this.#control, `journal-${attempt}`), "utf8");
    const [found = "[]", ...lines] = text.split("\n").slice(0, -1);
    return { found: JSON.parse(found) as Folder[], entries: lines.map((line) => JSON.parse(line) as Entry) };
  }

  #write(name: string, value: object): void {
    const path = join(this.#control, name);
    writeFileSync(`${path}.next`, JSON.stringify(value));
    renameSync(`${path}.next`, path);
  }
}
