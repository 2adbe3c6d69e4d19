import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import type { Job } from "../../../cli/client/client.ts";
import { untilOrThrow } from "../../harness/test-daemon.ts";
import { SYSTEM_PYTHON } from "../../machine.ts";
import { listChanges, parseListing, type Listing } from "./listing.ts";
import { FUNCTIONS_PATH, listProjectFiles, TASKS } from "./programs.ts";
import type { StorySite } from "./story-site.ts";
import { PROJECT_FILES, type Step, type Story, type StoryJob } from "./story.ts";
import { writeSubmit, writeSubmitInPlace } from "./submit-line.ts";
import type { Ran } from "./terminal.ts";

const STORY_MS_MAX = 180_000;
const PATH = "/usr/bin:/bin";
const COMMIT = "git add . && git -c user.name=ann -c user.email=ann@localhost commit -qm edit";
/** A download has these beside the job's own files. */
const FILES_OF_MESH = /^(?:[\d_]+\/)?(?:logs|usage|stdout\.txt|(?:failed|left)-items\.txt)(?:\/|$)/;

const USEFUL_COMMANDS = /^Useful commands:\n(?: .*\n)*/m;

export interface JobOutcome {
  /** Its state and exit code, or `refused`. */
  readonly ending: string;
  /** The commands of its user, and all that gpumesh has said of it. */
  readonly transcript: string;
  /** The refusal, or the reason and the warnings of its end. */
  readonly message: string;
  /** What its program has seen, by `MOMENT.TASK.RANK`. */
  readonly seen: ReadonlyMap<string, Listing>;
  /** Null if the job ran in place. The tasks of an array are in the folders `0` and `1`. */
  readonly fetched: Listing | null;
  /** The download of the link `latest` alone, if the job has made one. */
  readonly latest: Listing | null;
}

/** Plays a story in a folder of its own. On the shared disk, all jobs are forced to run in place. */
export class StoryRun {
  static #count = 0;
  readonly #site: StorySite;
  readonly #story: Story;
  readonly #isOnDisk: boolean;
  /** The project, and beside it the user's other folders. */
  readonly #top: string;
  readonly #project: string;
  readonly #control: string;
  readonly #deadline = AbortSignal.timeout(STORY_MS_MAX);
  readonly #ids = new Map<string, number>();
  readonly #transcripts = new Map<string, string>();
  readonly #outcomes = new Map<string, Promise<JobOutcome>>();
  #unstarted: StoryJob[] = [];

  constructor(site: StorySite, story: Story, where: "on the shared disk" | "by default") {
    const name = `${story.seed}-${++StoryRun.#count}`;
    this.#site = site;
    this.#story = story;
    this.#isOnDisk = where === "on the shared disk";
    this.#top = join(this.#isOnDisk || story.folder === "mounted" ? site.disk : site.homes, name);
    this.#project = join(this.#top, "project");
    this.#control = join(site.disk, `${name}-control`);
  }

  /** The numbers of the jobs that were submitted, by name. */
  get ids(): ReadonlyMap<string, number> {
    return this.#ids;
  }

