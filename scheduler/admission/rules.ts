import { missingDataSets, projectDataFaults, sourceFaults } from "../explain/data-sets.ts";
import { deadlineFaults } from "../explain/feasibility.ts";
import { faultsOfFileServers } from "../explain/file-servers.ts";
import { faultsOfCopies } from "../explain/results.ts";
import { placeFault, withoutRepeats } from "../../jobfile/components/component-documents.ts";
import { isOutOfReach, listRivalPrograms } from "../../launch/append-arguments.ts";
import type { Fault } from "../../model/fault.ts";
import { jobId } from "../../model/ids.ts";
import { describeCommand } from "../../model/job/describe-command.ts";
import { runsInPlace } from "../../model/job/in-place.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { Link } from "../../model/job/link.ts";
import { mayHideFailure } from "../../model/job/steps.ts";
import { priorityFaults, timeLimitFaults } from "../../model/pool/pool-rules.ts";
import { findHolder, splitSecretName } from "../../model/secrets/personal.ts";
import { placeOfSecret, secretsIn } from "../../model/secrets/secret.ts";
import { whyNotAs } from "../../model/users/confinement.ts";
import { whyNotOwn, type Principal } from "../../model/users/principal.ts";
import { mayDo } from "../../model/users/user.ts";
import { findSubmitter } from "../../state/change-target.ts";
import { exporterFaults, identityFaults } from "../../state/files/exports.ts";
import { listWithheld } from "../../state/secret-access.ts";
import type { StateView } from "../../state/state-view.ts";
import { awaitedFolderFaults } from "./awaited-folders.ts";
import type { Demands } from "./demands.ts";
import { inputFaults, inputInPlaceFaults, inputSaveFaults, type Input, type Source } from "./input-faults.ts";
import { overwrittenTableFaults } from "./overwritten-tables.ts";
import { separateSaveFaults } from "./sharing.ts";
import { awaitedServerFaults, ownServerFaults } from "./server-faults.ts";
import { listForeign, thingsOf } from "./workspaces.ts";
import { splitComponents } from "../../model/job/component-specs.ts";

/** A job in its final form, with all that the rules may read. */
export interface Review {
  readonly view: StateView;
  readonly now: number;
  readonly spec: JobSpec;
  readonly submittedBy: string;
  /** An operator has chosen the job's priority, or lets it stand. */
  readonly isPriorityGranted: boolean;
  /** The job is new, and has a shared folder that it has not asked for. */
  readonly sharesUnasked: boolean;
  readonly inputs: readonly Input[];
  /** Its dependencies on jobs of the same submit. */
  readonly links: readonly Link<Source>[];
  readonly demands: Demands;
}

interface Claim extends Pick<Review, "view" | "spec"> {
  readonly submitter: Principal;
}

/** Each gives the reasons for which the submitter may not run the job. Each component of a job needs all of them. */
export const RIGHTS = {
  role: ({ submitter: { name, role } }) =>
    mayDo(role, "contributor") ? null : `${name} has the role ${role}, but a job needs the role contributor`,
  workspace: ({ view, submitter, spec }) => listForeign(view, submitter, thingsOf(view, spec)),
  storedSecrets: ({ view, submitter, spec }) => [
    ...listWithheld(view, spec),
    ...listForeignPersonal(view, submitter, spec),
  ],
  runAs: ({ view, submitter, spec }) => whyNotAs(view.mesh, submitter, spec),
  // The new job takes over the run, and its checkpoints supersede those of the old one.
  ownRun: ({ view, submitter, spec: { resumes } }) =>
    resumes ? whyNotOwn(view.mesh, submitter, `job ${resumes.job}`, findSubmitter(view, resumes.job)) : null,
} satisfies Record<string, (claim: Claim) => readonly string[] | string | null>;

/** Each gives the faults that keep the job from running. */
export const RULES = {
  inputs: ({ view, inputs, links, spec, submittedBy }) => {
    const faults = runsInPlace(spec)
      ? inputInPlaceFaults(view, inputs, spec)
      : [...inputFaults(view, inputs), ...inputSaveFaults(view, inputs, spec, submittedBy)];
    return faults.length > 0 ? faults : awaitedFolderFaults(view, spec, submittedBy, links);
  },
  resumeArgs: ({ spec }) => resumeArgsFaults(spec),
  oneSaver: ({ spec }) => oneSaverFaults(spec),
  separateSaves: ({ spec }) => separateSaveFaults(spec),
  overwrittenTable: ({ spec, sharesUnasked }) =>
    sharesUnasked ? ofEachComponent(spec, overwrittenTableFaults) : [],
  server: ({ view, spec, links }) => [
    ...awaitedServerFaults(view, spec, links),
    ...ofEachComponent(spec, ownServerFaults),
  ],
  deadline: ({ spec, now }) => deadlineFaults(spec, now),
  limits: ({ view, spec }) => timeLimitFaults(view.mesh, spec),
  priority: ({ view, spec, isPriorityGranted }) => (isPriorityGranted ? [] : priorityFaults(view.mesh, spec)),
  identity: ({ view, spec }) => ofEachComponent(spec, (one) => identityFaults(view, one)),
  secrets: ({ view, spec }) =>
    ofEachComponent(spec, (one) => [...missingSecrets(view, one), ...poolSecretFaults(view, one)]),
  dataSets: ({ view, spec }) => [
    ...missingDataSets(view, spec),
    ...sourceFaults(spec),
    ...projectDataFaults(spec),
  ],
  fileServers: ({ view, spec }) => faultsOfFileServers(view, spec),
} satisfies Record<string, (review: Review) => readonly Fault[]>;

