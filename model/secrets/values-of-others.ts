// Other users see the names of a job's variables, but only the values that are numbers or short.
import { maskAssignments, maskUnparsed, maskValue } from "../command-line/assignments.ts";
import { defined, given } from "../defined.ts";
import { publicName, publicSweepName } from "../job/default-name.ts";
import type { JobSpec, NamedValue, SpecSummary } from "../job/job.ts";
import { isDetachedShell } from "../job/preemption.ts";
import type { Sweep } from "../job/sweep.ts";
import type { Toolkit } from "../job/toolkit.ts";
import { mayLookInto, type Principal } from "../users/principal.ts";

/** A job or an array. */
interface Submitted {
  readonly spec: SpecSummary;
  readonly submittedBy: string;
  readonly isShort?: boolean;
}

type Program = Pick<JobSpec, "toolkit"> &
  Partial<Pick<JobSpec, "environment" | "setup" | "preparation" | "ready">>;

/** The job as this user may see it; without a user, as it is. Never store the result. */
export function asSeenBy<Job extends Submitted>(user: Principal | undefined, job: Job): Job {
  if (user === undefined || mayLookInto(user, job.submittedBy)) return job;
  const spec: SpecSummary & Partial<JobSpec> = job.spec;
  // The sweep shows these to everybody.
  const parameters = new Map(
    Object.entries(spec.trial?.parameters ?? {}).map(([key, one]) => [
      `PARAM_${key.toUpperCase()}`,
      String(one),
    ]),
  );
  const maskVariable = (one: NamedValue): NamedValue =>
    parameters.get(one.name) === one.value ? one : { ...one, value: maskValue(one.value) };
  const maskProgram = <One extends Program>(one: One): One => ({
    ...one,
    ...defined({
      toolkit: maskToolkit(one.toolkit, job.isShort ? maskUnparsed : maskAssignments),
      environment: one.environment?.map(maskVariable),
      setup: given(one.setup, maskAssignments),
      preparation: given(one.preparation, maskAssignments),
      ready: typeof one.ready === "object" ? { command: maskAssignments(one.ready.command) } : undefined,
    }),
  });
  const masked = defined({
    name: publicName(spec),
    onPreempt: given(spec.onPreempt, maskAssignments),
    alternatives: spec.alternatives?.map(maskProgram),
    sidecars: spec.sidecars?.map(maskProgram),
    volumes: spec.volumes?.map((one) =>
      one.kind === "command" ? { ...one, source: maskAssignments(one.source) } : one,
    ),
  });
  return { ...job, spec: { ...maskProgram(spec), ...masked } };
}

export function nameSeenBy(user: Principal, { spec, submittedBy }: Submitted): string {
  return mayLookInto(user, submittedBy) ? spec.name : publicName(spec);
}

export function sweepNameSeenBy(user: Principal, sweep: Sweep): string {
  return mayLookInto(user, sweep.submittedBy) ? sweep.name : publicSweepName(sweep);
}

/** For shell words that follow a program. Further commands may follow them. */
export function maskArguments(words: string): string {
  return maskAssignments(`: ${words}`).slice(": ".length);
}

function maskToolkit(toolkit: Toolkit, maskLine: (line: string) => string): Toolkit {
  // The script of a shell has nothing that its user typed, and clients know a shell by it.
  if (isDetachedShell({ toolkit })) return toolkit;
  if ("commandLine" in toolkit) return { ...toolkit, commandLine: maskLine(toolkit.commandLine) };
  if ("program" in toolkit)
    return {
      ...toolkit,
      program: { ...toolkit.program, arguments: maskArguments(toolkit.program.arguments) },
    };
  if (toolkit.kind !== "tensorFlow")
    return { ...toolkit, script: { ...toolkit.script, arguments: maskArguments(toolkit.script.arguments) } };
  return {
    ...toolkit,
    masterArguments: maskArguments(toolkit.masterArguments),
    workerArguments: maskArguments(toolkit.workerArguments),
    serverArguments: maskArguments(toolkit.serverArguments),
  };
}
