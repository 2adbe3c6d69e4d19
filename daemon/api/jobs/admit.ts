import { status } from "@grpc/grpc-js";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Admission, type Verdict } from "../../../scheduler/admission/admission.ts";
import { findSample, type Input, type Source } from "../../../scheduler/admission/input-faults.ts";
import type { JobId } from "../../../model/ids.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { listInputs, type Link } from "../../../model/job/link.ts";
import { remainsOf } from "../../../model/job/removal.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { CallError } from "../../mesh/call-error.ts";
import type { Store } from "../../state-store/store.ts";
import { freshStore, storeOf, type ApiContext } from "../api-context.ts";

/** A verdict without a denial, which ends the call instead. */
export type Outcome<Value = JobSpec> = Exclude<Verdict<Value>, { kind: "denied" }>;

/** Asks admission for one call, and lets the daemon's other work have its turns meanwhile. */
export class Admitter {
  readonly #context: ApiContext;
  readonly caller: Principal;
  #admission: Admission;
  #isFresh = false;

  constructor(context: ApiContext, caller: Principal) {
    const view = storeOf(context).view();
    if (view.mesh === null)
      throw new CallError(status.UNAVAILABLE, "the mesh is still being created; try again shortly");
    this.#context = context;
    this.caller = caller;
    this.#admission = new Admission(view, caller, context.now());
  }

  /** Throws a CallError for a denial. */
  async ask<Value>(question: (admission: Admission) => Verdict<Value>): Promise<Outcome<Value>> {
    const { effort } = this.#admission;
    const verdict = question(this.#admission);
    if (effort > 0 && this.#admission.effort > effort) await nextTurn();
    // A refusal is a read, so it must use the newest state.
    if (verdict.kind !== "admitted" && !this.#isFresh) {
      const store = await freshStore(this.#context);
      this.#admission = new Admission(store.view(), this.caller, this.#context.now());
      this.#isFresh = true;
      return this.ask(question);
    }
    if (verdict.kind === "denied") throw new CallError(status.PERMISSION_DENIED, verdict.reason);
    return verdict;
  }
}

/** Reads what admission must know about the jobs that this one takes inputs from. */
export async function loadInputs(
  store: Store,
  spec: JobSpec,
  links: readonly Link<Source>[] = [],
): Promise<readonly Input[]> {
  const inputs: Input[] = [];
  for (const source of listInputs(spec, links))
    inputs.push(typeof source === "number" ? await loadInput(store, source) : source);
  return inputs;
}

/** Reads the job or array that this one resumes, if any. */
export async function loadResumed(store: Store, { resumes }: JobSpec): Promise<JobSpec | undefined> {
  if (resumes === undefined) return undefined;
  const found = store.view().job(resumes.job);
  if (found === undefined) return store.view().array(resumes.job)?.spec;
  return (await store.wholeJob(found))?.spec ?? remainsOf(found.spec);
}

async function loadInput(store: Store, id: JobId): Promise<Input> {
  const sample = findSample(store.view(), id);
  const whole = sample && (await store.wholeJob(sample));
  return { id, sample: whole?.spec };
}
