import type { Applicant } from "../../state/reservation.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Traits, FreeCapacity } from "../../state/planning/free-capacity.ts";

/**
 * One reason why a node may not take a part of a gang. A filter checks each node alone, without the rest of the mesh.
 */
export interface Filter {
  readonly name: string;
  /** True where this filter lets a node with these traits take one part of the job. */
  check(node: Traits, job: Applicant): boolean;
  /** Why `check` returned false, as the end of a sentence that begins with the node's name. */
  explain(node: FreeCapacity, job: Applicant, view: StateView): string;
  /** The same without the times and jobs of this one node, so that nodes with one cause share it. Default: `explain`. */
  cause?(node: FreeCapacity, job: Applicant): string;
  /** Nodes with equal traits may have different causes. */
  readonly isPerNode?: true;
}
