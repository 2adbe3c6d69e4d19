import type { Logger } from "../../runtime/logger.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { every } from "../../runtime/periodic.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { trustedAuthorities, type KeyHolder, type MeshKeys } from "../../model/secrets/ca-rotation.ts";
import { pendingNodes } from "../../state/ca-rotation.ts";
import { callPeer } from "../mesh/call-peer.ts";
import type { Peers } from "../mesh/peers.ts";
import { holderDigest } from "../security/identity.ts";
import { readIssued, renewed } from "../security/renewal.ts";
import type { Store } from "../state-store/store.ts";

const CHECK_INTERVAL_MS = 500;
const NODES_AT_ONCE = 32;
const NODE_TIMEOUT_MS = 10_000;

interface RotationOptions {
  readonly store: Store;
  readonly peers: Pick<Peers, "connection">;
  readonly now: () => number;
  readonly log: Logger;
}

/**
 * Brings every ready node to the present stage of the CA's rotation, while this daemon leads. All progress is in the
 * state, so the next leader goes on from there. Returns the stop function.
 */
export function startCaRotation(options: RotationOptions): () => void {
  const { store, now, log } = options;
  const failing = new Set<number>();
  const check = async (): Promise<void> => {
    const { mesh } = store.view();
    if (mesh?.rotation === undefined) return;
    const { number, stage } = mesh.rotation;
    const tryUpdate = async (node: NodeRecord): Promise<readonly KeyHolder[]> => {
      try {
        const holder = await update(options, mesh, node);
        failing.delete(node.number);
        return [holder];
      } catch (error) {
        if (!failing.has(node.number))
          log(`the rotation of the CA key waits for ${errorMessage(error)}`, "warn");
        failing.add(node.number);
        return [];
      }
    };
    const nodes = pendingNodes(store.view()).filter(({ state }) => state.kind === "ready");
    while (nodes.length > 0 && store.leadership().leads) {
      const holders = (await Promise.all(nodes.splice(0, NODES_AT_ONCE).map(tryUpdate))).flat();
      if (holders.length > 0)
        await store.propose({ kind: "noteCertified", at: now(), number, stage: stage.kind, holders });
    }
  };
  return every(CHECK_INTERVAL_MS, check, {
    onError: (error) => log(`the rotation of the CA key was interrupted: ${errorMessage(error)}`, "warn"),
  });
}

/** Resolves once the node has a new certificate and the trusted authorities on its disk. */
async function update({ peers }: RotationOptions, keys: MeshKeys, node: NodeRecord): Promise<KeyHolder> {
  const signal = AbortSignal.timeout(NODE_TIMEOUT_MS);
  const authorities = trustedAuthorities(keys);
  const shown = await callPeer(peers, node.id, signal, "nodeCertificate.show", {});
  const present = readIssued(authorities, shown.certificate);
  if (present?.identity.name !== node.id)
    throw new Error(`node ${node.id}: its certificate is not signed by a trusted CA key`);
  const { authority, rotation } = keys;
  const request = {
    certificate: await renewed(authority, present, new Date()),
    authorities,
    keptHolders: rotation?.stage.kind === "retired" ? rotation.certified.map(({ digest }) => digest) : [],
  };
  await callPeer(peers, node.id, signal, "nodeCertificate.install", request);
  return { node: node.number, digest: holderDigest(present.certificate) };
}
