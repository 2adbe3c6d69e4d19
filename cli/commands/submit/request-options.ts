import { isObject, type Entries } from "../../../jobfile/merge-patch.ts";
import { withLongNames } from "../../../jobfile/run-names.ts";
import { mergeSettings } from "../../../jobfile/settings.ts";
import { defined } from "../../../model/defined.ts";
import type { JobFlags } from "./job-options.ts";

/** The options of `run` that replace the property of the same name in a job file. */
export const REQUEST_NAMES = [
  "nodes",
  "gpus",
  "gpu",
  "slots",
  "memory",
  "time",
  "pool",
  "nodelist",
  "excludeNodes",
  "image",
  "retries",
] as const;

export type RequestFlags = Pick<
  JobFlags,
  Exclude<(typeof REQUEST_NAMES)[number], "nodes" | "retries"> | "secret"
> & {
  readonly nodes?: string;
  readonly retries?: string;
};

export function hasRequest(flags: RequestFlags): boolean {
  return [...REQUEST_NAMES, "secret" as const].some((name) => flags[name] !== undefined);
}

/** An unchecked job file with long names, with those options in place of what it says in any of its ways. */
export async function withRequest(job: Entries, flags: RequestFlags): Promise<Entries> {
  if (!hasRequest(flags)) return job;
  const { listReplaced } = await import("../../../jobfile/replaced-properties.ts");
  const typed = defined(Object.fromEntries(REQUEST_NAMES.map((name) => [name, flags[name]])));
  const counted = /:|^[\dc.]*\dg\./.test(flags.gpu ?? "") ? ["gpus"] : [];
  const names = [...Object.keys(typed), ...counted];
  const replaced = names.flatMap((name) => [name, ...listReplaced(name)]);
  const file = "gpu" in typed || "gpus" in typed ? withSeparateCount(job) : job;
  const cleared = mergeSettings(
    file,
    replaced.map((path) => `${path}=null`),
  );
  const environmentVariables = leaveOut(job["environmentVariables"], flags.secret ?? []);
  return withLongNames({
    ...cleared,
    ...typed,
    environmentVariables,
    secrets: withSecrets(job["secrets"], flags.secret),
  });
}

/** So `--gpu H100` keeps the 4 of `gpu: A100:4`, and `--gpus 2` keeps its model. */
function withSeparateCount(job: Entries): Entries {
  const [, gpu, gpus] = (typeof job["gpu"] === "string" && /^(.+):([\d.]+)$/.exec(job["gpu"])) || [];
  return gpu === undefined ? job : { gpus, ...job, gpu };
}

/** A job file has its secrets as a list or as a map. */
function withSecrets(given: unknown, names: readonly string[] | undefined): unknown {
  if (names === undefined) return given;
  if (isObject(given)) return { ...given, ...Object.fromEntries(names.map((name) => [name, null])) };
  return [...[leaveOut(given, names) ?? []].flat(), ...names.map((name) => ({ name }))];
}

/** Variables or secrets without those of these names. */
export function leaveOut(given: unknown, names: readonly string[]): unknown {
  if (isObject(given))
    return Object.fromEntries(Object.entries(given).filter(([name]) => !names.includes(name)));
  if (!Array.isArray(given)) return given;
  return given.filter((one) => !names.includes(String(isObject(one) ? one["name"] : one)));
}
