import type { NodeId } from "../ids.ts";
import { formatInstant } from "../text/instant.ts";

/** Tells the operator of a member that the mesh was recovered without it (at Unix ms). */
export function whyLeftBehind(node: NodeId, recoveredAt: number): string {
  return (
    `this mesh was recovered at ${formatInstant(recoveredAt)} without ${node}, whose data folder predates the ` +
    "recovery; move the data folder aside and join again under another name. The mesh loses the results that only this node has"
  );
}