/** The same for faults of today's nodes and quotas. These may pass, so work that was accepted waits in the queue instead. */
export const CAPACITY_RULES = {
  exporter: ({ view, spec }) => exporterFaults(view, spec),
  copies: ({ view, spec }) => faultsOfCopies(view, spec),
  feasibility: ({ demands, spec, submittedBy }) => demands.check(spec, submittedBy),
} satisfies Record<string, (review: Review) => readonly Fault[]>;

/** The specs that the job's records will have, but for their numbers. */
export function listPlannedSpecs(spec: JobSpec): readonly JobSpec[] {
  return splitComponents(spec, jobId(1));
}

function ofEachComponent(spec: JobSpec, check: (one: JobSpec) => readonly Fault[]): readonly Fault[] {
  if (spec.sidecars === undefined) return check(spec);
  return withoutRepeats(
    listPlannedSpecs(spec).flatMap((one) =>
      check(one).map((fault) => placeFault(one.component?.name, fault)),
    ),
  );
}

/** A refusal for each personal secret of the job that the user does not hold. */
export function listForeignPersonal({ mesh }: StateView, user: Principal, spec: JobSpec): readonly string[] {
  const own = findHolder(mesh, user);
  return secretsIn(spec).flatMap((secret) => {
    if (!("kept" in secret)) return [];
    const { holder = own, name } = splitSecretName(secret.kept);
    return holder === own
      ? []
      : `the job has the personal secret ${name}, which these credentials of ${user.name} may not use; submit it as a new job`;
  });
}

/** A job with steps and without `failFast` may be a stored one, which has always given them to its last program. */
function resumeArgsFaults(spec: JobSpec): readonly Fault[] {
  const { resumeArgs, failFast, toolkit } = spec;
  const why = resumeArgs && (failFast || !mayHideFailure(spec)) && whyNotAppended(describeCommand(toolkit));
  if (!why) return [];
  const allowed = `${why}. Remove --resume-args, and write this after the training's arguments: \${GPUMESH_RESUMED:+${resumeArgs}}`;
  return [{ path: "resumeArgs", found: JSON.stringify(resumeArgs), allowed }];
}

/** These properties reach only the main component, which must therefore be the only one that may save. */
function oneSaverFaults({
  component,
  sidecars = [],
  resumeArgs,
  savesOnNotice,
  onPreempt,
}: JobSpec): readonly Fault[] {
  const rivals = sidecars.filter(({ ready }) => ready === undefined).map(({ name }) => name);
  if (rivals.length === 0) return [];
  const why = `only with one component that is no server, but ${component?.name} and ${rivals.join(" and ")} may each be the training`;
  const refuse = (path: string, value: string | true | undefined, instead: string): readonly Fault[] =>
    value === undefined
      ? []
      : [{ path, found: JSON.stringify(value), allowed: `${why}. Remove it, and ${instead}` }];
  return [
    ...refuse(
      "resumeArgs",
      resumeArgs,
      `write this after the training's arguments: \${GPUMESH_RESUMED:+${resumeArgs}}`,
    ),
    ...refuse(
      "savesOnNotice",
      savesOnNotice,
      "list the component that saves first; let it touch $GPUMESH_CHECKPOINT_MARK after each save, also after that at SIGTERM",
    ),
    ...refuse("onPreempt", onPreempt, "let the training save at SIGTERM"),
  ];
}

function whyNotAppended(line: string): string | null {
  const programs = listRivalPrograms(line);
  if (programs.length > 0)
    return `only with one program, but the command has several programs that may be the training (${programs.join("; ")})`;
  return isOutOfReach(line)
    ? "only if the script of bash -c is in single quotes, because the shell would keep the arguments for itself"
    : null;
}

/** The job mounts its pool's volumes as it does its own. */
function poolSecretFaults(view: StateView, { workspace, ...spec }: JobSpec): readonly Fault[] {
  const pools = new Set((spec.alternatives ?? [spec]).map(({ pool }) => pool));
  return [...pools].flatMap((pool) =>
    listWithheld(view, { workspace, volumes: view.mesh?.pools?.[pool]?.volumes ?? [] }).map((why) => ({
      path: "pool",
      found: pool,
      allowed: `a pool whose volumes the job may mount: ${why}`,
    })),
  );
}

/** A fault for each secret of the job that neither the user nor the mesh has. */
export function missingSecrets({ mesh }: StateView, spec: JobSpec): readonly Fault[] {
  const known = new Set(mesh?.secrets?.map(({ name }) => name));
  return secretsIn(spec).flatMap((secret) => {
    if (!("kept" in secret) || known.has(secret.kept)) return [];
    const { name } = secret;
    const kept = splitSecretName(secret.kept).name;
    const allowed = `a secret that is set. Export ${kept} in your shell, or store it in the mesh: gpumesh secret set ${kept}`;
    return [{ path: placeOfSecret(name), found: `no secret ${kept}`, allowed }];
  });
}
