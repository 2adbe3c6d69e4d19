import { stringify } from "yaml";
import { joinDocuments } from "../../../jobfile/components/component-documents.ts";
import { listComponentFiles } from "../../../jobfile/components/component-files.ts";
import { kindOfFile } from "../../../jobfile/text/file-kind.ts";
import { parseJobFile } from "../../../jobfile/parse-job-file.ts";
import { parsePoolFile } from "../../../jobfile/pool-file.ts";
import { fileToKeep, parseSweepFile, readSweepFile } from "../../../jobfile/sweep/sweep-file.ts";
import type { Fault } from "../../../model/fault.ts";
import { expandFileParameters } from "./file-parameters.ts";
import { readPipeline, type PipelineFile } from "./pipeline-files.ts";
import { isObject, patchBetween, patched, type Entries } from "../../../jobfile/merge-patch.ts";
import { sizeOf } from "../../../jobfile/implied.ts";
import type { JobFile } from "../../../jobfile/job-file.ts";
import { placeOf } from "../../../jobfile/resolve.ts";
import { toolkitOf } from "../../../jobfile/to-toolkit.ts";
import { TOOLKIT_NAMES } from "../../../jobfile/toolkit-names.ts";
import { defined } from "../../../model/defined.ts";
import { describeStart } from "../../../model/job/to-job-file.ts";
import { withoutJobNames, changeSweepSources } from "./after-names.ts";

export type Validated =
  | { readonly kind: "faults"; readonly faults: readonly Fault[] }
  | {
      readonly kind: "valid";
      readonly document: object;
      readonly text: string;
      readonly notes: readonly string[];
    };

/** Checks a job, sweep or pool file. @param folder where relative path patterns of a sweep begin */
export async function validate(text: string, folder: string): Promise<Validated> {
  const read = readSweepFile(text);
  if (read.kind === "faults") return read;
  const kind = kindOfFile(read.value);
  if (kind === "sweep")
    return validateSweep(await withoutSourceNames(await expandFileParameters(text, folder)));
  if (kind !== "pool") return validateJob(text);
  const parsed = parsePoolFile(text);
  if (parsed.kind === "faults") return parsed;
  const { kind: _, warning, ...pool } = parsed;
  return valid({ pool }, [warning]);
}

/** Checks job files that are submitted together. */
export async function validatePipeline(texts: readonly string[]): Promise<readonly Validated[]> {
  const pipeline = await readPipeline(texts);
  return texts.map((text, nth) => validateJob(text, pipeline[nth]));
}

function validateJob(text: string, { links = [], faults = [] }: Partial<PipelineFile> = {}): Validated {
  if (faults.length > 0) return { kind: "faults", faults };
  const parsed = parseJobFile(text);
  if (parsed.kind === "faults") return parsed;
  const job = withMainDefaults(parsed.job);
  const linked = new Set(links.map(({ source }) => source));
  const notSupportedYet = parsed.notSupportedYet.filter(({ reason }) => !linked.has(reason));
  const notes = notSupportedYet.map(
    ({ path, reason, instead }) => `before the job can run, ${path} needs ${instead} (found ${reason})`,
  );
  return {
    kind: "valid",
    document: { job, notSupportedYet },
    text: stringify(job),
    notes: [...notes, ...toNotes([parsed.warning])],
  };
}

/** The job and each of its alternatives with the defaults that decide where it runs and how it starts. */
function withMainDefaults({ alternatives, ...job }: JobFile): Entries {
  if (job.components !== undefined) {
    const described = listComponentFiles(job).map(([name = "", one]) => [name, describeOne(one)] as const);
    return joinDocuments(job, new Map(described));
  }
  const first = describeOne(job);
  const others = alternatives?.map((patch) =>
    patchBetween(first, describeOne(patched(job, patch) as JobFile)),
  );
  return { ...first, ...defined({ alternatives: others }) };
}

function describeOne(job: JobFile): Entries {
  const { nodes = 1, retries = 0 } = job;
  const others = Object.entries(job).filter(([name]) => ![...TOOLKIT_NAMES, "launch"].includes(name));
  const start = describeStart(toolkitOf(job));
  return patched(
    {},
    defined({ ...placeOf(job), nodes, ...sizeOf(job), retries, ...start, ...Object.fromEntries(others) }),
  ) as Entries;
}

/** Only the mesh knows the jobs that a sweep names. */
async function withoutSourceNames(text: string): Promise<string> {
  const read = readSweepFile(text);
  if (read.kind === "faults" || !isObject(read.value) || !isObject(read.value["job"])) return text;
  return JSON.stringify({ ...read.value, job: await changeSweepSources(read.value["job"], withoutJobNames) });
}

/** Also checks the jobs of the same trials that the mesh checks before it accepts a sweep. */
function validateSweep(text: string): Validated {
  const kept = fileToKeep(text);
  const sweep = kept.kind === "faults" ? kept : parseSweepFile(kept.file);
  if (sweep.kind === "faults") return sweep;
  const warnings = new Set<string | undefined>(sweep.warnings);
  for (const index of sweep.trialsToCheck()) {
    const trial = sweep.trial(index);
    if (trial.kind === "faults") return trial;
    warnings.add(trial.warning);
  }
  const { name, trials, atOnce, rules } = sweep;
  const [first, last] = [sweep.trial(0), sweep.trial(trials - 1)].map((trial) =>
    trial.kind === "trial" ? trial.parameters : {},
  );
  return valid({ sweep: { name, trials, atOnce, ...rules, first, last } }, [...warnings]);
}

function valid(document: object, warnings: readonly (string | undefined)[]): Validated {
  return { kind: "valid", document, text: stringify(document), notes: toNotes(warnings) };
}

function toNotes(warnings: readonly (string | undefined)[]): readonly string[] {
  return warnings.filter((warning) => warning !== undefined).map((warning) => `warning: ${warning}`);
}
