import { defined } from "../model/defined.ts";
import type { Fault } from "../model/fault.ts";
import { listWrittenWays, preferringSpot, withAlternatives } from "../model/job/alternatives.ts";
import { listReplacedSecrets } from "../model/job/batch-variables.ts";
import { describeCommand, OPTIONAL_DIRECTORY } from "../model/job/describe-command.ts";
import { isForInputs, listOwnDependencies } from "../model/job/job-array.ts";
import { PROPERTY_ROWS } from "../model/job/job-properties.ts";
import type { JobSpec, NamedValue } from "../model/job/job.ts";
import { locatePath } from "../model/job/locate-path.ts";
import { toJobFile } from "../model/job/to-job-file.ts";
import { PROCESS_COUNTS } from "./alternatives.ts";
import { faultOfUnsupported } from "./batch-ai/not-supported.ts";
import { toShortPath } from "../model/job/long-names.ts";
import { startInstead, warnOfStart } from "./change-command.ts";
import { isBatchScript } from "../model/job/batch-script.ts";
import { differs, listConflicts, listFixed, needsSubmit } from "./change-rules.ts";
import { mountOf, sizeOf } from "./implied.ts";
import type { JobFile } from "./job-file.ts";
import { patched, type Entries } from "./merge-patch.ts";
import { overlay, overlaySettings } from "./overlay.ts";
import { parseJobFileInSteps } from "./parse-job-file.ts";
import { listRemovedVariables, mergeSettings, nameProperty, SettingError } from "./settings.ts";
import { commandLine, expandCommand, START_NAMES } from "./command/expand-command.ts";
import type { Pausable } from "./text/pausable.ts";
import { resolve } from "./resolve.ts";
import { toolkitOf } from "./to-toolkit.ts";
import { TOOLKIT_NAMES } from "./toolkit-names.ts";
import { withPinnedSource } from "../model/data/data-set.ts";

export interface SpecChange {
  /** `PROPERTY=VALUE`, as after `--set`. */
  readonly set: readonly string[];
  readonly env: readonly NamedValue[];
  /** A shell command line. */
  readonly command?: string | undefined;
}

export type ChangedSpec =
  | { readonly kind: "job"; readonly spec: JobSpec; readonly warning?: string | undefined }
  | { readonly kind: "faults"; readonly faults: readonly Fault[] };

/**
 * A stored job with a user's changes, which hold for each of its alternatives. The job is written as a job file, changed and
 * parsed, so all rules of job files apply. It takes no further defaults from its pool. Throws a SettingError.
 */
export function* changeSpec(spec: JobSpec, change: SpecChange): Pausable<ChangedSpec> {
  const names = change.set.map(toShortPath).map(nameProperty);
  const fixed = listFixed(names);
  if (fixed.length > 0) return refuse(...fixed);
  // `sbatch --signal` has set this property with another meaning.
  if (isBatchScript(spec) && spec.savesOnNotice && names.includes("savesOnNotice"))
    return refuse(needsSubmit("savesOnNotice", "a batch script"));

  const distinct = new Map<string, JobSpec>();
  let warning: string | undefined;
  for (const one of listWrittenWays(spec)) {
    const changed = yield* changeAlternative(one, change);
    if (changed.kind === "faults") return changed;
    const key = JSON.stringify(PROPERTY_ROWS.map(([name]) => name !== "fromPool" && changed.spec[name]));
    distinct.set(key, changed.spec);
    warning ??= changed.warning;
  }
  const all = [...distinct.values()];
  const ways = all.flatMap(listWrittenWays);
  if (all.length > 1 && ways.length > all.length)
    return refuse(needsSubmit("alternatives", "a job that has some already"));
  const prefersSpot = names.includes("spot") ? all[0]?.prefersSpot : spec.prefersSpot;
  const [preferred = spec, ...others] = prefersSpot ? preferringSpot(ways) : ways;
  return { kind: "job", spec: withAlternatives(preferred, others), warning };
}

