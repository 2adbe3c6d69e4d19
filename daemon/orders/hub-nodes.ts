import type { NodeId } from "../../model/ids.ts";
import type { JobData, JobSpec } from "../../model/job/job.ts";
import type { HubFiles } from "../../proto/gen/gpumesh/v1/HubFiles.ts";
import type { HubNodeReply__Output } from "../../proto/gen/gpumesh/v1/HubNodeReply.ts";
import { listEarlierTrees } from "../../state/artifacts/hub-trees.ts";
import { canHold } from "../../state/artifacts/placement.ts";
import type { StateView } from "../../state/state-view.ts";
import { callPeer } from "../mesh/call-peer.ts";
import { preferred } from "../mesh/members/preferred.ts";
import type { Peers } from "../mesh/peers.ts";
import { nameRepository } from "../../model/data/hub.ts";

const NODES_ASKED_MAX = 64;
const ASK_MS_MAX = 3_000;

export type HubNode = HubNodeReply__Output & { readonly node: NodeId; readonly isInPool: boolean };

export function describeHubFiles(view: StateView, data: JobData): HubFiles {
  return { key: data.hub?.key ?? "", ...listEarlierTrees(view, data) };
}

/** Asks the nodes that could download these files for the job. Every leader asks the same ones. Null for one that does not answer. */
export function askHubNodes(
  view: StateView,
  peers: Pick<Peers, "connection">,
  { pool }: Pick<JobSpec, "pool">,
  data: JobData,
): Promise<readonly (HubNode | null)[]> {
  const able = [...view.nodes.keys()].filter((name) => canHold(view, name));
  const files = describeHubFiles(view, data);
  const nodes = (preferred(able, nameRepository(data)) as readonly NodeId[])
    .map((node) => ({ node, isInPool: view.nodes.get(node)?.facts?.pool === pool }))
    .toSorted((a, b) => Number(b.isInPool) - Number(a.isInPool));
  const signal = AbortSignal.timeout(ASK_MS_MAX);
  return Promise.all(
    nodes.slice(0, NODES_ASKED_MAX).map((one) =>
      callPeer(peers, one.node, signal, "peer.fetchHubStatus", files).then(
        (reply) => ({ ...reply, ...one }),
        () => null,
      ),
    ),
  );
}
