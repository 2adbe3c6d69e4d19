import { preferredWay } from "../../model/job/alternatives.ts";
import { holderKey, holdersOf } from "../../model/queueing/account.ts";
import { gpuPartOf, thousandthsEach, WHOLE_GPU } from "../../model/job/gpu-part.ts";
import type { NodeId } from "../../model/ids.ts";
import { isOffered } from "../../model/node/inventory.ts";
import { memoryForJobs } from "../../model/node/node.ts";
import { NO_USAGE, type Usage } from "../../model/queueing/quota.ts";
import { contains, indexesOf } from "../../model/index-set.ts";
import { memberId, type JobArray } from "../../model/job/job-array.ts";
import {
  activeAttempt,
  isTerminal,
  isWholeJob,
  priorityPoints,
  type Attempt,
  type JobRecord,
  type JobState,
  type Part,
  type JobSummary,
} from "../../model/job/job.ts";
import { rankCount } from "../../model/job/ranks.ts";
import { runsUntil } from "../../model/job/time-limits.ts";
import { withPoolReadiness } from "../apply/pool.ts";
import { brokenInCloud } from "./cloud-invariants.ts";
import { openDependencies } from "../dependencies.ts";
import { demandOn, memoryRequestedBy, type Allocation } from "../capacity.ts";
import type { JobClass } from "../indexes/job-index.ts";
import { HISTORY_LENGTH_MAX, isGone } from "../finish.ts";
import { INTERRUPTIONS_MAX } from "../interruption.ts";
import { kindOf, suits } from "../nodes/node-kind.ts";
import { isNeverFenced } from "../nodes/node-loss.ts";
import { REFUSALS_MAX } from "../outcome.ts";
import { preemptionCostOf } from "../planning/preemption-cost.ts";
import type { StateView } from "../state-view.ts";
import { freeCapacityOf } from "../planning/free-capacity.ts";
import { isWorthWaiting } from "../pause.ts";
import { isReady, listServers } from "../../model/job/server.ts";
import { countsAsJob, isSidecar, listComponents, mainId } from "../../model/job/components.ts";
import { listLiveRecords, listRecords } from "../components.ts";
import { canonicalJson } from "../digest.ts";
import { awaitsDownload } from "../../model/data/hub.ts";

/**
 * Throws with the name of the broken invariant unless all invariants of the state hold. The simulation uses the names
 * J2 to J7 too. Takes time in proportion to the size of the state, so it is for tests and simulation.
 */
export function checkInvariants(view: StateView): void {
  checkRequests(view);
  for (const array of view.arrays()) checkArray(view, array);
  checkNodes(view);
  for (const job of view.jobs.values().filter(isWholeJob)) {
    checkDependencies(view, job);
    checkAttempts(view, job);
    checkGang(view, job);
    if (job.spec.sidecars) checkComponents(view, job);
  }
  checkAllocations(view);
  checkIndexes(view);
  ensure(brokenInCloud(view) === null, "the machines are in order", brokenInCloud(view) ?? "");
}

function checkRequests(view: StateView): void {
  const requests = new Set([...view.jobs.values()].map((job) => job.requestId));
  ensure(requests.size === view.jobs.size, "J2 a request makes at most one job", `${view.jobs.size} jobs`);
  for (const { id, requestId } of view.arrays())
    ensure(view.madeByRequest(requestId) === id, "the request index equals the arrays", `array ${id}`);
  for (const [id, job] of view.jobs) {
    ensure(job.id === id, "a job is found under its own id", `job ${id}`);
    const isMade = job.spec.member === undefined ? view.madeByRequest(job.requestId) === id : true;
    ensure(isMade, "the request index equals the jobs", `job ${id}`);
  }
}

