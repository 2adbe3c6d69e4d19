import { randomUUID } from "node:crypto";
import { errorMessage } from "../../runtime/errors.ts";
import type { Code } from "../../model/job/job.ts";
import { toFault } from "../../transfer/faults.ts";
import { callPeer } from "../mesh/call-peer.ts";
import type { Directory } from "../mesh/members/directory.ts";
import { preferred } from "../mesh/members/preferred.ts";
import type { Peers } from "../mesh/peers.ts";
import { UNCREATABLE_FILE } from "./trees/read-only-file.ts";

const ASKED_AT_ONCE = 16;
/** In a larger mesh, the job's next attempt asks other nodes. */
const NODES_ASKED_MAX = 256;
const ASK_MS_MAX = 5_000;

export interface OtherNodes {
  readonly self: string;
  readonly directory: Pick<Directory, "members">;
  readonly peers: Pick<Peers, "connection">;
}

/**
 * Fetches an upload from the nodes that keep it. If they fail, it fetches from nodes that have cached it for a job. The
 * state does not list those, so the members are asked.
 */
export async function fetchFromAnyNode<T>(
  others: OtherNodes,
  upload: Pick<Code, "id" | "nodes">,
  signal: AbortSignal,
  fetch: (from: readonly string[]) => Promise<T>,
): Promise<T> {
  const faults: string[] = [];
  for await (const from of findSources(others, upload, signal))
    try {
      return await fetch(from);
    } catch (error) {
      if (signal.aborted || ["DiskFull", UNCREATABLE_FILE].includes(toFault(error).name)) throw error;
      faults.push(errorMessage(error));
    }
  const cure = `bring back ${upload.nodes.join(" or ")}, or upload the files again for a new job`;
  throw new Error(`no node could send a copy: ${cure} (${faults.slice(0, 2).join("; ")})`);
}

async function* findSources(
  { self, directory, peers }: OtherNodes,
  { id, nodes }: Pick<Code, "id" | "nodes">,
  signal: AbortSignal,
): AsyncGenerator<readonly string[], void> {
  yield nodes;
  const names = directory
    .members()
    .flatMap(({ name }) => (name === self || nodes.includes(name) ? [] : name));
  const waiting = preferred(names, randomUUID()).slice(0, NODES_ASKED_MAX);
  while (waiting.length > 0) {
    signal.throwIfAborted();
    const asked = waiting.splice(0, ASKED_AT_ONCE).map(async (name) => {
      const reply = await callPeer(peers, name, AbortSignal.timeout(ASK_MS_MAX), "peer.hasContent", {
        id,
      }).catch(() => null);
      return reply?.found ? [name] : [];
    });
    const found = (await Promise.all(asked)).flat();
    if (found.length > 0) yield found;
  }
}
