import { z } from "zod";
import { isPattern } from "../../model/metrics/output-reader.ts";
import type { DefaultsLookup } from "../../model/pool/pool-rules.ts";
import { faultOfEnvironment } from "../../model/text/environment-limits.ts";
import type { Fault } from "../../model/fault.ts";
import { mapComponents } from "../../model/job/component-specs.ts";
import { listComponents } from "../../model/job/components.ts";
import type { JobSpec, NamedValue } from "../../model/job/job.ts";
import { placeOfSecret } from "../../model/secrets/secret.ts";
import type { Sweep, SweepRules, TrialParameters } from "../../model/job/sweep.ts";
import { asMeant } from "../text/as-meant.ts";
import { faultOfKind } from "../text/file-kind.ts";
import { DEFAULT_WORKSPACE } from "../job-file.ts";
import { LIST_ENTRIES_MAX, NAME_LENGTH_MAX } from "../limits.ts";
import { faultOfUnsupported } from "../batch-ai/not-supported.ts";
import { meantByJobFile, parseJobDocument, type ParsedJob } from "../parse-job-file.ts";
import { readDocument, type ReadDocument } from "../text/read-document.ts";
import { faultsOfIssues, refused } from "../schema/schema-faults.ts";
import { record, resourceName, text, wholeNumber } from "../schema/schema-parts.ts";
import { PLACEHOLDER, withLiteralsByVariable } from "./literal-values.ts";
import {
  gridsOf,
  parametersAt,
  trialCount,
  valueCount,
  VALUES_MAX,
  type SweepParameter,
  type SweepSpace,
} from "./sweep-space.ts";
import { resolve } from "../resolve.ts";
import { defined, given } from "../../model/defined.ts";
import { METRIC_GOALS } from "../../model/metrics/metric.ts";

/** The most trials of one sweep, unless the file says `allowManyTrials: true`. */
export const TRIALS_MAX = 100_000;
/** The most trials that any sweep may have. */
const TRIALS_EVER = 10_000_000;
export const AT_ONCE_DEFAULT = 1_000;
export const DIVISOR_DEFAULT = 3;
/** Leaves space in the names of trials for a hash, or an index and some parameters. */
const SWEEP_NAME_LENGTH_MAX = 47;
/** How many trials of each of two kinds are checked before a sweep is accepted, see `trialsToCheck`. */
export const TRIALS_CHECKED_MAX = 150;

const value = z.union([text("text or a number"), z.number("text or a number")], "text or a number");
const NAME = "letters A to Z, digits and _, not starting with a digit";
const parameterName = z.string(NAME).regex(/^[A-Za-z_]\w*$/, NAME);
const finite = z.number("a number");

const parameter = record({
  values: z
    .array(value, "a list of values")
    .min(1, "one value or more")
    .describe("The values, one by one.")
    .optional(),
  literal: z
    .boolean("true or false")
    .describe(
      "Each value is one word in a command, and `$NAME` in it stays as it is. Default: true only for files.",
    )
    .optional(),
  files: text("a pattern of paths")
    .describe("A glob pattern. The absolute path of each matching file is a value.")
    .optional(),
  sets: z
    .array(z.record(parameterName, value, "a map of names to values"), "a list of maps")
    .min(1, "one map or more")
    .max(LIST_ENTRIES_MAX)
    .describe("Values that belong together. The key DEPTH of the parameter NET becomes `NET__DEPTH`.")
    .optional(),
  start: finite.describe("The lower end of a range.").optional(),
  end: finite.describe("The upper end of a range.").optional(),
  step: finite
    .positive("a number above 0")
    .describe("The distance between the values of a linear range. A grid needs step or count.")
    .optional(),
  count: wholeNumber(1, 100_000).describe("The number of values in a range.").optional(),
  scale: z.enum(["linear", "log"], "linear or log").describe("Default: linear.").optional(),
  type: z
    .enum(["integer", "real"], "integer or real")
    .describe("With integer, the values of a range are rounded. Default: real.")
    .optional(),
});

