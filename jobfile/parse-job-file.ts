import { z } from "zod";
import type { DefaultsLookup } from "../model/pool/pool-rules.ts";
import { faultOfEnvironment } from "../model/text/environment-limits.ts";
import type { Fault } from "../model/fault.ts";
import { applyDefaults, describeDroppedDefaults } from "./apply-defaults.ts";
import { asMeant } from "./text/as-meant.ts";
import { documentsOfAlternatives, spelledOut } from "./alternatives.ts";
import { batchAiDocument } from "./batch-ai/batch-ai-document.ts";
import { componentPath } from "../model/job/component-path.ts";
import {
  documentsOfComponents,
  placeFault,
  splitProperties,
  withoutRepeats,
} from "./components/component-documents.ts";
import { listComponentFiles } from "./components/component-files.ts";
import {
  faultsOfWhole,
  nameWarnings,
  warnOfMisspeltAddresses,
  warnOfUnusedDefaults,
} from "./components/component-rules.ts";
import { faultOfKind } from "./text/file-kind.ts";
import { batchAiJobFile, nativeJobFile, type CheckedProperties } from "./schema/job-file-schema.ts";
import { faultsOfRules } from "./job-rules.ts";
import { warnOfJob } from "./job-warnings.ts";
import { isObject, patchBetween, type Entries } from "./merge-patch.ts";
import { translateBatchAi } from "./batch-ai/translate.ts";
import { canonical } from "./canonical.ts";
import { toShortPath } from "../model/job/long-names.ts";
import { DEFAULT_POOL, type JobFile } from "./job-file.ts";
import { notSupportedYet } from "./batch-ai/not-supported.ts";
import type { NotSupported } from "./batch-ai/not-supported.ts";
import { readDocumentInSteps } from "./text/read-document.ts";
import { faultsOfIssues, refused } from "./schema/schema-faults.ts";
import { warnOfTilde } from "./resume-rules.ts";
import { secretValuesOf } from "./secrets.ts";
import { expandCommand } from "./command/expand-command.ts";
import { faultsOfVolumes } from "./volumes/volumes.ts";
import { atOnce, type Pausable } from "./text/pausable.ts";

export type ParsedJob =
  | {
      readonly kind: "job";
      readonly job: JobFile;
      /** The values of secrets that the file itself contains, see `secretValuesOf`. A component's have their `componentPath`. */
      readonly secretValues: ReadonlyMap<string, string>;
      /** Known properties that this version cannot honour: the file is valid, but cannot be submitted. */
      readonly notSupportedYet: readonly NotSupported[];
      /** For the submitter. */
      readonly warning?: string;
    }
  | { readonly kind: "faults"; readonly faults: readonly Fault[] };

type ValidJob = Extract<ParsedJob, { kind: "job" }>;

/**
 * Reads a job file: YAML or JSON, in the native form or as Batch AI's `job.json` (the one with `properties`). Any
 * text gives a job, or all its faults at once; the function never throws.
 */
export function parseJobFile(text: string): ParsedJob {
  return atOnce(parseJobFileInSteps(text));
}

const NO_DEFAULTS: DefaultsLookup = () => ({});

export function* parseJobFileInSteps(text: string, defaults = NO_DEFAULTS): Pausable<ParsedJob> {
  const read = yield* readDocumentInSteps(text);
  if (read.kind === "faults") return refused(read.faults);
  const other = faultOfKind(read.value, "job");
  if (other !== null) return refused([other]);
  yield;
  return withWarnings(yield* parseTyped(asMeant(read.value, meantByJobFile), defaults), defaults);
}

/**
 * The schema by which scalars of both forms are read. An alternative or a component is checked as the whole job that
 * results from it, but its scalars are read like those of the job itself.
 */
export const meantByJobFile = z.union([
  nativeJobFile.extend({
    alternatives: z.array(nativeJobFile),
    components: z.record(z.string(), nativeJobFile),
  }),
  batchAiJobFile,
]);

/** Like `parseJobFile`, for a document that has already been read, e.g. the body of a request. */
export function parseJobDocument(document: unknown, defaults = NO_DEFAULTS): ParsedJob {
  return withWarnings(atOnce(parseTyped(asMeant(document, meantByJobFile), defaults)), defaults);
}

function withWarnings(parsed: ParsedJob, defaults: DefaultsLookup): ParsedJob {
  if (parsed.kind === "faults") return parsed;
  const warnings = listComponentFiles(parsed.job).map(
    ([name, job]) => [name, warnOfJob(job, defaults)] as const,
  );
  const warning = [parsed.warning, ...nameWarnings(warnings)].filter(Boolean).join("; ");
  return { ...parsed, ...(warning && { warning }) };
}

function* parseTyped(document: unknown, defaults: DefaultsLookup): Pausable<ParsedJob> {
  yield;
  const batchAi = batchAiDocument(document);
  if (batchAi !== null) return checkBatchAi(batchAi, defaults);
  if (isObject(document) && "components" in document) return yield* checkComponents(document, defaults);
  const { parsed, expanded } = checkNative(document, defaults);
  const plain = parsed.kind === "job" ? spelledOut(expanded) : expanded;
  if (plain !== expanded) return yield* parseTyped(plain, defaults);
  const others: ParsedJob[] = [];
  for (const other of documentsOfAlternatives(document)) {
    yield;
    others.push(checkNative(other, defaults).parsed);
  }
  return yield* joined(parsed, others);
}

