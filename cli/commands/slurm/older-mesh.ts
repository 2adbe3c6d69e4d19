import type { Fault } from "../../../model/fault.ts";
import { note, type Cli } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";

interface ScriptJob {
  readonly name: string;
  readonly after?: readonly string[];
  readonly requeue?: unknown;
  readonly singleton?: unknown;
}

/** Sends a script's job, and again in an older form if the mesh refuses `requeue` (format 8) or `singleton` (format 9). */
export async function sendToAnyFormat<Reply extends object & { readonly faults?: readonly Fault[] }>(
  cli: Cli,
  mesh: Mesh,
  jobFile: string,
  send: (jobFile: string) => Promise<Reply>,
): Promise<Reply> {
  const reply = await send(jobFile);
  const job = JSON.parse(jobFile) as ScriptJob;
  const isRefused = (name: keyof ScriptJob): boolean =>
    typeof job[name] === "boolean" && reply.faults?.some(({ path }) => path === name) === true;
  const resend = (changes: object): Promise<Reply> =>
    sendToAnyFormat(cli, mesh, JSON.stringify({ ...job, ...changes }), send);
  if (isRefused("singleton")) {
    const earlier = job.singleton === true ? await afterNamesakes(mesh, job.name) : [];
    return resend({ singleton: undefined, after: [...(job.after ?? []), ...earlier] });
  }
  if (!isRefused("requeue")) return reply;
  if (job.requeue === false)
    note(
      cli,
      "warning: this mesh runs the job again if it is preempted or must leave its nodes. For --no-requeue to prevent that, upgrade all nodes: gpumesh mesh upgrade",
    );
  return resend({ requeue: undefined });
}

/** The dependencies on the caller's jobs of that name that have not ended. They miss a job that is being submitted. */
async function afterNamesakes(mesh: Mesh, name: string): Promise<readonly string[]> {
  const { jobs } = await mesh.jobs({
    states: ["queued", "starting", "running", "terminating"],
    filter: { names: [name] },
  });
  return jobs
    .filter((job) => job.name === name && job.submittedBy === mesh.user)
    .map(({ id }) => `after:${id}`);
}