/** Every task of the array exists exactly once, and the stored counts are correct. */
function checkArray(view: StateView, array: JobArray): void {
  const where = `array ${array.id}`;
  const counts = new Map<JobState["kind"], number>();
  let begun = 0;
  for (const index of indexesOf(array.indexes)) {
    const id = memberId(array.id, index);
    const member = view.job(id);
    const isMember = member?.spec.member?.array === array.id && member.spec.member.index === index;
    if (!isMember) throw broken("J15 every array task is there", `${where}, index ${index}`);
    const sets = [array.together, ...(array.skipped ?? []).map(({ indexes }) => indexes)];
    const places = sets.filter((set) => contains(set, index)).length + Number(view.jobs.has(id));
    ensure(places === 1, "J15 an array task is stored once", where);
    counts.set(member.state.kind, (counts.get(member.state.kind) ?? 0) + 1);
    if (view.jobs.has(id) && !isTerminal(member.state)) begun++;
  }
  const known = view.memberCounts(array);
  const isSame =
    known.size === counts.size && [...counts].every(([kind, count]) => known.get(kind) === count);
  ensure(isSame, "J15 the counts of an array equal its tasks", where);
  ensure(begun <= (array.atOnce ?? Infinity), "J15 an array stays within its concurrency limit", where);
}

function checkNodes(view: StateView): void {
  const numbers = new Set<number>();
  for (const [id, node] of view.nodes) {
    const where = `node ${id}`;
    ensure(node.id === id, "a node is found under its own name", where);
    ensure(!numbers.has(node.number), "a node number is given once", where);
    numbers.add(node.number);
    ensure(view.nodeByNumber(node.number) === node, "the number index equals the nodes", where);
    ensure(node.session <= view.version, "a session was opened by an applied command", where);
    ensure(
      (node.state.kind === "joining") === (node.facts === null),
      "only a joining node has no facts",
      where,
    );
    ensure(view.admissions.has(id), "every node was admitted", where);
    const { awaitsSetup } = withPoolReadiness(view.mesh?.pools, node);
    ensure(node.awaitsSetup === awaitsSetup, "a node awaits its pool's set-up task until it was run", where);
  }
}

/** A job waits for others exactly as long as one of its dependencies is undecided. */
function checkDependencies(view: StateView, { id, spec, state, attempts, reopened }: JobRecord): void {
  const all = state.kind === "queued" ? (state.waitsFor ?? []) : [];
  for (const { job } of state.kind === "queued" ? listServers(spec) : [])
    ensure(
      isReady(view.job(job)) !== all.some((one) => one.rule === "ready" && one.job === job) &&
        view.liveJob(job) !== undefined,
      "J16 a queued job waits for its servers while they live and are not ready",
      `job ${id}`,
    );
  const waits = all.filter(({ singleton, rule }) => !singleton && rule !== "ready");
  // A resubmitted sweep or a requeued job is open again, and the jobs that it has released stay released.
  const mayBeReopened = (job: JobRecord["id"]): boolean =>
    view.sweeps.has(job) ||
    view.jobs.values().some((one) => one.reopened && (one.id === job || one.spec.member?.array === job));
  const open = openDependencies(view, spec).filter(
    ({ job, rule }) => rule !== "ready" && (!mayBeReopened(job) || waits.some((other) => other.job === job)),
  );
  const hasBegun = reopened ? "attempt" in state : attempts > 0;
  const isOver = hasBegun || isTerminal(state);
  ensure(isOver || open.length === waits.length, "J16 a job waits for those before it", `job ${id}`);
  ensure(!hasBegun || open.length === 0, "J16 a job begins after those before it", `job ${id}`);
}

function checkAttempts(view: StateView, job: JobRecord): void {
  const where = `job ${job.id}`;
  const attempt = activeAttempt(job);
  const numbers = job.history.map((past) => past.number);
  if (attempt !== null) numbers.push(attempt.number);
  ensure(
    numbers.every((number, i) => number > (numbers[i - 1] ?? 0)),
    "J3 attempt numbers strictly rise",
    where,
  );
  ensure((numbers.at(-1) ?? 0) === job.attempts, "J3 the newest attempt is the one counted", where);
  ensure(job.history.length <= HISTORY_LENGTH_MAX, "the history is bounded", where);
  ensure(job.failures <= job.spec.maxRetries, "charged retries stay within the job's rule", where);
  ensure(job.refusals <= REFUSALS_MAX, "refused preparations stay within their limit", where);
  ensure(job.interruptions <= INTERRUPTIONS_MAX, "interruptions in a row stay within their limit", where);
  if (attempt === null) return;
  ensure(attempt.fence.index <= view.version, "a fence is the index of an applied command", where);
  checkParts(view, job, attempt);
}

