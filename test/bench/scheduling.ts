import { FORMAT } from "../../model/format.ts";
import { presentMesh } from "../../daemon/api/nodes/present-mesh.ts";
import { cycle, nextDue } from "../../scheduler/cycle.ts";
import { changesThatStart } from "../../scheduler/explain/changes.ts";
import { Forecast } from "../../scheduler/explain/decision.ts";
import { explainWait } from "../../scheduler/explain/wait.ts";
import type { Command } from "../../model/command.ts";
import { DEFAULT_POOL, nodeId } from "../../model/ids.ts";
import { PRIORITIES } from "../../model/job/job.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { apply } from "../../state/apply.ts";
import { testFacts, testSpec } from "../../state/testing/cluster.fixture.ts";
import type { TestMachine } from "../../state/testing/cluster.fixture.ts";
import { newJob, submissionOf } from "../../state/new-job.ts";
import { createState } from "../../state/state.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { percentile } from "./percentile.ts";
import { durationsMs, RawLog, readRawLog } from "./raw-log.ts";
import type { RawEvent } from "./raw-log.ts";

type Spec = Partial<JobSpec>;

const NOW = 1_700_000_000_000;
const IDLE_EVENTS = 500;
const QUESTIONS = 200;
const setting = { isFair: false, isTeam: false };

/** GPUs per job, as often as on shared clusters: most jobs ask for one GPU. */
const SHARES = [1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 4, 4, 8];

/** GPUs, slots and priority differ from job to job. */
function mixed(number: number): Spec {
  const gpus = SHARES[number % SHARES.length] ?? 1;
  const priority = PRIORITIES[number % 7 === 0 ? 0 : number % 3 === 0 ? 2 : 1] ?? "normal";
  return { priority, shape: { kind: "share", gpus, slots: 1 + (number % 2) } };
}

function gangs(count: number, nodeCount: number): Spec[] {
  return Array.from({ length: count }, () => ({ nodeCount, shape: { kind: "share", gpus: 1, slots: 1 } }));
}

/**
 * How fast the scheduler decides: its cycle on a state in memory, and the application of its decisions, on one core and
 * without log, network or disk. Nodes have 8 GPUs. In the larger rounds the queue asks for more than there is.
 *
 * The pool has `preemption: priority`, or with `--fair` the default. With `--team`, eleven users submit the jobs, and two of three save on notice.
 */
export function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  setting.isFair = flags.includes("--fair");
  setting.isTeam = flags.includes("--team");
  const raw = new RawLog(rawFile);
  // Compiles the measured code. The result is discarded.
  new Cluster(1_000).submit(Array.from({ length: 5_000 }, (_, i) => mixed(i))).place();
  idle(raw);
  place(raw, "10k", new Cluster(5_000).submit(Array.from({ length: 10_000 }, (_, i) => mixed(i))));
  place(raw, "50k", new Cluster(5_000).submit(Array.from({ length: 50_000 }, (_, i) => mixed(i))));
  // The widest gangs first: the others are packed, and would leave no capacity on some nodes.
  const widest = gangs(10, 5_000).map((spec) => ({ ...spec, priority: "high" as const }));
  const sets = [widest, gangs(9, 1_000), gangs(1_000, 3)];
  place(raw, "gangs", new Cluster(5_000, { gpus: 16 }).submit(sets.flat()));
  preempt(raw);
  explain(raw);
  raw.close();
  return Promise.resolve(metricsOf(rawFile));
}

/** Events without any effect: each adds one more job that must wait. */
function idle(raw: RawLog): void {
  const cluster = new Cluster(10_000).submit(Array.from({ length: 150_000 }, (_, i) => mixed(i)));
  cluster.place();
  const queued = [...cluster.state.queuedJobs()].length;
  for (let number = 0; number < IDLE_EVENTS; number++) {
    cluster.submit([{ ...mixed(number), priority: "low" }]);
    raw.add("start", { round: "idle", number });
    const commands = cycle(cluster.state, NOW, SECRETS);
    nextDue(cluster.state, NOW);
    raw.add("stop", { round: "idle", number, queued, rssMB: process.memoryUsage().rss / 1e6 });
    if (commands.length > 0) throw new Error("an event without effect has led to commands");
  }
}