const PRINTED_NAME = "a name as the trial prints it, such as val_loss: at most 100 characters, without =";
const printedName = z.string(PRINTED_NAME).regex(/^(?!\s)[^=\p{Cc}]{1,100}(?<![\s:])$/u, PRINTED_NAME);

const metricProperty = record({
  name: z
    .string(PRINTED_NAME)
    .refine(
      (name) => printedName.safeParse(name).success || (name.length <= 100 && isPattern(name)),
      PRINTED_NAME,
    )
    .describe(
      "Its name in the output, as in `val_loss=0.31`, its tag in TensorBoard's event files, or a regular expression whose first group is the value.",
    ),
  goal: z
    .enum(METRIC_GOALS, "minimize or maximize")
    .describe("Whether the lowest or the highest value is the best."),
  step: printedName
    .describe(
      "The name of the step in the output. Default: epoch, else step or iteration, else the reports are counted.",
    )
    .optional(),
  logDir: text("a path")
    .describe(
      "The folder with one trial's event files; it may contain `parameters['LR']`. Default: the job's own folders.",
    )
    .optional(),
});

const earlyStoppingProperty = record({
  firstRung: finite
    .positive("a number above 0")
    .describe("The step at which trials are first compared. A tenth of the run is a cautious choice."),
  divisor: wholeNumber(2, 100)
    .describe(
      `One in this many trials passes a rung, and the next rung is at this many times the step. Default: ${DIVISOR_DEFAULT}.`,
    )
    .optional(),
});

export const sweepFile = record({
  name: resourceName("the sweep's name")
    .max(SWEEP_NAME_LENGTH_MAX, `at most ${SWEEP_NAME_LENGTH_MAX} characters`)
    .describe("The sweep's name. Trials are named after it and their parameters."),
  parameters: z
    .record(parameterName, parameter, "a map of names to parameters")
    .describe("The parameters, by name. Each has values, files, sets, or start and end."),
  search: z
    .enum(["grid", "random"], "grid or random")
    .describe("Try every combination, or draw trials at random. Default: grid.")
    .optional(),
  trials: wholeNumber(1, TRIALS_EVER)
    .describe("The number of trials to draw. Required for a random search, and refused for a grid.")
    .optional(),
  seed: wholeNumber(0, 2 ** 31)
    .describe("The same seed draws the same trials. Default: 1.")
    .optional(),
  atOnce: wholeNumber(1, 100_000)
    .describe(`At most this many trials are queued or running at the same time. Default: ${AT_ONCE_DEFAULT}.`)
    .optional(),
  metric: metricProperty.describe("The number by which trials are ranked.").optional(),
  earlyStopping: earlyStoppingProperty
    .describe("Stops trials whose metric falls behind (ASHA). Needs metric.")
    .optional(),
  maxFailures: wholeNumber(0, TRIALS_EVER)
    .describe("Once more trials than this have failed, no further trial starts. Default: no limit.")
    .optional(),
  allowManyTrials: z
    .boolean("true or false")
    .describe(`Allows more than ${TRIALS_MAX} trials, up to ${TRIALS_EVER}. Default: false.`)
    .optional(),
  job: z
    .record(z.string(), z.unknown(), "a job file's properties")
    .describe(
      "A job file without name and array. In any property, `parameters['LR']` stands for the trial's value, which the job also gets as $PARAM_LR.",
    ),
});
type SweepFile = z.infer<typeof sweepFile>;

