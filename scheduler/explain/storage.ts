import type { Finding } from "../model/node/finding.ts";
import { catalogue, holdersOf, namedMembers, type Artifact } from "../state/artifacts/catalogue.ts";
import { canHold } from "../state/artifacts/placement.ts";
import { sourcesOf } from "../state/artifacts/plan.ts";
import type { StateView } from "../state/state-view.ts";
import type { Visibility } from "../state/visibility.ts";

const AT_RISK_MAX = 100;
const STATES = ["lost", "unavailable", "degraded"] as const;

interface Use {
  name: string;
  copies: number;
  bytes: number;
}

interface AtRisk {
  readonly title: string;
  readonly state: string;
  readonly holders: string[];
}

/** As `storage.proto` describes it. */
export interface StorageReport {
  readonly kinds: Use[];
  readonly workspaces: Use[];
  readonly nodes: Use[];
  readonly atRisk: AtRisk[];
  readonly atRiskCount: number;
}

export function reportStorage(view: StateView, visibility: Visibility, now: number): StorageReport {
  const [kinds, workspaces, nodes] = [new Map<string, Use>(), new Map<string, Use>(), new Map<string, Use>()];
  const members = view.nodes
    .values()
    .filter(({ leaving, leftBehindAt }) => !leaving && leftBehindAt === null)
    .toArray().length;
  const atRisk: AtRisk[] = [];
  for (const artifact of catalogue(view, now).values()) {
    const { kind, title, workspace, bytes, copies } = artifact;
    if (copies === 1 || !visibility.showsWorkspace(workspace)) continue;
    const holders = holdersOf(view, artifact).map((node) => visibility.maskNode(node));
    for (const node of holders)
      for (const [uses, name] of [
        [kinds, kind],
        [workspaces, workspace ?? ""],
        [nodes, node],
      ] as const) {
        const use = uses.get(name) ?? { name, copies: 0, bytes: 0 };
        uses.set(name, { name, copies: use.copies + 1, bytes: use.bytes + bytes });
      }
    const state = stateOf(view, artifact, members);
    if (state !== null) atRisk.push({ title, state, holders });
  }
  const sorted = (uses: ReadonlyMap<string, Use>): Use[] =>
    [...uses.values()].toSorted((a, b) => b.bytes - a.bytes);
  return {
    kinds: sorted(kinds),
    workspaces: sorted(workspaces),
    nodes: sorted(nodes),
    atRisk: STATES.flatMap((state) => atRisk.filter((one) => one.state === state)).slice(0, AT_RISK_MAX),
    atRiskCount: atRisk.length,
  };
}

function stateOf(view: StateView, artifact: Artifact, members: number): (typeof STATES)[number] | null {
  if (namedMembers(view, artifact).length === 0) return "lost";
  const holders = holdersOf(view, artifact);
  // Retention has deleted these results.
  if (artifact.kind === "results" && holders.length === 0) return null;
  if (sourcesOf(view, artifact).length === 0) return "unavailable";
  const safe = holders.filter((node) => canHold(view, node)).length;
  return safe < Math.min(artifact.copies, members) ? "degraded" : null;
}

const FINDINGS = {
  lost: {
    grade: "warning",
    is: "lost",
    why: "jobs that need it fail",
    cure: "upload it again, or remove the job or data set",
  },
  unavailable: {
    grade: "error",
    is: "only on nodes that do not answer",
    why: "jobs that need it wait",
    cure: "start those nodes",
  },
  degraded: {
    grade: "note",
    is: "short of a copy",
    why: "the loss of one more node may lose it",
    cure: "wait for the copy, or start the lost nodes",
  },
} as const;

/** One finding for each state. */
export function storageFindings({ atRisk }: Pick<StorageReport, "atRisk">): readonly Finding[] {
  return STATES.flatMap((state) => {
    const [first, ...others] = atRisk.filter((one) => one.state === state);
    if (first === undefined) return [];
    const { grade, is, why, cure } = FINDINGS[state];
    const what = `${is}: ${first.title}${others.length === 0 ? "" : ", and more"}`;
    return [{ grade, what, why, cure: `${cure}; for the list: gpumesh mesh storage` }];
  });
}