function place(raw: RawLog, round: string, cluster: Cluster): void {
  raw.add("start", { round });
  const placed = cluster.place();
  raw.add("stop", { round, placed });
}

/** The nodes are full of running jobs. Then jobs with a higher priority arrive. */
function preempt(raw: RawLog): void {
  const low = Array.from({ length: 20_000 }, (): Spec => {
    return { priority: "low", shape: { kind: "share", gpus: 2, slots: 1 } };
  });
  const cluster = new Cluster(5_000).submit(low);
  cluster.place();
  cluster.submit(Array.from({ length: 10_000 }, (_, i) => ({ ...mixed(i), priority: "high" })));
  place(raw, "preempt", cluster);
}

/** Asks about waiting jobs of all kinds on full nodes, about jobs that are not submitted yet, and about the mesh. */
function explain(raw: RawLog): void {
  const cluster = new Cluster(5_000).submit(Array.from({ length: 50_000 }, (_, i) => mixed(i)));
  cluster.place();
  cluster.start();
  const forecast = new Forecast(cluster.state, NOW, (view, now) => cycle(view, now, SECRETS));
  const queued = [...cluster.state.queuedJobs()];
  for (let number = 0; number < QUESTIONS; number++) {
    const job = queued[Math.floor((number * queued.length) / QUESTIONS)];
    if (job === undefined) throw new Error("nobody waits");
    raw.add("start", { round: "why", number });
    explainWait(cluster.state, job.id, NOW);
    const changes = changesThatStart(forecast, job);
    raw.add("stop", { round: "why", number, changes: changes.length });
    const spec = testSpec(mixed(number));
    raw.add("start", { round: "plan", number });
    const asked = { at: NOW, requestId: "planned", spec, submittedBy: "alice" };
    const { kind } = forecast.ofJob(newJob(submissionOf(cluster.state, asked)));
    raw.add("stop", { round: "plan", number, kind });
  }
  const consensus = { leader: "n00000", term: 1, members: new Map(), silentMs: () => null };
  for (let number = 0; number < QUESTIONS; number++) {
    raw.add("start", { round: "status", number });
    const { gpusUsed } = presentMesh(cluster.state, consensus, "");
    raw.add("stop", { round: "status", number, gpusUsed: gpusUsed ?? 0 });
  }
}

const SECRETS = { token: () => "secret" };

class Cluster {
  readonly state = createState();
  #jobs = 0;

  constructor(nodes: number, machine: TestMachine = {}) {
    const names = Array.from({ length: nodes }, (_, i) => `n${String(i).padStart(5, "0")}`);
    const authority = { certificatePem: "certificate", privateKeyPem: "key" };
    const token = { id: "token", secretHash: "hash" };
    const firstNode = nodeId(names[0] ?? "");
    this.#apply({
      kind: "initialiseMesh",
      at: NOW,
      meshId: "mesh",
      authority,
      founder: firstNode,
      format: FORMAT,
    });
    this.#apply({ kind: "addJoinToken", at: NOW, ...token, expiresAt: Number.MAX_SAFE_INTEGER });
    names.forEach((name, i) => {
      const { id: tokenId, secretHash } = token;
      const node = nodeId(name);
      if (i > 0) {
        this.#apply({ kind: "admitNode", at: NOW, requestId: `admit-${name}`, node, tokenId, secretHash });
      }
      this.#apply({ kind: "registerNode", at: NOW, facts: testFacts(name, machine) });
    });
    if (setting.isFair) return;
    const pool = { pool: DEFAULT_POOL, setupTask: null, healthChecks: [] };
    this.#apply({ kind: "setPool", at: NOW, requestId: "priority", ...pool, preemption: "priority" });
  }

  submit(specs: readonly Spec[]): this {
    for (const spec of specs) {
      const requestId = `request-${++this.#jobs}`;
      const submittedBy = setting.isTeam ? `user${this.#jobs % 11}` : "alice";
      const saving = setting.isTeam &&
        this.#jobs % 3 > 0 && { savesOnNotice: true as const, workingDirectory: "/nfs/run" };
      this.#apply({
        kind: "submitJob",
        at: NOW,
        requestId,
        spec: testSpec({ ...spec, ...saving }),
        submittedBy,
      });
    }
    return this;
  }

  /** Places everything that fits. Returns the number of gangs. */
  place(): number {
    let placed = 0;
    for (;;) {
      const commands = cycle(this.state, NOW, SECRETS);
      if (commands.length === 0) return placed;
      for (const command of commands) this.#apply(command);
      placed += commands.length;
    }
  }

  /** Starts everything that was placed, each job at a different time. */
  start(): void {
    for (const { id: job, state } of this.state.activeJobs()) {
      if (state.kind !== "starting") continue;
      const { number: attempt, fence, parts } = state.attempt;
      const about = { job, attempt };
      for (const { node } of parts)
        this.#apply({ kind: "reportPart", at: NOW, ...about, fence, node, report: { kind: "prepared" } });
      this.#apply({ kind: "startGang", at: NOW - ((job * 7_919) % 86_400) * 1_000, ...about });
    }
  }

  #apply(command: Command): void {
    const result = apply(this.state, command, this.state.version + 1);
    if (result.kind === "refused") throw new Error(`${command.kind} was refused: ${result.reason}`);
  }
}