/** A sweep as its file describes it. */
export interface ParsedSweep {
  readonly kind: "sweep";
  readonly name: string;
  readonly trials: number;
  readonly atOnce: number;
  readonly rules: SweepRules;
  /** Those of the first trial, with each key of a set. */
  readonly parameterNames: readonly string[];
  /** Of its own settings. Each trial has those of its job. */
  readonly warnings: readonly string[];
  /** A selection of the trials. It contains each value of each parameter at least once, up to a limit. */
  trialsToCheck(): Iterable<number>;
  /** The trial as the job that it becomes, or its faults. */
  trial(
    index: number,
    defaults?: DefaultsLookup,
  ):
    | {
        readonly kind: "trial";
        readonly parameters: TrialParameters;
        readonly spec: JobSpec;
        readonly warning?: string;
      }
    | Faults;
}

interface Faults {
  readonly kind: "faults";
  readonly faults: readonly Fault[];
}

/** The schema by which the scalars of a sweep file are read. */
const meantBySweepFile = sweepFile.extend({ job: meantByJobFile });

/** A sweep file with each scalar as it is meant, see `asMeant`. */
export function readSweepFile(text: string): ReadDocument {
  const read = readDocument(text);
  if (read.kind === "faults") return refused(read.faults);
  return { ...read, value: asMeant(read.value, meantBySweepFile) };
}

/**
 * The text that the mesh keeps of a user's sweep file. It is the user's own text if every version reads it in the
 * same way, else an equivalent text that they do. So the sweep continues with the same values when a daemon of
 * another version leads.
 *
 * @param workspace where the jobs belong unless the file says so
 */
export function fileToKeep(
  text: string,
  workspace = DEFAULT_WORKSPACE,
): { readonly kind: "file"; readonly file: string } | Faults {
  const read = readSweepFile(text);
  if (read.kind === "faults") return read;
  const other = faultOfKind(read.value, "sweep");
  if (other !== null) return refused([other]);
  if (workspace !== DEFAULT_WORKSPACE && workspaceIn(read.value) === DEFAULT_WORKSPACE)
    return { kind: "file", file: JSON.stringify(inWorkspace(read.value, workspace)) };
  const [meant, kept] = [read, readDocument(text, "kept")].map((one) => JSON.stringify(one));
  return { kind: "file", file: meant === kept ? text : JSON.stringify(read.value) };
}

/** The workspace of the jobs of a sweep, whose file the mesh keeps. */
export function workspaceInSweep(file: string): string {
  const read = readDocument(file, "kept");
  return read.kind === "faults" ? DEFAULT_WORKSPACE : workspaceIn(read.value);
}

function workspaceIn(document: unknown): string {
  // A removed sweep has an empty file.
  const { job } = (document ?? {}) as { readonly job?: { readonly workspace?: unknown } };
  return typeof job?.workspace === "string" ? job.workspace : DEFAULT_WORKSPACE;
}

function inWorkspace(document: unknown, workspace: string): object {
  const { job, ...sweep } = document as { readonly job?: object };
  return { ...sweep, job: { ...job, workspace } };
}

/**
 * Any file gives a sweep or its faults. The file must be one that the mesh keeps, see `fileToKeep`. The sweep's jobs
 * are checked separately, by `trialsToCheck`, because that takes time.
 */