/** The progress of the parts fits the state of the job. */
function checkParts(view: StateView, job: JobRecord, { parts, absences }: Attempt): void {
  const isPaused = ({ waitMs }: Part): boolean => waitMs !== undefined;
  const neverFenced = "attempt" in job.state && isNeverFenced(job.state);
  const where = `job ${job.id}`;
  const kinds = new Set(parts.map((part) => part.progress.kind));
  const only = (...allowed: string[]): boolean => [...kinds].every((kind) => allowed.includes(kind));
  switch (job.state.kind) {
    case "starting":
      ensure(only("assigned", "prepared"), "J6 no rank starts before the whole gang does", where);
      break;
    case "running":
      ensure(only("started", "exited", "stopped"), "J6 all ranks of a running gang have started", where);
      break;
    case "terminating":
      ensure(
        listRecords(view, job).some((one) => !activeAttempt(one)?.parts.every(isGone)),
        "an attempt ends as soon as all of it is gone",
        where,
      );
      break;
    case "queued":
    case "succeeded":
    case "failed":
    case "cancelled":
      throw broken("J3 only an active job has an attempt", where);
  }
  for (const part of parts.filter((candidate) => !isGone(candidate))) {
    const node = view.nodes.get(part.node);
    const there =
      node?.session === part.session && (node.state.kind === "ready" || neverFenced || isPaused(part));
    ensure(there, "J4 a part that may run is on its node's current session", `${where} on ${part.node}`);
  }
  for (const { node } of parts.filter(isPaused)) {
    const isAwaited = "attempt" in job.state && isWorthWaiting(job, job.state) && !neverFenced;
    ensure(isAwaited, "only a healthy, fenced attempt is paused", where);
    ensure(
      view.nodes.get(node)?.state.kind === "lost",
      "a paused part is on a lost node",
      `${where} on ${node}`,
    );
  }
  ensure(
    parts.some(isPaused) === (absences?.pausedAt !== undefined),
    "a pause lasts as long as a part is paused",
    where,
  );
}

/** The components of a job share their attempt and its end. No other starts before all servers are ready. */
function checkComponents(view: StateView, main: JobRecord): void {
  const records = listRecords(view, main);
  const where = `job ${main.id}`;
  ensure(records.length === listComponents(main.spec).length, "J18 each component has a record", where);
  const describe = ({ state, attempts, failures }: JobSummary): string => {
    const phase = state.kind === "running" ? "starting" : state.kind;
    return canonicalJson([phase, attempts, failures, "outcome" in state && [state.outcome, state.since]]);
  };
  ensure(new Set(records.map(describe)).size === 1, "J18 components run and end together", where);
  const running = records.filter(({ state }) => state.kind === "running");
  const servers = listLiveRecords(view, main).filter(({ spec }) => spec.ready !== undefined);
  const startsInOrder =
    running.length === 0 ||
    running.length ===
      (servers.every(isReady) && main.state.kind === "running" ? records.length : servers.length);
  ensure(startsInOrder, "J18 servers start first, and the others once they are ready", where);
}

function checkGang(view: StateView, job: JobRecord): void {
  const attempt = activeAttempt(job);
  if (attempt === null) return;
  const { shape, nodeCount } = job.spec;
  const where = `job ${job.id}`;
  ensure(attempt.parts.length === nodeCount, "J6 a gang is whole", where);
  const isAlone = nodeCount === 1 && rankCount(job.spec) === 1;
  ensure(gpuPartOf(shape) === null || isAlone, "J6 no gang has a part of a GPU", where);
  ensure(
    new Set(attempt.parts.map((part) => part.node)).size === nodeCount,
    "J6 a gang's nodes differ",
    where,
  );
  const justPlaced = attempt.fence.index === view.version;
  for (const part of attempt.parts) {
    const wanted =
      shape.kind === "share"
        ? part.gpus.length === shape.gpus && part.slots === shape.slots
        : part.gpus.length >= shape.gpusAtLeast;
    ensure(wanted, "J6 each node gives what the job asked", `${where} on ${part.node}`);
    // The inventory may shrink while an attempt runs, so the limits are checked only when it is placed.
    if (justPlaced) checkFit(view, job, part.node, part.gpus);
  }
}

