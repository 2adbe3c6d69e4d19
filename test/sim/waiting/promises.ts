import type { Command, Preempt } from "../../../model/command.ts";
import type { JobId, NodeId } from "../../../model/ids.ts";
import { listTightNodes } from "../../../model/job/disk-shortage.ts";
import { findReservation } from "../../../model/job/job-reservation.ts";
import { priorityPoints, type JobRecord } from "../../../model/job/job.ts";
import type { Verdict } from "../verdict.ts";
import { GPUS_PER_NODE, MINUTE_MS, fitsOn, type Submit } from "./scenario.ts";
import { type Observer, type World, MARGIN_BYTES } from "./world.ts";
import { mainId } from "../../../model/job/components.ts";
import { COMPONENT_MARKS } from "./component-promises.ts";

/** The longest back-off, the deletion and the boot of a machine, and a margin. */
const START_MS_MAX = 15 * MINUTE_MS;
/** Beyond twice the short job's limit: one for its preparation, and one for its run. */
const RETURN_MS_MAX = 35 * MINUTE_MS;
/** In one day, for one job or array that does not start. */
const VAIN_STOPS_MAX = { asShortJob: 1, inAll: 7, inFourMinutes: 2 };
/** So many more are allowed if a disk was full. */
const FOR_SPACE_MAX = 2;
/** For each node of each job or array. */
const VAIN_ORDERS_MAX = 2;

export const MARKS = [
  "a gang returns after a short job",
  "a short job does not start in its turn",
  "a job starts after a refusal for space",
  "a job fails for space",
  "a job backfills a reservation",
  "a machine waits for a gang's return",
  ...COMPONENT_MARKS,
] as const;

interface Stop {
  readonly at: number;
  readonly victim: JobId;
  readonly by: JobRecord;
  readonly isShort: boolean;
  readonly nodes: readonly NodeId[];
}

interface Absence {
  readonly nodes: readonly NodeId[];
  readonly until: number;
  /** Something has happened since the stop that may keep the gang away. */
  isExcused: boolean;
}

/** Checks that nothing waits, idles or is stopped in vain. It reads the state's records, but asks no rule of the scheduler. */
export class Promises implements Observer {
  readonly #verdict: Verdict;
  readonly #world: () => World;
  /** By job: since when it could have started. */
  readonly #startableSince = new Map<JobId, number>();
  /** The stops whose preemptor has not started since. */
  #stops: readonly Stop[] = [];
  readonly #absences = new Map<JobId, Absence>();
  /** The machines that were ordered for a job, and that none has used. */
  readonly #unused = new Set<NodeId>();
  #vainOrders = 0;
  readonly #refused = new Set<JobId>();
  readonly #failed = new Set<JobId>();

  constructor(verdict: Verdict, world: () => World) {
    this.#verdict = verdict;
    this.#world = world;
  }