export function parseSweepFile(
  file: string,
  { readableNames }: Pick<Sweep, "readableNames"> = {},
): ParsedSweep | Faults {
  const read = readDocument(file, "kept");
  if (read.kind === "faults") return refused(read.faults);
  const checked = sweepFile.safeParse(read.value);
  if (!checked.success)
    return refused(
      faultsOfIssues(checked.error.issues, read.value, { kind: "sweep", schema: meantBySweepFile }),
    );
  const found = checked.data;
  const faults = faultsOfSweep(found);
  if (faults.length > 0) return refused(faults);
  const space = spaceOf(found);
  const tooMany = (many: string, allowed: string): Faults => ({
    kind: "faults",
    faults: [{ path: "parameters", found: many, allowed }],
  });
  const values = valueCount(space);
  if (values > VALUES_MAX)
    return tooMany(`${values} values`, `at most ${VALUES_MAX} values across all parameters`);
  const grids = gridsOf(space);
  const trials = trialCount(space, grids);
  if (trials > TRIALS_EVER) return tooMany(`${trials} trials`, `at most ${TRIALS_EVER} trials`);
  if (trials > TRIALS_MAX && found.allowManyTrials !== true)
    return tooMany(`${trials} trials`, `at most ${TRIALS_MAX} trials, or allowManyTrials: true`);
  const isLiteral = (key: string): boolean =>
    (found.parameters[key] ?? found.parameters[key.split("__")[0] ?? ""])?.literal === true;
  const job = withLiteralsByVariable(found.job, isLiteral);
  return {
    kind: "sweep",
    name: found.name,
    trials,
    atOnce: found.atOnce ?? AT_ONCE_DEFAULT,
    rules: rulesOf(found),
    parameterNames: Object.keys(parametersAt(space, grids, 0)),
    warnings: [...warnOfSweep(found)],
    trialsToCheck: () =>
      trialsToCheck(
        trials,
        grids.map((grid) => grid.length),
      ),
    trial: (index, defaults) => {
      const parameters = parametersAt(space, grids, index);
      const name = readableNames
        ? trialName(found.name, index, parameters)
        : `${found.name}_${hashOf(parameters)}`;
      return trialOf(
        parseJobDocument({ ...(fillIn(job, parameters) as object), name }, defaults),
        parameters,
        isLiteral,
      );
    },
  };
}

function rulesOf({ metric, earlyStopping, maxFailures }: SweepFile): SweepRules {
  return defined({
    metric: metric && defined(metric),
    earlyStopping: earlyStopping && { ...earlyStopping, divisor: earlyStopping.divisor ?? DIVISOR_DEFAULT },
    maxFailures,
  });
}

/** The sweep's rules that the node of this trial needs. */
export function rulesOfTrial(
  { metric, earlyStopping }: SweepRules,
  parameters: TrialParameters,
): Omit<SweepRules, "maxFailures"> {
  const logDir = given(metric?.logDir, (path) => String(fillIn(path, parameters)));
  return defined({ metric: metric && defined({ ...metric, logDir }), earlyStopping });
}

function trialOf(
  parsed: ParsedJob,
  parameters: TrialParameters,
  isLiteral: (key: string) => boolean,
): ReturnType<ParsedSweep["trial"]> {
  const wrong = parsed.kind === "faults" ? parsed.faults : faultsOfJob(parsed);
  if (parsed.kind === "faults" || wrong.length > 0)
    return { kind: "faults", faults: faultsOfTrial(parameters, wrong) };
  const variables = Object.entries(parameters).map(([key, one]): NamedValue => ({
    name: `PARAM_${key.toUpperCase()}`,
    value: String(one),
    ...(isLiteral(key) && { literal: true }),
  }));
  const spec = mapComponents(resolve(parsed.job), (one) => {
    // `PARAM_A: "parameters['a']"` refers to itself if the parameter is literal.
    const kept = one.environment.filter(
      (entry) => entry.value !== `\${${entry.name}}` || !variables.some(({ name }) => name === entry.name),
    );
    const own = new Set(kept.map(({ name }) => name));
    return { ...one, environment: [...kept, ...variables.filter(({ name }) => !own.has(name))] };
  });
  const [tooMuch] = listComponents(spec).flatMap(({ environment }) => faultOfEnvironment(environment) ?? []);
  if (tooMuch !== undefined) return { kind: "faults", faults: faultsOfTrial(parameters, [tooMuch]) };
  return { kind: "trial", parameters, spec, ...defined({ warning: parsed.warning }) };
}

/** The faults of a trial's job as faults of the sweep's file. */
export function faultsOfTrial(parameters: TrialParameters, faults: readonly Fault[]): readonly Fault[] {
  const which = JSON.stringify(parameters);
  return faults.map(({ path, found, allowed }) => ({
    path: `job.${path}`,
    found: `${found} with ${which}`,
    allowed,
  }));
}

