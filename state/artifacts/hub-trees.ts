import { nameRepository } from "../../model/data/hub.ts";
import type { Code, JobData } from "../../model/job/job.ts";
import type { StateView } from "../state-view.ts";
import { CatalogueLookup } from "./lookup.ts";
import { isServing } from "./placement.ts";

const OTHER_TREES_MAX = 8;

/** The trees that jobs have had of this repository. Nodes may still cache them. */
export function listEarlierTrees(
  { files }: StateView,
  data: JobData,
): { readonly sameTree?: string; readonly otherTrees: string[] } {
  const byKey = files.hubTrees.get(nameRepository(data)) ?? new Map<string, string>();
  const sameTree = byKey.get(data.hub?.key ?? "");
  const otherTrees = [...byKey.values()].filter((id) => id !== sameTree).slice(-OTHER_TREES_MAX);
  return { ...(sameTree !== undefined && { sameTree }), otherTrees };
}

/** The tree of these files of the hub, if the mesh keeps it for a job, and a node can send it now. */
export function findDownload(view: StateView, data: JobData, now: number): Code | undefined {
  const id = data.content?.id ?? listEarlierTrees(view, data).sameTree;
  if (id === undefined || data.hub === undefined) return undefined;
  const nodes = view.files.copies.get(id)?.added.filter((name) => isServing(view.nodes.get(name))) ?? [];
  const isKept = nodes.length > 0 && new CatalogueLookup(view, now).needs(id);
  return isKept ? { id, bytes: data.hub.bytes, nodes, tree: true } : undefined;
}
