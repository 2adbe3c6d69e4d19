import { statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { parseHubAddress } from "../../../model/data/hub.ts";
import type { FetchFromHubRequest__Output } from "../../../proto/gen/gpumesh/v1/FetchFromHubRequest.ts";
import type { HubFiles__Output } from "../../../proto/gen/gpumesh/v1/HubFiles.ts";
import type { HubProgress } from "../../../proto/gen/gpumesh/v1/HubProgress.ts";
import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { ProgressMeter } from "../../artifacts/progress.ts";
import { isDiskFull, type Transfers } from "../../artifacts/streams/transfers.ts";
import { abortedBy } from "../../mesh/server-streams.ts";
import type { NodeStorage } from "./open-storage.ts";
import { unary } from "../../mesh/peer-handlers.ts";

/** The leader's calls about downloads from the hub. */
export function hubCalls(storage: NodeStorage): Pick<PeerHandlers, "FetchHubStatus" | "FetchFromHub"> {
  const { transfers } = storage;
  return {
    FetchHubStatus: unary(async ({ request }) => {
      const { bavail, blocks, bsize } = await statfs(dirname(transfers.store));
      const headStart = await measureHeadStart(transfers, request);
      return { headStart, freeBytes: bavail * bsize, totalBytes: blocks * bsize };
    }),
    FetchFromHub: (call) =>
      void download(storage, call.request, (text) => call.write({ text }), abortedBy(call))
        .catch((error: unknown) => ({ outage: errorMessage(error) }))
        .then((last) => {
          call.write(last);
          call.end();
        }),
  };
}

function nameWorkingTree(key: string): string {
  return `hub.${key}`;
}

async function measureHeadStart(
  transfers: Transfers,
  { key, sameTree, otherTrees }: HubFiles__Output,
): Promise<number> {
  const trees = new Set(await transfers.trees());
  if (sameTree !== undefined && trees.has(sameTree)) return 3;
  return trees.has(nameWorkingTree(key)) ? 2 : Number(otherTrees.some((id) => trees.has(id)));
}

async function download(
  { transfers, space }: NodeStorage,
  { files, endpoint, from, commit, include, exclude, bytes, token }: FetchFromHubRequest__Output,
  onText: (text: string) => void,
  signal: AbortSignal,
): Promise<HubProgress> {
  const address = parseHubAddress(from);
  if (files === null || address === undefined) throw new Error(`${from} is no repository of the hub`);
  const { key, sameTree, otherTrees } = files;
  const access = { ...address, revision: commit, endpoint, token };
  const meter = new ProgressMeter(bytes);
  const onBytes = (more: number): void => {
    meter.add(more);
    onText(meter.text);
  };
  const name = nameWorkingTree(key);
  try {
    const outcome = await transfers.download(
      name,
      { access, include, exclude, sameTree, otherTrees },
      { signal, onBytes },
    );
    if (outcome.kind === "done") return { stored: { id: outcome.id, bytes: outcome.bytes } };
    if (outcome.kind !== "outage") return { refusal: outcome.reason, mayPass: outcome.kind === "denied" };
    return { outage: outcome.reason, ...(outcome.waitMs !== undefined && { waitMs: outcome.waitMs }) };
  } catch (error) {
    if (isDiskFull(error)) space.askForEviction({ part: name, bytes: meter.bytesLeft });
    throw error;
  }
}
