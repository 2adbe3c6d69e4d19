import fc from "fast-check";
import { withAlternatives } from "../../model/job/alternatives.ts";
import type { Command } from "../../model/command.ts";
import type { PartReport } from "../../model/job/part-report.ts";
import { gpuPartOf } from "../../model/job/gpu-part.ts";
import { DEFAULT_POOL, jobId, nodeId, poolId, session, type JobId } from "../../model/ids.ts";
import { indexSet } from "../../model/index-set.ts";
import {
  DEPENDENCY_RULES,
  NODE_LOSS_RULES,
  PRIORITIES,
  type ArrayShape,
  type ReportedExit,
  type Dependency,
  type JobSpec,
  type JobState,
  type NodeShape,
} from "../../model/job/job.ts";
import type { Toolkit } from "../../model/job/toolkit.ts";
import { requeueOf, type JobUpdate } from "../../model/job/job-change.ts";
import { nextBeginTime } from "../begin-times.ts";
import { nodeToLeave } from "../nodes/drain.ts";
import { GUEST, guestCommand } from "./guest.fixture.ts";
import { machineCommand } from "./machines.fixture.ts";
import { testExit, testFacts, testSpec, type TestCluster, type TestMachine } from "./cluster.fixture.ts";

/**
 * One step of a random history: a verb, and numbers that choose its objects. The command is made from the state at
 * that step. So most steps do something, and they still do after shrinking.
 */
export interface HistoryAction {
  readonly verb: Verb;
  readonly a: number;
  readonly b: number;
  readonly c: number;
  readonly d: number;
}

type Verb =
  | "register"
  | "vote"
  | "expire"
  | "drain"
  | "resume"
  | "clear"
  | "reserve"
  | "release"
  | "turn"
  | "guest"
  | "machine"
  | "submit"
  | "quota"
  | "pool"
  | "cancel"
  | "hold"
  | "update"
  | "requeue"
  | "late"
  | "remove"
  | "place"
  | "makeRoom"
  | "start"
  | "move"
  | "overdue"
  | "report";

/** Random histories. The verbs that move a job forward are the most frequent. */
export function histories(stepsMax: number): fc.Arbitrary<readonly HistoryAction[]> {
  const verb = fc.oneof(
    { weight: 3, arbitrary: fc.constant<Verb>("register") },
    { weight: 1, arbitrary: fc.constant<Verb>("expire") },
    { weight: 1, arbitrary: fc.constant<Verb>("vote") },
    { weight: 1, arbitrary: fc.constant<Verb>("drain") },
    { weight: 2, arbitrary: fc.constant<Verb>("resume") },
    { weight: 1, arbitrary: fc.constant<Verb>("clear") },
    { weight: 1, arbitrary: fc.constant<Verb>("reserve") },
    { weight: 1, arbitrary: fc.constant<Verb>("release") },
    { weight: 1, arbitrary: fc.constant<Verb>("turn") },
    { weight: 2, arbitrary: fc.constant<Verb>("guest") },
    { weight: 2, arbitrary: fc.constant<Verb>("machine") },
    { weight: 1, arbitrary: fc.constant<Verb>("move") },
    { weight: 3, arbitrary: fc.constant<Verb>("overdue") },
    { weight: 4, arbitrary: fc.constant<Verb>("submit") },
    { weight: 1, arbitrary: fc.constant<Verb>("cancel") },
    { weight: 2, arbitrary: fc.constant<Verb>("hold") },
    { weight: 3, arbitrary: fc.constant<Verb>("update") },
    { weight: 1, arbitrary: fc.constant<Verb>("requeue") },
    { weight: 1, arbitrary: fc.constant<Verb>("late") },
    { weight: 2, arbitrary: fc.constant<Verb>("remove") },
    { weight: 1, arbitrary: fc.constant<Verb>("quota") },
    { weight: 1, arbitrary: fc.constant<Verb>("pool") },
    { weight: 8, arbitrary: fc.constant<Verb>("place") },
    { weight: 2, arbitrary: fc.constant<Verb>("makeRoom") },
    { weight: 6, arbitrary: fc.constant<Verb>("start") },
    { weight: 22, arbitrary: fc.constant<Verb>("report") },
  );
  const pick = fc.nat({ max: 999 });
  return fc.array(fc.record({ verb, a: pick, b: pick, c: pick, d: pick }), {
    maxLength: stepsMax,
    size: "max",
  });
}

