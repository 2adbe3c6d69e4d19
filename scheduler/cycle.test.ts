import * as fc from "fast-check";
import { listTightNodes } from "../model/job/disk-shortage.ts";
import { describe, expect, it } from "vitest";
import { after, plan, preemptOnlyByPriority, secrets } from "./cycle.fixture.ts";
import { cycle, nextDue } from "./cycle.ts";
import { explainWait } from "./explain/wait.ts";
import { alternativesOf, specBy } from "../model/job/alternatives.ts";
import type { Command, PlaceGang } from "../model/command.ts";
import { gpuPartOf, thousandthsEach, WHOLE_GPU } from "../model/job/gpu-part.ts";
import { jobId } from "../model/ids.ts";
import { findReservation } from "../model/job/job-reservation.ts";
import { activeAttempt, PRIORITIES, priorityPoints, type JobRecord, type JobSpec } from "../model/job/job.ts";
import type { NodeRecord } from "../model/node/node.ts";
import type { Quota } from "../model/queueing/quota.ts";
import { apply } from "../state/apply.ts";
import { memoryRequestedBy } from "../state/capacity.ts";
import { lagsAt } from "../state/queue-order.ts";
import { recordsOf, restoreState } from "../state/records.ts";
import type { StateView } from "../state/state-view.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";
import { bringUp, histories } from "../state/testing/history.fixture.ts";

function placed(commands: readonly Command[]): PlaceGang[] {
  return commands.filter((command) => command.kind === "placeGang");
}

