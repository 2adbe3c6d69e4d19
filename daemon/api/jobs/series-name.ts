import { ASSIGNMENT } from "../../../model/command-line/assignments.ts";
import type { Fault } from "../../../model/fault.ts";
import { defaultName } from "../../../model/job/default-name.ts";
import { describeCommand, OPTIONAL_DIRECTORY } from "../../../model/job/describe-command.ts";
import type { JobSpec, SpecSummary } from "../../../model/job/job.ts";
import { NEW_JOB } from "../../../scheduler/admission/awaited-folders.ts";
import { withChain } from "../../../state/files/chains.ts";
import type { StateView } from "../../../state/state-view.ts";

/** A fault if a singleton would continue a job such as `STEPS=10 python train.py`, only because both are named after their program. */
export function checkSeriesName(view: StateView, spec: JobSpec, submittedBy: string): readonly Fault[] {
  if (!spec.singleton || spec.name !== defaultName(lineOf(spec))) return [];
  const { follows = [] } = withChain(view, { ...NEW_JOB, spec, submittedBy }).spec;
  const other = follows.find(({ job }) => {
    const earlier = (view.jobs.get(job) ?? view.array(job))?.spec;
    return earlier?.name === spec.name && !earlier.singleton && ASSIGNMENT.test(lineOf(earlier));
  });
  if (other === undefined) return [];
  const found = `${spec.name}, so this singleton would continue job ${other.job}, whose command sets variables`;
  return [
    { path: "name", found, allowed: `a name for the series; with --after ${other.job} to continue that job` },
  ];
}

function lineOf({ toolkit }: SpecSummary): string {
  return describeCommand(toolkit).replace(OPTIONAL_DIRECTORY, "");
}