/** Brings up a cluster of four small nodes. The last one is in a pool of its own. */
export function bringUp(cluster: TestCluster): void {
  for (const name of NODES) cluster.register(name, machineOf(name, 0));
}

/** The command for this step in the present state. About one in ten contains a false fact. */
export function commandOf(cluster: TestCluster, { verb, a, b, c, d }: HistoryAction): Command {
  const at = cluster.now;
  const wrong = c % 10 === 9;
  switch (verb) {
    case "register": {
      const name = pickFrom([...NODES, GUEST], a);
      const setup = cluster.state.mesh?.pools?.[DEFAULT_POOL]?.setupTask?.version;
      const facts = testFacts(wrong ? "stranger" : name, machineOf(name, b));
      return { kind: "registerNode", at, facts: setup === undefined ? facts : { ...facts, setup } };
    }
    case "expire": {
      const node = nodeId(pickFrom([...NODES, GUEST], a));
      const current = cluster.state.nodes.get(node)?.session ?? session(0);
      return {
        kind: "expireNode",
        at,
        node,
        session: wrong ? session(current - 1) : current,
        reason: "silent",
      };
    }
    case "vote": {
      const vote = pickFrom(["automatic", "preferred", "barred"] as const, b);
      const node = nodeId(wrong ? "stranger" : pickFrom(NODES, a));
      return { kind: "setVote", at, requestId: `vote-${d % 10}`, node, vote };
    }
    case "drain": {
      const nodes = [nodeId(wrong ? "stranger" : pickFrom(NODES, a)), nodeId(pickFrom(NODES, b))];
      const deadline = d % 3 === 0 ? null : at + (d % 5) * 1000;
      return { kind: "drainNodes", at, requestId: `drain-${at}`, nodes, by: "bob", reason: "", deadline };
    }
    case "resume":
      return { kind: "resumeNodes", at, requestId: `resume-${at}`, nodes: [nodeId(pickFrom(NODES, a))] };
    case "clear": {
      const node = nodeId(wrong ? "stranger" : pickFrom(NODES, a));
      return { kind: "clearNodes", at, requestId: `clear-${at}`, nodes: [node], by: "bob", reason: "new" };
    }
    case "reserve": {
      const forWhom = pickFrom([["alice"], ["bob"], ["alice", "workspace:vision"], ["workspace:default"]], c);
      const from = at + (d % 4) * 3_000;
      const asked = { requestId: `reserve-${at}`, nodes: [nodeId(pickFrom(NODES, a))], forWhom };
      return {
        kind: "reserveNodes",
        at,
        ...asked,
        from,
        until: from + (b % 3 === 0 ? 5_000 : 7_200_000),
        by: "bob",
        reason: "",
      };
    }
    case "release":
      return { kind: "releaseNodes", at, requestId: `release-${at}`, nodes: [nodeId(pickFrom(NODES, a))] };
    case "turn": {
      const [first] = cluster.state.reservedNodes();
      return { kind: "turnReservation", at, node: first?.id ?? nodeId(pickFrom(NODES, a)) };
    }
    case "guest":
      return guestCommand(at, a, b);
    case "machine":
      return machineCommand(cluster.state, at, a, b);
    case "submit":
      return {
        kind: "submitJob",
        at,
        requestId: `request-${a % 40}`,
        spec: {
          ...specOf(a, b, c),
          ...(d % 5 === 1 ? { after: afterOf(cluster, b, d) } : {}),
          ...(c % 5 === 1 ? { deadline: at + (a % 50) * 1_000 } : {}),
        },
        ...(d % 4 === 0 ? { array: arrayOf(a, b) } : {}),
        submittedBy: pickFrom(["alice", "bob"], b + d),
      };
    case "quota": {
      const limit = (pick: number): number | null => (pick % 3 === 0 ? null : pick % 7);
      const holder = d % 3 === 0 ? { workspace: "", user: "alice" } : { workspace: "default" };
      const quota = { ...holder, pool: DEFAULT_POOL, gpus: limit(a), jobs: limit(b) };
      return { kind: "setQuota", at, requestId: `quota-${at}`, quota };
    }
    case "pool": {
      const task = { commandLine: `make ready ${b % 2}`, environment: [], timeoutSeconds: 60 };
      const order = pickFrom(["need", "arrival"] as const, c);
      const settings = { setupTask: a % 3 === 0 ? task : null, healthChecks: [], order };
      return { kind: "setPool", at, requestId: `pool-${at}`, pool: DEFAULT_POOL, ...settings };
    }
    case "cancel":
      return { kind: "cancelJob", at, requestId: `cancel-${at}`, job: someJob(cluster, a), by: "bob" };
    case "hold": {
      const change = { kind: pickFrom(["hold", "release"] as const, b) };
      const held =
        change.kind === "release" ? cluster.state.jobs.values().find((job) => job.held) : undefined;
      const job = held?.id ?? someJob(cluster, a);
      return { kind: "changeJob", at, requestId: `hold-${at}`, job, change, by: "bob" };
    }
    case "update": {
      const updates: readonly JobUpdate[] = [
        { priority: pickFrom(PRIORITIES, c) },
        { maxRunSeconds: c % 4 === 0 ? null : 1 + (c % 60) },
        { name: pickFrom(["train", "score"], c) },
        { pool: c % 3 === 0 ? poolId("other") : DEFAULT_POOL },
        { begin: at + (c % 5) * 1_000 },
      ];
      const change = { kind: "update", update: pickFrom(updates, b) } as const;
      return {
        kind: "changeJob",
        at,
        requestId: `update-${at}`,
        job: someJob(cluster, a),
        change,
        by: "bob",
      };
    }
    case "requeue": {
      const job = someJob(cluster, a);
      const change = requeueOf(cluster.state.job(job), b % 5 === 0);
      return { kind: "changeJob", at, requestId: `requeue-${at}`, job, change, by: "bob" };
    }
    case "late":
      return {
        kind: (nextBeginTime(cluster.state) ?? Infinity) <= at || wrong ? "beginDue" : "cancelLate",
        at,
      };
    case "remove":
      return { kind: "removeJobs", at, requestId: `remove-${at}`, jobs: [someJob(cluster, a)], by: "bob" };
    case "place":
      return placeCommand(cluster, a, b, c);
    case "makeRoom":
      return preemptCommand(cluster, a, b);
    case "start": {
      const job = prepared(cluster, a);
      const attempt = cluster.state.jobs.get(job)?.attempts ?? 0;
      return { kind: "startGang", at, job, attempt: wrong ? attempt + 1 : attempt };
    }
    case "move": {
      const leaving = [...cluster.state.activeJobs()].find(
        (job) => nodeToLeave(cluster.state, job, at) !== null,
      );
      const job = leaving?.id ?? someJob(cluster, a);
      const attempt = cluster.state.jobs.get(job)?.attempts ?? 1;
      return { kind: "moveGang", at, job, attempt, ...(d % 4 === 0 ? { up: true } : {}) };
    }
    case "overdue": {
      const [first] = cluster.state.limitedJobs();
      const job = first?.id ?? someJob(cluster, a);
      return { kind: "endOverdue", at, job, attempt: cluster.state.jobs.get(job)?.attempts ?? 1 };
    }
    case "report":
      return reportCommand(cluster, a, b, c, d);
  }
}

