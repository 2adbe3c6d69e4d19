import type { PoolPlan } from "./pool/pool-plan.ts";
import type { JobId, NodeId, PoolId } from "./ids.ts";

/** What Batch AI's API knows by name: a workspace, a cluster, a file server, an experiment or a job. */
export interface Resource {
  /** Its id in lower case, because Azure's ids ignore case: `/subscriptions/…/workspaces/w/experiments/e/jobs/j`. */
  readonly key: string;
  /** As whoever made it wrote it. */
  readonly id: string;
  /** Tells it from earlier ones of the same name. */
  readonly uid: string;
  /** The body as it was put, as JSON, without its secrets. */
  readonly body: string;
  /** Unix ms, as `changedAt`. */
  readonly madeAt: number;
  readonly changedAt: number;
  /** A cluster's nodes. */
  readonly pool?: PoolId;
  /** The pool was made for the cluster, and goes with it. */
  readonly ownsPool?: true;
  readonly job?: JobId;
  /** The node whose folder a file server is. */
  readonly node?: NodeId;
  /** That folder. */
  readonly path?: string;
}

/** What a request says of a resource. */
export type PutOfResource = Omit<Resource, "madeAt" | "changedAt" | "job">;

/** The key of the resource that holds this one; null for a workspace, which nothing holds. */
export function holderOfResource(key: string): string | null {
  const parts = key.split("/");
  // "", subscriptions, S, resourcegroups, G, providers, microsoft.batchai, workspaces, W
  return parts.length <= 9 ? null : parts.slice(0, -2).join("/");
}

/* The commands about them; see Command. */

export type ResourceCommand = PutResource | DeleteResource;

export interface PutResource {
  readonly kind: "putResource";
  readonly at: number;
  readonly requestId: string;
  readonly resource: PutOfResource;
  /** A cluster's pool as it is wanted from now on; absent if the mesh makes no machines for it. */
  readonly plan?: PoolPlan;
}

/** Removes a resource with all that it holds. What these stand for is ended by other commands. */
export interface DeleteResource {
  readonly kind: "deleteResource";
  readonly at: number;
  readonly requestId: string;
  readonly key: string;
}
