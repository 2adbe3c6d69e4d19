import { choiceOf } from "../../model/job/alternatives.ts";
import type { ApplyResult, Command, PlaceGang, PlannedPart } from "../../model/command.ts";
import type { ImageBlame } from "../../model/job/blame.ts";
import type { PartReport } from "../../model/job/part-report.ts";
import { FORMAT } from "../../model/format.ts";
import { gpuPartOf } from "../../model/job/gpu-part.ts";
import { DEFAULT_POOL, jobId, nodeId, poolId, type JobId, type NodeId } from "../../model/ids.ts";
import { indexSet } from "../../model/index-set.ts";
import type { Gpu, LinkStrengths, Withheld } from "../../model/node/inventory.ts";
import {
  activeAttempt,
  isWholeJob,
  type Attempt,
  type ReportedExit,
  type JobRecord,
  type JobSpec,
} from "../../model/job/job.ts";
import type { NodeFacts, NodeRecord } from "../../model/node/node.ts";
import { apply } from "../apply.ts";
import { demandOn } from "../capacity.ts";
import { backoffUntil } from "../interruption.ts";
import { nextAttempt } from "../numbering.ts";
import { checkStep } from "./check-step.ts";
import { checkInvariants } from "./invariants.ts";
import { recordsOf } from "../records.ts";
import { createState, type State } from "../state.ts";
import { gpusFor, freeCapacityOf } from "../planning/free-capacity.ts";
import { joinComponents } from "../../model/job/component-specs.ts";

/** The properties of a machine that a test cares about; defaults fill in the rest. */
export interface TestMachine {
  readonly gpus?: number;
  readonly slots?: number;
  /** Memory that jobs may use. */
  readonly memoryGiB?: number;
  readonly pool?: string;
  readonly bootId?: string;
  readonly spot?: boolean;
  readonly failureDomain?: string;
  /** The type of its GPUs; H100 by default. */
  readonly gpu?: Pick<Gpu, "name" | "memoryMiB">;
  readonly labels?: readonly string[];
  readonly volumes?: NodeFacts["volumes"];
  readonly machine?: NodeFacts["machine"];
  /** Indexes of GPUs that are not healthy. */
  readonly sick?: readonly number[];
  /** Indexes of GPUs that no longer respond. */
  readonly lost?: readonly number[];
  /** Indexes of GPUs that others use. */
  readonly foreign?: readonly number[];
  /** Indexes of GPUs that are not proven free. */
  readonly quarantined?: readonly number[];
  readonly links?: LinkStrengths;
  /** Profiles of the MIG devices into which the last GPU is split. */
  readonly mig?: readonly string[];
  /** The newest format that its daemon understands; that of this program by default. */
  readonly format?: number;
}

/**
 * A cluster for scenario tests. Its methods change the state through commands, as the daemons do. After every command
 * it checks all invariants, or that a refused command changed nothing. The methods throw if their command is
 * refused; `apply` returns the result instead.
 */
export class TestCluster {
  readonly state: State = createState();
  /** Every command applied so far; the first has index 1. */
  readonly log: Command[] = [];

  #skippedMs = 0;

  /** Unix ms of the next command: one second after the last one, plus the skipped time. */
  get now(): number {
    return 1_700_000_000_000 + this.log.length * 1000 + this.#skippedMs;
  }

  skip(ms: number): void {
    this.#skippedMs += ms;
  }

  apply(command: Command): ApplyResult {
    const records = JSON.stringify([...recordsOf(this.state)]);
    const result = this.#applyAndCheck(command);
    if (result.kind === "refused" && JSON.stringify([...recordsOf(this.state)]) !== records)
      throw new Error(`a refused command changed the state: ${JSON.stringify(command)}`);
    return result;
  }

