import { randomInt } from "node:crypto";
import { RECENTLY } from "../../../scheduler/explain/findings/outcomes.ts";
import type { Finding } from "../../../model/node/finding.ts";
import { isUnreachable, type NodeRecord } from "../../../model/node/node.ts";
import { askToDial } from "../../mesh/dial.ts";
import type { Peers } from "../../mesh/peers.ts";

/** In a larger mesh, each call tests other nodes. */
const NODES_MAX = 32;
const NAMED_MAX = 5;

/** Has the nodes that are in touch dial each other. A node that does not answer proves nothing, and its lease shows more. */
export async function peerFindings(peers: Peers, all: readonly NodeRecord[]): Promise<readonly Finding[]> {
  const awake = all.filter(
    (node) => node.state.kind === "ready" && node.state.silence === null && !isUnreachable(node),
  );
  const from = awake.length > NODES_MAX ? randomInt(awake.length) : 0;
  const nodes = [...awake.slice(from), ...awake.slice(0, from)]
    .slice(0, NODES_MAX)
    .map(({ id, facts }) => ({ id, address: facts?.address ?? "" }));
  const clones: Finding[] = [];
  const cuts = await Promise.all(
    nodes.map(async (caller) => {
      const others = nodes.filter((other) => other !== caller);
      const { faults = [], cloneAddress = "" } =
        (await askToDial(
          peers,
          caller.id,
          others.map(({ address }) => address),
        )) ?? {};
      if (cloneAddress !== "")
        clones.push({
          grade: "note",
          what: `${RECENTLY}, the machine at ${cloneAddress} started with a copy of the data folder of ${caller.id}, as a cloned VM does`,
          why: "the mesh refused that machine",
          cure: "delete the data folder on that machine, then run there: gpumesh join TOKEN --name NAME",
        });
      return others.flatMap((to, nth) => (faults[nth] ? { from: caller.id, to, fault: faults[nth] } : []));
    }),
  );
  const unreachable = [...Map.groupBy(cuts.flat(), ({ to }) => to)].map(
    ([{ id, address }, failed]): Finding => {
      const names = failed
        .slice(0, NAMED_MAX)
        .map((cut) => cut.from)
        .join(", ");
      return {
        grade: "warning",
        what: `${names}${failed.length > NAMED_MAX ? " and more" : ""} cannot connect to ${id} at ${address} (${failed[0]?.fault})`,
        why: "multi-node jobs and replication between these nodes may fail",
        cure: `check the daemon of ${id}, and the routes and firewalls between these nodes`,
      };
    },
  );
  return [...unreachable, ...clones];
}