function* changeAlternative(old: JobSpec, change: SpecChange): Pausable<ChangedSpec> {
  const [entersFolder = ""] = OPTIONAL_DIRECTORY.exec(describeCommand(old.toolkit)) ?? [];
  const bare = mapCommandLine(old, (line) => line.slice(entersFolder.length));
  const before = yield* parse(writeFile(bare));
  if (before.kind === "faults") return before;
  const after = yield* parse(keepCounterparts(keepFolder(writeChanged(bare, change), bare), bare));
  if (after.kind === "faults") return after;
  if (after.spec.container?.login) return refuse(needsSubmit("containerSettings", "new credentials"));

  const merged = takeDifferences(bare, before.spec, after.spec);
  const next = mapCommandLine(merged, (line) => entersFolder + line);
  const conflicts = listConflicts(old, next);
  if (conflicts.length > 0) return refuse(...conflicts);
  const ofFile = after.warning === before.warning ? undefined : after.warning;
  const line = findNewCommand(change);
  const ofStart = line === undefined ? undefined : warnOfStart(bare.toolkit, next, line);
  const warning = [ofFile, ofStart].filter(Boolean).join("; ") || undefined;
  return { kind: "job", spec: withAttachments(next, old, change), warning };
}

/** With a block in place of `command`, and without the dependencies that `inputsFrom` implies. */
function writeFile(spec: JobSpec): Entries {
  const own = listOwnDependencies(spec);
  const { after = null } = own.length === 0 ? {} : toJobFile({ ...spec, after: own });
  const file = patched({}, { ...toJobFile(spec), after });
  return expandCommand(JSON.parse(JSON.stringify(file)) as Entries).job;
}

/** As in an update, an `aftercorr` stays while the job takes inputs from that array, because it chooses each task's files. */
function keepCounterparts(file: Entries, old: JobSpec): Entries {
  const listed = (name: string): readonly unknown[] => [file[name] ?? []].flat();
  const sources = listed("inputsFrom").map(String);
  const kept = (old.after ?? [])
    .filter((one) => one.rule === "aftercorr" && isForInputs(old, one) && sources.includes(String(one.job)))
    .map(({ job }) => `aftercorr:${job}`);
  return kept.length === 0 ? file : { ...file, after: [...new Set([...listed("after"), ...kept])] };
}

/** A job that ran in a folder of its node still has it in a container. */
function keepFolder(file: Entries, { workingDirectory: folder, container }: JobSpec): Entries {
  const isOfNode = folder !== null && !container && locatePath(folder) === "elsewhere";
  return isOfNode ? { ...file, ...mountOf(file, folder) } : file;
}

function listSettings({ set, command }: SpecChange): readonly string[] {
  return command === undefined ? set : [...set, `command=${JSON.stringify(command)}`];
}

/** The line to start in the stored job's way. The parser starts one by a new launcher, and reports one of a wrong type. */
function findNewCommand(change: SpecChange): string | undefined {
  if (findStartName(change) !== undefined) return undefined;
  const { command } = mergeSettings<Entries>({}, listSettings(change));
  return typeof command === "string" || Array.isArray(command) ? commandLine(command) : undefined;
}

function findStartName({ set }: SpecChange): string | undefined {
  return START_NAMES.find((name) => set.map(nameProperty).includes(name));
}

function writeChanged(spec: JobSpec, change: SpecChange): Entries {
  const { set, env } = change;
  const settings = listSettings(change);
  const names = settings.map(nameProperty);
  const startName = findStartName(change);
  if (startName !== undefined && !names.includes("command"))
    throw new SettingError(`--set ${startName} needs the command too: type it again after --`);
  const variables = new Map([...spec.environment, ...env].map((variable) => [variable.name, variable]));
  const file = writeFile({ ...spec, environment: [...variables.values()] });
  // The numbers of a batch script are those of its #SBATCH options.
  const asWritten = isBatchScript(spec) ? (same: Entries) => same : withoutImplied;
  const line = findNewCommand(change);
  if (line === undefined) return overlaySettings(asWritten(file), settings);

  const start = startInstead(spec.toolkit, line);
  if (start === null) {
    const block = `${spec.toolkit.kind}Settings`;
    throw new SettingError(`the job has ${block} in place of a command: give --set ${block}.PROPERTY=VALUE`);
  }
  const others = set.filter((pair) => nameProperty(pair) !== "command");
  return overlaySettings(asWritten(overlay(overlay(file, { command: line }), start)), others);
}

