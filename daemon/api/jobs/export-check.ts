import { hash } from "node:crypto";
import { status } from "@grpc/grpc-js";
import { warnOfMissingKey, warnOfVariable } from "../../../model/job/bucket-advice.ts";
import { bucketUrl, type ExportTarget } from "../../../model/job/export.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { remainsOf } from "../../../model/job/removal.ts";
import { span } from "../../../model/text/span.ts";
import { listExporters, whyNoExporter } from "../../../state/files/exports.ts";
import { CallError } from "../../mesh/call-error.ts";
import { orderBucketTask } from "../../orders/bucket-order.ts";
import { secretsOfJob } from "../../orders/open-secrets.ts";
import { storeOf, type ApiContext } from "../api-context.ts";
import { joinWarnings } from "./warnings.ts";

/** For all checks of one call. A client repeats its call after 5 s. */
export const CHECK_MS_MAX = 4_000;
/** A loop of submits pays for one check in this time. */
const REMEMBERED_MS = 60_000;
/** Below the URL, because a new job has no folder yet. */
const CHECK_FOLDER = ".gpumesh-check";

/** For each daemon, the warnings of recent checks that refused nothing, by a digest of bucket and credentials. */
const recentChecks = new WeakMap<ApiContext["peers"], Map<string, string | undefined>>();

/** Tries the buckets of one call's admitted jobs, before any of them is queued and so rents a machine or holds a GPU. */
export class ExportCheck {
  readonly #context: ApiContext;
  readonly #recent: Map<string, string | undefined>;
  #signal: AbortSignal | undefined;

  constructor(context: ApiContext) {
    this.#context = context;
    this.#recent = recentChecks.get(context.peers) ?? new Map<string, string | undefined>();
    recentChecks.set(context.peers, this.#recent);
  }

  /**
   * Throws a CallError if the export cannot work. Returns a warning if that is unknown: an outage must not stop a submit.
   *
   * @param requestId that for which the job's secrets are sealed
   */
  async check(requestId: string, spec: JobSpec): Promise<string | undefined> {
    if (spec.export === undefined) return undefined;
    const unchecked = await this.#tryBucket(requestId, spec, spec.export);
    return joinWarnings(warnOfVariable(spec.export.bucket), unchecked);
  }

  async #tryBucket(requestId: string, spec: JobSpec, target: ExportTarget): Promise<string | undefined> {
    const view = storeOf(this.#context).view();
    const { bucket } = target;
    const unchecked = `the export to ${bucketUrl(bucket)} is checked later`;
    const [node] = listExporters(view, bucket, spec.pool);
    if (node === undefined)
      return `${unchecked}, on a rented machine: ${whyNoExporter(view, bucket, spec.pool)}`;
    const job = { id: 0, requestId, spec: { ...remainsOf(spec), export: target } };
    const key = hash("sha256", JSON.stringify([node, { ...bucket, password: secretsOfJob(view, job) }]));
    if (this.#recent.has(key)) return this.#recent.get(key);
    this.#signal ??= AbortSignal.timeout(CHECK_MS_MAX);
    const { failure, isDenied, isPermanent } = await orderBucketTask(
      { view, peers: this.#context.peers, signal: this.#signal },
      job,
      { bucket: { ...bucket, source: `${bucket.source}/${CHECK_FOLDER}` }, task: { kind: "check" }, node },
    );
    const missingKey = warnOfMissingKey(bucket);
    if (isDenied || isPermanent)
      throw new CallError(
        status.FAILED_PRECONDITION,
        `cannot export to ${bucketUrl(bucket)}: ${failure.replace(/\.$/, "")}; ${missingKey ?? "check the URL and its credentials"}`,
      );
    const cause = this.#signal.aborted ? `no answer within ${span(CHECK_MS_MAX)}` : failure;
    const warning = failure === "" ? undefined : joinWarnings(`${unchecked}: ${cause}`, missingKey);
    this.#recent.set(key, warning);
    setTimeout(() => this.#recent.delete(key), REMEMBERED_MS).unref();
    return warning;
  }
}