describe("cycle", () => {
  const wide: Partial<JobSpec> = { nodeCount: 2, shape: { kind: "share", gpus: 8, slots: 1 } };

  it("places by priority, then by submission, and lets a job that fits pass one that does not", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    cluster.submit({ priority: "low", shape: { kind: "share", gpus: 4, slots: 1 } });
    cluster.submit({ ...wide, priority: "high" });
    cluster.submit({ shape: { kind: "share", gpus: 4, slots: 1 } });
    cluster.submit({ shape: { kind: "share", gpus: 4, slots: 1 } });
    expect(placed(plan(cluster)).map((command) => command.job)).toEqual([3, 4]);
  });

  it("places and starts a gang, each with the time and secrets it was given", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    cluster.register("dev2");
    const job = cluster.submit(wide);
    expect(cycle(cluster.state, 42, secrets())).toMatchObject([
      {
        kind: "placeGang",
        at: 42,
        job,
        attempt: 1,
        parts: [{ node: "dev1" }, { node: "dev2" }],
        launch: { rendezvousPort: 29_408, token: "secret-0" },
      },
    ]);
    cluster.place(job, "dev1", "dev2");
    cluster.prepare(job, "dev1");
    expect(plan(cluster)).toEqual([]);
    cluster.prepare(job, "dev2");
    expect(cycle(cluster.state, 43, secrets())).toEqual([{ kind: "startGang", at: 43, job, attempt: 1 }]);
  });

  it("gives an unhealthy node no new jobs until it is healthy again, but leaves its present jobs there", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const share = { shape: { kind: "share", gpus: 4, slots: 1 } } as const;
    const first = cluster.submit(share);
    cluster.place(first, "dev1");
    const { facts } = cluster.node("dev1");
    if (facts === null) throw new Error("dev1 is not registered");
    const disk = { kind: "disk", reason: "its disk is full", since: cluster.now, stopsJobs: true } as const;
    cluster.must({ kind: "registerNode", at: cluster.now, facts: { ...facts, faults: [disk] } });
    const second = cluster.submit(share);
    expect(placed(plan(cluster))).toEqual([]);
    expect(explainWait(cluster.state, second, cluster.now)).toMatchObject({
      nodes: [{ node: "dev1", fits: false, reason: expect.stringContaining("its disk is full") }],
    });
    expect(cluster.job(first).state.kind).toBe("starting");
    cluster.must({ kind: "registerNode", at: cluster.now, facts });
    expect(placed(plan(cluster)).map(({ job }) => job)).toEqual([second]);
  });

  it("gives jobs with the same first node different ports", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const often = cluster.submit();
    for (let attempt = 1; attempt <= 7; attempt++) {
      cluster.place(often, "dev1");
      cluster.stop(often);
    }
    cluster.skip(3_600_000);
    // Attempt 8 of job 1 and attempt 1 of job 2 begin their search at the same port.
    cluster.submit();
    expect(placed(plan(cluster)).map(({ launch }) => launch.rendezvousPort)).toEqual([29_415, 29_416]);
  });

  it("skips a job that rests, and knows when the next one is due", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    preemptOnlyByPriority(cluster);
    const rests = ([2, 3] as const).map((times) => {
      const job = cluster.submit();
      for (let nth = 0; nth < times; nth++) {
        cluster.place(job, "dev1");
        cluster.stop(job);
      }
      const { state } = cluster.job(job);
      return (state.kind === "queued" ? state.notBefore : null) ?? 0;
    });
    const [first = 0, second = 0] = rests.toSorted((a, b) => a - b);
    const at = (now: number) => ({
      places: placed(cycle(cluster.state, now, secrets())).length,
      next: nextDue(cluster.state, now),
    });
    expect(at(first - 1)).toEqual({ places: 0, next: first });
    expect(at(first)).toEqual({ places: 1, next: second });
    expect(at(second)).toEqual({ places: 2, next: null });
  });

  it("ends the gangs that have to leave drained nodes, and starts no others there", () => {
    const cluster = new TestCluster();
    for (const name of ["dev1", "dev2", "dev3", "dev4"]) cluster.register(name);
    const [running, prepared, elsewhere] = [cluster.submit(wide), cluster.submit(), cluster.submit()];
    cluster.run(running, "dev1", "dev2");
    cluster.place(prepared, "dev3");
    cluster.place(elsewhere, "dev4");
    cluster.prepare(prepared);
    cluster.prepare(elsewhere);
    cluster.drain(["dev1", "dev3"], { forMs: 60_000 });
    const deadline = cluster.node("dev1").drain?.deadline ?? 0;
    const at = (now: number) =>
      cycle(cluster.state, now, secrets()).map((command) => [command.kind, "job" in command && command.job]);
    const begins = [
      ["moveGang", prepared],
      ["startGang", elsewhere],
    ];
    expect(at(deadline - 1)).toEqual(begins);
    expect(nextDue(cluster.state, deadline - 1)).toBe(deadline);
    expect(at(deadline)).toEqual([["moveGang", running], ...begins]);
    expect(nextDue(cluster.state, deadline)).toBeNull();
  });

  it("ends a gang that has reached its time limit, and the job fails", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const [short, long] = [60, 3_600].map((maxRunSeconds) =>
      cluster.submit({ maxRunSeconds, maxRetries: 3 }),
    );
    for (const job of [short, long]) cluster.run(job ?? jobId(0), "dev1");
    const { state } = cluster.job(1);
    const until = (state.kind === "running" ? state.startedAt : 0) + 60_000;
    expect(cycle(cluster.state, until - 1, secrets())).toEqual([]);
    expect(nextDue(cluster.state, until - 1)).toBe(until);
    cluster.skip(until - cluster.now);
    for (const command of plan(cluster)) cluster.must(command);
    cluster.stop(jobId(1));
    expect(cluster.job(1).state).toMatchObject({ kind: "failed", exitCode: 124 });
    expect(cluster.job(2).state.kind).toBe("running");
  });

  it("gives the same commands for the same arguments", () => {
    const cluster = bringUp();
    for (let i = 0; i < 6; i++) cluster.submit();
    expect(plan(cluster)).toEqual(plan(cluster));
  });

  it("keeps all its promises after any history", async () => {
    let waits = 0;
    let places = 0;
    let reservations = 0;
    let quotas = 0;
    let strict = 0;
    await fc.assert(
      fc.property(histories(120), (history) => {
        const cluster = after(history);
        // In a fair pool, the GPUs that victims free are held even against the jobs that stand earlier.
        if ([...cluster.state.queuedJobs()].some((job) => findReservation(job)?.kind === "immediate"))
          preemptOnlyByPriority(cluster);
        // Give the scheduler a queue to choose from, on whatever the history left.
        const specs = [...cluster.state.jobs.values()].map(({ id }) => specBy(cluster.job(id).spec));
        const single = specs.filter(
          (spec) => (spec.member ?? spec.trial ?? spec.after ?? spec.resumes) === undefined,
        );
        single.slice(0, 10).forEach((spec, i) => {
          cluster.submit({ ...spec, priority: PRIORITIES[i % 3] ?? "low" });
        });
        // Long enough for all jobs that rest.
        cluster.skip(3_600_000);
        // Reservations begin and end first. Then jobs that are too late or too large leave spot machines, or the queue.
        for (const kind of ["turnReservation", "beginDue", "leaveSpot", "failForSpace", "cancelLate"])
          for (const command of plan(cluster)) if (command.kind === kind) cluster.must(command);
        const view = cluster.state;
        const { now } = cluster;
        const atOnce = (): readonly Command[] => cycle(view, now, secrets());
        const commands = atOnce();
        const placements = placed(commands);

        // A job is placed if and only if it fits what earlier jobs in the order have left. So no job of lower
        // priority takes what one of higher priority could have used.
        // This does not hold after a job that waits for others to leave: whatever fits may be kept for it, and so may
        // the rest of a quota.
        const left = restoreState(recordsOf(view), view.version);
        let isKept = false;
        for (const job of [...view.queuedJobs()].toSorted(inOrder(view, now))) {
          const own = placements.find((command) => command.job === job.id);
          const ways = alternativesOf(job);
          const within = ways.filter((one) => isWithinQuota(left, one, own));
          const first = within.find((one) => hasCapacity(left, one));
          if (own !== undefined || !isKept) expect(own !== undefined).toBe(first !== undefined);
          if (!isKept) expect(own?.alternative).toBe(first?.spec.alternative);
          if (own !== undefined) apply(left, own, left.version + 1);
          const { state } = job;
          isKept ||= own === undefined && state.kind === "queued" && state.room !== undefined;
          isKept ||= own === undefined && within.length < ways.length;
          isKept ||= commands.some((command) => command.kind === "makeRoom" && command.job === job.id);
          if (!isKept) strict++;
        }

        // Every command is accepted when applied in order; `must` throws on a refusal.
        for (const command of commands) cluster.must(command);

        // A job that was just placed may be preempted, and a waiting job may exchange its reservation for another.
        let rounds = 0;
        for (let more = atOnce(); more.length > 0; more = atOnce()) {
          expect(++rounds).toBeLessThan(6);
          for (const command of more) cluster.must(command);
        }

        // Each job that still waits gives a true reason.
        for (const job of view.queuedJobs()) {
          const reason = explainWait(view, job.id, cluster.now);
          if (reason?.kind === "room") reservations++;
          else if (reason?.kind === "quota") quotas++;
          else expect(available(cluster, job.id)).toBeLessThan(job.spec.nodeCount);
          waits++;
        }

        // No two attempts with one head share a port.
        const heads = [...view.activeJobs()].map((job) => {
          const attempt = cluster.attempt(job.id);
          return `${attempt.parts[0]?.node} ${attempt.launch.rendezvousPort}`;
        });
        expect(new Set(heads).size).toBe(heads.length);
        places += placements.length;
      }),
      { numRuns: 150 },
    );
    expect(Math.min(waits, places, strict)).toBeGreaterThan(30);
    expect(reservations).toBeGreaterThan(10);
    expect(quotas).toBeGreaterThan(0);
  });
});

