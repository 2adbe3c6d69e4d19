import { cycle, type CycleOptions } from "./cycle.ts";
import type { Command, SetPool } from "../model/command.ts";
import { DEFAULT_POOL, type JobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";
import { bringUp, drawCommands, type History } from "../state/testing/history.fixture.ts";

export function secrets(): CycleOptions {
  let made = 0;
  return { token: () => `secret-${made++}` };
}

/** The commands that the cycle gives now. */
export function plan(cluster: TestCluster): readonly Command[] {
  return cycle(cluster.state, cluster.now, secrets());
}

/** Carries out a history in which the cycle, not chance, places and starts jobs. */
export function after({ steps }: History): TestCluster {
  const cluster = bringUp();
  for (const drawn of drawCommands(cluster, steps)) {
    if (drawn.kind === "placeGang") for (const command of plan(cluster)) cluster.must(command);
    else if (drawn.kind !== "startGang") cluster.apply(drawn);
  }
  return cluster;
}

/** Nodes with 8 GPUs and 16 slots each. */
export function clusterOf(...names: string[]): TestCluster {
  const cluster = new TestCluster();
  for (const name of names) cluster.register(name);
  return cluster;
}

/** Lets no job of the default pool pass another because of its size. */
export function orderByArrival(cluster: TestCluster): void {
  const rules = cluster.state.mesh?.pools?.[DEFAULT_POOL]?.rules;
  setDefaultPool(cluster, { order: "arrival", ...(rules && { rules }) });
}

export function preemptOnlyByPriority(cluster: TestCluster): void {
  setDefaultPool(cluster, { preemption: "priority" });
}

function setDefaultPool(cluster: TestCluster, choice: Pick<SetPool, "order" | "preemption" | "rules">): void {
  const settings = { pool: DEFAULT_POOL, setupTask: null, healthChecks: [], ...choice };
  cluster.must({ kind: "setPool", at: cluster.now, requestId: `pool-${cluster.log.length}`, ...settings });
}

export function gpus(count: number, more: Partial<JobSpec> = {}): Partial<JobSpec> {
  return { shape: { kind: "share", gpus: count, slots: 1 }, ...more };
}

/** Starts the job on these nodes, and moves the clock on by `ms`. */
export function runFor(cluster: TestCluster, ms: number, spec: Partial<JobSpec>, ...nodes: string[]): JobId {
  const job = cluster.submit(spec);
  cluster.run(job, ...nodes);
  cluster.skip(ms);
  return job;
}

/** Carries out one cycle, and returns a short text for each command. */
export function step(cluster: TestCluster): readonly string[] {
  const commands = plan(cluster);
  for (const command of commands) cluster.must(command);
  return commands.map(brief);
}

function brief(command: Command): string {
  if (command.kind === "makeRoom") {
    const victims = command.victims.map(({ job, rule }) => (rule ? `${job} (${rule})` : job)).join(", ");
    return `job ${command.job} takes the place of ${victims || "nobody"} on ${command.room.map(({ node }) => node).join(", ")}`;
  }
  return `${command.kind} ${"job" in command ? command.job : ""}`;
}
