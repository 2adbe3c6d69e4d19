import { reportStorage, type StorageReport } from "../../../scheduler/explain/storage.ts";
import { isOffered } from "../../../model/node/inventory.ts";
import { activeAttempt, isTerminal, type JobSummary } from "../../../model/job/job.ts";
import { RULE_NAMES } from "../../../model/job/preemption.ts";
import type { NodeRecord } from "../../../model/node/node.ts";
import type { StateView } from "../../../state/state-view.ts";
import type { ApiContext } from "../../api/api-context.ts";
import { gpusOf, idleJobs } from "../../api/jobs/idle-jobs.ts";
import { conditionOf } from "../../../model/node/node-condition.ts";
import { Visibility } from "../../../state/visibility.ts";
import { devicesOf, type Consensus } from "../../api/nodes/present-mesh.ts";
import { Sums } from "./sums.ts";
import type { Metric, Series } from "./text-format.ts";
import { isSidecar, mainId } from "../../../model/job/components.ts";
import { publicName } from "../../../model/job/default-name.ts";

type Sources = Pick<ApiContext, "now" | "activityOf" | "version">;
type JobFilter = (job: Pick<JobSummary, "spec">) => boolean;

/** Waits are averaged over the jobs that got their first nodes in this time. */
const RECENT_MS = 3_600_000;

/** The metrics of docs/reference/metrics.md. They follow from the replicated state, so a change of leader breaks no curve. */
export function meshMetrics(
  view: StateView,
  consensus: Consensus,
  sources: Sources,
  visibility = new Visibility(view, null),
): readonly Metric[] {
  const node = visibility.maskNode(consensus.leader);
  const isShown: JobFilter = ({ spec }) => visibility.showsWorkspace(spec.workspace);
  return [
    gauge("build_info", "Always 1. The labels have the leader's name and version.", [
      one({ version: sources.version, node }),
    ]),
    ...nodeMetrics(view, consensus, visibility),
    ...jobMetrics(view, isShown),
    ...preemptionMetrics(view, isShown),
    ...holderMetrics(view, sources, isShown),
    ...queueMetrics(view, sources.now(), isShown),
    ...storageMetrics(reportStorage(view, visibility, sources.now())),
    ...raftMetrics(view, consensus),
  ];
}

function nodeMetrics(view: StateView, { silentMs }: Consensus, visibility: Visibility): readonly Metric[] {
  const nodes = new Sums<"pool" | "state">();
  const gpus = new Sums<"pool" | "state">();
  const ages = new Map<string, number>();
  for (const record of view.nodes.values()) {
    if (!visibility.showsNode(record.id)) continue;
    const pool = record.facts?.pool ?? "";
    const allocations = view.allocationsOf(record.id);
    const { state } = conditionOf(record, allocations.length > 0);
    nodes.add({ pool, state });
    const held = new Set(allocations.flatMap((allocation) => allocation.gpus));
    const takesJobs = state === "idle" || state === "busy";
    for (const gpu of record.facts?.inventory.gpus ?? []) {
      const spare = takesJobs && isOffered(gpu) ? "free" : "unavailable";
      for (const { uuid } of devicesOf(gpu)) gpus.add({ pool, state: held.has(uuid) ? "used" : spare });
    }
    const age = record.state.kind === "ready" ? silentMs(record.id) : null;
    if (age !== null) ages.set(pool, Math.max(ages.get(pool) ?? 0, age));
  }
  return [
    gauge("nodes", "Nodes by their state, as gpumesh node list shows it.", nodes.series()),
    gauge(
      "gpus",
      "GPUs and MIG devices: used, free, or unavailable (they or their node take no jobs).",
      gpus.series(),
    ),
    gauge("lease_age_seconds", "The longest time since a node renewed its lease.", seconds(ages)),
  ];
}

function jobMetrics(view: StateView, isShown: JobFilter): readonly Metric[] {
  const [present, ended] = [new Sums<"pool" | "user" | "state">(), new Sums<"pool" | "user" | "state">()];
  const add = (
    job: Pick<JobSummary, "spec" | "submittedBy">,
    kind: JobSummary["state"]["kind"],
    count = 1,
  ): void =>
    (isTerminal({ kind }) ? ended : present).add(
      { pool: job.spec.pool, user: job.submittedBy, state: kind },
      count,
    );
  const placements = new Sums<"pool">();
  for (const job of view.jobs.values().filter(isShown)) {
    if (isSidecar(job)) continue;
    // The array knows about its members, also those that have no record yet.
    if (job.spec.member === undefined) add(job, job.state.kind);
    if (job.attempts > 0) placements.add({ pool: job.spec.pool }, job.attempts);
  }
  for (const array of Iterator.from(view.arrays()).filter(isShown))
    for (const [kind, count] of view.memberCounts(array)) if (count > 0) add(array, kind, count);
  return [
    gauge("jobs", "Jobs that have not ended.", present.series()),
    counter("jobs_ended_total", "Jobs that have ended.", ended.series()),
    counter("placements_total", "Placements of jobs on nodes. Each attempt counts.", placements.series()),
  ];
}

