import { hasEnded, type Job, type Mesh, type Node } from "../../../client/client.ts";

const DONE_FILE = '"$GPUMESH_JOB_TEMP/done"';
const RELEASE_MS_MAX = 10_000;

/** The job of a pool test only holds its nodes, like `salloc`. The steps run in it as `job exec` does. */
export const ALLOCATION = {
  name: "pool-test",
  wholeNodes: true,
  onNodeLost: "fail",
  hangAfter: "never",
  launch: { everyNode: { commandLine: `until [ -e ${DONE_FILE} ]; do sleep 0.5; done` } },
};

/**
 * Why the test cannot have the whole node now; null if it can.
 *
 * @param caller the names by which a reservation may mean the caller
 * @param endMs when the test ends at the latest
 */
export function whyUnavailable(node: Node, caller: readonly string[], endMs: number): string | null {
  const { state, reason, jobs, reservation, gpus } = node;
  if (state === "busy") return `busy with ${jobs.length === 1 ? `job ${jobs[0]}` : `${jobs.length} jobs`}`;
  if (state !== "idle") return state === "draining" ? reason : state;
  if (
    reservation !== null &&
    reservation.fromMs < endMs &&
    !reservation.forWhom.some((one) => caller.includes(one))
  )
    return `reserved for ${reservation.forWhom.join(", ")}`;
  const gpu = gpus.find(({ healthy, withheld }) => !healthy || withheld !== "");
  return gpu === undefined ? null : `GPU ${gpu.index}: ${gpu.reasons.join(", ")}`;
}

/** Whether the mesh knows of a fault of the node. A drained node is out of service on purpose. */
export function isFaulty({ state, reason, drain }: Node): boolean {
  return drain === null && reason !== "" && state !== "joining" && state !== "preparing";
}

/** The job once it runs or has ended, or, unless it `mayWait`, once it turns out to lack nodes. */
export async function untilStarted(
  updates: AsyncIterable<Job>,
  mayWait: boolean,
  progress: (message: string) => void,
): Promise<Job> {
  let shown = "";
  for await (const job of updates) {
    const lacksNodes = job.wait !== null && job.wait.nodesAvailable < job.wait.nodesNeeded;
    const parts = job.attempts.at(-1)?.parts ?? [];
    const runs = job.state === "running" && parts.every((part) => part.progress === "started");
    if (runs || hasEnded(job) || (lacksNodes && !mayWait)) return job;
    const why =
      job.state === "queued" ? job.reason : (parts.find(({ activity }) => activity !== "")?.activity ?? "");
    if (why !== "" && why !== shown) progress(`Job ${job.id} waits: ${why}`);
    shown = why;
  }
  throw new Error("the status stream closed before the test job ended");
}

/** A signal that is aborted, with the reason, when the job no longer runs. */
export function whileRunning(updates: AsyncIterable<Job>): AbortSignal {
  const controller = new AbortController();
  const watch = async (): Promise<void> => {
    for await (const { id, state, reason } of updates)
      if (state !== "running") throw new Error(`job ${id} was stopped: ${reason || state}`);
  };
  watch().catch((error: unknown) => controller.abort(error));
  return controller.signal;
}

/** Lets the job succeed. If a node does not react, the job is left for `cancel`. */
export async function release(mesh: Mesh, jobId: number, nodes: readonly string[]): Promise<void> {
  for (const node of nodes)
    mesh.exec(jobId, { node, commandLine: `: >${DONE_FILE}`, onOutput: () => Promise.resolve() });
  await waitBriefly(mesh, jobId);
}

export async function cancel(mesh: Mesh, jobId: number): Promise<void> {
  try {
    await mesh.cancel(jobId, { now: true });
  } catch (error) {
    if (!hasEnded(await mesh.job(jobId))) throw error;
  }
  await waitBriefly(mesh, jobId);
}

/** The user's next command should find the nodes free, but a broken node must not hold up the report. */
async function waitBriefly(mesh: Mesh, jobId: number): Promise<void> {
  await mesh.wait(jobId, { signal: AbortSignal.timeout(RELEASE_MS_MAX) }).catch(() => undefined);
}