/** Replaces `parameters['NAME']` by the values. If it is the whole property, a number stays a number. */
export function fillIn(document: unknown, parameters: TrialParameters): unknown {
  if (typeof document === "string") {
    const [whole] = document.matchAll(PLACEHOLDER);
    const find = (key = "") => (Object.hasOwn(parameters, key) ? parameters[key] : undefined);
    const only = whole?.[0] === document ? find(whole[1]) : undefined;
    return only ?? document.replace(PLACEHOLDER, (text, key: string) => String(find(key) ?? text));
  }
  if (Array.isArray(document)) return document.map((item) => fillIn(item, parameters));
  if (typeof document !== "object" || document === null) return document;
  return Object.fromEntries(Object.entries(document).map(([key, item]) => [key, fillIn(item, parameters)]));
}

function faultsOfJob({
  secretValues,
  notSupportedYet,
}: Extract<ParsedJob, { kind: "job" }>): readonly Fault[] {
  const missing = notSupportedYet.map(faultOfUnsupported);
  const shown = [...new Set(secretValues.keys().map(placeOfSecret))].map((path) => ({
    path,
    found: "a value (not shown)",
    allowed:
      "only the name of a stored secret, because sweep files are saved as written; store the value with: gpumesh secret set NAME",
  }));
  return [...missing, ...shown];
}

function faultsOfSweep({
  parameters,
  search = "grid",
  trials,
  job,
  metric,
  earlyStopping,
}: SweepFile): readonly Fault[] {
  const faults: Fault[] = [];
  const report = (path: string, found: string, allowed: string): void =>
    void faults.push({ path, found, allowed });
  const names = Object.keys(parameters);
  if (names.length === 0) report("parameters", "none", "one parameter or more");
  for (const same of Map.groupBy(names, (name) => name.toUpperCase()).values())
    if (same.length > 1)
      report("parameters", same.join(" and "), "names that differ in more than letter case");
  if (earlyStopping !== undefined && metric === undefined)
    report("metric", "nothing", "a metric for earlyStopping, such as {name: val_loss, goal: minimize}");
  if ("name" in job)
    report("job.name", "a name", "omit this field; trials are named after the sweep and their parameters");
  for (const name of ["after", "inputsFrom"])
    if (JSON.stringify(job[name] ?? []).search(PLACEHOLDER) >= 0)
      report(`job.${name}`, "a parameter", "the same jobs for all trials");
  if ("resumeFrom" in job)
    report(
      "job.resumeFrom",
      "resumeFrom in a sweep",
      "omit this field; several trials cannot resume one run",
    );
  if ("singleton" in job)
    report("job.singleton", "a singleton", "omit this field; use after to wait for another sweep");
  if ("hold" in job) report("job.hold", "a hold", "omit this field; hold the sweep with gpumesh job hold");
  if ("array" in job) report("job.array", "an array", "omit this field; each trial is one job");
  if ("maxFailures" in job)
    report("job.maxFailures", "a limit for an array", "maxFailures beside job, not in it");
  if (search === "random" && trials === undefined)
    report("trials", "nothing", "the number of trials to sample");
  if (search === "grid" && trials !== undefined)
    report("trials", "trials with a grid", "only with search: random");
  for (const [key, { values, files, sets, start, end, step, count, scale }] of Object.entries(parameters)) {
    const path = `parameters.${key}`;
    const kinds = [values, files, sets, start ?? end].filter((one) => one !== undefined).length;
    if (kinds !== 1) report(path, `${kinds} kinds of values`, "one of values, files, sets, or start and end");
    else if (files !== undefined)
      report(`${path}.files`, files, "a list of values; only gpumesh sweep create expands files into values");
    if (kinds !== 1 || (start === undefined && end === undefined)) continue;
    if (start === undefined || end === undefined || start >= end) {
      report(path, `${start ?? "nothing"} to ${end ?? "nothing"}`, "a start below the end");
      continue;
    }
    if (scale === "log" && start <= 0) report(`${path}.start`, String(start), "above 0, for scale: log");
    if (scale === "log" && step !== undefined) report(`${path}.step`, "step with scale: log", "count");
    const divided = [step, count].filter((one) => one !== undefined).length;
    if (search === "grid" && divided !== 1)
      report(path, divided === 0 ? "neither" : "both", "either step or count");
  }
  return faults;
}