function preemptionMetrics(view: StateView, isShown: JobFilter): readonly Metric[] {
  const counts = new Sums<"pool" | "rule">();
  const losses = new Sums<"pool" | "rule">();
  const pools = new Set<string>();
  for (const { spec, preemptionSums = [] } of view.jobs.values().filter(isShown)) {
    pools.add(spec.pool);
    for (const { pool, rule, count, lostGpuSeconds } of preemptionSums) {
      counts.add({ pool, rule }, count);
      losses.add({ pool, rule }, lostGpuSeconds);
    }
  }
  // A series that began at 1 would show no increase for its first preemption.
  const rules = Object.keys(RULE_NAMES);
  for (const pool of pools)
    for (const rule of rules) {
      counts.add({ pool, rule }, 0);
      losses.add({ pool, rule }, 0);
    }
  return [
    counter("preemptions_total", `Preempted attempts, by rule: ${rules.join(", ")}.`, counts.series()),
    counter(
      "preemption_lost_gpu_seconds_total",
      "The GPU time of preempted attempts after their last declared save, or all of it if the job then began from scratch.",
      losses.series(),
    ),
  ];
}

function holderMetrics(view: StateView, { activityOf }: Sources, isShown: JobFilter): readonly Metric[] {
  const [held, idle] = [new Sums<"pool" | "user">(), new Sums<"pool" | "user">()];
  const byJob = new Sums<"id" | "name" | "pool" | "user">();
  const active = [...view.activeJobs()].filter(isShown);
  for (const job of active) {
    const [gpus, holder] = [gpusOf(job), holderOf(job)];
    if (gpus === 0) continue;
    held.add(holder, gpus);
    byJob.add({ id: String(mainId(job)), name: publicName(job.spec), ...holder }, gpus);
  }
  for (const { job, gpus } of idleJobs(active, activityOf)) if (gpus > 0) idle.add(holderOf(job), gpus);
  return [
    gauge("user_gpus", "GPUs that the jobs of a user hold. Half a GPU counts as 0.5.", held.series()),
    gauge("user_idle_gpus", "GPUs that the idle jobs of a user hold.", idle.series()),
    gauge("job_gpus", "GPUs that a job holds.", byJob.series()),
  ];
}

function holderOf({ spec, submittedBy }: JobSummary): Record<"pool" | "user", string> {
  return { pool: spec.pool, user: submittedBy };
}

function queueMetrics(view: StateView, now: number, isShown: JobFilter): readonly Metric[] {
  const oldest = new Map<string, number>();
  for (const { spec, state } of Iterator.from(view.queuedJobs()).filter(isShown)) {
    // A job that waits for another job does not wait for nodes.
    if (state.kind !== "queued" || state.waitsFor !== undefined) continue;
    oldest.set(spec.pool, Math.max(oldest.get(spec.pool) ?? 0, now - state.since));
  }
  const waits = new Map<string, { sum: number; count: number }>();
  for (const job of view.jobs.values().filter(isShown)) {
    const { number, placedAt } = activeAttempt(job) ?? job.history.at(-1) ?? { number: 0, placedAt: 0 };
    if (isSidecar(job) || number !== 1 || placedAt < now - RECENT_MS) continue;
    const { sum, count } = waits.get(job.spec.pool) ?? { sum: 0, count: 0 };
    waits.set(job.spec.pool, { sum: sum + Math.max(0, placedAt - job.submittedAt), count: count + 1 });
  }
  const means = [...waits].map(([pool, { sum, count }]) => [pool, sum / count] as const);
  return [
    gauge(
      "queue_oldest_seconds",
      "The longest wait of a queued job. Jobs that wait for other jobs do not count.",
      seconds(oldest),
    ),
    gauge(
      "queue_wait_seconds",
      "The mean time from submission to first placement, of the jobs placed in the past hour.",
      seconds(means),
    ),
  ];
}

function storageMetrics({ kinds, workspaces, nodes, counts }: StorageReport): readonly Metric[] {
  const sizes = Object.entries({ kind: kinds, workspace: workspaces, node: nodes }).map(([label, uses]) =>
    gauge(
      `${label}_artifact_bytes`,
      `The size of all copies of artifacts, by ${label}.`,
      uses.map(({ name, bytes }) => one({ [label]: name }, bytes)),
    ),
  );
  const atRisk = Object.entries(counts).map(([state, count]) => one({ state }, count));
  return [
    ...sizes,
    gauge("artifacts_at_risk", "Artifacts that are pending, degraded, stuck, unavailable or lost.", atRisk),
  ];
}

function raftMetrics(view: StateView, { term, members }: Consensus): readonly Metric[] {
  const voters = new Sums<"state">();
  const names = [...members.values()].filter(({ raftRole }) => raftRole === "voter").map(({ name }) => name);
  const answering = new Set([...view.nodes.values()].filter(answers).map(({ id }): string => id));
  for (const name of names) voters.add({ state: answering.has(name) ? "answering" : "silent" });
  return [
    gauge("raft_term", "The leader's term. It rises with each election.", [one({}, term)]),
    counter("raft_applied_total", "Changes of the mesh's state.", [one({}, view.version)]),
    gauge("raft_voters", "Voters by their state: answering the leader, or silent.", voters.series()),
  ];
}

function answers({ state }: NodeRecord): boolean {
  return state.kind === "ready" && state.silence === null;
}

function one(labels: Series["labels"], value = 1): Series {
  return { labels, value };
}

function seconds(byPool: Iterable<readonly [pool: string, ms: number]>): readonly Series[] {
  return [...byPool].map(([pool, ms]) => one({ pool }, ms / 1_000));
}

function gauge(name: string, help: string, series: readonly Series[]): Metric {
  return { name: `gpumesh_${name}`, type: "gauge", help, series };
}

function counter(name: string, help: string, series: readonly Series[]): Metric {
  return { name: `gpumesh_${name}`, type: "counter", help, series };
}