/**
 * The order of the queue, computed again so that a fault in the queue shows. No job waits here long enough to gain a
 * step of priority.
 */
function inOrder(view: StateView, now: number): (a: JobRecord, b: JobRecord) => number {
  const lagOf = lagsAt(view, now);
  const from = (job: JobRecord): number => job.queuedFrom + lagOf(job);
  return (a, b) =>
    priorityPoints(b.spec.priority) - priorityPoints(a.spec.priority) || from(a) - from(b) || a.id - b.id;
}

/**
 * @param own where the job was placed, if by this alternative. Whole nodes may have more GPUs than the job asks for.
 */
function isWithinQuota(view: StateView, job: JobRecord, own: PlaceGang | undefined): boolean {
  const quotas = [...view.quotas.values()].filter(({ pool }) => pool === job.spec.pool);
  return quotas.every((quota) => !countsFor(quota, job) || isWithin(view, quota, job, own));
}

function countsFor({ user, pool }: Quota, { spec, submittedBy }: JobRecord): boolean {
  return spec.pool === pool && (user ?? submittedBy) === submittedBy;
}

function isWithin(view: StateView, quota: Quota, { spec }: JobRecord, own: PlaceGang | undefined): boolean {
  const others = [...view.activeJobs()].filter((job) => countsFor(quota, job));
  const gpusOf = (
    { shape }: Pick<JobSpec, "shape">,
    parts: readonly { readonly gpus: readonly string[] }[],
  ): number => parts.reduce((sum, { gpus }) => sum + gpus.length * thousandthsEach(shape), 0) / WHOLE_GPU;
  const held = others.reduce((sum, job) => sum + gpusOf(job.spec, activeAttempt(job)?.parts ?? []), 0);
  const { shape, nodeCount } = spec;
  const most = nodeCount * (shape.kind === "share" ? (shape.gpus * thousandthsEach(shape)) / WHOLE_GPU : 2);
  const asked = own !== undefined && own.alternative === spec.alternative ? gpusOf(spec, own.parts) : most;
  return held + asked <= (quota.gpus ?? Infinity) && others.length < (quota.jobs ?? Infinity);
}

