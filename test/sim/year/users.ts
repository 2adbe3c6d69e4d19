import { poolId, type JobId, type NodeId } from "../../../model/ids.ts";
import { resultsKey } from "../../../model/job/results.ts";
import { replicaCandidates } from "../../../state/artifacts/placement.ts";
import { testExit, testSpec } from "../../../state/testing/cluster.fixture.ts";
import type { Daemons } from "./daemons.ts";
import { DAY_MS, type World } from "./world.ts";
import { activeAttempt, type Code, type JobRecord } from "../../../model/job/job.ts";

export const POOL = poolId("gpus");

/** `small` writes only a log. `model` saves and succeeds. `stopped` is cancelled after an eviction. `long` runs all year. */
type Kind = "small" | "model" | "stopped" | "long";

interface Submitted {
  readonly kind: Kind;
  /** Real time; Infinity for a job that its user keeps. */
  readonly removeAtMs: number;
  /** The ids of what the mesh must not lose. */
  readonly work: { code?: string; checkpoint?: string; model?: string };
}

/** Submits and removes jobs and data sets, plays the jobs' programs, and says what must stay. */
export class Users {
  readonly jobs = new Map<JobId, Submitted>();
  submitted = 0;
  readonly #world: World;
  readonly #daemons: Daemons;
  readonly #dataSets = new Map<string, string>();
  #digests = 1_000;

  constructor(world: World, daemons: Daemons) {
    this.#world = world;
    this.#daemons = daemons;
  }

  submit(
    kind: Kind = this.#pickKind(),
    isKept = kind === "long" || (kind !== "small" && this.#world.random.chance(0.1)),
  ): JobId {
    const world = this.#world;
    // Small jobs share their code. It is uploaded through any node.
    const code = this.#upload(kind === "small" ? 100 + world.random.below(20) : (this.#digests += 1));
    const saving = kind !== "small" && { checkpoint: { path: "out", savedBy: "firstNode" as const } };
    const spec = testSpec({ pool: POOL, code, maxRunSeconds: 14 * 86_400, ...saving });
    const { job } = world.propose({ kind: "submitJob", spec, submittedBy: "ann" }) as { job: JobId };
    this.jobs.set(job, {
      kind,
      work: {},
      removeAtMs: isKept ? Infinity : world.realMs + world.random.between(2, 12) * DAY_MS,
    });
    this.#want(job, "code", code.id);
    this.submitted += 1;
    return job;
  }

  /** Several names have equal contents. */
  replaceDataSet(): void {
    const world = this.#world;
    const [name, content] = [`set${world.random.below(4)}`, this.#upload(world.random.below(4))];
    world.propose({ kind: "setDataSet", name, content: { ...content, files: 1 }, by: "ann" });
    world.release(this.#dataSets.get(name) ?? "", name);
    this.#dataSets.set(name, content.id);
    world.need(content.id, name);
  }

  /** An hour of the job's program. */
  run(job: JobRecord): void {
    const world = this.#world;
    const { id, state } = job;
    const [kind, node] = [this.jobs.get(id)?.kind, activeAttempt(job)?.parts[0]?.node];
    if (state.kind !== "running" || node === undefined || !world.answers(node)) return;
    // Sometimes no second node takes the checkpoint.
    if (kind !== "small") this.save(job, this.#pickHolders(node, world.random.chance(0.1) ? 1 : 2));
    if (kind === "long") return;
    this.#daemons.endedAtMs.set(id, world.realMs);
    if (kind === "stopped") {
      this.requeue(id);
      this.#daemons.report(job, { kind: "stopped", exits: [] });
      world.propose({ kind: "cancelJob", job: id, by: "ann" });
      return;
    }
    this.#daemons.report(job, { kind: "exited", exits: [testExit(0)] });
    this.#daemons.report(job, { kind: "stopped", exits: [], ...(kind === "small" && { noResults: true }) });
    this.#want(id, "checkpoint", undefined);
    if (kind === "model") this.#want(id, "model", resultsKey(id, job.attempts, node));
  }

  requeue(job: JobId): void {
    this.#world.propose({ kind: "changeJob", job, change: { kind: "requeue" }, by: "ann" });
  }

  removeOldJobs(): void {
    const world = this.#world;
    const due = [...this.jobs].flatMap(([id, { removeAtMs }]) =>
      removeAtMs <= world.realMs && this.#daemons.endedAtMs.has(id) ? id : [],
    );
    for (const id of due) this.forget(id);
    world.propose({ kind: "removeJobs", jobs: due, by: "ann" });
  }

  forget(job: JobId): void {
    for (const role of ["code", "checkpoint", "model"] as const) this.#want(job, role, undefined);
    this.jobs.delete(job);
  }

  #pickKind(): Kind {
    const dice = this.#world.random.next();
    return dice < 0.85 ? "small" : dice < 0.95 ? "model" : "stopped";
  }

  save(job: JobRecord, holders: readonly NodeId[]): void {
    const world = this.#world;
    const generation = (this.#digests += 1);
    const content = this.#upload(generation, holders);
    const step = {
      name: String(generation),
      at: world.now,
      attempt: job.attempts,
      parts: [content],
      snapshot: { generation, kind: "quiet" as const },
    };
    world.propose({ kind: "noteCheckpoint", job: job.id, step });
    this.#want(job.id, "checkpoint", content.id);
  }

  #pickHolders(through?: NodeId, copies = 2): readonly NodeId[] {
    const world = this.#world;
    const first = through ?? world.random.pick([...world.disks.keys()].filter((node) => world.answers(node)));
    return [first, ...replicaCandidates(world.state, undefined, [first])].slice(0, copies);
  }

  #upload(number: number, nodes = this.#pickHolders()): Code {
    const id = number.toString(16).padStart(64, "0");
    for (const node of nodes) this.#world.write(node, id);
    return { id, bytes: 1e9, nodes };
  }

  #want(job: JobId, role: keyof Submitted["work"], id: string | undefined): void {
    const work = this.jobs.get(job)?.work ?? {};
    this.#world.release(work[role] ?? "", job);
    if (id !== undefined) this.#world.need((work[role] = id), job);
  }
}
