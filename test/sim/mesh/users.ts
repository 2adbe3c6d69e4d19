import { DEFAULT_POOL, nodeId } from "../../../model/ids.ts";
import type { JobId } from "../../../model/ids.ts";
import { indexSet } from "../../../model/index-set.ts";
import type { Dependency, JobSpec, NodeShape } from "../../../model/job/job.ts";
import type { JobChange } from "../../../model/job/job-change.ts";
import { isSuspect } from "../../../model/node/node.ts";
import { endOf } from "../../../state/dependencies.ts";
import { testSpec } from "../../../state/testing/cluster.fixture.ts";
import type { ApplyResult, CancelJob, Command, ConfirmDead, SubmitJob } from "../../../model/command.ts";
import type { DrainNodes } from "../../../model/node/drain-command.ts";
import type { FakeProgram } from "../../../daemon/executor/testing/fake-executor.ts";
import { Random } from "../random.ts";
import { cloudPlan } from "./cloud.ts";
import type { Rank } from "./ground-truth.ts";
import type { MeshNode } from "./mesh-node.ts";
import { specFor } from "./programs.ts";
import type { PlannedJob } from "./scenario.ts";
import type { Mesh } from "./simulation.ts";

/** How long a user waits for an answer before sending the same request to another daemon. */
const TIMEOUT_MS = 3_000;
const BACK_OFF_MS = 300;
const LOOK_EVERY_MS = 2_000;
const WAY_MS = 1;
const CONFIRM_AGAIN_MS = 1_000;

interface Request {
  readonly id: string;
  readonly planned: PlannedJob;
  job: JobId | null;
  isAnswered: boolean;
}

/** Users who submit jobs and cancel some of them. They repeat each request until they have its answer. */
export class Users {
  readonly #world: Mesh;
  readonly #random: Random;
  readonly #requests: readonly Request[];
  #healed = false;
  #confirmations = 0;
  #drains = 0;