function checkNative(
  written: unknown,
  defaults: DefaultsLookup,
): { readonly parsed: ParsedJob; readonly expanded: unknown } {
  if (!isObject(written)) return { parsed: refused(check(nativeJobFile, written).faults), expanded: written };
  const named = canonical(written);
  const { job, ...command } = expandCommand(named.job);
  const { data, faults } = check(nativeJobFile, job);
  const all = [...faults, ...named.faults, ...command.faults, ...faultsOfRules(job, "native")];
  // Without faults, no long name and no command is left.
  const parsed = all.length > 0 ? refused(all) : complete(written, data as CheckedProperties, defaults);
  return { parsed: moveFaults(parsed, (fault) => named.asWritten(command.asWritten(fault))), expanded: job };
}

function* checkComponents(written: Entries, defaults: DefaultsLookup): Pausable<ParsedJob> {
  const { components } = written;
  const { faults: ofTop } = check(nativeJobFile, written);
  if (!isObject(components)) return refused(ofTop);
  const known = new Set(ofTop.map(({ path }) => toShortPath(path)));
  const documents = documentsOfComponents(written);
  const faults = [...ofTop, ...faultsOfWhole(written, Object.keys(components).length, documents)];
  const jobs = new Map<string, ValidJob>();
  for (const [name, document] of documents) {
    yield;
    const { parsed } = checkNative(document, defaults);
    if (parsed.kind === "job") jobs.set(name, parsed);
    else
      for (const fault of parsed.faults)
        if (!known.has(toShortPath(fault.path))) faults.push(placeFault(name, fault));
  }
  const main = jobs.values().find(({ job }) => job.ready === undefined);
  if (main === undefined || faults.length > 0) return refused(withoutRepeats(faults));
  const all = [...jobs];
  const own = all.map(([name, { job }]) => [name, splitProperties({ ...job }).own] as const);
  const values = all.flatMap(([name, { secretValues }]) =>
    [...secretValues].map(([secret, value]) => [componentPath(name, secret), value] as const),
  );
  const warnings = all.map(([name, { job, warning }]) => {
    const misspelt = warnOfMisspeltAddresses(splitProperties({ ...job }).own, [...jobs.keys()]);
    return [name, warning === undefined ? misspelt : [warning, ...misspelt]] as const;
  });
  const ofDefaults = warnOfUnusedDefaults(splitProperties(written).own, components);
  const warning = [...ofDefaults, ...nameWarnings(warnings)].join("; ");
  return {
    kind: "job",
    job: { ...splitProperties({ ...main.job }).whole, components: Object.fromEntries(own) },
    secretValues: new Map(values),
    notSupportedYet: main.notSupportedYet,
    ...(warning && { warning }),
  };
}

function checkBatchAi(document: Entries, defaults: DefaultsLookup): ParsedJob {
  const { properties } = document;
  const written = isObject(properties) ? properties : {};
  const named = canonical(written);
  const place = (fault: Fault): Fault => {
    const { path, ...rest } = named.asWritten(fault);
    return { path: `properties${path && "."}${path}`, ...rest };
  };
  const { data, faults } = check(batchAiJobFile, document);
  const ofRules = isObject(properties) ? [...named.faults, ...faultsOfRules(named.job, "batchAi")] : [];
  if (data === undefined || ofRules.length > 0) return refused([...faults, ...ofRules.map(place)]);
  return moveFaults(complete(written, translateBatchAi(data), defaults), place);
}

function moveFaults(parsed: ParsedJob, move: (fault: Fault) => Fault): ParsedJob {
  return parsed.kind === "job" ? parsed : { ...parsed, faults: parsed.faults.map(move) };
}

/** The job with its alternatives, or the faults of all. A fault of the job itself is not repeated for its alternatives. */
function* joined(job: ParsedJob, others: readonly ParsedJob[]): Pausable<ParsedJob> {
  const own = job.kind === "faults" ? job.faults : [];
  const known = new Set(own.map((fault) => JSON.stringify(fault)));
  const more = others.flatMap((other, nth) =>
    (other.kind === "faults" ? other.faults : [])
      .filter((fault) => !known.has(JSON.stringify(fault)))
      .map((fault) => ({ ...fault, path: `alternatives[${nth}]${fault.path && "."}${fault.path}` })),
  );
  if (job.kind === "faults" || more.length > 0) return refused([...own, ...more]);
  if (others.length === 0) return job;
  const alternatives = [];
  for (const other of others) {
    yield;
    if (other.kind === "job") alternatives.push(patchBetween({ ...job.job }, { ...other.job }));
  }
  return { ...job, job: { ...job.job, alternatives } };
}

function check<Schema extends z.ZodType>(
  schema: Schema,
  document: unknown,
): { readonly data?: z.infer<Schema>; readonly faults: readonly Fault[] } {
  const checked = schema.safeParse(document);
  if (checked.success) return { data: checked.data, faults: [] };
  return { faults: faultsOfIssues(checked.error.issues, document, { kind: "job", schema }) };
}

/** Adds the pool's defaults, and checks what only a whole job shows. */
function complete(written: Entries, file: CheckedProperties, defaults: DefaultsLookup): ParsedJob {
  const job = applyDefaults(file, defaults);
  const tooMuch = faultOfEnvironment(job.env ?? []);
  if (tooMuch !== null) return refused([{ ...tooMuch, path: toShortPath(tooMuch.path) }]);
  const ofVolumes = faultsOfVolumes(file);
  if (ofVolumes.length > 0) return refused(ofVolumes);
  const secretValues = secretValuesOf(file);
  const ofPool = defaults(job.pool ?? DEFAULT_POOL);
  const warnings = [describeDroppedDefaults(written, file, job, ofPool), warnOfTilde(job)];
  const warning = warnings.filter(Boolean).join("; ");
  return {
    kind: "job",
    job,
    secretValues,
    notSupportedYet: notSupportedYet(job),
    ...(warning && { warning }),
  };
}
