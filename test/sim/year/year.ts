import { presentJob } from "../../../daemon/api/jobs/present-job.ts";
import { waitForJumpMs } from "../../../daemon/leader/clock-jumps.ts";
import { restoreEpochAt } from "../../../model/backup.ts";
import { isDigest } from "../../../model/copies.ts";
import { nodeId, type JobId, type NodeId } from "../../../model/ids.ts";
import { activeAttempt, isTerminal, type JobRecord } from "../../../model/job/job.ts";
import { parseResultsKey } from "../../../model/job/results.ts";
import { mayHaveUnknownFiles } from "../../../state/artifacts/gate.ts";
import { namedDigests } from "../../../state/files/file-records.ts";
import { recordKey, recordsOf, restoreState } from "../../../state/records.ts";
import { testPlan } from "../../../state/testing/machines.fixture.ts";
import { Daemons } from "./daemons.ts";
import { POOL, Users } from "./users.ts";
import { DAY_MS, DIRECTORY_SUFFIX, HEAD, HOUR_MS, PERMANENT, World } from "./world.ts";

export interface YearOptions {
  readonly seed: number;
  readonly months: number;
  readonly jobsPerHour: number;
}

export interface Month {
  /** Of the state's records, without those of jobs that users keep, and the answers and sums of days, which have limits. */
  readonly stateBytes: number;
  readonly readsPerCycle: number;
  readonly microsecondsPerCycle: number;
}

const MONTH_HOURS = 730;
const GROWTH_MAX = 1.2;

/** A mesh of two permanent nodes and a spot pool that ages in virtual time. `run` throws at the first broken invariant. */
export class Year {
  readonly #options: YearOptions;
  readonly #world: World;
  readonly #daemons: Daemons;
  readonly #users: Users;
  readonly #longJob: JobId;
  /** Its attempts that have run. */
  readonly #attempts = new Set<number>();
  #evictions = 0;
  /** It has run between the backup and the restore. */
  #unknownJob: JobId | null = null;

