import type { JobRecord } from "../../model/job/job.ts";
import { allocationsBy } from "../../state/capacity.ts";
import { areTogether } from "../../state/nodes/domains.ts";
import { afterGiving, type FreeCapacity, type Traits } from "../../state/planning/free-capacity.ts";
import { ports } from "./filters/ports.ts";
import { shape } from "./filters/shape.ts";
import { partOn } from "./gang.ts";

/** The search gives up after it has taken back so many parts. */
const BACKTRACKS_MAX = 500;

type Component = Pick<JobRecord, "id" | "spec">;

/**
 * Finds nodes on which all components fit together, by a search with backtracking that tries the fullest nodes first. It ignores
 * the scores and all history, so a job that it fits on the empty pool at its submit always fits there.
 *
 * @param components the hardest first
 * @param takes whether the node would take the component, if it were alone there
 * @returns the nodes of each component; null if it finds none
 */
export function packComponents<One extends Component>(
  components: readonly One[],
  nodes: readonly FreeCapacity[],
  takes: (node: Traits, component: One) => boolean,
): readonly (readonly FreeCapacity[])[] | null {
  const bins = nodes.map((node) => ({ node, takers: components.map((one) => takes(node.traits, one)) }));
  type Bin = (typeof bins)[number];
  const chosen: Bin[][] = components.map(() => []);
  let backtracks = 0;

  const packFrom = (index: number): boolean => {
    const component = components[index];
    if (component === undefined) return true;
    const applicant = { spec: component.spec, submittedBy: "" };
    const hasCapacity = ({ node: { traits }, takers }: Bin): boolean =>
      takers[index] === true && shape.check(traits, applicant) && ports.check(traits, applicant);
    return addPart(
      component,
      index,
      bins.filter(hasCapacity).toSorted((a, b) => byFullness(a.node, b.node)),
    );
  };

  const addPart = ({ id, spec }: Component, index: number, open: readonly Bin[]): boolean => {
    const own = chosen[index] ?? [];
    if (own.length === spec.nodeCount) return packFrom(index + 1);
    const tried = new Set<string>();
    for (const [position, bin] of open.entries()) {
      if (open.length - position < spec.nodeCount - own.length || backtracks > BACKTRACKS_MAX) break;
      const { node, takers } = bin;
      const kind = `${node.group} ${takers.join()}`;
      if (tried.has(kind) || !areTogether([own[0]?.node ?? node, node], spec.sameLabel)) continue;
      tried.add(kind);
      const gang = { job: id, attempt: 1, spec, parts: [partOn(node, spec)], rendezvousPort: 0 };
      for (const [, allocation] of allocationsBy(gang)) bin.node = afterGiving(node, allocation);
      own.push(bin);
      if (addPart({ id, spec }, index, open.slice(position + 1))) return true;
      own.pop();
      bin.node = node;
      backtracks++;
    }
    return false;
  };

  return packFrom(0) ? chosen.map((own) => own.map(({ node }) => node)) : null;
}

function byFullness({ traits: a, group }: FreeCapacity, { traits: b, group: other }: FreeCapacity): number {
  const fuller = a.freeGpus - b.freeGpus || a.freeSlots - b.freeSlots || a.freeMemoryMiB - b.freeMemoryMiB;
  return fuller || (group < other ? -1 : Number(group > other));
}
