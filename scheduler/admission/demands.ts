import { feasibility } from "../explain/feasibility.ts";
import type { Fault } from "../../model/fault.ts";
import { listComponents, type Sidecar } from "../../model/job/components.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";

/** A node that was admitted less than this ago may still register, and may have what a job needs. */
const REGISTRATION_MS_MAX = 60_000;

/** Checks equal demands once: a check goes through all nodes, and most jobs of one call or sweep ask for the same. */
export class Demands {
  readonly #view: StateView;
  readonly #isGrowing: boolean;
  readonly #known = new Map<string, readonly Fault[]>();

  constructor(view: StateView, now: number) {
    this.#view = view;
    const joinedAfter = now - REGISTRATION_MS_MAX;
    // `feasibility` already counts the machines that the mesh makes, by their pool's size.
    this.#isGrowing = view.nodes
      .values()
      .some(
        ({ id, state }) =>
          state.kind === "joining" && state.since > joinedAfter && !view.cloud.machines.has(id),
      );
  }

  /** The number of different demands so far. */
  get size(): number {
    return this.#known.size;
  }

  check(spec: JobSpec, submittedBy: string): readonly Fault[] {
    if (this.#isGrowing) return [];
    const { workspace, after, component } = spec;
    const nodes = listComponents(spec).map(describeNodes);
    const others = spec.alternatives?.map((one) => ({ ...one, toolkit: null }));
    const platform = [spec.confined, spec.sharedWorkingDirectory, spec.onOneMachine];
    // Faults name their components.
    const names = [component?.name, spec.sidecars?.map(({ name }) => name)];
    const demand = JSON.stringify([submittedBy, workspace, after, nodes, platform, others, names]);
    const faults = this.#known.get(demand) ?? feasibility(this.#view, spec, submittedBy);
    this.#known.set(demand, faults);
    return faults;
  }
}

function describeNodes(one: JobSpec | Sidecar): readonly unknown[] {
  const { pool, nodeCount, shape, gpu, spot, nodeLabels, nodeNames, sameLabel, uploadedEnvironment } = one;
  return [
    pool,
    nodeCount,
    shape,
    gpu,
    spot,
    nodeLabels,
    nodeNames,
    sameLabel,
    uploadedEnvironment?.architecture,
  ];
}