  constructor(world: Mesh) {
    this.#world = world;
    this.#random = world.random.fork("users");
    this.#requests = world.scenario.jobs.map((planned, at) => {
      return { id: `request-${at}`, planned, job: null, isAnswered: false };
    });
    for (const request of this.#requests) {
      world.clock.after(request.planned.atMs, () => this.#submit(request));
    }
    const { minRunSeconds } = world.scenario;
    if (minRunSeconds !== undefined) this.#switchOnFairPreemption(minRunSeconds);
  }

  /** The number of answered requests. */
  get answered(): number {
    return this.#requests.filter(({ isAnswered }) => isAnswered).length;
  }

  /** From now on every answer arrives. */
  heal(): void {
    this.#healed = true;
  }

  /** Null if every job was acknowledged and has ended; otherwise what is missing. */
  get unfinished(): string | null {
    const { view } = this.#world.consensus;
    for (const { id, job, isAnswered } of this.#requests) {
      if (!isAnswered) return `${id} was not answered`;
      const end = job === null ? undefined : endOf(view, job);
      if (end === undefined || end === "open") return `job ${job} is ${end ?? "not there"}`;
    }
    return null;
  }

  #switchOnFairPreemption(minRunSeconds: number): void {
    const { clock, consensus } = this.#world;
    if (consensus.view.mesh === null)
      return void clock.after(BACK_OFF_MS, () => this.#switchOnFairPreemption(minRunSeconds));
    const requestId = "fair-pool";
    const rules = { defaults: {}, limits: {}, preemption: { minRunSeconds } };
    const settings = { pool: DEFAULT_POOL, setupTask: null, healthChecks: [], rules };
    this.ask(
      (at) => ({ kind: "setPool", at, requestId, ...settings }),
      (result) => {
        if (result.kind === "refused") this.#refused(requestId, result);
      },
    );
  }

  #submit(request: Request): void {
    const { id: requestId, planned } = request;
    const { user: submittedBy = "alice", waitedMs = 0 } = planned;
    const newest = this.#requests.findLast(({ job }) => job !== null)?.job ?? null;
    const after = planned.isFollower && newest !== null ? [{ rule: "after", job: newest } as const] : [];
    const { members, atOnce } = planned.array ?? { members: 0, atOnce: null };
    const array = members === 0 ? {} : { array: { indexes: indexSet(Array(members).keys()), atOnce } };
    const spec = {
      ...specOf(requestId, planned, after),
      ...(this.#world.scenario.cloud && { pool: cloudPlan.pool }),
    };
    const command = (at: number): SubmitJob => {
      return { kind: "submitJob", at: at - waitedMs, requestId, spec, ...array, submittedBy };
    };
    this.ask(command, (result) => {
      if (result.kind !== "job") return this.#refused(requestId, result);
      if (request.job !== null && request.job !== result.job) {
        const detail = `${requestId} made jobs ${request.job} and ${result.job}`;
        this.#world.verdict.fail("J2 a request makes at most one job", detail);
      }
      request.job = result.job;
      request.isAnswered = true;
      const { cancelAfterMs, killAfterMs, heldMs } = planned;
      if (heldMs !== undefined) this.#saveAndHold(result.job, heldMs);
      if (planned.endsWithFirstJob === true) this.#cancelAfterFirstJob(result.job);
      if (cancelAfterMs === null) return;
      this.#world.clock.after(cancelAfterMs, () => this.#cancel(`cancel-${requestId}`, result.job));
      if (killAfterMs === null) return;
      const kill = (): void => this.#cancel(`kill-${requestId}`, result.job, { now: true });
      this.#world.clock.after(cancelAfterMs + killAfterMs, kill);
    });
  }

  #cancelAfterFirstJob(job: JobId): void {
    const { clock, consensus } = this.#world;
    const first = this.#requests[0]?.job ?? null;
    if (first === null || endOf(consensus.view, first) === "open")
      clock.after(LOOK_EVERY_MS, () => this.#cancelAfterFirstJob(job));
    else this.#cancel(`cancel-${job}`, job);
  }

  /** Simulated ranks write no files, so this reports their checkpoint: a shard on each node, with a copy on the next. */
  #saveAndHold(job: JobId, heldMs: number): void {
    const { clock, consensus, verdict } = this.#world;
    const state = consensus.view.jobs.get(job)?.state;
    if (state?.kind !== "running")
      return void clock.after(LOOK_EVERY_MS, () => this.#saveAndHold(job, heldMs));
    const attempt = state.attempt.number;
    const nodes = state.attempt.parts.map(({ node }) => node);
    const parts = nodes.map((node, nth) => {
      const next = nodes[(nth + 1) % nodes.length] ?? node;
      return { id: `${job}${nth}`.padStart(64, "0"), bytes: 1, nodes: [...new Set([node, next])] };
    });
    const release = (): void =>
      this.#change(job, { kind: "release" }, () => verdict.mark("held job released"));
    this.ask(
      (at) => ({ kind: "noteCheckpoint", at, job, step: { name: "1", at, attempt, parts } }),
      () => this.#change(job, { kind: "requeue", hold: true }, () => clock.after(heldMs, release)),
    );
  }

  #change(job: JobId, change: JobChange, then: () => void): void {
    const requestId = `${change.kind}-${job}`;
    this.ask((at) => ({ kind: "changeJob", at, requestId, job, change, by: "alice" }), then);
  }

  #cancel(requestId: string, job: JobId, how: Pick<CancelJob, "now"> = {}): void {
    const command = (at: number): CancelJob => {
      return { kind: "cancelJob", at, requestId, job, by: "alice", ...how };
    };
    this.ask(command, (result) => {
      if (result.kind === "refused" && result.code !== "impossible") this.#refused(requestId, result);
    });
  }

  /**
   * Somebody sees that this machine is off, and reports it until the mesh accepts the report or the machine is on
   * again.
   */
  confirmDead(node: MeshNode): void {
    if (node.isUp) return;
    const requestId = `dead-${++this.#confirmations}`;
    const command = (at: number): ConfirmDead => {
      return { kind: "confirmDead", at, requestId, node: nodeId(node.name), by: "operator" };
    };
    this.ask(command, (result) => {
      if (result.kind === "applied") this.#world.verdict.mark("machine confirmed dead");
      else this.#world.clock.after(CONFIRM_AGAIN_MS, () => this.confirmDead(node));
    });
  }

  /** Drains the node, and resumes it after `ms`. */
  drain(node: MeshNode, deadlineMs: number | null, ms: number): void {
    const requestId = `drain-${++this.#drains}`;
    const nodes = [nodeId(node.name)];
    const command = (at: number): DrainNodes => {
      const deadline = deadlineMs === null ? null : at + deadlineMs;
      return { kind: "drainNodes", at, requestId, nodes, by: "operator", reason: "", deadline };
    };
    this.ask(command, () => {
      this.#world.verdict.mark("node drained");
      this.#world.clock.after(ms, () => {
        this.ask(
          (at) => ({ kind: "resumeNodes", at, requestId: `resume-${requestId}`, nodes }),
          () => {},
        );
      });
    });
  }

  /** Random failures may meet on one node, which then takes no jobs until an operator clears it. */
  clearSuspects(): void {
    const nodes = [...this.#world.consensus.view.nodes.values()].filter(isSuspect).map(({ id }) => id);
    if (nodes.length === 0) return;
    this.ask(
      (at) => ({
        kind: "clearNodes",
        at,
        requestId: `clear-${at}`,
        nodes,
        by: "operator",
        reason: "checked",
      }),
      () => {},
    );
  }

  #refused(requestId: string, result: ApplyResult): void {
    this.#world.verdict.fail("a valid request is accepted", `${requestId}: ${JSON.stringify(result)}`);
  }

  /** Asks a daemon that believes that it leads, and repeats this until there is an answer. */
  ask(command: (at: number) => Command, take: (result: ApplyResult) => void): void {
    const { clock, nodes, scenario, verdict } = this.#world;
    const leaders = nodes.filter(({ store }) => store?.leads === true);
    if (leaders.length === 0) {
      clock.after(BACK_OFF_MS, () => this.ask(command, take));
      return;
    }
    const { process, store } = this.#random.pick(leaders);
    let isOver = false;
    const again = (): void => {
      if (isOver) return;
      isOver = true;
      this.ask(command, take);
    };
    const cancel = clock.after(TIMEOUT_MS, again);
    process?.post("io", WAY_MS, () => {
      store?.propose(command(Date.now())).then(
        (result) => {
          if (!this.#healed && this.#random.chance(scenario.answerLoss)) return verdict.mark("answer lost");
          clock.after(WAY_MS, () => {
            if (isOver) return;
            isOver = true;
            cancel();
            take(result);
          });
        },
        () => void clock.after(BACK_OFF_MS, again),
      );
    });
  }
}

