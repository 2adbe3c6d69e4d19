import { describeGpus } from "../../../model/job/gpu-kind.ts";
import { allowsName, describeRequestedKind, hasKind, suits } from "../../../state/nodes/node-kind.ts";
import type { Filter } from "../filter.ts";

/**
 * A job runs only on nodes with the GPUs and the labels that it asks for, spot machines or others. A node that never registered has shown
 * neither, so this filter does not refuse it.
 */
export const kind: Filter = {
  name: "kind",
  check: (node, { spec }) => allowsName(spec, node.name) && (node.kind === null || suits(node.kind, spec)),
  explain: ({ traits: { name, kind: found } }, { spec }) => {
    if (!allowsName(spec, name)) return "is excluded by the job";
    const { nodeLabels = [], sameLabel, spot } = spec;
    if (found === null) return "is not known yet";
    const { gpus, labels, domains } = found;
    const missing = nodeLabels.filter((label) => !labels.includes(label));
    if (sameLabel !== undefined && !domains.has(sameLabel)) missing.push(sameLabel);
    return [
      ...(hasKind(gpus, spec)
        ? []
        : [`has ${describeGpus(gpus)}, but the job asks for ${describeRequestedKind(spec)}`]),
      ...(spot === undefined || (spot === "only") === found.spot
        ? []
        : [found.spot ? "is a spot machine" : "is not a spot machine"]),
      ...missing.map((label) => `has no label ${label}`),
    ].join("; ");
  },
};
