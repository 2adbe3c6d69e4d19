import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import { logsKey } from "../../../scheduler/model/copies.ts";
import { jobId, nodeId } from "../../../scheduler/model/ids.ts";
import { checkpointLabel } from "../../../scheduler/model/job/checkpoint.ts";
import { indexExpected, isAdoptable } from "../../../scheduler/state/artifacts/audit.ts";
import { holdersOf, logsOnNodes } from "../../../scheduler/state/artifacts/catalogue.ts";
import { isServing, replicaCandidates } from "../../../scheduler/state/artifacts/placement.ts";
import { unary } from "../../mesh/peer-handlers.ts";
import type { Store } from "../../state-store/store.ts";
import { freshStore, needSupport, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { callingDaemon } from "../middleware/guard.ts";

const EXPECTED_PER_PAGE = 2_000;
/** After an outage all nodes ask at once. They share an index for this many times as long as it took to build. */
const INDEX_SHARE = 20;

/** The leader's answers to the nodes that hold artifacts. */
export function holderReportCalls(
  context: ApiContext,
): Pick<PeerHandlers, "PlaceArtifact" | "ListExpected" | "ReportHoldings"> {
  let index: { readonly untilMs: number; readonly find: ReturnType<typeof indexExpected> } | undefined;
  const openStore = async (): Promise<Store> => {
    const store = await freshStore(context);
    needSupport(context, "artifacts", "record copies");
    return store;
  };
  return {
    PlaceArtifact: unary(async (call) => {
      const node = nodeId(callingDaemon(call));
      if (call.request.id !== "")
        return { nodes: [...replicaCandidates(storeOf(context).view(), undefined, [node])] };
      const store = await openStore();
      const holders = [...logsOnNodes(store.view(), [node])].flatMap((logs) => holdersOf(store.view(), logs));
      const others = holders.filter((name) => name !== node && isServing(store.view().nodes.get(name)));
      // The caller must have all logs itself before another copy is given up.
      const failing = others.filter((name) => holders.includes(node) && call.request.failing.includes(name));
      const isNew = holders.length === 0;
      const changes = (isNew ? [node] : failing).map((name) => ({
        id: logsKey(node),
        node: name,
        isThere: isNew,
      }));
      if (changes.length > 0)
        await resultOf(store.propose({ kind: "noteCopies", at: context.now(), changes }));
      return { nodes: others.filter((name) => !failing.includes(name)), isNew };
    }),

    ListExpected: unary(async (call) => {
      const view = (await openStore()).view();
      const beganMs = performance.now();
      if (index === undefined || beganMs > index.untilMs) {
        const find = indexExpected(view, context.now());
        index = { find, untilMs: beganMs + INDEX_SHARE * (performance.now() - beganMs) };
      }
      const left = index.find(nodeId(callingDaemon(call))).filter(({ id }) => id > call.request.after);
      return { artifacts: left.slice(0, EXPECTED_PER_PAGE) };
    }),

    ReportHoldings: unary(async (call) => {
      const [store, node, at] = [await openStore(), nodeId(callingDaemon(call)), context.now()];
      const { missing, found, labelsJson } = call.request;
      const changes = [
        ...missing.map((id) => ({ id, node, isThere: false })),
        ...found.map((id) => ({ id, node, isThere: true })),
      ];
      if (changes.length > 0)
        await resultOf(store.propose({ kind: "noteCopies", at, changes, isAudit: true }));
      const labels = labelsJson.map((json) => checkpointLabel.parse(JSON.parse(json)));
      for (const label of labels.toSorted((a, b) => a.step.at - b.step.at)) {
        if (!isAdoptable(store.view(), label)) continue;
        const step = { ...label.step, parts: label.step.parts.map((part) => ({ ...part, nodes: [node] })) };
        await store.propose({
          kind: "noteCheckpoint",
          at,
          job: jobId(label.job),
          change: { kind: "adopted", step },
        });
      }
      return {};
    }),
  };
}
