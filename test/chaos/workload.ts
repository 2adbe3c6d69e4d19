import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { hasEnded, type Job, type Mesh, type Submitted } from "../../cli/client/client.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Random } from "../sim/random.ts";
import type { FollowedLog, History, Submission } from "./history.ts";
import { consume, displace, LANES, RANK, TASKS, type Recipe } from "./recipes.ts";
import { USERS, type Site, type User } from "./site.ts";
import { say, sleep, waitFor } from "./time.ts";

/** The exit code of rank.sh with the trait `bug`. */
const BUG_EXIT_CODE = 7;
const THINK_SECONDS_MAX = 20;
/** Nothing under 1 MB is prefetched. */
const BALLAST_BYTES = 1_100_000;

/** The users of the mesh. A user waits for a job before the next, so a slow machine gets less work. */
export class Workload {
  readonly submissions: Submission[] = [];
  readonly logs: FollowedLog[] = [];
  readonly errors: string[] = [];
  readonly #site: Site;

  constructor(site: Site) {
    this.#site = site;
  }

  /** Submits until the signal, at which all ranks skip their remaining steps. Resolves when all jobs have ended. */
  async run(random: Random, signal: AbortSignal): Promise<void> {
    signal.addEventListener("abort", () => writeFileSync(join(this.#site.common, "truth/finish"), ""));
    const lanes = LANES.map(async (recipes, lane) => {
      const own = random.fork(String(lane));
      const deck = own.deal(recipes);
      for (let count = 1; !signal.aborted; count++) {
        const recipe = deck.next().value;
        const name = [...recipe.features, count].join("-");
        await this.#runJob(own.pick(USERS), name, recipe, own).catch((error: unknown) => {
          this.errors.push(`${name}: ${errorMessage(error)}`);
          say(`${name}: ${errorMessage(error)}`);
        });
        await sleep(own.between(0, THINK_SECONDS_MAX), signal);
      }
    });
    await Promise.all(lanes);
  }

  /** All jobs of the mesh, with the tasks of an array in its place. */
  async listJobs(): Promise<readonly Job[]> {
    const { owner } = this.#site;
    const all: Job[] = [];
    for (const job of (await owner.jobs()).jobs)
      for (const { id } of job.array === null ? [job] : (await owner.jobs({ array: job.id })).jobs)
        all.push(await owner.job(id));
    return all;
  }

  async readResults(jobs: readonly Job[]): Promise<History["results"]> {
    const { owner, common } = this.#site;
    const download = async (id: number): Promise<string> => {
      const { files, faults } = await owner.jobFiles(id);
      const file = files.find(({ path }) => path === "code/result");
      return file === undefined
        ? `no such file: ${JSON.stringify(faults)}`
        : text(owner.readJobFile(id, file));
    };
    const results = [];
    for (const { id, name, features } of this.submissions) {
      if (jobs.find((job) => job.id === id)?.state !== "succeeded") continue;
      if (features.includes("result")) results.push({ name, text: await download(id).catch(errorMessage) });
      if (features.includes("export"))
        results.push({ name, text: await this.#readExport(id).catch(errorMessage) });
      if (features.includes("volume"))
        results.push({
          name,
          text: await readFile(join(common, "volume", name), "utf8").catch(errorMessage),
        });
    }
    return results;
  }

  async #readExport(id: number): Promise<string> {
    const { owner, bucket } = this.#site;
    await waitFor(`job ${id} is exported`, async () => (await owner.job(id)).export?.pending === false);
    const job = await owner.job(id);
    const last = job.attempts.at(-1)?.number;
    const hasSaved = this.#site
      .readJournal()
      .filter((entry) => entry.job === id && entry.attempt === last)
      .some(({ event, step }) => event === "save" || (event === "start" && step > 0));
    return bucket.readResult(job, hasSaved);
  }

  async #runJob(user: User, name: string, recipe: Recipe, random: Random): Promise<void> {
    const { features } = recipe;
    const has = (feature: string): boolean => features.includes(feature);
    const mesh = this.#site.client(user);
    const answer = await this.#submit(mesh, name, recipe, random);
    if (answer.kind === "faults") throw new Error(JSON.stringify(answer.faults));
    const id = answer.jobId;
    const jobs = has("array") || has("sweep") ? TASKS : 1;
    const exitCode = has("bug") ? BUG_EXIT_CODE : 0;
    this.submissions.push({ id, name, user, features, jobs, exitCode, isCancelled: has("cancel") });
    if (has("producer")) await this.#runJob(user, `after-${name}`, consume(id, name), random);
    if (has("movable"))
      await this.#runJob(user, `beside-${name}`, displace(await findFirstNode(mesh, id)), random);
    if (has("follower")) this.logs.push(await follow(mesh, id));
    if (has("cancel")) await cancelAfter(mesh, id, random.between(0, 15));
    if (has("sweep")) await waitForSweep(mesh, id);
    else {
      const { state, exitCode: code, reason } = await mesh.wait(id);
      if (state === "failed" && code !== BUG_EXIT_CODE) say(`job ${id} (${name}) failed: ${reason}`);
    }
  }

  async #submit(
    mesh: Mesh,
    name: string,
    { features, steps, file }: Recipe,
    random: Random,
  ): Promise<Submitted> {
    const has = (feature: string): boolean => features.includes(feature);
    const commandLine = [RANK, steps, ...features].join(" ");
    const job = {
      ...file,
      ...(has("mpi") ? { customMpiSettings: { commandLine } } : { launch: { everyNode: { commandLine } } }),
      ...(has("secrets") && { secrets: { OWN: name, STORED: { secret: "stored" } } }),
      ...(has("export") && this.#site.bucket.properties),
      ...(has("data") && { data: [{ name, path: "/data" }] }),
    };
    if (has("sweep"))
      return mesh.createSweep(
        JSON.stringify({ name, job, parameters: { N: { start: 1, end: TASKS, step: 1 } } }),
      );
    // Some setups find their result in the cache, and others do not.
    const files = { name, requirements: String(random.below(3)), ballast: randomBytes(BALLAST_BYTES) };
    if (has("data")) await mesh.setDataSet(name, await this.#upload(mesh, name, files));
    const options = has("code") ? { code: await this.#upload(mesh, name, files, { isCode: true }) } : {};
    return mesh.submit(JSON.stringify({ name, ...job }), options);
  }

  #upload(mesh: Mesh, name: string, files: Files, options = {}) {
    const folder = join(this.#site.common, "uploads", name);
    mkdirSync(folder, { recursive: true });
    for (const [path, content] of Object.entries(files)) writeFileSync(join(folder, path), content);
    const tree = Object.keys(files).map((path) => ({ type: "file" as const, path }));
    return mesh.putTree(folder, tree, options);
  }
}

type Files = Readonly<Record<string, string | Buffer>>;

async function follow(mesh: Mesh, job: number): Promise<FollowedLog> {
  const pieces = [];
  for await (const piece of mesh.logs(job, { follow: true, stream: "stdout" }))
    pieces.push({
      attempt: piece.attempt,
      rank: Number(piece.command.replace("task-", "")),
      text: piece.kind === "lost" ? null : Buffer.from(piece.data).toString(),
    });
  return { job, pieces };
}

async function findFirstNode(mesh: Mesh, id: number): Promise<string> {
  for await (const { attempts } of mesh.watch(id)) {
    const node = attempts.findLast(({ startedAtMs }) => startedAtMs > 0)?.parts[0]?.node;
    if (node !== undefined) return node;
  }
  throw new Error(`job ${id} has ended without a start`);
}

async function cancelAfter(mesh: Mesh, id: number, seconds: number): Promise<void> {
  await sleep(seconds);
  await mesh.cancel(id).catch(async (error: unknown) => {
    if (!hasEnded(await mesh.job(id))) throw error;
  });
}

async function waitForSweep(mesh: Mesh, sweep: number): Promise<void> {
  while ((await mesh.jobs({ sweep })).jobs.filter(hasEnded).length < TASKS) await sleep(2);
}
