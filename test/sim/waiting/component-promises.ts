import type { Command, Preempt } from "../../../model/command.ts";
import type { JobId, NodeId } from "../../../model/ids.ts";
import { mainId } from "../../../model/job/components.ts";
import { findReservation } from "../../../model/job/job-reservation.ts";
import { activeAttempt, type JobRecord } from "../../../model/job/job.ts";
import { isReady } from "../../../model/job/server.ts";
import type { Verdict } from "../verdict.ts";
import { fitsOn, GPUS_PER_NODE, MINUTE_MS } from "./scenario.ts";
import type { World } from "./world.ts";

/** The limit of starvation, the longest back-off, and a margin. */
const RESERVES_MS_MAX = 20 * MINUTE_MS;
/** Until the components of a job have stopped, or have started after their servers. */
const FOLLOWS_MS_MAX = 2 * MINUTE_MS;

export const COMPONENT_MARKS = [
  "two components share a node",
  "components preempt a job",
  "components preempt by fair share",
  "components are preempted",
  "components start on their reservation",
  "components start on new machines",
  "components succeed",
] as const;

/** The promises to jobs with components, and that of quotas. They ask no rule of the scheduler. */
export class ComponentPromises {
  readonly #verdict: Verdict;
  readonly #world: () => World;
  /** By promise and attempt: since when it has not held. */
  #brokenSince = new Map<string, number>();

  constructor(verdict: Verdict, world: () => World) {
    this.#verdict = verdict;
    this.#world = world;
  }

  before(command: Command): void {
    const world = this.#world();
    this.#checkQuota();
    if (command.kind === "makeRoom") this.#checkPreemption(command);
    if (command.kind !== "placeGang" || command.sidecars === undefined) return;
    const nodes = [command, ...command.sidecars].flatMap(({ parts }) => parts.map(({ node }) => node));
    if (new Set(nodes).size < nodes.length) this.#verdict.mark("two components share a node");
    if (findReservation(world.job(command.job))) this.#verdict.mark("components start on their reservation");
    if (nodes.some((node) => world.state.cloud.machines.get(node)?.probation))
      this.#verdict.mark("components start on new machines");
  }

  /** Call this once a minute. */
  look(): void {
    const world = this.#world();
    const before = this.#brokenSince;
    this.#brokenSince = new Map();
    for (const { id, spec } of world.state.jobs.values()) {
      if (spec.component === undefined || spec.component.main !== undefined) continue;
      const job = world.job(id);
      const records = this.#listRecords(id);
      if (job.state.kind === "succeeded") this.#verdict.mark("components succeed");
      if (new Set(records.map((one) => activeAttempt(one) === null)).size > 1)
        this.#verdict.fail("all components hold their nodes, or none", `job ${id}`);
      const [servers = [], others = []] = [true, false].map((isServer) =>
        records.filter((one) => (one.spec.ready !== undefined) === isServer),
      );
      if (others.some(({ state }) => state.kind === "running") && !servers.every(isReady))
        this.#verdict.fail("no component runs without its servers", `job ${id}`);
      const slow = [
        ["prepared components start", FOLLOWS_MS_MAX, others.every(isPrepared) && servers.every(isReady)],
        ["no server outlives the others", FOLLOWS_MS_MAX, others.every(hasExited)],
        // Nothing overtakes a job between two cycles.
        [
          "components do not starve",
          RESERVES_MS_MAX + world.now - world.cycledAt,
          this.#lacksReservation(job),
        ],
      ] as const;
      for (const [promise, msMax, isBroken] of slow) {
        if (!isBroken) continue;
        const key = `${promise} ${id} ${job.attempts}`;
        const since = before.get(key) ?? world.now;
        this.#brokenSince.set(key, since);
        if (world.now - since > msMax) this.#verdict.fail(promise, `job ${id}`);
      }
    }
  }