function specOf(name: string, planned: PlannedJob, after: readonly Dependency[]): JobSpec {
  const { nodes, ranks, priority, maxRetries, onNodeLost, nodeTimeout } = planned;
  const script = { interpreter: "python3", path: "train.py", arguments: "" };
  return testSpec({
    name,
    priority,
    nodeCount: nodes,
    shape: shapeOf(planned),
    toolkit:
      ranks === null
        ? { kind: "customToolkit", commandLine: "train" }
        : { kind: "pyTorch", script, processCount: ranks, backend: "nccl" },
    maxRetries,
    onNodeLost,
    ...(nodeTimeout !== undefined && { nodeTimeout }),
    ...(planned.program && specFor(planned.program)),
    ...(after.length === 0 ? {} : { after }),
  });
}

function shapeOf({ gpus, gpuThousandths: thousandths }: PlannedJob): NodeShape {
  if (thousandths !== null)
    return { kind: "share", gpus: 1, slots: 1, part: { kind: "fraction", thousandths } };
  return gpus === null ? { kind: "wholeNode", gpusAtLeast: 1 } : { kind: "share", gpus, slots: 1 };
}

export function findPlannedJob(jobs: readonly PlannedJob[], jobName: string): PlannedJob {
  const planned = jobs[Number(jobName.replace("request-", ""))];
  if (planned === undefined) throw new Error(`${jobName} is not a planned job`);
  return planned;
}

/** The program of each rank of the planned jobs. It does not repeat the work that its job has saved. */
export function programs(
  seed: number,
  jobs: readonly PlannedJob[],
  skippedMs: (rank: Rank) => number,
): (rank: Rank, jobName: string) => FakeProgram {
  return (rank, jobName) => {
    const { job, attempt, command } = rank;
    const planned = findPlannedJob(jobs, jobName);
    const leftMs = Math.max(0, planned.runsMs - skippedMs(rank));
    const random = new Random(`program ${seed} ${job}.${attempt} ${command}`);
    const fails = random.chance(planned.failures);
    return {
      runsForMs: leftMs * (fails ? random.next() : random.between(0.9, 1.1)),
      code: fails ? 1 : 0,
      onTerm: planned.ignoresTerm ? "ignore" : planned.savesForMs === 0 ? "end" : planned,
    };
  };
}