function checkFit(view: StateView, job: JobRecord, id: NodeId, gpus: readonly string[]): void {
  const node = view.nodes.get(id);
  if (!node?.facts) throw broken("J6 a gang is placed on known nodes", `node ${id}`);
  const { inventory } = node.facts;
  ensure(suits(kindOf(node.facts), job.spec), "J6 a gang is placed on nodes of its kind", `node ${id}`);
  const part = gpuPartOf(job.spec.shape);
  const offered = inventory.gpus.filter(isOffered).flatMap(({ uuid, mig = [] }) => {
    if (part?.kind !== "mig") return mig.length === 0 ? [uuid] : [];
    return mig.filter(({ profile }) => profile === part.profile).map((device) => device.uuid);
  });
  const areOffered = gpus.every((uuid) => offered.includes(uuid));
  ensure(areOffered, "J6 the GPUs placed are there and offered", `node ${id}`);
  const slots = view.allocationsOf(id).reduce((sum, allocation) => sum + allocation.slots, 0);
  ensure(slots <= inventory.slots, "J6 the slots given are within the node's", `node ${id}`);
  const memory = view.allocationsOf(id).reduce((sum, { memoryMiB }) => sum + memoryMiB, 0);
  ensure(memory <= memoryForJobs(node), "J6 the memory given is within the node's", `node ${id}`);
  const { shape } = job.spec;
  const isGivenWhole = shape.kind !== "wholeNode" || gpus.length === demandOn(shape, node).gpus;
  ensure(isGivenWhole, "J6 a whole node is given whole", `node ${id}`);
}

function checkAllocations(view: StateView): void {
  for (const id of view.nodes.keys()) {
    const allocations = view.allocationsOf(id);
    const held = new Map<string, number>();
    for (const { gpus, part } of allocations) {
      const thousandths = part?.kind === "fraction" ? part.thousandths : WHOLE_GPU;
      for (const uuid of gpus) held.set(uuid, (held.get(uuid) ?? 0) + thousandths);
    }
    const most = Math.max(0, ...held.values());
    ensure(most <= WHOLE_GPU, "J5 no more of a GPU is held than there is", `node ${id}`);
    const whole = allocations.some((allocation) => allocation.wholeNode);
    const holders = allocations.filter(({ isReleased }) => isReleased !== true);
    ensure(!whole || holders.length === 1, "J5 a whole node is shared with nothing", `node ${id}`);
  }
}

