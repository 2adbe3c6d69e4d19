import { printJob } from "../../../jobfile/print-job.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import type { JobDefaults } from "../../../model/pool/pool-rules.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";

/** The text of `job show -o yaml`. */
export async function describeAsFile(mesh: Mesh, job: Job): Promise<string> {
  const { id, specJson, heldBy, array: tasks, removedAtMs } = job;
  if (removedAtMs !== 0 || !specJson)
    throw new CliError(
      `job ${id} was removed with its command; for what is left: gpumesh job show ${id}`,
      EXIT.failed,
    );
  // The submit has taken `hold` out of the spec.
  const spec: JobSpec = { ...(JSON.parse(specJson) as JobSpec), ...(heldBy && { hold: true }) };
  const otherDefaults = Object.fromEntries(
    (await mesh.pools()).map(({ name, defaultsJson }) => [
      name,
      JSON.parse(defaultsJson || "{}") as JobDefaults,
    ]),
  );
  const array = tasks?.atOnce ? `${tasks.indexes}%${tasks.atOnce}` : tasks?.indexes;
  return printJob(spec, { array, poolDefaults: otherDefaults[spec.pool] ?? {}, otherDefaults });
}