  constructor(options: YearOptions) {
    this.#options = options;
    this.#world = new World(options.seed);
    this.#daemons = new Daemons(this.#world);
    this.#users = new Users(this.#world, this.#daemons);
    this.#world.propose({
      kind: "createPool",
      plan: testPlan({ dedicated: { least: 0, most: 0 }, spot: { least: 0, most: 16 } }),
    });
    this.#longJob = this.#users.submit("long");
  }

  run() {
    const world = this.#world;
    const months = Array.from({ length: this.#options.months }, (_, month) => {
      for (let hour = 0; hour < MONTH_HOURS; hour++) this.#hour(month * MONTH_HOURS + hour);
      return this.#measure();
    });
    for (const measure of ["stateBytes", "readsPerCycle"] as const) {
      const growth = (months.at(-1)?.[measure] ?? 0) / (months[1]?.[measure] ?? Infinity);
      world.ensure(growth <= GROWTH_MAX, "age costs nothing", `${measure} has grown to ${growth.toFixed(2)}`);
    }
    this.#checkEnd();
    return {
      months,
      jobs: this.#users.submitted,
      spotMachines: world.spotMachines,
      evictions: this.#evictions,
    };
  }

  #hour(hour: number): void {
    const [world, daemons, users] = [this.#world, this.#daemons, this.#users];
    const { random } = world;
    const restoreHour = 2 * MONTH_HOURS + 100;
    world.realMs = hour * HOUR_MS;
    world.areDisksFull = hour % (MONTH_HOURS / 2) < 12;
    if (hour === restoreHour) this.#restore();
    if (hour === restoreHour + 20) this.#giveUpUnknownFiles();
    for (const job of Array.from(world.state.activeJobs())) users.run(job);
    if (random.chance(0.1)) this.#loseLease();
    for (
      let jobs = hour % 12 < 6 ? Math.round(random.between(1.7, 2.3) * this.#options.jobsPerHour) : 0;
      jobs > 0;
      jobs--
    )
      users.submit();
    for (let jobs = hour % (MONTH_HOURS / 2) === 1 ? 16 : 0; jobs > 0; jobs--) users.submit("model");
    if (random.chance(0.2)) users.replaceDataSet();
    daemons.settle();
    if (hour % 28 === 27 && this.#unknownJob === null) this.#evictLongJob();
    if (hour % MONTH_HOURS === 400) this.#stopBothHolders();
    if (hour % 28 === 13) users.requeue(this.#longJob);
    if (hour % 48 === 0) world.join(nodeId(`own-${hour}`), { pool: POOL, spot: true });
    if (hour % 48 === 20) this.#evict(nodeId(`own-${hour - 20}`));
    if (hour % MONTH_HOURS === 300) this.#jumpClock(false);
    if (hour % (3 * MONTH_HOURS) === 500) this.#jumpClock(true);
    if (hour % MONTH_HOURS === 600) this.#rebootStore();
    this.#wait(360_000);
    if (random.chance(world.areDisksFull ? 1 : 0.3)) this.#loseLease();
    daemons.settle();
    this.#wait(360_000);
    daemons.settle();
    const { state, attempts } = this.#long;
    world.ensure(!isTerminal(state), "a wrong clock fails no job", "reason" in state ? state.reason : "");
    if (state.kind === "running") this.#attempts.add(attempts);
    if (hour % 24 === 23) this.#night(hour % (MONTH_HOURS / 2) > 18 && this.#unknownJob === null);
  }

  get #long(): JobRecord {
    return this.#world.state.jobs.get(this.#longJob) as JobRecord;
  }

  get #answering(): readonly NodeId[] {
    return [...this.#world.disks.keys()].filter((node) => this.#world.answers(node));
  }

  #wait(ms: number): void {
    this.#world.realMs += ms;
  }

  #night(isCalm: boolean): void {
    const world = this.#world;
    this.#users.removeOldJobs();
    for (const id of isCalm ? world.needed.keys() : []) {
      const holders = world.holders(id);
      const isNew = holders.some(
        (node) => Math.abs(world.now - (world.disks.get(node)?.get(id) ?? 0)) < 3 * HOUR_MS,
      );
      world.ensure(
        isNew || holders.some((node) => PERMANENT.includes(node)),
        "all work reaches a permanent node",
        id,
      );
    }
    for (const node of this.#answering) this.#daemons.collect(node);
    // A read fails for good.
    const node = world.random.pick(PERMANENT);
    const damaged = world.random.pick([...world.needed.keys()].filter(isDigest));
    if (world.holders(damaged).length > 1) world.disks.get(node)?.delete(damaged);
    this.#daemons.audit([node]);
    for (const holder of world.holders(damaged)) this.#daemons.collect(holder);
  }

  /** For ten seconds, or for longer than any timeout. */
  #loseLease(): void {
    const world = this.#world;
    const idle = [...world.state.cloud.machines.keys()].filter(
      (node) => world.state.allocationsOf(node).length === 0,
    );
    const node = world.random.pick(idle.length > 0 ? idle : this.#answering);
    world.loseLease(node);
    for (const ms of [0, 10_000, idle.length > 0 && world.random.chance(0.5) ? 400_000 : 0]) {
      this.#wait(ms);
      this.#daemons.scale();
    }
    world.register(node);
  }

  #rebootStore(): void {
    this.#world.loseLease(nodeId("store"));
    this.#daemons.settle();
    this.#world.register(nodeId("store"));
  }

  /** Two of the pool's machines have a checkpoint between them, as in a gang. Their provider stops both for a while. */
  #stopBothHolders(): void {
    const world = this.#world;
    this.#growPool(2);
    const holders = [...world.state.cloud.machines.keys()].slice(-2);
    this.#users.save(this.#long, holders);
    for (const node of holders) world.stopped.add(node);
    this.#daemons.scale();
    for (const node of holders) world.loseLease(node);
    this.#daemons.scale();
    world.stopped.clear();
    for (const node of holders) world.register(node);
    this.#daemons.settle();
  }

  #evictLongJob(): void {
    for (const { node } of activeAttempt(this.#long)?.parts ?? []) {
      this.#evictions += 1;
      this.#evict(node);
    }
  }

  #evict(node: NodeId): void {
    const world = this.#world;
    const needed = world.needed.size;
    world.destroy(node);
    world.loseLease(node);
    if (world.state.cloud.machines.has(node)) return;
    world.propose({ kind: "confirmDead", node, by: "ann" });
    // As doctor advises, if the machine has taken a last copy with it.
    if (world.needed.size < needed) world.propose({ kind: "removeNode", node, by: "ann", atOnce: true });
  }

  /** By a month: on the leader for 70 s, or on all nodes for good. */
  #jumpClock(isEverywhere: boolean): void {
    const world = this.#world;
    const byMs = 31 * DAY_MS;
    world.clockErrorMs += byMs;
    this.#wait(70_000);
    const clocks = this.#answering.map((node) => (isEverywhere || node === HEAD ? byMs : 0));
    if (waitForJumpMs(world.clock.sample, clocks, clocks.length) <= 70_000) {
      world.propose({ kind: "noteClockJump", at: world.now + byMs, byMs });
      world.clock.set(world.now + byMs);
    }
    this.#daemons.settle();
    for (const node of this.#answering) this.#daemons.collect(node);
    if (!isEverywhere) world.clockErrorMs -= byMs;
  }

  /** The new machines stay for the pool's idle time. */
  #growPool(least: number): void {
    this.#world.propose({ kind: "changePool", pool: POOL, change: { spot: { least, most: 16 } } });
    this.#daemons.settle();
    this.#world.propose({ kind: "changePool", pool: POOL, change: { spot: { least: 0, most: 16 } } });
  }

  #restore(): void {
    const [world, daemons, users] = [this.#world, this.#daemons, this.#users];
    for (const job of Array.from(world.state.activeJobs())) users.run(job);
    this.#growPool(8);
    const backup = structuredClone([...recordsOf(world.state)]);

    const busy = [...world.state.nodes.keys()].filter(
      (node) => world.state.allocationsOf(node).length > 0 || !world.state.cloud.machines.has(node),
    );
    world.propose({ kind: "drainNodes", nodes: busy, by: "ann", reason: "", deadline: null });
    this.#unknownJob = users.submit("model", true);
    daemons.schedule();
    users.run(world.state.jobs.get(this.#unknownJob) as JobRecord);

    this.#wait(1_000);
    world.destroy(HEAD);
    world.disks.set(HEAD, new Map());
    world.state = restoreState(backup, world.state.version);
    world.propose({
      kind: "recoverMesh",
      survivor: HEAD,
      leftBehind: [],
      restoreEpoch: restoreEpochAt(world.now),
    });
    daemons.beginTerm();
    daemons.settle();
    daemons.audit(this.#answering);
    for (const { id, held } of Array.from(world.state.jobs.values()))
      if (held) world.propose({ kind: "changeJob", job: id, change: { kind: "release" }, by: "ann" });
    world.propose({ kind: "resumeNodes", nodes: [], pool: POOL });
  }

  /** The operator moves them off their machine, as doctor says. */
  #giveUpUnknownFiles(): void {
    const world = this.#world;
    if (this.#unknownJob !== null) this.#users.forget(this.#unknownJob);
    for (const disk of world.disks.values())
      for (const id of disk.keys()) if (id.startsWith(`${this.#unknownJob}.`)) disk.delete(id);
    for (const [node, jobs] of this.#daemons.logs)
      this.#daemons.logs.set(
        node,
        jobs.filter((job) => job !== this.#unknownJob),
      );
    this.#unknownJob = null;
    const kept = this.#answering.filter((node) => mayHaveUnknownFiles(world.state, node));
    world.ensure(kept.length === 1, "a restore keeps only the machine with unknown results", kept.join());
    this.#daemons.audit(kept);
    // The restore has wiped the other copy of what these had.
    const lost = [...world.state.nodes.keys()].filter((node) => !world.disks.has(node));
    for (const node of lost) world.propose({ kind: "removeNode", node, by: "ann", atOnce: true });
  }

  #measure(): Month {
    const { state } = this.#world;
    const kept = new Set(
      [...this.#users.jobs].flatMap(([id, { removeAtMs }]) => (removeAtMs === Infinity ? id : [])),
    );
    const digests = new Set(kept.values().flatMap((id) => namedDigests(state.jobs.get(id))));
    let stateBytes = 0;
    for (const record of recordsOf(state)) {
      const [kind = "", id = ""] = recordKey(record).split("/");
      const isKept = digests.has(id) || (id.length < 64 && kept.has(Number.parseInt(id, 10) as JobId));
      if (!isKept && kind !== "answer" && kind !== "day") stateBytes += JSON.stringify(record).length;
    }
    const { cycles, ms, reads } = this.#daemons.cost;
    Object.assign(this.#daemons.cost, { cycles: 0, ms: 0, reads: 0 });
    return { stateBytes, readsPerCycle: reads / cycles, microsecondsPerCycle: (1_000 * ms) / cycles };
  }

  /** After a holiday, the disks have the users' work and nothing else. */
  #checkEnd(): void {
    const [world, users] = [this.#world, this.#users];
    const readable = new Set(
      presentJob(world.state, this.#long, world.now).attempts?.map(({ number }) => number),
    );
    world.ensure(
      this.#attempts.isSubsetOf(readable),
      "all attempts stay readable",
      `${readable.size} of ${this.#attempts.size}`,
    );
    world.propose({ kind: "cancelJob", job: this.#longJob, by: "ann" });
    for (const node of this.#answering) if (node.startsWith("own-")) this.#evict(node);
    for (let day = 0; day < 45; day++) {
      for (const job of Array.from(world.state.activeJobs())) users.run(job);
      users.removeOldJobs();
      this.#daemons.settle();
      for (const node of this.#answering) this.#daemons.collect(node);
      this.#wait(DAY_MS);
    }
    const others = [...world.state.nodes.keys(), ...world.disks.keys()].filter(
      (node) => !PERMANENT.includes(node),
    );
    world.ensure(others.length === 0, "departed machines are forgotten", others.join());
    // A checkpoint stays in the place of a model that an accident has taken.
    const inPlace = [...users.jobs.values()].flatMap(({ work }) =>
      work.model && world.needed.has(work.model) ? [] : Object.values(work),
    );
    for (const id of world.disks.values().flatMap((disk) => disk.keys())) {
      const { jobId: job, attempt } = parseResultsKey(id);
      const isLast = attempt === world.state.jobs.get(job as JobId)?.attempts;
      const isResult = users.jobs.has(job as JobId) && (isLast || !id.endsWith(DIRECTORY_SUFFIX));
      world.ensure(isResult || world.needed.has(id) || inPlace.includes(id), "nothing unneeded stays", id);
    }
  }
}