/** A stored job does not say which numbers were written. One that equals its default counts as that, and follows a change. */
function withoutImplied(file: Entries): Entries {
  const block = TOOLKIT_NAMES.find((name) => name in file);
  const counts = block
    ? [...PROCESS_COUNTS, "parameterServerCount"].map((name) => ({ [block]: { [name]: null } }))
    : [];
  const meaningOf = (job: JobFile): string => JSON.stringify([sizeOf(job), block && toolkitOf(job)]);
  return [{ slots: null }, ...counts].reduce<Entries>((job, removal) => {
    const shorter = patched(job, removal) as Entries;
    return meaningOf(shorter) === meaningOf(job) ? shorter : job;
  }, file);
}

function* parse(file: Entries): Pausable<ChangedSpec> {
  const parsed = yield* parseJobFileInSteps(JSON.stringify(file));
  if (parsed.kind === "faults") return parsed;
  if (parsed.notSupportedYet.length > 0) return refuse(...parsed.notSupportedYet.map(faultOfUnsupported));
  return { kind: "job", spec: resolve(parsed.job), warning: parsed.warning };
}

/** The stored job with each property in which the two parsed files differ. */
function takeDifferences(stored: JobSpec, before: JobSpec, after: JobSpec): JobSpec {
  const rows = PROPERTY_ROWS.filter(([name]) => differs(before, after, name));
  const overridden = new Set(rows.flatMap(([, { poolDefaults = [] }]) => poolDefaults));
  const fromPool = Object.entries(stored.fromPool ?? {}).filter(([name]) => !overridden.has(name));
  return defined({
    ...stored,
    ...Object.fromEntries(rows.map(([name]) => [name, after[name]])),
    fromPool: fromPool.length === 0 ? undefined : Object.fromEntries(fromPool),
  });
}

/** Fits the parts that no job file shows to the changed job. */
function withAttachments(next: JobSpec, old: JobSpec, { set }: SpecChange): JobSpec {
  const { container, setup, environment } = next;
  const before = new Map(old.environment.map(({ name, value }) => [name, value]));
  const changed = environment.filter(({ name, value }) => before.get(name) !== value);
  const replaced = new Set([
    ...changed.flatMap(({ name, value }) => listReplacedSecrets(name, value)),
    ...listRemovedVariables(set).flatMap((name) => listReplacedSecrets(name)),
  ]);
  // A password must not go to another registry.
  const hasSameSource = container?.image.split("/")[0] === old.container?.image.split("/")[0];
  return defined({
    ...next,
    container:
      container && defined({ ...container, login: hasSameSource ? old.container?.login : undefined }),
    pythonEnvironment: container || setup !== undefined ? undefined : old.pythonEnvironment,
    // The variables that sbatch has exported are secrets.
    secrets: old.secrets?.filter(({ name }) => !replaced.has(name)),
    data: next.data?.map((one) => {
      if (one.from !== undefined) return withPinnedSource(one, old.data ?? []);
      const known = old.data?.find(
        ({ name, upload, from }) => name === one.name && upload === one.upload && from === undefined,
      );
      return defined({ ...known, ...one, path: one.path });
    }),
    export: old.export && { ...old.export, merge: next.shared === true },
  });
}

function mapCommandLine(spec: JobSpec, map: (line: string) => string): JobSpec {
  const mapOne = <One extends Pick<JobSpec, "toolkit">>(one: One): One => {
    const { toolkit } = one;
    return "commandLine" in toolkit
      ? { ...one, toolkit: { ...toolkit, commandLine: map(toolkit.commandLine) } }
      : one;
  };
  return { ...mapOne(spec), ...defined({ alternatives: spec.alternatives?.map(mapOne) }) };
}

function refuse(...faults: readonly Fault[]): ChangedSpec {
  return { kind: "faults", faults };
}