const NODES = ["dev1", "dev2", "dev3", "dev4"] as const;

const SHAPES: readonly NodeShape[] = [
  { kind: "share", gpus: 1, slots: 1 },
  { kind: "share", gpus: 2, slots: 0 },
  { kind: "share", gpus: 0, slots: 2.625 },
  { kind: "share", gpus: 0, slots: 0, memoryMiB: 3_072 },
  { kind: "share", gpus: 1, slots: 0, memoryMiB: 1_024 },
  { kind: "wholeNode", gpusAtLeast: 1 },
  { kind: "wholeNode", gpusAtLeast: 0, memoryMiB: 3_072 },
  { kind: "share", gpus: 1, slots: 0, memoryMiB: 1_024, part: { kind: "fraction", thousandths: 300 } },
  { kind: "share", gpus: 1, slots: 1, part: { kind: "fraction", thousandths: 700 } },
  { kind: "share", gpus: 1, slots: 0, part: { kind: "mig", profile: "1g.10gb" } },
];

const SCRIPT = { interpreter: "python3", path: "train.py", arguments: "" };
const TOOLKITS: readonly Toolkit[] = [
  { kind: "customToolkit", commandLine: "train" },
  { kind: "customMpi", commandLine: "train", processCount: 3 },
  { kind: "pyTorch", script: SCRIPT, processCount: 2, backend: "gloo" },
];

