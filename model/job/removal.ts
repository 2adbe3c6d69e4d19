import { defined } from "../defined.ts";
import { summarizeCommand } from "./describe-command.ts";
import type { Code, JobRecord, JobSpec, JobSummary, SpecSummary } from "./job.ts";
import { PROPERTY_ROWS, type PropertyWith } from "./job-properties.ts";

/** When a user removed an ended job's files and details, and who did. */
export interface Removal {
  readonly at: number;
  readonly by: string;
  /** Its uploaded data folders, which nodes may still cache. */
  readonly uploads?: readonly (Code & { readonly name: string })[];
}

/** All ended jobs share these values in memory. */
const NOTHING = {
  toolkit: { kind: "customToolkit", commandLine: "" },
  environment: [],
  inputDirectories: [],
  outputDirectories: [],
  stdOutErrPathPrefix: null,
  workingDirectory: null,
  retryOn: { kind: "any" },
  onNodeLost: null,
} as const;

const KEPT_ALWAYS = listKept("always");
const KEPT_UNTIL_REMOVAL = listKept("until removal");

/**
 * What is left of the specification of an ended job, once only its outcome counts: its name, its size, and what it
 * belongs to. No command reads more of an ended job.
 */
export function remainsOf(spec: SpecSummary): JobSpec {
  return { ...pick(spec, KEPT_ALWAYS), ...NOTHING };
}

/** The removed job: its number, name and outcome stay. */
export function withoutDetails(job: JobSummary, removed: Removal): JobRecord {
  const {
    isShort: _,
    earlier: _earlier,
    older: _older,
    folderWarnings: _ofFolder,
    warnings: _warnings,
    ...rest
  } = inShort(job);
  return { ...rest, spec: remainsOf(job.spec), removed };
}

/** An ended job as a voter keeps it in memory. The details are on its disk. */
export function inShort(job: JobSummary): JobSummary {
  const history = job.history.slice(-1).map((past) => {
    const { survey: _, ...rest } = past;
    return rest;
  });
  const earlier = job.history
    .slice(0, -1)
    .map(({ number, nodes, startedAt, onlyLogs, generation }) =>
      defined({ number, nodes, startedAt, onlyLogs, generation }),
    );
  // Users search for it.
  const toolkit = { kind: "customToolkit", commandLine: summarizeCommand(job.spec.toolkit) } as const;
  const spec = { ...remainsOf(job.spec), ...pick(job.spec, KEPT_UNTIL_REMOVAL), toolkit };
  return { ...job, spec, history, ...(earlier.length > 0 && { earlier }), isShort: true };
}

function listKept<Kept extends "always" | "until removal">(
  kept: Kept,
): readonly PropertyWith<{ kept: Kept }>[] {
  const names = PROPERTY_ROWS.filter(([, row]) => row.kept === kept).map(([name]) => name);
  return names as PropertyWith<{ kept: Kept }>[];
}

function pick<Name extends keyof SpecSummary>(
  spec: SpecSummary,
  names: readonly Name[],
): Pick<SpecSummary, Name> {
  const entries = names.filter((name) => spec[name] !== undefined).map((name) => [name, spec[name]]);
  return Object.fromEntries(entries) as Pick<SpecSummary, Name>;
}