  readonly before = (command: Command): void => {
    const world = this.#world();
    if (command.kind === "makeRoom") this.#noteStops(command);
    if (command.kind === "giveUpMachine") this.#checkDeletion(command.machine);
    if (command.kind === "drainNodes" || command.kind === "reserveNodes") this.#excuse(command.nodes);
    if (command.kind === "reportPart" && "neededBytes" in command.report)
      this.#refused.add(mainId(world.job(command.job)));
    if (command.kind === "startGang") {
      this.#stops = this.#stops.filter(({ by }) => by.spec.name !== world.job(command.job).spec.name);
      if (this.#refused.has(command.job)) this.#verdict.mark("a job starts after a refusal for space");
    }
    if (command.kind !== "placeGang") return;
    const job = world.job(command.job);
    if (this.#absences.delete(job.id)) this.#verdict.mark("a gang returns after a short job");
    const nodes = [command, ...(command.sidecars ?? [])]
      .flatMap(({ parts }) => parts)
      .map(({ node }) => node);
    if (nodes.some((node) => this.#listClaims(node, job).length > 0))
      this.#verdict.mark("a job backfills a reservation");
    for (const [id, absence] of this.#absences) {
      const isMoreUrgent = priorityPoints(job.spec.priority) > priorityPoints(world.job(id).spec.priority);
      if (isMoreUrgent && nodes.some((node) => absence.nodes.includes(node))) absence.isExcused = true;
    }
  };

  readonly accepted = (job: JobRecord): void => {
    this.#startableSince.delete(job.id);
    for (const { node } of this.#world().attempt(job.id).parts) this.#unused.delete(node);
  };

  /** Call this once a minute. */
  look(): void {
    const world = this.#world();
    const { state } = world;
    for (const { name, probation, state: machine } of state.cloud.machines.values())
      if (machine.kind !== "joined" && machine.kind !== "unwanted" && probation?.job !== undefined)
        this.#unused.add(name);
    for (const job of state.queuedJobs()) this.#checkStart(job);
    for (const [id, absence] of this.#absences) this.#checkReturn(world.job(id), absence);
    for (const node of state.nodes.values())
      if (node.suspicions?.some(({ reason }) => reason.includes("no space")))
        this.#verdict.fail("a full disk makes no node suspect", node.id);
    for (const id of this.#refused) this.#checkFailure(world.job(id));
  }

  #checkStart(job: JobRecord): void {
    const world = this.#world();
    const submit = world.findSubmit(job);
    const gangs = [submit, ...(submit.sidecars ?? [])];
    const copyBytes = sumCopies(submit);
    const hasCapacity = (node: NodeId): boolean => {
      const isTight = world.state.allocationsOf(node).some((held) => {
        const other = world.job(held.job);
        return other.state.kind === "starting" && listTightNodes(other).includes(node);
      });
      const isEnough = gangs.some(({ gpus }) => this.#countFreeGpus(node) >= gpus);
      return world.isOpenTo(node, job) && !isTight && isEnough && world.spaceOn(node) >= copyBytes;
    };
    const nodes = world.listNodes().filter(hasCapacity);
    const free = nodes.filter((node) => this.#listClaims(node, job).length === 0);
    const lent = nodes.filter((node) =>
      this.#listClaims(node, job).every((other) => this.#mayBackfill(job, other)),
    );
    // The holder of a reservation would take a new machine too.
    const rentable = nodes.length > free.length ? 0 : this.#countRentable(job);
    const fits = (some: readonly NodeId[], more: number): boolean =>
      fitsOn(
        [...some.map((node) => this.#countFreeGpus(node)), ...Array<number>(more).fill(GPUS_PER_NODE)],
        gangs,
      );
    const isFree = fits(free, rentable);
    // A gang that is to return waits for its own nodes.
    if (!(isFree || fits(lent, 0)) || findReservation(job)?.kind === "return" || world.mayLackQuota(job))
      return void this.#startableSince.delete(job.id);
    const since = this.#startableSince.get(job.id) ?? world.now;
    this.#startableSince.set(job.id, since);
    if (world.now - since < START_MS_MAX) return;
    const promise = isFree ? "a job starts where there is capacity" : "no reserved GPU idles beside backfill";
    this.#verdict.fail(
      promise,
      `job ${job.id}: ${free.length} free nodes, ${rentable} to rent, ${lent.length - free.length} reserved`,
    );
  }

  #countFreeGpus(node: NodeId): number {
    return (
      GPUS_PER_NODE -
      this.#world()
        .state.allocationsOf(node)
        .flatMap((held) => held.gpus).length
    );
  }

  #countRentable(job: JobRecord): number {
    const { scenario, state, spaceOnNewMachine } = this.#world();
    const fits = sumCopies(this.#world().findSubmit(job)) <= spaceOnNewMachine;
    return fits && scenario.rented !== null ? scenario.rented.most - state.cloud.machines.size : 0;
  }

  /** The other jobs that have a reservation on the node. */
  #listClaims(node: NodeId, { id }: JobRecord): readonly JobRecord[] {
    return [...this.#world().state.queuedJobs()].filter(
      (other) => other.id !== id && findReservation(other)?.parts.some((part) => part.node === node),
    );
  }

  /** The plainest cases of docs/reference/preemption.md. */
  #mayBackfill(job: JobRecord, lender: JobRecord): boolean {
    const world = this.#world();
    const reservation = findReservation(lender);
    if (reservation === null || reservation.kind === "immediate") return false;
    const { limitMinutes, isResumable, preparation } = world.findSubmit(job);
    const leftMs = reservation.freeAt - world.now;
    const endsInTime = (limitMinutes ?? Infinity) * MINUTE_MS <= leftMs;
    if (reservation.kind === "return")
      return endsInTime && !job.spec.sidecars && preparation === "quick" && this.#isUntried(job);
    const isFair = world.scenario.minRunSeconds !== null;
    return endsInTime || (isFair && isResumable && job.attempts === 0 && leftMs > 0);
  }

  #isUntried({ spec }: JobRecord): boolean {
    return [...this.#world().state.jobs.values()].every(
      (other) => other.spec.name !== spec.name || other.attempts === 0,
    );
  }

  #noteStops({ at, job, victims }: Preempt): void {
    const world = this.#world();
    const by = world.job(job);
    for (const { job: victim, returnsAt, rule } of victims) {
      // A job that is preempted in turn has not failed to start.
      if (rule !== "backfill") this.#stops = this.#stops.filter((stop) => stop.by.id !== victim);
      const isShort = returnsAt !== undefined;
      const nodes = world.listHeldNodes(world.job(victim));
      const newest = { at, victim, by, isShort, nodes };
      this.#stops = [...this.#stops, newest];
      const same = this.#stops.filter(
        (stop) =>
          stop.victim === victim &&
          stop.by.spec.name === by.spec.name &&
          (stop === newest || this.#hasFailed(stop)),
      );
      const counts = {
        inAll: same.length,
        asShortJob: same.filter((stop) => stop.isShort).length,
        inFourMinutes: same.filter((stop) => at - stop.at < 4 * MINUTE_MS).length,
      };
      const forSpace = same.filter((stop) => this.#refused.has(stop.by.id)).length;
      for (const how of ["asShortJob", "inAll", "inFourMinutes"] as const)
        if (counts[how] > VAIN_STOPS_MAX[how] + Math.min(forSpace, FOR_SPACE_MAX))
          this.#verdict.fail(
            `no job is stopped again and again in vain (${how})`,
            `job ${victim}, for job ${job}`,
          );
      if (!isShort) continue;
      this.#absences.set(victim, {
        nodes,
        until: at + 2 * (returnsAt - at) + RETURN_MS_MAX,
        isExcused: false,
      });
    }
  }

  /** Whether the attempt for which the victim was stopped has ended. */
  #hasFailed({ by, at }: Stop): boolean {
    return (this.#world().job(by.id).history.at(-1)?.endedAt ?? 0) > at;
  }

  /** An operator has closed these nodes. */
  #excuse(nodes: readonly NodeId[]): void {
    this.#stops = this.#stops.filter((stop) => !stop.nodes.some((node) => nodes.includes(node)));
    for (const absence of this.#absences.values())
      absence.isExcused ||= nodes.some((node) => absence.nodes.includes(node));
  }

  #checkReturn(job: JobRecord, { nodes, until, isExcused }: Absence): void {
    const world = this.#world();
    const short = job.preempted && world.job(job.preempted.by);
    if (short?.history.at(-1)?.startedAt === null)
      this.#verdict.mark("a short job does not start in its turn");
    const isIdle = (node: NodeId): boolean => world.state.allocationsOf(node).length === 0;
    if (nodes.some((node) => world.state.cloud.machines.has(node) && isIdle(node)))
      this.#verdict.mark("a machine waits for a gang's return");
    if (world.now < until) return;
    this.#absences.delete(job.id);
    if (findReservation(job)?.kind === "return")
      this.#verdict.fail("a reservation for a return ends", `job ${job.id}`);
    if (!isExcused && job.state.kind === "queued")
      this.#verdict.fail("a gang that yields returns", `job ${job.id}`);
  }

  #checkDeletion(machine: NodeId): void {
    const world = this.#world();
    for (const [id, { nodes, isExcused }] of this.#absences)
      if (nodes.includes(machine) && !isExcused)
        this.#verdict.fail("no machine is deleted before a gang's return", `${machine}, of job ${id}`);
    if (this.#unused.has(machine)) this.#vainOrders++;
    const submits = world.scenario.faults.filter((fault) => fault.kind === "submit");
    if (
      this.#vainOrders >
      submits
        .flatMap((one) => [one, ...(one.sidecars ?? [])])
        .reduce((sum, { nodeCount }) => sum + VAIN_ORDERS_MAX * nodeCount, 0)
    )
      this.#verdict.fail("no machine is ordered in vain again and again", `${this.#vainOrders} machines`);
  }

  /** A job fails for space only if too few disks could hold it. Operators may have filled and cleaned a disk since. */
  #checkFailure(job: JobRecord): void {
    if (job.state.kind !== "failed") return;
    if (this.#failed.has(job.id)) return;
    this.#failed.add(job.id);
    if (!job.state.reason.includes("no space")) return;
    const world = this.#world();
    this.#verdict.mark("a job fails for space");
    const copyBytes = sumCopies(world.findSubmit(job));
    const nodes = world.listNodes().filter((node) => world.spaceOn(node, "alone") >= copyBytes);
    const hasFills = world.scenario.faults.some(({ kind }) => kind === "fill");
    const submit = world.findSubmit(job);
    const freeGpus = Array<number>(nodes.length + this.#countRentable(job)).fill(GPUS_PER_NODE);
    if (!hasFills && fitsOn(freeGpus, [submit, ...(submit.sidecars ?? [])]))
      this.#verdict.fail("no job fails while a disk could hold it", `job ${job.id}, on ${nodes.join(", ")}`);
  }
}

/** The disk space with which a node could take all components of the job. */
function sumCopies({ copyBytes, sidecars }: Submit): number {
  return sidecars?.reduce((sum, one) => sum + one.copyBytes, copyBytes + MARGIN_BYTES.shared) ?? copyBytes;
}