function machineOf(name: string, variant: number): TestMachine {
  return {
    gpus: variant % 11 === 10 ? 1 : 2,
    slots: 4,
    memoryGiB: 3,
    pool: name === "dev4" ? "other" : "default",
    ...(name === "dev2" ? { gpu: { name: "Tesla T4", memoryMiB: 15_360 } } : {}),
    ...(name === "dev3" && variant % 2 === 0 ? { mig: ["3g.40gb", "1g.10gb", "1g.10gb"] } : {}),
    labels: name === "dev2" ? ["disk=nvme", "rack=r1"] : [`rack=r${name === "dev1" ? 1 : 2}`],
    bootId: `boot-${variant % 13 === 12 ? variant : 0}`,
    format: 2,
    sick: variant % 9 === 8 ? [variant % 2] : [],
  };
}

export function specOf(a: number, b: number, c: number): JobSpec {
  const others = (b + c) % 6 === 5 ? [plainSpecOf(a + 1, b + 1, c + 1), plainSpecOf(a, b + 2, c + 3)] : [];
  return withAlternatives(plainSpecOf(a, b, c), others);
}

function plainSpecOf(a: number, b: number, c: number): JobSpec {
  const shape = pickFrom(SHAPES, c);
  const isAlone = gpuPartOf(shape) !== null;
  return testSpec({
    priority: pickFrom(PRIORITIES, a),
    // Pool "other" has one node, so some of its jobs can never run.
    pool: c % 7 === 6 ? poolId("other") : DEFAULT_POOL,
    nodeCount: isAlone ? 1 : 1 + (b % 3),
    shape,
    toolkit: pickFrom(TOOLKITS, isAlone ? 0 : a + b),
    maxRetries: (a + c) % 3,
    onNodeLost: pickFrom(NODE_LOSS_RULES, a),
    ...(b % 4 === 0 ? { maxRunSeconds: 1 + (c % 4) } : {}),
    ...(a % 7 === 6 ? { gpu: { kind: "name", name: pickFrom(["T4", "H100"], b) } } : {}),
    ...(a % 11 === 10 ? { nodeLabels: ["disk=nvme"] } : {}),
    ...(a % 5 === 4 ? { sameLabel: "rack" } : {}),
    ...(a % 3 === 2 ? { spread: true } : {}),
    ...(b % 2 === 0 ? { moveUpAfterSeconds: c % 4 } : {}),
  });
}

function afterOf(cluster: TestCluster, b: number, d: number): readonly Dependency[] {
  return [b, d].map((pick) => ({ rule: pickFrom(DEPENDENCY_RULES, pick), job: someJob(cluster, pick) }));
}

function arrayOf(a: number, b: number): ArrayShape {
  const indexes = indexSet([0, 1, 2, 5, 7].slice(a % 5));
  return { indexes, atOnce: b % 3 === 0 ? null : b % 3 };
}

