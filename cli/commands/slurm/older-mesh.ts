import type { Fault } from "../../../scheduler/model/fault.ts";
import { note, type Cli } from "../../cli.ts";

/** Sends a script's job, and again without `requeue` if the mesh refuses that field, as it does before format 8. */
export async function sendToAnyFormat<Reply extends object & { readonly faults?: readonly Fault[] }>(
  cli: Cli,
  jobFile: string,
  send: (jobFile: string) => Promise<Reply>,
): Promise<Reply> {
  const reply = await send(jobFile);
  if (!reply.faults?.some(({ path }) => path === "requeue")) return reply;
  const { requeue, ...older } = JSON.parse(jobFile) as Record<string, unknown>;
  if (typeof requeue !== "boolean") return reply;
  if (!requeue)
    note(
      cli,
      "warning: this mesh runs the job again if it is preempted or must leave its nodes. For --no-requeue to prevent that, upgrade all nodes: gpumesh mesh upgrade",
    );
  return send(JSON.stringify(older));
}
