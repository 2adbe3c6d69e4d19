import { printJob } from "../../../jobfile/print-job.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import type { JobDefaults } from "../../../model/pool/pool-rules.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { STARS } from "../../../model/command-line/assignments.ts";
import { hideVariables } from "../../../model/secrets/hidden-variables.ts";

/** The text of `job show -o yaml`. */
export function describeAsFile(mesh: Mesh, job: Job): Promise<string> {
  // The submit has taken `hold` out of the spec.
  return printAsFile(mesh, { ...readSpec(job), ...(job.heldBy && { hold: true }) }, job.array);
}

/** Throws for a job that was removed. */
export function readSpec({ id, specJson, removedAtMs }: Job): JobSpec {
  if (removedAtMs !== 0 || !specJson)
    throw new CliError(
      `job ${id} was removed with its command; for what is left: gpumesh job show ${id}`,
      EXIT.failed,
    );
  return JSON.parse(specJson) as JobSpec;
}

export async function printAsFile(
  mesh: Mesh,
  spec: JobSpec,
  tasks: { readonly indexes: string; readonly atOnce: number } | null,
): Promise<string> {
  const otherDefaults = Object.fromEntries(
    (await mesh.pools()).map(({ name, defaultsJson }) => [
      name,
      JSON.parse(defaultsJson || "{}") as JobDefaults,
    ]),
  );
  const array = tasks?.atOnce ? `${tasks.indexes}%${tasks.atOnce}` : tasks?.indexes;
  const surroundings = { array, poolDefaults: otherDefaults[spec.pool] ?? {}, otherDefaults };
  return printJob(askForMaskedValues(spec), surroundings);
}

/** A copy of another user's job must not run with stars as its values. It takes them from its submitter, or fails. */
function askForMaskedValues(spec: JobSpec): JobSpec {
  const named = hideVariables(
    spec,
    ({ value }) => value === STARS,
    () => "",
  );
  const assigned = new RegExp(String.raw`\b(\w+)((?:\[\w*\])?\+?=)${RegExp.escape(STARS)}(?!\*)`, "g");
  const counts = new Map<string, number>();
  // The variable's own name may have another value at that place, as PATH has.
  const ask = (_: string, name: string, operator: string): string => {
    const nth = (counts.get(name) ?? 0) + 1;
    counts.set(name, nth);
    return `${name}${operator}\${VALUE${nth === 1 ? "" : `_${nth}`}_OF_${name}:?}`;
  };
  // A job's alternatives repeat its lines.
  const lines = new Map<string, string>();
  return JSON.parse(JSON.stringify(named), (_, value: unknown) =>
    typeof value === "string"
      ? lines.getOrInsertComputed(value, () => value.replaceAll(assigned, ask))
      : value,
  ) as JobSpec;
}