function placeCommand(cluster: TestCluster, a: number, b: number, c: number): Command {
  const queued = [...cluster.state.queuedJobs()];
  const job = queued.length > 0 ? pickFrom(queued, a).id : someJob(cluster, a);
  const known = cluster.state.job(job);
  if (known === undefined) {
    const launch = { rendezvousPort: 29_400, token: "secret" };
    return { kind: "placeGang", at: cluster.now, job, attempt: 1, parts: [], launch };
  }
  const ready = [GUEST, ...NODES].filter((name) => {
    const { state, facts } = cluster.state.nodes.get(nodeId(name)) ?? {};
    return state?.kind === "ready" && facts?.pool === known.spec.pool;
  });
  const from = ready.length === 0 || c % 10 === 9 ? NODES : ready;
  const names = Array.from({ length: known.spec.nodeCount }, (_, i) => pickFrom(from, b + i));
  const plan = cluster.plan(job, ...names);
  switch (c % 20) {
    case 17:
      return { ...plan, attempt: plan.attempt + 1 };
    case 18:
      return { ...plan, parts: plan.parts.slice(1) };
    case 19:
      return { ...plan, parts: plan.parts.map((part) => ({ ...part, placeable: part.placeable - 1 })) };
    default:
      return plan;
  }
}

/** Any job preempts any other one, even where the rules forbid it. */
function preemptCommand(cluster: TestCluster, a: number, b: number): Command {
  const [queued, active] = [[...cluster.state.queuedJobs()], [...cluster.state.activeJobs()]];
  const job = queued.length > 0 ? pickFrom(queued, a).id : someJob(cluster, a);
  const victims =
    active.length > 0
      ? [pickFrom(active, b)].map(({ id, attempts }) => ({ job: id, attempt: attempts }))
      : [];
  const reserved = [{ node: nodeId(pickFrom(NODES, a + b)), gpus: b % 3, slots: a % 3, memoryMiB: 1_024 }];
  const choice = b % 3 === 0 ? {} : { alternative: b % 3 };
  return { kind: "makeRoom", at: cluster.now, job, victims, ...choice, room: reserved, freeAt: null };
}

function reportCommand(cluster: TestCluster, a: number, b: number, c: number, d: number): Command {
  const active = [...cluster.state.activeJobs()];
  const job = active.length > 0 ? pickFrom(active, a).id : jobId(1);
  const attempt = active.length > 0 ? cluster.attempt(job) : null;
  const part = attempt === null ? null : pickFrom(attempt.parts, b);
  const fence = attempt?.fence ?? { epoch: 0, index: 1 };
  return {
    kind: "reportPart",
    at: cluster.now,
    job,
    attempt: attempt?.number ?? 1,
    fence: c % 20 === 19 ? { ...fence, index: fence.index - 1 } : fence,
    node: part?.node ?? nodeId("dev1"),
    report: reportOf(cluster.state.jobs.get(job)?.state.kind, c, d),
  };
}

/** Usually the report that the node would send next, and sometimes any report. */
function reportOf(state: JobState["kind"] | undefined, c: number, d: number): PartReport {
  const enders: readonly ReportedExit["endedBy"][] = [
    "itself",
    "itself",
    "itself",
    "deadline",
    "shim-lost",
    "stopped",
  ];
  const exits = [testExit(d % 3 === 0 ? 1 + (d % 100) : 0, pickFrom(enders, d))];
  const anything: readonly PartReport[] = [
    { kind: "prepared" },
    { kind: "refused", reason: "disk full", ...(d % 2 === 0 ? { outage: "registry" } : {}) },
    { kind: "exited", exits },
    { kind: "stopped", exits: c % 3 === 0 ? exits : [] },
  ];
  if (c % 12 === 11) return pickFrom(anything, Math.floor(c / 12));
  switch (state) {
    case "starting":
      return { kind: "prepared" };
    case "running":
      return { kind: "exited", exits };
    default:
      return { kind: "stopped", exits: [], ...(c % 2 === 0 ? { noRankBegan: true } : {}) };
  }
}

/** A job whose whole gang is prepared, if there is one. */
function prepared(cluster: TestCluster, pick: number): JobId {
  const ready = [...cluster.state.activeJobs()].filter(
    ({ state }) =>
      state.kind === "starting" && state.attempt.parts.every((part) => part.progress.kind === "prepared"),
  );
  return ready.length > 0 ? pickFrom(ready, pick).id : someJob(cluster, pick);
}

function someJob(cluster: TestCluster, pick: number): JobId {
  return jobId(1 + (pick % (cluster.state.newestJob + 1)));
}

function pickFrom<T>(list: readonly T[], pick: number): T {
  const item = list[pick % list.length];
  if (item === undefined) throw new Error("nothing to pick from");
  return item;
}
