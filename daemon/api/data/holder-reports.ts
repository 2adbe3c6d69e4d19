import type { PeerHandlers } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import { isDigest, logsKey } from "../../../model/copies.ts";
import { jobId, nodeId } from "../../../model/ids.ts";
import { checkpointLabel } from "../../../model/job/checkpoint.ts";
import { endedDetails } from "../../../model/job/job-change.ts";
import { parseResultsKey } from "../../../model/job/results.ts";
import type { StoredFiles } from "../../../model/verdict.ts";
import { auditMachine, indexExpected, isAdoptable, noteExpiry } from "../../../state/artifacts/audit.ts";
import { holdersOf, logsOnNodes } from "../../../state/artifacts/catalogue.ts";
import { decideDeletion, mayHaveUnknownFiles } from "../../../state/artifacts/gate.ts";
import { CatalogueLookup } from "../../../state/artifacts/lookup.ts";
import { isServing, replicaCandidates } from "../../../state/artifacts/placement.ts";
import { formatOf } from "../../../state/format.ts";
import { unary } from "../../mesh/peer-handlers.ts";
import { freshStore, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { callingDaemon } from "../middleware/guard.ts";

const EXPECTED_PER_PAGE = 2_000;
/** After an outage all nodes ask at once. They share an index for this many times as long as it took to build. */
const INDEX_SHARE = 20;

/** The leader's answers to the nodes that hold artifacts. */
export function holderReportCalls(
  context: ApiContext,
): Pick<PeerHandlers, "PlaceArtifact" | "ListExpected" | "ReportHoldings" | "DecideDeletion"> {
  let index: { readonly untilMs: number; readonly find: ReturnType<typeof indexExpected> } | undefined;
  return {
    PlaceArtifact: unary(async (call) => {
      const node = nodeId(callingDaemon(call));
      if (call.request.id !== "") {
        const { id, failing: tried } = call.request;
        const view = storeOf(context).view();
        const job = isDigest(id) ? undefined : view.jobs.get(jobId(parseResultsKey(id).jobId));
        return {
          nodes: [...replicaCandidates(view, job, [node], (name) => !tried.includes(name))],
          format: formatOf(view),
        };
      }
      const store = await freshStore(context);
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
      const view = (await freshStore(context)).view();
      const beganMs = performance.now();
      if (index === undefined || beganMs > index.untilMs) {
        const find = indexExpected(view, context.now());
        index = { find, untilMs: beganMs + INDEX_SHARE * (performance.now() - beganMs) };
      }
      const node = nodeId(callingDaemon(call));
      const left = index.find(node).filter(({ id }) => id > call.request.after);
      return { artifacts: left.slice(0, EXPECTED_PER_PAGE), wantsAttempts: mayHaveUnknownFiles(view, node) };
    }),

    DecideDeletion: unary(async (call) => {
      const [store, node] = [await freshStore(context), nodeId(callingDaemon(call))];
      const lookup = new CatalogueLookup(store.view(), context.now());
      const verdicts = call.request.candidates
        .map((files) => ({ id: files.id, ...decideDeletion(lookup, node, files as StoredFiles) }))
        .filter(({ kind }) => kind !== "keep");
      return { verdicts, term: store.leadership().term };
    }),

    ReportHoldings: unary(async (call) => {
      const [store, node, at] = [await freshStore(context), nodeId(callingDaemon(call)), context.now()];
      const { missing, found, expired, attempts, labelsJson, labelsEpoch } = call.request;
      if (attempts !== null) await store.propose(auditMachine(store.view(), node, attempts.names, at));
      const expiry = noteExpiry(store.view(), node, expired, at);
      if (expiry !== null) await resultOf(store.propose(expiry));
      const changes = [
        ...missing.map((id) => ({ id, node, isThere: false })),
        ...found.map((id) => ({ id, node, isThere: true })),
      ];
      // A copy for `outputs.keep` is no reason to read the whole catalogue.
      const isAudit = missing.length > 0 || found.some(isDigest);
      if (changes.length > 0)
        await resultOf(store.propose({ kind: "noteCopies", at, changes, ...(isAudit && { isAudit }) }));
      const labels = labelsJson.map((json) => checkpointLabel.parse(JSON.parse(json)));
      for (const label of labels.toSorted((a, b) => a.step.at - b.step.at)) {
        if (!isAdoptable(store.view(), label)) continue;
        const summary = store.view().jobs.get(jobId(label.job));
        const whole = summary && (await store.wholeJob(summary));
        const ended = whole && endedDetails(whole);
        // A label is on the first part, which is stored last.
        const step = {
          ...label.step,
          parts: label.step.parts.map((part, at) => (at === 0 ? { ...part, nodes: [node] } : part)),
        };
        await store.propose({
          kind: "noteCheckpoint",
          at,
          job: jobId(label.job),
          change: { kind: "adopted", step, ...(ended && { ended }) },
        });
      }
      const { mesh, nodes } = store.view();
      if (labelsEpoch === mesh?.recoveryEpoch && nodes.get(node)?.owesReport)
        await resultOf(store.propose({ kind: "noteCopies", at, changes: [], reported: node }));
      return {};
    }),
  };
}
