import { defined } from "../model/defined.ts";
import { canonical, canonicalPatch, withLongNames } from "./canonical.ts";
import type { ShortName } from "../model/job/long-names.ts";
import { gpuPattern, parseGpus } from "./gpu-syntax.ts";
import { isObject, type Entries } from "./merge-patch.ts";
import { mergeSetting, parseSetting } from "./settings.ts";
import { TOOLKIT_NAMES } from "./toolkit-names.ts";

/** The only table of choices that exclude each other. A change that makes one choice of a row takes back the others. */
const EXCLUSIVE: readonly (readonly string[])[] = [
  ["command", "launch", ...TOOLKIT_NAMES],
  ["launcher", "everyNode", "mpi"],
  ["slots", "wholeNodes"],
  ["totalGpus", "gpus"],
  ["totalGpus", "nodes"],
  ["totalGpus", "minNodeCount"],
  ["retryOnExitCodes", "failOnExitCodes"],
];

/** The properties that together say how much of its nodes a job takes. */
export const SIZE: readonly string[] = ["wholeNodes", "gpus", "slots", "totalGpus"];

/**
 * The one way to change an unchecked job. Job and patches may use either name of a property, and the result keeps the
 * job's own names: read it through `canonical`. Objects are merged, and null removes a property. A map changes single
 * items of a list, such as `{env: {A: "1", B: {value: "$5", literal: true}}}`.
 *
 * The patches are one change: they take back the job's rival choices, but not each other's. Throws a SettingError.
 */
export function overlay(job: Entries, ...patches: readonly Entries[]): Entries {
  return change(job, patches, resized);
}

/** `overlay` for the `PROPERTY=VALUE` of `--set`. */
export function overlaySettings(job: Entries, set: readonly string[]): Entries {
  return overlay(job, ...set.map(parseSetting));
}

/** `overlay` for one of the job's own alternatives. It is written beside the job's size, and keeps what it does not name of that. */
export function overlayAlternative(job: Entries, alternative: Entries): Entries {
  return change(job, [alternative], (same) => same);
}

function change(
  written: Entries,
  patches: readonly Entries[],
  resize: (job: Entries, asked: Entries) => Entries,
): Entries {
  const base = canonical(defined(written));
  const changes = patches.map((patch) => canonicalPatch(defined(patch)));
  const asked: Entries = Object.fromEntries(changes.flatMap(({ job }) => Object.entries(job)));
  const cleared = withoutOldImage(withoutRivals(resize(base.job, asked), asked), asked);
  const job = changes.reduce((changed, patch) => merge(changed, patch.job), cleared);
  const added = changes.flatMap(({ long }) => long).filter((name) => !(name in base.job));
  // `sweep create` knows a stored sweep again by the text of its file, where a named priority has its long name.
  const long: ShortName[] = [...base.long, ...added, "priority"];
  return withLongNames(withVariableList(job), long);
}

/** A component changes by the same rules as a job. */
function merge(job: Entries, patch: Entries): Entries {
  const [old, asked] = [job["components"], patch["components"]];
  if (!isObject(old) || !isObject(asked)) return mergeSetting(job, patch);
  const components = Object.entries({ ...old, ...asked }).flatMap(([name, one]) => {
    const before = old[name];
    const isChanged = Object.hasOwn(asked, name) && isObject(before) && isObject(one);
    return one === null && asked[name] === null
      ? []
      : [[name, isChanged ? overlay(before, one) : one] as const];
  });
  return { ...mergeSetting(job, omit(patch, ["components"])), components: Object.fromEntries(components) };
}

function withoutRivals(job: Entries, asked: Entries): Entries {
  const chosen = Object.keys(asked).filter((name) => asked[name] !== null && asked[name] !== false);
  const rivals = chosen.flatMap((name) =>
    EXCLUSIVE.filter((row) => row.includes(name)).flatMap((row) => row.filter((other) => other !== name)),
  );
  return omit(job, rivals);
}

/** A new number of nodes replaces a range, and a new number of GPUs replaces whole nodes. */
function resized(old: Entries, asked: Entries): Entries {
  const { gpu } = asked;
  const job = "gpu" in asked || "gpus" in asked ? withSeparateCount(old) : old;
  const kind = typeof gpu === "string" && gpuPattern.test(gpu) ? parseGpus(gpu) : undefined;
  const isCounted = kind?.perNode !== undefined || "gpus" in asked || "totalGpus" in asked;
  // A job that shares its nodes goes on doing so.
  return omit(kind !== undefined && job["gpus"] === 0 ? { ...job, gpus: 1 } : job, [
    ...("nodes" in asked ? ["minNodeCount"] : []),
    ...(isCounted ? ["gpus", "wholeNodes"] : []),
    ...(kind?.perNode === undefined ? [] : ["totalGpus"]),
  ]);
}

/** So `gpu: H100` keeps the 4 of `gpu: A100:4`, and `gpus: 2` keeps its model. */
function withSeparateCount(job: Entries): Entries {
  const [, gpu, count] = (typeof job["gpu"] === "string" && /^(.+):([\d.]+)$/.exec(job["gpu"])) || [];
  return gpu === undefined ? job : { gpus: Number(count), ...job, gpu };
}

/** A job without an image has no settings of a container, and a password must not go to another registry. */
function withoutOldImage(job: Entries, { image }: Entries): Entries {
  if (image === null) return omit(job, ["pull", "entrypoint", "containerSettings"]);
  const { containerSettings: settings, image: old } = job;
  if (typeof image !== "string" || typeof old !== "string" || !isObject(settings)) return job;
  if (image.split("/")[0] === old.split("/")[0]) return job;
  return { ...job, containerSettings: omit(settings, ["imageSourceRegistry"]) };
}

/** Only a list can say more of a variable than its value. */
function withVariableList(job: Entries): Entries {
  const { env } = job;
  if (!isObject(env) || !Object.values(env).some(isObject)) return job;
  const list = Object.entries(env).map(([name, value]) => ({
    name,
    ...(isObject(value) ? value : { value }),
  }));
  return { ...job, env: list };
}

function omit(job: Entries, names: readonly string[]): Entries {
  return Object.fromEntries(Object.entries(job).filter(([name]) => !names.includes(name)));
}
