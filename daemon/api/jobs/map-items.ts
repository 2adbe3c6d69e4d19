import { status } from "@grpc/grpc-js";
import type { ItemProgress } from "../../../proto/gen/gpumesh/v1/ItemProgress.ts";
import type { SubmitJobRequest__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobRequest.ts";
import { contains, countIndexes } from "../../../model/index-set.ts";
import { ARRAY_OF_BATCHES, batchSize, countBatches } from "../../../model/job/items.ts";
import type { JobArray } from "../../../model/job/job-array.ts";
import { jobSpec } from "../../../model/job/job-spec.ts";
import { isTerminal, type JobSpec, type JobState } from "../../../model/job/job.ts";
import { defined } from "../../../model/defined.ts";
import type { Fault } from "../../../model/fault.ts";
import { countAllowedFailures } from "../../../state/array-outcome.ts";
import { CallError } from "../../mesh/call-error.ts";
import { hasTooManyAlternatives } from "../../../model/text/pattern.ts";

type Request = Pick<SubmitJobRequest__Output, "array" | "items">;

/** The request's `array`, with the indexes of the batches if it has items. */
export function requestedArray({ array, items }: Request): string {
  if (!items) return array;
  if (array.split("%")[0] !== ARRAY_OF_BATCHES) throw refusal(`give the array "${ARRAY_OF_BATCHES}"`);
  return array.replace(ARRAY_OF_BATCHES, `0-${countBatches(items) - 1}`);
}

/** Throws a CallError if the items are malformed, or if the job cannot take any. */
export function requestedItems(
  { items }: Request,
  spec: JobSpec,
  format: number,
): Pick<JobSpec, "items" | "maxFailures" | "countsFailedItems"> {
  if (!items) return {};
  const parsed = jobSpec.shape.items.unwrap().safeParse(items);
  if (!parsed.success)
    throw refusal(parsed.error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`).join("; "));
  const { over, ...withoutPattern } = parsed.data;
  if (over !== undefined && hasTooManyAlternatives(over))
    throw refusal("over: give a pattern with fewer braces");
  checkTakesItems(spec);
  const maxFailures = spec.maxFailures ?? (items.allMustSucceed ? undefined : items.maxFailures);
  return defined({
    items: format >= 11 ? parsed.data : withoutPattern,
    maxFailures,
    countsFailedItems: true as const,
  });
}

/** The faults of a job's `maxFailures`. */
export function checkFailureLimit(spec: JobSpec, isArray: boolean): readonly Fault[] {
  if (spec.maxFailures === undefined || isArray) return [];
  const allowed = "an array or a sweep: add --array or --param; to repeat one job that fails, use --retries";
  return [{ path: "maxFailures", found: "a single job", allowed }];
}

/** Throws a CallError if the job cannot be a map. */
export function checkTakesItems(spec: JobSpec): void {
  const isPlain = [spec, ...(spec.alternatives ?? [])].every(
    ({ nodeCount, toolkit }) => nodeCount === 1 && toolkit.kind === "customToolkit",
  );
  // Bisecting empties the working directory, which must therefore be the task's own.
  if (!isPlain || spec.workingDirectory !== null || spec.checkpoint !== undefined)
    throw refusal("a map job must run a plain command on one node, and cannot set workdir or checkpoint");
}

/** Empty for an array that is no map. */
export function presentItems(array: JobArray, kind: JobState["kind"]): { readonly items?: ItemProgress } {
  const {
    spec: { items },
    indexes,
    tally,
  } = array;
  if (items === undefined) return {};
  const [{ batch }, maxFailures] = [items, countAllowedFailures(array) ?? items.maxFailures];
  const last = countBatches(items) - 1;
  // A rerun has only some of the batches.
  const total =
    countIndexes(indexes) * batch - (contains(indexes, last) ? batch - batchSize(items, last) : 0);
  const { done = 0, failed = 0, from = 0, until = 0 } = tally ?? {};
  const perMs = until > from ? (done + failed) / (until - from) : 0;
  const leftMs = isTerminal({ kind }) || perMs === 0 ? 0 : Math.ceil((total - done - failed) / perMs);
  return { items: { total, batch, done, failed, maxFailures, perSecond: perMs * 1_000, leftMs } };
}

function refusal(why: string): CallError {
  return new CallError(status.INVALID_ARGUMENT, `items: ${why}`);
}
