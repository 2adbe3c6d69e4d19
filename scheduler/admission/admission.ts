import { faultsOfTrial, rulesOfTrial, type ParsedSweep } from "../../jobfile/sweep/sweep-file.ts";
import type { Admitted } from "../../model/admitted.ts";
import { defined } from "../../model/defined.ts";
import type { Fault } from "../../model/fault.ts";
import { updatedSpec, type JobUpdate } from "../../model/job/job-change.ts";
import { withSubmitterFacts } from "../../model/job/component-specs.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { Sweep, SweepRules } from "../../model/job/sweep.ts";
import { lookUpDefaults, withLongestTime } from "../../model/pool/pool-rules.ts";
import { findHolder, withPersonalSecrets } from "../../model/secrets/personal.ts";
import { withSealed } from "../../model/secrets/secret.ts";
import {
  confine,
  confinementOf,
  findSubmitterRights,
  type Confinement,
} from "../../model/users/confinement.ts";
import { isConfined, type Principal } from "../../model/users/principal.ts";
import type { StateView } from "../../state/state-view.ts";
import { withCommandShell } from "./command-shell.ts";
import { Demands } from "./demands.ts";
import type { Input } from "./input-faults.ts";
import { withMergedInputs } from "./merged-inputs.ts";
import {
  CAPACITY_RULES,
  listForeignPersonal,
  listPlannedSpecs,
  missingSecrets,
  RIGHTS,
  RULES,
  type Review,
} from "./rules.ts";
import { withKeptCopy } from "./kept-copy.ts";
import { choosesSharing, withSharing } from "./sharing.ts";
import { withUploadedData } from "../../model/data/project-data.ts";
import { hasOwnFiles, type ExportTarget } from "../../model/job/export.ts";
import { remainsOf } from "../../model/job/removal.ts";
import { exporterFaults, identityFaults } from "../../state/files/exports.ts";
import { blameDefault } from "../explain/pool-defaults.ts";

export type Verdict<Value = JobSpec> =
  | { readonly kind: "admitted"; readonly value: Admitted<Value> }
  | { readonly kind: "denied"; readonly reason: string }
  | { readonly kind: "faults"; readonly faults: readonly Fault[] };

/** The parts of a sweep that shape its trials. */
export type TrialSource = Pick<Sweep, "id" | "attached" | "data" | "secrets" | "update" | "hasOwnPriority"> &
  Confinement &
  SweepRules;

interface StoredJob {
  readonly submittedBy: string;
  readonly spec: JobSpec;
}

interface Details extends Partial<Pick<Review, "inputs" | "links" | "isPriorityGranted" | "sharesUnasked">> {
  /** The job belongs to a sweep that the mesh has accepted. */
  readonly isAccepted?: boolean;
  /** When that sweep was submitted (Unix ms). */
  readonly submittedAt?: number | undefined;
  /** The job that this one resumes. */
  readonly resumed?: JobSpec | undefined;
}

/**
 * Decides whether a caller may make or change jobs, at one moment. Each method completes the job of one way, and then
 * checks the final job by the lists of `rules.ts`.
 */
export class Admission {
  readonly #view: StateView;
  readonly #caller: Principal;
  readonly #now: number;
  readonly #demands: Demands;

  constructor(view: StateView, caller: Principal, now: number) {
    this.#view = view;
    this.#caller = caller;
    this.#now = now;
    this.#demands = new Demands(view, now);
  }

  /** Rises with each check that has gone through all nodes. */
  get effort(): number {
    return this.#demands.size;
  }

  /** @param spec from `readJob`, with the uploads and secrets of its request; for a rerun, that of the earlier job */
  submit(spec: JobSpec, inputs: readonly Input[], links: Review["links"] = [], resumed?: JobSpec): Verdict {
    return this.#admit(withLongestTime(this.#view.mesh, spec), { inputs, links, resumed });
  }