  #listRecords(main: JobId): readonly JobRecord[] {
    const world = this.#world();
    return [...world.state.jobs.values()]
      .filter((one) => mainId(one) === main)
      .map(({ id }) => world.job(id));
  }

  /** Only the pool's first job that waits gets one, so any job's reservation will do. */
  #lacksReservation(job: JobRecord): boolean {
    const world = this.#world();
    if (job.state.kind !== "queued" || job.vainPreemptions || world.mayLackQuota(job)) return false;
    if (this.#listRecords(job.id).some(({ diskShortages }) => diskShortages)) return false;
    const submit = world.findSubmit(job);
    const open = world.listNodes().filter((node) => world.isOpenTo(node, job));
    const fits = fitsOn(
      open.map(() => GPUS_PER_NODE),
      [submit, ...(submit.sidecars ?? [])],
    );
    return fits && [...world.state.queuedJobs()].every((other) => findReservation(other) === null);
  }

  #checkQuota(): void {
    const { scenario, state } = this.#world();
    const { user, gpus = Infinity, jobs } = scenario.quota ?? {};
    const own = [...state.activeJobs()].filter(({ submittedBy }) => submittedBy === user);
    const held = own.flatMap((job) => activeAttempt(job)?.parts.flatMap((part) => part.gpus) ?? []).length;
    if (held > gpus || new Set(own.map(mainId)).size > (jobs ?? Infinity))
      this.#verdict.fail("no quota is exceeded", `${user} has ${held} GPUs`);
  }

  /** Victims are stopped only if all components can start once they have left, and only if one of them is in the way. */
  #checkPreemption({ job: id, victims, room: parts }: Preempt): void {
    const world = this.#world();
    if (victims.some(({ job }) => world.job(job).spec.sidecars))
      this.#verdict.mark("components are preempted");
    const submit = world.findSubmit(world.job(id));
    if (submit.sidecars === undefined || victims.length === 0) return;
    this.#verdict.mark("components preempt a job");
    if (victims.some(({ rule }) => rule === "fairShare"))
      this.#verdict.mark("components preempt by fair share");
    const nodes = [...new Set(parts.map(({ node }) => node))];
    const fitsWithout = (gone: readonly JobId[]): boolean => {
      const countFree = (node: NodeId): number =>
        world.state.allocationsOf(node).reduce((free, held) => {
          const holder = world.job(held.job);
          const leaves = holder.state.kind === "terminating" || gone.includes(mainId(holder));
          return leaves ? free : free - held.gpus.length;
        }, GPUS_PER_NODE);
      // A component without parts goes to free nodes or new machines.
      const isPartial =
        parts.length < [submit, ...(submit.sidecars ?? [])].reduce((sum, one) => sum + one.nodeCount, 0);
      const rentable =
        (world.scenario.rented?.most ?? 0) -
        world.listNodes().filter((node) => world.state.cloud.machines.has(node)).length;
      const free =
        isPartial && rentable > 0
          ? [...world.listNodes().map(countFree), ...Array<number>(rentable).fill(GPUS_PER_NODE)]
          : nodes.map(countFree);
      return fitsOn(free, [submit, ...(submit.sidecars ?? [])]);
    };
    const { user, gpus = Infinity } = world.scenario.quota ?? {};
    const isAboveQuota = user === submit.user && parts.reduce((sum, part) => sum + part.gpus, 0) > gpus;
    if (isAboveQuota || !fitsWithout(victims.map(({ job }) => job)))
      this.#verdict.fail("components preempt only if all can start", `job ${id}`);
    for (const { job } of victims)
      if (!world.listHeldNodes(world.job(job)).some((node) => nodes.includes(node)))
        this.#verdict.fail("components preempt only jobs in their way", `job ${job}, for job ${id}`);
  }
}

function isPrepared({ state }: JobRecord): boolean {
  return (
    state.kind === "starting" && state.attempt.parts.every(({ progress }) => progress.kind === "prepared")
  );
}

function hasExited(job: JobRecord): boolean {
  return activeAttempt(job)?.parts.every(({ progress }) => progress.kind === "exited") === true;
}