  /** Creates the mesh, a token and the admission if they are missing, then registers the node's daemon. */
  register(name: string, machine: TestMachine = {}): void {
    const node = nodeId(name);
    if (this.state.mesh === null) this.must(initialise(node, this.now));
    if (!this.state.nodes.has(node)) {
      const token = { id: "token", secretHash: "hash" };
      if (!this.state.tokens.has(token.id)) {
        this.must({ kind: "addJoinToken", at: this.now, ...token, expiresAt: Number.MAX_SAFE_INTEGER });
      }
      const { id: tokenId, secretHash } = token;
      this.must({ kind: "admitNode", at: this.now, requestId: `admit-${name}`, node, tokenId, secretHash });
    }
    this.must({ kind: "registerNode", at: this.now, facts: testFacts(name, machine) });
  }

  expire(name: string, reason = "no renewal for 6.5 s"): void {
    const node = nodeId(name);
    this.must({ kind: "expireNode", at: this.now, node, session: this.node(name).session, reason });
  }

  /** Expires the node, and gives up the wait for its return. */
  lose(name: string, reason?: string): void {
    this.expire(name, reason);
    const { id: node, session } = this.node(name);
    this.must({ kind: "noteWait", at: this.now, node, session, waitedMs: 86_400_000 });
  }

  /** @param forMs how long jobs there may still run; without it they may finish */
  drain(names: readonly string[], { forMs, reason = "" }: { forMs?: number; reason?: string } = {}): void {
    const deadline = forMs === undefined ? null : this.now + forMs;
    const requestId = `drain-${this.log.length}`;
    const nodes = names.map(nodeId);
    this.must({ kind: "drainNodes", at: this.now, requestId, nodes, by: "alice", reason, deadline });
  }

  resume(...names: string[]): void {
    const requestId = `resume-${this.log.length}`;
    this.must({ kind: "resumeNodes", at: this.now, requestId, nodes: names.map(nodeId) });
  }

  /** @param times ms from now; without `fromMs` the reservation begins at once */
  reserve(
    names: readonly string[],
    forWhom: readonly string[],
    times: { fromMs?: number; forMs: number },
  ): void {
    const requestId = `reserve-${this.log.length}`;
    const from = this.now + (times.fromMs ?? 0);
    const asked = { requestId, nodes: names.map(nodeId), forWhom, by: "alice", reason: "paper" };
    this.must({ kind: "reserveNodes", at: this.now, ...asked, from, until: from + times.forMs });
  }

  submit(
    spec: Partial<JobSpec> = {},
    requestId = `request-${this.log.length}`,
    submittedBy = "alice",
  ): JobId {
    const result = this.must({
      kind: "submitJob",
      at: this.now,
      requestId,
      spec: testSpec(spec),
      submittedBy,
    });
    if (result.kind !== "job") throw new Error(`submit gave ${JSON.stringify(result)}`);
    return result.job;
  }

  /** Returns the number of the array. `memberId` gives the numbers of its members. */
  submitArray(count: number, atOnce: number | null = null, spec: Partial<JobSpec> = {}): JobId {
    const requestId = `request-${this.log.length}`;
    const array = { indexes: indexSet(Array(count).keys()), atOnce };
    const given = { requestId, spec: testSpec(spec), array, submittedBy: "alice" };
    const result = this.must({ kind: "submitJob", at: this.now, ...given });
    if (result.kind !== "job") throw new Error(`submit gave ${JSON.stringify(result)}`);
    return result.job;
  }

  cancel(job: JobId): void {
    const requestId = `cancel-${this.log.length}`;
    this.must({ kind: "cancelJob", at: this.now, requestId, job, by: "alice" });
  }

  /** Places the gang on these nodes, on the first free GPUs of each. If the job rests, the clock moves on first. */
  place(job: JobId, ...names: string[]): void {
    this.skip((backoffUntil(this.job(job), this.now) ?? this.now) - this.now);
    this.must(this.plan(job, ...names));
  }