  /** Returns the outcomes by the jobs' names. A refusal ends the story. */
  async play(): Promise<ReadonlyMap<string, JobOutcome>> {
    try {
      await this.#makeProject();
      for (const step of this.#story.steps) {
        if (step.kind !== "submit") await this.#take(step);
        else if (!(await this.#submit(step.job))) break;
      }
      await this.#take({ kind: "wait" });
      return new Map(
        await Promise.all([...this.#outcomes].map(async ([name, one]) => [name, await one] as const)),
      );
    } catch (error) {
      await Promise.allSettled(
        [...this.#ids.values()].map((id) => this.#site.mesh.client.cancel(id, { now: true })),
      );
      throw new Error([this.#project, ...this.#transcripts.values()].join("\n"), { cause: error });
    }
  }

  async #makeProject(): Promise<void> {
    const { folder, gitIgnore, hasVenv, steps } = this.#story;
    mkdirSync(this.#control);
    for (const [path, text] of Object.entries(listProjectFiles(this.#story, this.#control))) {
      mkdirSync(dirname(join(this.#project, path)), { recursive: true });
      writeFileSync(join(this.#project, path), text);
    }
    if (folder === "stale" && !this.#isOnDisk)
      for (const copy of this.#site.findOnNodes(this.#project)) {
        cpSync(this.#project, copy, { recursive: true });
        for (const path of PROJECT_FILES) writeFileSync(join(copy, path), "stale\n");
      }
    if (gitIgnore.length > 0) await this.#shell(`git init -q --template= && ${COMMIT}`);
    if (hasVenv)
      await this.#shell(
        `${SYSTEM_PYTHON} -m venv --without-pip ../venv; write ../venv/bin/tool 'echo venv'; chmod +x ../venv/bin/tool`,
      );
    if (steps.some(({ kind }) => kind === "push")) await this.#take({ kind: "push" });
    await this.#shell("cp -a . ../clean");
  }

  async #take(step: Exclude<Step, { kind: "submit" }>): Promise<unknown> {
    switch (step.kind) {
      case "edit":
        return this.#shell(`${step.line}; cd ../clean; ${step.line}`);
      case "clean":
        return this.#shell("find . -mindepth 1 -delete; cp -a ../clean/. .");
      case "push":
        return this.#shell(
          `cd ${this.#control}; git init -q --template= remote; cd remote; append version next; ${COMMIT}; git update-server-info`,
        );
      case "work":
        for (const name of this.#outcomes.keys()) this.#mark(name, "end");
        return this.#untilMarked(this.#startJobs().at(-1)?.name ?? "", "worked");
      case "wait":
        this.#startJobs();
        for (const name of this.#ids.keys()) this.#mark(name, "end");
        return Promise.all(this.#outcomes.values());
    }
  }

  /** False if the job is refused. */
  async #submit(job: StoryJob): Promise<boolean> {
    const { name } = job;
    const submission = { job, control: this.#control, ids: this.#ids, options: this.#story.options };
    const { exitCode, output, messages } = await this.#type(
      name,
      (this.#isOnDisk ? writeSubmitInPlace : writeSubmit)(submission),
    );
    if (exitCode !== 0) {
      const transcript = this.#transcripts.get(name) ?? "";
      this.#startJobs();
      this.#outcomes.set(
        name,
        Promise.resolve({
          ending: "refused",
          transcript,
          message: messages,
          seen: new Map(),
          fetched: null,
          latest: null,
        }),
      );
      return false;
    }
    const id = Number.parseInt(output, 10);
    this.#ids.set(name, id);
    this.#unstarted.push(job);
    if (!this.#isOnDisk && job.dependencies.some(({ kind }) => kind === "updated")) {
      await this.#type(name, ["job", "update", `${id}`, "--after", "none"]);
      // If nothing holds it back any more, it gets ahead of the earlier job.
      this.#mark(name, "start");
      const waitsOrHasWorked = async (): Promise<boolean> => {
        const { outcome, summary } = await this.#site.mesh.client.why(id);
        const isHeld = outcome === "waits" && /\bjob \d/.test(summary);
        return isHeld || ["failed", "cancelled"].includes(outcome) || this.#isMarked(name, "before.0.0.list");
      };
      if (job.interruption === "none" && job.shape !== "array")
        await untilOrThrow(waitsOrHasWorked, STORY_MS_MAX, () => `job ${id} waits or works`);
    }
    return true;
  }

  #startJobs(): readonly StoryJob[] {
    const jobs = this.#unstarted;
    this.#unstarted = [];
    for (const job of jobs) {
      this.#mark(job.name, "start");
      const outcome = this.#attend(job);
      // The next `wait` throws it.
      outcome.catch(() => undefined);
      this.#outcomes.set(job.name, outcome);
    }
    return jobs;
  }

  async #attend(job: StoryJob): Promise<JobOutcome> {
    const { name, interruption, shape } = job;
    if (interruption === "requeue" && (await this.#untilMarked(name, "interrupted")))
      await this.#type(name, ["job", "requeue", `${this.#ids.get(name)}`]);
    let ended = await this.#untilEnded(name);
    if (interruption === "rerun" && this.#isMarked(name, "interrupted")) {
      const { exitCode, output } = await this.#type(name, ["job", "rerun", `${ended.id}`]);
      if (exitCode === 0) this.#ids.set(name, Number.parseInt(output, 10));
      ended = await this.#untilEnded(name);
    }
    const { id, state, exitCode, reason, warning, checkpoint } = ended;
    const stderr = exitCode === job.exitCode && state !== "cancelled" ? "" : await this.#readStderr(id);
    const message = [reason, warning, checkpoint?.problem].filter(Boolean).join("\n");
    this.#note(name, `job ${id} ${state}: ${message}\n${stderr}`.trimEnd());

    const lists = readdirSync(this.#control).filter(
      (file) => file.startsWith(`${name}.`) && file.endsWith(".list"),
    );
    const read = (file: string): Listing => parseListing(readFileSync(join(this.#control, file), "utf8"));
    const seen = new Map(lists.map((file) => [file.slice(name.length + 1, -".list".length), read(file)]));
    const fetched = this.#isOnDisk ? null : await this.#fetch(name, "all", []);
    const changes = listChanges(seen.get("before.0.0") ?? new Map(), seen.get("after.0.0") ?? new Map());
    const latest =
      fetched !== null && changes.includes("latest") ? await this.#fetch(name, "latest", ["latest"]) : null;
    const ending = shape === "array" ? state : `${state} with exit code ${exitCode}`;
    return { ending, transcript: this.#transcripts.get(name) ?? "", message, seen, fetched, latest };
  }

  async #fetch(name: string, label: string, paths: readonly string[]): Promise<Listing | null> {
    const [id, to] = [`${this.#ids.get(name)}`, join(this.#top, `${name}-${label}`)];
    mkdirSync(to);
    const { messages } = await this.#type(name, ["job", "files", "get", id, ...paths, "--merge", "--to", to]);
    if (messages.includes("ran in place")) return null;
    const entries = [...parseListing(await this.#shell(`cd ${to}; list`))].filter(
      ([path]) => !FILES_OF_MESH.test(path),
    );
    return new Map(
      entries.map(([path, entry]) => [path.replace(new RegExp(`^${id}_(?=[${TASKS.join("")}])`), ""), entry]),
    );
  }

  #readStderr(id: number): Promise<string> {
    return this.#site.mesh.log(id, "stderr").catch(String);
  }

  #untilEnded(name: string): Promise<Job> {
    const { client } = this.#site.mesh;
    const id = this.#ids.get(name) ?? 0;
    return client.wait(id, { signal: this.#deadline }).catch(async (error: unknown) => {
      const { outcome, summary } = await client.why(id);
      throw new Error(`job ${id} has not ended, but ${outcome}: ${summary}`, { cause: error });
    });
  }

  /** False if the job has ended without the mark. */
  async #untilMarked(name: string, mark: string): Promise<boolean> {
    let hasEnded = false;
    const end = (): void => void (hasEnded = true);
    this.#untilEnded(name).then(end, end);
    await untilOrThrow(
      () => hasEnded || this.#isMarked(name, mark),
      STORY_MS_MAX,
      () => `${name}.${mark}`,
    );
    return this.#isMarked(name, mark);
  }

  #mark(name: string, mark: string): void {
    writeFileSync(join(this.#control, `${name}.${mark}`), "");
  }

  #isMarked(name: string, mark: string): boolean {
    return existsSync(join(this.#control, `${name}.${mark}`));
  }

  async #type(name: string, words: readonly string[]): Promise<Ran> {
    const venv = join(this.#top, "venv");
    const environment = this.#story.hasVenv ? { PATH: `${venv}/bin:${PATH}`, VIRTUAL_ENV: venv } : { PATH };
    const ran = await this.#site.type({ cwd: this.#project, environment, words });
    this.#note(name, `$ gpumesh ${words.join(" ")}\n${ran.messages.replace(USEFUL_COMMANDS, "")}`.trimEnd());
    return ran;
  }

  #note(name: string, text: string): void {
    this.#transcripts.set(name, `${this.#transcripts.get(name) ?? ""}${text}\n`);
  }

  async #shell(line: string): Promise<string> {
    const options = { cwd: this.#project, env: { PATH, HOME: this.#top } };
    return (await promisify(execFile)("sh", ["-ec", `. ${FUNCTIONS_PATH}; ${line}`], options)).stdout;
  }
}