/** Every index equals what the records give. */
function checkIndexes(view: StateView): void {
  const jobs = [...view.jobs.values()].filter(isWholeJob);
  const active = jobs.filter((job) => activeAttempt(job) !== null);
  const indexes: readonly (readonly [string, Iterable<JobRecord>, (job: JobRecord) => boolean])[] = [
    ["in back-off", view.jobsInBackoff(), ({ state }) => state.kind === "queued" && state.notBefore !== null],
    ["active", view.activeJobs(), (job) => activeAttempt(job) !== null],
    ["prepared", view.preparedJobs(), isPrepared],
    ["ending", view.endingJobs(), ({ state }) => state.kind === "terminating"],
    [
      "preemption-cost",
      [...view.preemptionCosts.values()].map(({ job }) => job),
      (job) => preemptionCostOf(job) !== null,
    ],
    ["limited", view.limitedJobs(), (job) => runsUntil(job) !== null],
  ];
  for (const [name, index, belongs] of indexes) {
    ensure(
      same(index, jobs.filter(belongs)),
      `the index of ${name} jobs equals the jobs`,
      `${jobs.length} jobs`,
    );
  }
  checkQueue(view, jobs);
  const mayBegin = [
    ...jobs.filter(({ state }) => state.kind === "queued"),
    ...[...view.arrays()].filter(({ cancelled, together }) => cancelled === null && together.length > 0),
  ];
  const deferred = mayBegin.filter(({ spec }) => spec.begin !== undefined);
  ensure(
    same(view.waitingToBegin(), deferred),
    "the index of begin times equals the jobs and arrays",
    `${deferred.length} of them`,
  );
  const isWhole = same(
    view.waitingWithDeadline(),
    mayBegin.filter(({ spec }) => spec.deadline !== undefined),
  );
  ensure(isWhole, "the index of deadlines equals the jobs and arrays", `${mayBegin.length} of them`);
  const nodes = [...view.nodes.values()];
  const nodeIndexes = [
    ["drained", view.drainedNodes(), nodes.filter(({ drain }) => drain !== null)],
    ["reserved", view.reservedNodes(), nodes.filter(({ reservation }) => reservation !== undefined)],
  ] as const;
  for (const [name, index, found] of nodeIndexes)
    ensure(same(index, found), `the index of ${name} nodes equals the nodes`, `${found.length} nodes`);

  const expected = new Map<NodeId, Allocation[]>();
  for (const job of active.toSorted((a, b) => a.id - b.id)) {
    const attempt = activeAttempt(job);
    for (const part of attempt?.parts ?? []) {
      const wholeNode = job.spec.shape.kind === "wholeNode";
      const { gpus, slots } = part;
      const port = attempt !== null && part === attempt.parts[0] ? attempt.launch.rendezvousPort : null;
      const allocation = {
        job: job.id,
        attempt: attempt?.number ?? 0,
        points: priorityPoints(job.spec.priority),
        gpus,
        part: gpuPartOf(job.spec.shape),
        slots,
        memoryMiB: memoryRequestedBy(job.spec.shape),
        wholeNode,
        rendezvousPort: port,
        ...(isSidecar(job) && part.releasedAt === undefined && { main: mainId(job) }),
      };
      const nothing = {
        gpus: [],
        part: null,
        slots: 0,
        memoryMiB: 0,
        wholeNode: false,
        rendezvousPort: null,
      };
      const isReleased = part.releasedAt !== undefined;
      ensure(
        !isReleased || job.state.kind === "terminating",
        "J5 only an ending job releases",
        `job ${job.id}`,
      );
      const held = isReleased ? { ...allocation, ...nothing, isReleased } : allocation;
      expected.set(part.node, [...(expected.get(part.node) ?? []), held]);
    }
  }
  for (const id of new Set([...view.nodes.keys(), ...expected.keys()])) {
    const isSame = JSON.stringify(view.allocationsOf(id)) === JSON.stringify(expected.get(id) ?? []);
    ensure(isSame, "the index of allocations equals the attempts", `node ${id}`);
  }
  checkFreeCapacities(view);
  checkQuotas(view, active);
}

/** What each workspace and user holds is the sum of what their jobs hold, and each is within its quota. */
function checkQuotas(view: StateView, active: readonly JobRecord[]): void {
  const sums = new Map<string, Usage>();
  for (const job of active) {
    const { placedAt, parts = [] } = activeAttempt(job) ?? { placedAt: 0 };
    const since = Math.floor(placedAt / 1_000);
    for (const key of holdersOf(job).map(holderKey)) {
      let { jobs, gpuThousandths, slots, gpusSince, slotsSince } = sums.get(key) ?? NO_USAGE;
      if (countsAsJob(job.spec)) jobs++;
      for (const part of parts) {
        const thousandths = part.gpus.length * thousandthsEach(job.spec.shape);
        gpuThousandths += thousandths;
        gpusSince += Math.floor((thousandths * since) / WHOLE_GPU);
        slots += part.slots;
        slotsSince += part.slots * since;
      }
      sums.set(key, { jobs, gpuThousandths, slots, gpusSince, slotsSince });
    }
  }
  for (const key of new Set([...sums.keys(), ...view.quotas.keys()])) {
    const [sum, usage, quota] = [sums.get(key) ?? NO_USAGE, view.usageOf(key), view.quotas.get(key)];
    const isSame = Object.entries(sum).every(([what, amount]) => usage[what as keyof Usage] === amount);
    ensure(isSame, "J14 usage equals the sum of the jobs", key);
    const within =
      sum.gpuThousandths <= (quota?.gpus ?? Infinity) * WHOLE_GPU && sum.jobs <= (quota?.jobs ?? Infinity);
    ensure(within, "J14 a workspace or user stays within its quota", key);
  }
}

