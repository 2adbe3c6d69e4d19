import type { BucketReply__Output } from "../../proto/gen/gpumesh/v1/BucketReply.ts";
import { callUnary } from "../../proto/unary.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { describeFault } from "../../model/fault.ts";
import type { NodeId } from "../../model/ids.ts";
import type { BucketOrder } from "../../model/job/export.ts";
import type { JobSummary } from "../../model/job/job.ts";
import { checkIdentityUse } from "../../model/pool/cloud-identity.ts";
import { whyNoExporter } from "../../state/files/exports.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Peers } from "../mesh/peers.ts";
import { secretsOfJob } from "./open-secrets.ts";

/** Has a node work on a bucket with the job's credentials. Every failure is in the reply. */
export async function orderBucketTask(
  {
    view,
    peers,
    signal,
  }: { readonly view: StateView; readonly peers: Pick<Peers, "connection">; readonly signal: AbortSignal },
  job: Pick<JobSummary, "requestId" | "spec"> & { readonly id: number },
  { node, ...work }: Pick<BucketOrder, "bucket" | "task" | "label"> & { readonly node: NodeId | undefined },
): Promise<BucketReply__Output> {
  const { bucket } = work;
  const failed = (failure: string, isPermanent = false): BucketReply__Output => ({
    failure,
    isDenied: false,
    isPermanent,
    found: "",
    copy: "",
    number: 0,
    warning: "",
  });
  const misuse = checkIdentityUse(view.mesh, job.spec.pool, bucket);
  if (misuse !== null) return failed(describeFault(misuse), true);
  const { fault, volumes } = secretsOfJob(view, job) ?? {};
  if (fault) return failed(fault, true);
  const peer = node && peers.connection(node)?.peer;
  if (!peer) return failed(whyNoExporter(view, bucket, job.spec.pool));
  const order: BucketOrder = { ...work, password: volumes?.[bucket.path] ?? "", job: job.id };
  return callUnary(peer, "workOnBucket", { orderJson: JSON.stringify(order) }, { signal }).catch(
    (error: unknown) => failed(`node ${node} did not finish: ${errorMessage(error)}`),
  );
}