  /** The caller is the sweep's submitter. Faults have their paths in the sweep's file. All trials have the same `inputs`, so these are checked at its submit. */
  trial(sweep: TrialSource, file: ParsedSweep, index: number, inputs: readonly Input[] = []): Verdict {
    const made = file.trial(index, lookUpDefaults(this.#view.mesh));
    if (made.kind === "faults") return made;
    const { parameters } = made;
    const { id, attached, secrets, update, confined, account } = sweep;
    const trial = { sweep: id, index, parameters, ...rulesOfTrial(sweep, parameters) };
    const limited = withLongestTime(this.#view.mesh, made.spec);
    const updated = updatedSpec(withSealed(limited, secrets), update);
    const spec = {
      ...withSubmitterFacts(withUploadedData(updated, sweep.data), attached),
      ...defined({ confined, account }),
      trial,
    };
    const isPriorityGranted = update?.priority !== undefined && sweep.hasOwnPriority !== true;
    const submittedAt = this.#view.sweeps.get(id)?.submittedAt;
    const isAccepted = submittedAt !== undefined;
    const verdict = this.#admit(spec, { inputs, isPriorityGranted, isAccepted, submittedAt });
    return verdict.kind === "faults"
      ? { ...verdict, faults: faultsOfTrial(parameters, verdict.faults) }
      : verdict;
  }

  /** An ended job runs again for its submitter, who may have lost rights since. */
  requeue(job: StoredJob): Verdict {
    const submitter = this.#findSubmitter(job);
    if (submitter === null) return { kind: "denied", reason: describeLostAccess(job.submittedBy) };
    const spec = this.#confine(withLongestTime(this.#view.mesh, job.spec), submitter);
    return decide(spec, this.#listDenials(spec, submitter), () =>
      this.#listFaults(withoutSchedule(spec), submitter.name),
    );
  }

  /** Only what the update brings about counts: another value may be older than its limit, or an operator's. */
  update(job: StoredJob & { readonly hasStarted: boolean }, update: JobUpdate): Verdict<JobUpdate> {
    const before = withoutSchedule(job.spec);
    const { pool: _, ...inPlace } = update;
    const after = updatedSpec(before, job.hasStarted ? inPlace : update);
    const listNew = <Item>(list: (spec: JobSpec) => readonly Item[]): readonly Item[] => {
      const old = new Set(list(before).map((item) => JSON.stringify(item)));
      return list(after).filter((item) => !old.has(JSON.stringify(item)));
    };
    // The jobs of a former user remain for others to tend.
    const submitter = this.#findSubmitter(job) ?? this.#caller;
    const denials = [
      ...listNew((spec) => this.#listDenials(spec, submitter)),
      ...(update.env ? this.#listExposed(job.submittedBy, after) : []),
    ];
    return decide(update, denials, () => listNew((spec) => this.#listFaults(spec, job.submittedBy)));
  }

  /** The job does not run for this, so only the export counts. It uses the caller's secrets, and needs the caller's rights. */
  export(job: JobSpec, asked: ExportTarget): Verdict<ExportTarget> {
    const { mesh } = this.#view;
    const spec = withPersonalSecrets(mesh, findHolder(mesh, this.#caller), {
      ...remainsOf(job),
      ...defined({ alternatives: job.alternatives }),
      export: asked,
    });
    const target = { ...asked, ...spec.export, merge: job.shared === true };
    const inPlace = {
      path: "export",
      found: `a job that runs in place in ${job.workingDirectory}`,
      allowed:
        "a job that runs on an uploaded copy, because the mesh knows only the files in a job's own folders",
    };
    return decide(target, this.#listDenials(spec, this.#caller), () =>
      hasOwnFiles(job)
        ? [identityFaults, missingSecrets, exporterFaults].flatMap((check) => check(this.#view, spec))
        : [inPlace],
    );
  }

  #admit(asked: JobSpec, details: Details): Verdict {
    const submitter = this.#caller;
    const confined = this.#confine(
      withKeptCopy(
        this.#view,
        withSharing(
          this.#view,
          withCommandShell(this.#view, withMergedInputs(this.#view, asked)),
          details.resumed,
        ),
      ),
      submitter,
    );
    const spec = this.#withPersonalSecrets(confined, submitter, details.submittedAt);
    const isStored = details.isAccepted === true || (asked.rerunOf !== undefined && asked.shared === true);
    const sharesUnasked = spec.shared === true && !choosesSharing(asked) && !isStored;
    return decide(spec, this.#listDenials(spec, submitter), () =>
      this.#listFaults(spec, submitter.name, { ...details, sharesUnasked }).map((fault) =>
        blameDefault(spec, fault),
      ),
    );
  }

  /** New variables can run any code, with the personal secrets that the job has, or that a sweep's later trials will take. */
  #listExposed(submittedBy: string, spec: JobSpec): readonly string[] {
    const user = findSubmitterRights(this.#view.mesh, submittedBy, spec, this.#now);
    const specs = user === null ? [spec] : [spec, this.#withPersonalSecrets(spec, user)];
    return specs.flatMap((one) => listForeignPersonal(this.#view, this.#caller, one));
  }

  /** Work that is another user's gets none: an operator's rerun under that user's account, or the sweep of a removed namesake. */
  #withPersonalSecrets(spec: JobSpec, submitter: Principal, submittedAt = Infinity): JobSpec {
    const { mesh } = this.#view;
    const user = mesh?.people?.find(({ name }) => name === submitter.name);
    const isOfNamesake = user?.isNameReused === true && submittedAt < user.at;
    const isOthers = isOfNamesake || (spec.confined === true && !isConfined(submitter));
    return withPersonalSecrets(mesh, isOthers ? undefined : findHolder(mesh, submitter), spec);
  }

  #findSubmitter({ submittedBy, spec }: StoredJob): Principal | null {
    if (submittedBy === this.#caller.name) return this.#caller;
    return findSubmitterRights(this.#view.mesh, submittedBy, spec, this.#now);
  }

  #confine(spec: JobSpec, submitter: Principal): JobSpec {
    return { ...confine(spec, confinementOf(submitter)), credential: submitter.credential };
  }

  #listDenials(spec: JobSpec, submitter: Principal): readonly string[] {
    return listPlannedSpecs(spec).flatMap((one) =>
      Object.values(RIGHTS).flatMap((check) => check({ view: this.#view, spec: one, submitter }) ?? []),
    );
  }

  #listFaults(spec: JobSpec, submittedBy: string, details: Details = {}): readonly Fault[] {
    const review = {
      view: this.#view,
      now: this.#now,
      demands: this.#demands,
      spec,
      submittedBy,
      inputs: details.inputs ?? [],
      links: details.links ?? [],
      sharesUnasked: details.sharesUnasked === true,
      isPriorityGranted: details.isPriorityGranted === true || !isConfined(this.#caller),
    };
    // A stored sweep may be older than the rule on `resumeArgs`, and must not halt.
    const { resumeArgs: _, ...ofTrials } = RULES;
    const rules = details.isAccepted ? ofTrials : { ...RULES, ...CAPACITY_RULES };
    return Object.values(rules).flatMap((check) => check(review));
  }
}

export function describeLostAccess(submittedBy: string): string {
  return `its submitter ${submittedBy} has no access to this mesh any more; an owner can create the user or token ${submittedBy} again`;
}

/** Rights come first, because faults would describe the pools, quotas and data sets of another workspace. */
function decide<Value>(
  value: Value,
  [reason]: readonly string[],
  listFaults: () => readonly Fault[],
): Verdict<Value> {
  if (reason !== undefined) return { kind: "denied", reason };
  const faults = listFaults();
  return faults.length > 0
    ? { kind: "faults", faults }
    : { kind: "admitted", value: value as Admitted<Value> };
}

/** The dependencies and the deadline of a stored job depend on its progress, so `apply` checks them. */
function withoutSchedule(whole: JobSpec): JobSpec {
  const { after: _, inputsFrom: __, deadline: ___, ...spec } = whole;
  return spec;
}
