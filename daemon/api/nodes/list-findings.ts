import type { ListFindingsReply } from "../../../proto/gen/gpumesh/v1/ListFindingsReply.ts";
import type { ListFindingsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListFindingsRequest.ts";
import { examineMesh } from "../../../scheduler/explain/examine-mesh.ts";
import { findFullNodes, fullDiskFinding, tokenFindings } from "../../../scheduler/explain/findings/ageing.ts";
import { exportFindings } from "../../../scheduler/explain/findings/exports.ts";
import { idleMachineFindings } from "../../../scheduler/explain/findings/idle-machines.ts";
import { listFailureFindings } from "../../../scheduler/explain/findings/list-failures.ts";
import { outcomeFindings } from "../../../scheduler/explain/findings/outcomes.ts";
import { riskFindings } from "../../../scheduler/explain/findings/risks.ts";
import { reportStorage, storageFindings } from "../../../scheduler/explain/storage.ts";
import type { Finding } from "../../../model/node/finding.ts";
import { conditionOf } from "../../../model/node/node-condition.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { catalogue } from "../../../state/artifacts/catalogue.ts";
import { Visibility } from "../../../state/visibility.ts";
import type { EventTrail } from "../../state-store/event-trail.ts";
import { storeOf, type ApiContext } from "../api-context.ts";
import { getLeftovers } from "../jobs/removal-calls.ts";
import { peerFindings } from "./peer-findings.ts";
import { presentRisks } from "./present-risks.ts";
import { listVoters } from "./voter-calls.ts";
import { missingToolFindings } from "../../../scheduler/explain/findings/missing-tools.ts";

const FINDINGS_MAX = 100;
const DISKS_MAX = 5;
/** Every open dashboard asks again and again. */
const PEERS_CACHE_MS = 5_000;
const CHECKED = [
  "voters",
  "nodes",
  "versions",
  "restarts and pauses",
  "failing and idle jobs",
  "checkpoints",
  "copies",
];
const CHECKED_FOR_WHOLE_MESH = ["connections between daemons", "backups", "the cost of losing machines"];

/** The findings of `gpumesh doctor` and of the dashboard. */
export function findingCalls(trail: Pick<EventTrail, "all">) {
  let dialled: { readonly at: number; readonly findings: Promise<readonly Finding[]> } | undefined;
  const checkPeers = (context: ApiContext): Promise<readonly Finding[]> => {
    const at = performance.now();
    if (dialled === undefined || at - dialled.at > PEERS_CACHE_MS)
      dialled = { at, findings: peerFindings(context.peers, [...storeOf(context).view().nodes.values()]) };
    return dialled.findings;
  };
  return {
    async listFindings(
      context: ApiContext,
      request: ListFindingsRequest__Output,
      user: Principal,
    ): Promise<ListFindingsReply> {
      const { members = [], doing = "", toleratedFailures = 0 } = await listVoters(context, request, user);
      const visibility = Visibility.forUser(storeOf(context).view(), user);
      const ofPeers = visibility.showsAll ? await checkPeers(context) : [];
      const view = storeOf(context).view();
      const mesh = { view, visibility, now: context.now() };
      const artifacts = [...catalogue(view, mesh.now).values()];
      const ofDisks = (visibility.showsAll ? findFullNodes(view, artifacts) : [])
        .slice(0, DISKS_MAX)
        .map(async (node) =>
          // Without its answer, the catalogue alone names the owners.
          fullDiskFinding(view, artifacts, node, await getLeftovers(context, { node }).catch(() => ({}))),
        );
      const nodes = [...view.nodes.values()]
        .filter(({ id }) => visibility.showsNode(id))
        .toSorted((a, b) => a.number - b.number)
        .map((record) => {
          const shares = view.allocationsOf(record.id).map(({ job }) => ({ jobId: job }));
          const { version = "", canMount, spot, volumes = [] } = record.facts ?? {};
          return {
            name: record.id,
            ...conditionOf(record, shares.length > 0),
            version,
            canMount,
            spot,
            volumes,
            shares,
          };
        });
      const voters = members.flatMap(({ name = "", role }) => (role === "voter" ? name : []));
      const findings = examineMesh(
        { status: presentRisks(view, context, user), nodes, voters: { members, doing, toleratedFailures } },
        [
          ...ofPeers,
          ...(await Promise.all(ofDisks)),
          ...idleMachineFindings(mesh),
          ...listFailureFindings(mesh),
          ...missingToolFindings(mesh),
          ...[...context.explainStays(view, mesh.now, visibility.showsAll)].flatMap(([name, finding]) =>
            visibility.showsNode(name) ? finding : [],
          ),
          ...exportFindings(mesh),
          ...(visibility.showsAll ? tokenFindings(mesh) : []),
          ...storageFindings(reportStorage(view, visibility, mesh.now, artifacts)),
          ...outcomeFindings(mesh, trail.all()),
          ...riskFindings(mesh, voters, artifacts),
        ],
      );
      return {
        findings: findings.slice(0, FINDINGS_MAX),
        more: Math.max(0, findings.length - FINDINGS_MAX),
        checked: [...CHECKED, ...(visibility.showsAll ? CHECKED_FOR_WHOLE_MESH : [])],
      };
    },
  };
}
