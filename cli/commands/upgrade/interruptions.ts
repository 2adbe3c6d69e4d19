import type { Job, Mesh } from "../../client/client.ts";

/** Notes the jobs of a node. The function returned describes those that the node has interrupted since. */
export async function watchInterruptions(
  mesh: Mesh,
  node: string,
): Promise<() => Promise<readonly string[]>> {
  const ids = (await mesh.nodes()).find(({ name }) => name === node)?.jobs ?? [];
  const read = (): Promise<readonly (Job | null)[]> =>
    Promise.all(ids.map((id) => mesh.job(id).catch(() => null)));
  const before = await read();
  return async () =>
    (await read()).flatMap((job, nth) => {
      const attempt = job?.attempts.find(({ number }) => number === before[nth]?.attempts.at(-1)?.number);
      const reason = attempt?.reason || (job?.state === "terminating" ? job.reason : "");
      // Such a reason goes on with the job's own output.
      if (/^\S+ on node \S+ exited with code/.test(reason)) return [];
      return /\blost\b|\blease\b/.test(reason) ? `job ${job?.id} was interrupted: ${reason}` : [];
    });
}
