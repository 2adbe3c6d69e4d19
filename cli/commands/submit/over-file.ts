import { canonical, withLongNames } from "../../../jobfile/canonical.ts";
import { listPrograms, mountOf } from "../../../jobfile/implied.ts";
import { isObject, type Entries } from "../../../jobfile/merge-patch.ts";
import { listVariables } from "../../../jobfile/variable-list.ts";
import type { WorkingDirectory } from "./code/working-directory.ts";
import { variablesOfOptions, type CommonFlags } from "./common-options.ts";
import { variablesOf } from "./file-path.ts";
import { jobProperties, overlayOptions, type JobFlags } from "./job-options.ts";
import { changeVariables, listVariableNames } from "./job-variables.ts";
import { changeJob, withSettings } from "./settings.ts";

/**
 * The job file with the options in place of what it says. A file that cannot be read stays as it is: the mesh says what
 * is wrong with it.
 *
 * @param tell gets a line for the user
 */
export async function withOptions(
  jobFile: string,
  flags: JobFlags,
  tell?: (line: string) => void,
): Promise<string> {
  const { set = [], secret = [] } = flags;
  const changes = [Object.keys(jobProperties(flags)), variablesOfOptions(flags), secret, set];
  if (changes.every(({ length }) => length === 0)) return jobFile;
  const { readDocument } = await import("../../../jobfile/text/read-document.ts");
  const { batchAiDocument } = await import("../../../jobfile/batch-ai/batch-ai-document.ts");
  const read = readDocument(jobFile);
  if (read.kind === "faults" || !isObject(read.value)) return jobFile;
  const request = batchAiDocument(read.value);
  if (request === null) return JSON.stringify(overlayFile(read.value, flags, tell));
  const { properties } = request;
  if (!isObject(properties)) return jobFile;
  // In Batch AI's form, the name stands beside the properties.
  const { name = request["name"], ...others } = flags;
  return JSON.stringify({
    ...request,
    name,
    properties: withLongNames(overlayFile(properties, others, tell)),
  });
}

/** A secret of the file stays one, whichever option gives its value. Those of `--secret` get no value in the file. */
function overlayFile(job: Entries, flags: JobFlags, tell?: (line: string) => void): Entries {
  const { kept, replaced } = compareWithEnvFiles(job, flags);
  if (replaced.length > 0) tell?.(`--env-file replaces the job file's ${replaced.join(", ")}`);
  const { setupRefresh: _, secret: names = [], ...others } = flags;
  const secret = names.filter((name) => !kept.includes(name));
  const env = variablesOfOptions(flags).filter(({ name }) => !kept.includes(name) && !secret.includes(name));
  const changed = overlayOptions(job, { ...others, env, secret });
  const hidden = [...findTypedSecrets(job, flags)].map(([name, value]) =>
    secret.includes(name) ? { name } : { name, value },
  );
  return hidden.length === 0 ? changed : changeJob(changed, changeVariables(changed, [], hidden));
}

/** The values that `--env` and `--set` give to the job file's secrets. An empty one is no secret. */
export function findTypedSecrets(job: Entries, flags: CommonFlags): ReadonlyMap<string, string> {
  const declared = listPrograms(job).flatMap((one) => listVariableNames(one["secrets"]));
  const typed = canonical(withSettings({ env: variablesOfOptions(flags) }, flags)).job;
  return new Map(
    listVariables(typed["env"])
      .map(({ name, value = "" }) => [String(name), String(value)] as const)
      .filter(([name, value]) => declared.includes(name) && value !== ""),
  );
}

/** The job's variables that env files set too: those of a sweep's parameters are `kept`, and the `replaced` lose a value. */
function compareWithEnvFiles(job: Entries, { fromEnvFiles = [], secret = [] }: JobFlags) {
  const own = listOwnVariables(job).filter(({ name }) => fromEnvFiles.includes(String(name)));
  const { kept = [], replaced = [] } = Object.groupBy(own, ({ name, ...source }) => {
    if (/parameters\['|\$\{?PARAM_/.test(JSON.stringify(source))) return "kept";
    // A secret without a value asks for one, so only an empty line takes something from it.
    const isOpen = Object.keys(source).length === 0 && secret.includes(String(name));
    return source["value"] === "" || isOpen ? "filled" : "replaced";
  });
  return { kept: listVariableNames(kept), replaced: listVariableNames(replaced) };
}

/** A native job file with those of the variables that it does not set itself. A component with an image or a setup gets none. */
export async function withDefaultVariables(
  jobFile: string,
  defaults: Readonly<Record<string, string>>,
): Promise<string> {
  if (Object.keys(defaults).length === 0) return jobFile;
  const { readDocument } = await import("../../../jobfile/text/read-document.ts");
  const read = readDocument(jobFile);
  if (read.kind === "faults" || !isObject(read.value)) return jobFile;
  const listMissing = (job: Entries) => {
    const taken = listVariableNames(listOwnVariables(job));
    return Object.entries(defaults).flatMap(([name, value]) =>
      taken.includes(name) ? [] : { name, value, literal: true as const },
    );
  };
  if (!("components" in read.value)) return withOptions(jobFile, { env: listMissing(read.value) });
  const { mapDocuments } = await import("../../../jobfile/components/component-documents.ts");
  const complete = (one: Entries): Entries =>
    "image" in canonical(one).job || "setup" in one ? one : overlayFile(one, { env: listMissing(one) });
  return JSON.stringify(mapDocuments(read.value, complete));
}

function listOwnVariables(job: Entries): readonly Entries[] {
  const { env, secrets } = canonical(job).job;
  return [env, secrets].flatMap(listVariables);
}

/** A native job file that starts at this place. */
export function withPlace(job: Entries, place: WorkingDirectory): Entries {
  const { sharedCheckpoint: path } = place;
  const placed = {
    ...job,
    ...(path !== undefined && { checkpoint: { path, shared: true } }),
    ...(place.isShared && { shared: undefined }),
  };
  if (place.kind !== "there" || "workdir" in canonical(job).job) return placed;
  const { workdir } = place;
  return changeJob(placed, { workdir, ...mountOf(job, workdir) }, changeVariables(job, variablesOf(workdir)));
}