function metricsOf(rawFile: string): BenchResult {
  const events = readRawLog(rawFile);
  const { ms: ms10k, placed: placed10k } = roundOf(events, "10k");
  const { ms: ms50k, placed: placed50k } = roundOf(events, "50k");
  const { ms: preemptMs, placed: preemptions } = roundOf(events, "preempt");
  const { ms: gangMs, placed: gangsPlaced } = roundOf(events, "gangs");
  const stops = events.filter(({ event, round }) => round === "idle" && event === "stop");
  const idleMs = eachMs(events, "idle");
  const result = {
    perSecond5k10k: Math.round((placed10k / ms10k) * 1_000),
    perSecond5k50k: Math.round((placed50k / ms50k) * 1_000),
    preemptPerSecond: Math.round((preemptions / preemptMs) * 1_000),
    gangSetS: Number((gangMs / 1_000).toFixed(2)),
    idleEventMs: Number(percentile(idleMs, 50).toFixed(3)),
    idleEventP99Ms: Number(percentile(idleMs, 99).toFixed(3)),
    whyP99Ms: Number(percentile(eachMs(events, "why"), 99).toFixed(1)),
    planP99Ms: Number(percentile(eachMs(events, "plan"), 99).toFixed(1)),
    statusP99Ms: Number(percentile(eachMs(events, "status"), 99).toFixed(1)),
    rssMB: Math.round(Math.max(...stops.map(({ rssMB }) => Number(rssMB)))),
  };
  const queued = String(stops[0]?.["queued"]);
  const table = [
    `5,000 nodes, 10,000 jobs        ${result.perSecond5k10k} placements/s (${placed10k} placed)`,
    `5,000 nodes, 50,000 jobs        ${result.perSecond5k50k} placements/s (${placed50k} placed)`,
    `5,000 nodes, 20,000 running    ${result.preemptPerSecond} preemptions/s (${preemptions} jobs preempted)`,
    `5,000 nodes, 1,019 gangs        ${result.gangSetS} s (${gangsPlaced} placed)`,
    `10,000 nodes, ${queued} queued  an event with nothing to do: ${result.idleEventMs} ms, p99 ${result.idleEventP99Ms} ms`,
    `5,000 nodes, full               job why: p99 ${result.whyP99Ms} ms; job plan: p99 ${result.planP99Ms} ms; status: p99 ${result.statusP99Ms} ms`,
    `                                resident memory ${result.rssMB} MB`,
  ].join("\n");
  return { table, result };
}

/** The duration of each event in the round. */
function eachMs(events: readonly RawEvent[], name: string): readonly number[] {
  const own = events.filter(({ round }) => round === name);
  return durationsMs(own, { from: "start", to: "stop", by: "number" });
}

function roundOf(
  events: readonly RawEvent[],
  name: string,
): { readonly ms: number; readonly placed: number } {
  const [start, stop] = events.filter(({ round }) => round === name);
  if (start === undefined || stop === undefined) throw new Error(`round ${name} was not measured`);
  return { ms: (stop.at - start.at) / 1e6, placed: Number(stop["placed"]) };
}