function checkQueue(view: StateView, jobs: readonly JobRecord[]): void {
  for (const jobClass of view.jobClasses()) checkJobClass(jobClass);
  const queued = [...view.queuedJobs()];
  for (const { id, spec, state } of queued) {
    const hasReservation = state.kind === "queued" && state.room !== undefined;
    ensure(
      hasReservation || (spec.alternative ?? 0) === preferredWay(spec),
      "a job without a reservation uses its preferred alternative",
      `job ${id}`,
    );
  }
  const withOwnRecord = queued.filter(({ id }) => view.jobs.has(id));
  ensure(
    same(
      withOwnRecord,
      jobs.filter(
        ({ state, held, spec }) =>
          state.kind === "queued" &&
          !(state.waitsFor ?? held ?? spec.begin ?? spec.component?.main) &&
          !awaitsDownload(spec),
      ),
    ),
    "the queue has every queued job",
    `${jobs.length} jobs`,
  );
  const places = [...view.arrays()].map((array) => {
    const ready = indexesOf(array.together).filter((index) => {
      const { state, held } = view.liveJob(memberId(array.id, index)) ?? {};
      return (
        state?.kind === "queued" &&
        !(state.waitsFor ?? held ?? array.spec.begin) &&
        !awaitsDownload(array.spec)
      );
    });
    return Math.min([...ready].length, view.placesLeft(array));
  });
  const expected = places.reduce((sum, count) => sum + count, 0);
  ensure(
    queued.length - withOwnRecord.length === expected,
    "the queue has the array tasks that may start",
    `${expected}`,
  );
}

/** The first job of a class stands for all of them, so all must ask for the same. */
function checkJobClass(jobClass: JobClass): void {
  const requests = [...jobClass.jobs()].map(({ spec }) => {
    const places = [spec, ...(spec.alternatives ?? [])].map(
      ({ pool, nodeCount, shape, gpu, spot, nodeLabels, sameLabel }) => {
        return [pool, nodeCount, shape, gpu, spot, nodeLabels, sameLabel];
      },
    );
    return JSON.stringify([spec.priority, places]);
  });
  ensure(new Set(requests).size === 1, "the jobs of a class have equal requests", jobClass.request);
}

function checkFreeCapacities(view: StateView): void {
  const nodes = [...view.freeCapacities().nodes()];
  const records = nodes.map(({ record }) => record);
  ensure(
    same(records, [...view.nodes.values()]),
    "the index of free capacity has every node",
    `${nodes.length} nodes`,
  );
  for (const { record, holders, group } of nodes) {
    const now = freeCapacityOf(record, view.allocationsOf(record.id));
    ensure(
      group === now.group && holders.length === now.holders.length,
      "a node is listed with its free capacity",
      `node ${record.id}`,
    );
  }
  const grouped = [...view.freeCapacities().groups()].flatMap((group) => [...group.nodes()]);
  ensure(same(grouped, nodes), "every node is in one group", `${nodes.length} nodes`);
}

function isPrepared({ state }: JobRecord): boolean {
  return (
    state.kind === "starting" && state.attempt.parts.every(({ progress }) => progress.kind === "prepared")
  );
}

function same<T>(index: Iterable<T>, expected: readonly T[]): boolean {
  const found = [...index];
  return found.length === expected.length && new Set([...found, ...expected]).size === expected.length;
}

export function ensure(holds: boolean, invariant: string, where: string): void {
  if (!holds) throw broken(invariant, where);
}

export function broken(invariant: string, where: string): Error {
  return new Error(`broken invariant: ${invariant} (${where})`);
}