/** Whether enough nodes have capacity, and are as near to each other as the job wants. */
function hasCapacity(view: StateView, job: JobRecord): boolean {
  const { nodeCount, sameLabel } = job.spec;
  const fitting = [...view.nodes.values()].filter((node) => couldTake(view, node, job));
  const together = Map.groupBy(fitting, ({ facts }) =>
    facts?.labels?.find((label) => label.startsWith(`${sameLabel}=`)),
  );
  return together.values().some(({ length }) => length >= nodeCount);
}

/** Whether the node has capacity for one part of the job, computed from the records alone. */
function couldTake(
  view: StateView,
  node: NodeRecord,
  { spec, submittedBy, diskShortages = [] }: JobRecord,
): boolean {
  const { pool, shape, gpu, nodeLabels = [], workspace } = spec;
  const { reservation, awaitsSetup, suspicions = [] } = node;
  const isNamed = [submittedBy, `workspace:${workspace}`].some((name) => reservation?.forWhom.includes(name));
  if (reservation?.hasBegun === true && !isNamed) return false;
  if (node.state.kind !== "ready" || node.drain !== null || node.facts?.pool !== pool) return false;
  if (node.state.silence !== null || spec.spot === "only") return false;
  if (awaitsSetup === true || suspicions.length === 3) return false;
  const attempts = [...view.jobs.values()].flatMap(
    (job) => activeAttempt(job)?.parts.map((part) => ({ job, part })) ?? [],
  );
  const here = attempts.filter(({ part }) => part.node === node.id && part.releasedAt === undefined);
  if (here.some(({ job }) => job.spec.shape.kind === "wholeNode")) return false;
  if (here.some(({ job }) => job.state.kind === "starting" && listTightNodes(job).includes(node.id)))
    return false;
  const shortage = diskShortages.find((one) => one.node === node.id);
  if (shortage !== undefined && (shortage.isCrowded !== true || here.length > 0)) return false;
  const { inventory, labels = [] } = node.facts;
  if (gpu?.kind === "name" && !inventory.gpus.every(({ name }) => name.includes(gpu.name))) return false;
  if (!nodeLabels.every((label) => labels.includes(label))) return false;
  const heldOf = (uuid: string): number =>
    here
      .filter(({ part }) => part.gpus.includes(uuid))
      .reduce((sum, { job }) => sum + (fractionOf(job.spec) ?? WHOLE_GPU), 0);
  const healthy = inventory.gpus.filter((gpu) => gpu.healthy);
  const whole = healthy.filter((gpu) => gpu.mig === undefined);
  const free = whole.filter((gpu) => heldOf(gpu.uuid) === 0);
  const slots = inventory.slots - here.reduce((sum, { part }) => sum + part.slots, 0);
  const memory = here.reduce(
    (left, { job }) => left - memoryRequestedBy(job.spec.shape),
    inventory.memoryMiB - 1_024,
  );
  if (memory < memoryRequestedBy(shape)) return false;
  const part = gpuPartOf(shape);
  if (part !== null && shape.kind === "share") {
    const devices = healthy.flatMap(({ uuid, mig = [] }) => (heldOf(uuid) === 0 ? mig : []));
    const places =
      part.kind === "mig"
        ? devices.filter(({ uuid, profile }) => profile === part.profile && heldOf(uuid) === 0)
        : whole.filter(({ uuid }) => heldOf(uuid) + part.thousandths <= WHOLE_GPU);
    return places.length > 0 && slots >= shape.slots;
  }
  const isComplete =
    node.missingGpus === undefined && inventory.gpus.every((one) => one.healthy && one.withheld === null);
  return shape.kind === "wholeNode"
    ? here.length === 0 && isComplete && free.length >= shape.gpusAtLeast
    : free.length >= shape.gpus && slots >= shape.slots;
}

/** How many thousandths of a GPU the job asks for; null if it asks for no fraction. */
function fractionOf({ shape }: Pick<JobSpec, "shape">): number | null {
  const part = gpuPartOf(shape);
  return part?.kind === "fraction" ? part.thousandths : null;
}

/** How many nodes would take a part of the queued job now, according to its explanation. */
function available(cluster: TestCluster, id: number): number {
  const reason = explainWait(cluster.state, cluster.job(id).id, cluster.now);
  if (reason?.kind !== "resources") throw new Error(`job ${id} does not wait for resources`);
  expect(reason.needed.nodes).toBe(cluster.job(id).spec.nodeCount);
  return reason.available;
}