  /** The plan that `place` applies. */
  plan(job: JobId, ...names: string[]): PlaceGang {
    const { spec } = this.job(job);
    const attempt = nextAttempt(this.state, this.job(job));
    return {
      kind: "placeGang",
      at: this.now,
      job,
      attempt,
      ...choiceOf(spec),
      parts: names.map((name) => this.#plannedPart(this.node(name), spec)),
      launch: { rendezvousPort: 29_400, token: `secret-${job}-${attempt}` },
    };
  }

  /** Reports that the part is prepared on these nodes, or on all nodes if none is named. */
  prepare(job: JobId, ...names: string[]): void {
    for (const node of this.#nodesOf(job, names)) this.must(this.report(job, node, { kind: "prepared" }));
  }

  refuse(job: JobId, name: string, reason: string, blame?: ImageBlame): void {
    this.must(this.report(job, name, { kind: "refused", reason, ...(blame && { blame }) }));
  }

  start(job: JobId): void {
    this.must({ kind: "startGang", at: this.now, job, attempt: this.attempt(job).number });
  }

  /** Takes a queued job to running on these nodes. */
  run(job: JobId, ...names: string[]): void {
    this.place(job, ...names);
    this.prepare(job);
    this.start(job);
  }

  exit(job: JobId, name: string, code = 0, endedBy: ReportedExit["endedBy"] = "itself"): void {
    this.must(this.report(job, name, { kind: "exited", exits: [testExit(code, endedBy)] }));
  }

  /** Reports that the part has stopped on these nodes. If none is named, on all nodes of the job that are not lost. */
  stop(job: JobId, ...names: string[]): void {
    for (const node of this.#nodesOf(job, names))
      this.must(this.report(job, node, { kind: "stopped", exits: [] }));
  }

  /** Reports that the part has stopped on all its nodes, after its program exited at SIGTERM. */
  stopAfterSave(job: JobId): void {
    for (const node of this.#nodesOf(job, []))
      this.must(this.report(job, node, { kind: "stopped", exits: [], savers: "exited" }));
  }

  /** The report that the node would send for the active attempt. */
  report(job: JobId, name: string, report: PartReport): Command {
    const { number, fence } = this.attempt(job);
    return { kind: "reportPart", at: this.now, job, attempt: number, fence, node: nodeId(name), report };
  }

  job(id: number): JobRecord {
    const job = this.state.job(jobId(id));
    if (job === undefined) throw new Error(`no job ${id}`);
    if (!isWholeJob(job)) throw new Error(`job ${id} is only a summary`);
    return job;
  }

  node(name: string): NodeRecord {
    const node = this.state.nodes.get(nodeId(name));
    if (node === undefined) throw new Error(`no node ${name}`);
    return node;
  }

  attempt(id: JobId): Attempt {
    const attempt = activeAttempt(this.job(id));
    if (attempt === null)
      throw new Error(`job ${id} is ${this.job(id).state.kind}, it has no active attempt`);
    return attempt;
  }

  /** Applies a command, and throws if it is refused. */
  must(command: Command): ApplyResult {
    const result = this.#applyAndCheck(command);
    if (result.kind === "refused")
      throw new Error(`${command.kind} was refused: ${result.code}: ${result.reason}`);
    return result;
  }

  #applyAndCheck(command: Command): ApplyResult {
    const jobs = new Map(this.state.jobs);
    this.log.push(command);
    const result = apply(this.state, command, this.log.length);
    if (result.kind !== "refused") {
      checkInvariants(this.state);
      checkStep(jobs, this.state, command);
    }
    return result;
  }

  #plannedPart(node: NodeRecord, { shape }: JobSpec): PlannedPart {
    const { gpus, slots } = demandOn(shape, node);
    const free = gpusFor(freeCapacityOf(node, this.state.allocationsOf(node.id)), gpuPartOf(shape));
    const { id, session: current, placeable } = node;
    return { node: id, session: current, placeable, gpus: free.slice(0, gpus), slots };
  }

  #nodesOf(job: JobId, names: readonly string[]): readonly string[] {
    if (names.length > 0) return names;
    return this.attempt(job)
      .parts.filter((part) => part.progress.kind !== "lost")
      .map((part) => part.node);
  }
}

/** A job with one node and one GPU, unless the test says otherwise. */
export function testSpec(spec: Partial<JobSpec> = {}): JobSpec {
  return {
    name: "train",
    workspace: "default",
    experiment: "default",
    priority: "normal",
    pool: DEFAULT_POOL,
    nodeCount: 1,
    shape: { kind: "share", gpus: 1, slots: 1 },
    toolkit: { kind: "customToolkit", commandLine: "train" },
    environment: [],
    inputDirectories: [],
    outputDirectories: [],
    stdOutErrPathPrefix: null,
    workingDirectory: null,
    maxRetries: 0,
    retryOn: { kind: "any" },
    onNodeLost: "restart",
    ...spec,
  };
}

/** A job with these components, each of which differs so from `testSpec(whole)`. */
export function testComponents(
  components: Record<string, Partial<JobSpec>>,
  whole: Partial<JobSpec> = {},
): JobSpec {
  const specs = Object.entries(components).map(
    ([name, own]) => [name, testSpec({ ...whole, ...own })] as const,
  );
  return joinComponents(new Map(specs));
}

/** A machine with 8 GPUs, 16 slots and 63 GiB on its first boot, unless the test says otherwise. */
export function testFacts(name: string, machine: TestMachine = {}): NodeFacts {
  const { gpus = 8, slots = 16, memoryGiB = 63 } = machine;
  const { pool = DEFAULT_POOL, bootId = "boot-1", sick = [], lost = [] } = machine;
  const gpu = (index: number): Gpu => ({
    uuid: `GPU-${name}-${index}`,
    index,
    ...(machine.gpu ?? { name: "NVIDIA H100", memoryMiB: 81_559 }),
    pciBusId: `0000:0${index}:00.0`,
    minorNumber: index,
    healthy: !sick.includes(index) && !lost.includes(index),
    reasons: sick.includes(index) ? ["needs a reset"] : lost.includes(index) ? ["fell off the bus"] : [],
    ...(lost.includes(index) ? { isLost: true } : {}),
    withheld: withheldOf(machine, index),
    ...(machine.mig === undefined || index < gpus - 1
      ? {}
      : {
          mig: machine.mig.map((profile, at) => ({ uuid: `MIG-${name}-${at}`, profile, memoryMiB: null })),
        }),
  });
  return {
    id: nodeId(name),
    address: `${name}:7400`,
    network: null,
    pool: poolId(pool),
    spot: machine.spot ?? false,
    failureDomain: machine.failureDomain ?? null,
    ...(machine.labels === undefined ? {} : { labels: machine.labels }),
    ...(machine.volumes === undefined ? {} : { volumes: machine.volumes }),
    ...(machine.machine && { machine: machine.machine }),
    bootId,
    version: "0.1.0",
    format: machine.format ?? FORMAT,
    inventory: {
      hostname: name,
      cpus: slots,
      memoryMiB: (memoryGiB + 1) * 1_024,
      slots,
      gpus: Array.from({ length: gpus }, (_, index) => gpu(index)),
      ...(machine.links === undefined ? {} : { links: machine.links }),
      interfaces: [],
      driver: "550.54",
    },
  };
}

function withheldOf({ foreign, quarantined }: TestMachine, index: number): Withheld | null {
  if (foreign?.includes(index) === true) return { kind: "foreign", reason: "python (pid 7) uses it" };
  if (quarantined?.includes(index) === true) return { kind: "quarantined", reason: "job 1 is still there" };
  return null;
}

/** How one command of a test job ended. */
export function testExit(code: number, endedBy: ReportedExit["endedBy"] = "itself"): ReportedExit {
  return { command: "task-0", code, endedBy, reason: null };
}

function initialise(firstNode: NodeId, at: number): Command {
  const authority = { certificatePem: "certificate", privateKeyPem: "key" };
  return { kind: "initialiseMesh", at, meshId: "mesh", authority, founder: firstNode, format: FORMAT };
}