function* warnOfSweep({ parameters, search = "grid", seed }: SweepFile): Iterable<string> {
  if (search === "grid" && seed !== undefined)
    yield "seed has no effect on a grid: remove it, or set search: random";
  for (const [key, parameter] of Object.entries(parameters)) {
    const warn = (names: readonly string[], why: string): readonly string[] =>
      names
        .filter((name) => name in parameter)
        .map((name) => `parameters.${key}.${name} has no effect ${why}`);
    if (parameter.start === undefined)
      yield* warn(["step", "count", "scale", "type"], "without start and end: remove it");
    else if (search === "random")
      yield* warn(
        ["step", "count"],
        "in a random search, which draws from the whole range: list values instead",
      );
  }
}

function spaceOf({ parameters, search, trials = 1, seed = 1 }: SweepFile): SweepSpace {
  return {
    parameters: new Map(Object.entries(parameters).map(([key, one]) => [key, parameterOf(one)])),
    search: search === "random" ? { kind: "random", trials, seed } : { kind: "grid" },
  };
}

function parameterOf({
  values,
  sets,
  start = 0,
  end = 0,
  step,
  count,
  scale,
  type,
}: z.infer<typeof parameter>): SweepParameter {
  if (values !== undefined) return { kind: "values", values };
  if (sets !== undefined) return { kind: "sets", sets };
  const range = { kind: "range", start, end, scale: scale ?? "linear", isWhole: type === "integer" } as const;
  if (step !== undefined) return { ...range, grid: { step } };
  return count === undefined ? range : { ...range, grid: { count } };
}

/** The trials that differ from the first in only one parameter, and others spread over the rest. */
function trialsToCheck(trials: number, lengths: readonly number[]): Iterable<number> {
  const found = new Set<number>();
  let stride = trials;
  for (const length of lengths) {
    stride /= length;
    for (let nth = 0; nth < length && found.size < TRIALS_CHECKED_MAX; nth++) found.add(nth * stride);
  }
  const more = Math.min(trials, TRIALS_CHECKED_MAX);
  for (let nth = 0; nth < more; nth++) found.add(Math.floor((nth * trials) / more));
  return found;
}

/** `search_7_lr-0.001_net-vgg`: the index makes it unique, and the parameters that fit follow in short. */
function trialName(sweep: string, index: number, parameters: TrialParameters): string {
  return Object.entries(parameters)
    .map(([key, one]) => `_${key.toLowerCase()}-${abbreviate(one).replaceAll(/[^-.\w]+/g, "-")}`)
    .reduce(
      (name, part) => (name.length + part.length > NAME_LENGTH_MAX ? name : name + part),
      `${sweep}_${index}`,
    );
}

/** FNV-1a of 64 bits: the same hash for the same parameters, on every machine. */
function hashOf(parameters: TrialParameters): string {
  let hash = 0xcbf29ce484222325n;
  for (const letter of JSON.stringify(parameters)) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(letter.codePointAt(0) ?? 0)) * 0x100000001b3n);
  }
  return hash.toString(16).padStart(16, "0");
}

/** Three digits of a fraction, or the last part of a path. */
function abbreviate(one: string | number): string {
  if (typeof one === "string") return one.split("/").findLast((part) => part !== "") ?? "";
  return String(Number.isInteger(one) ? one : Number(one.toPrecision(3)));
}
