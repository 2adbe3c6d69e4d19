import type { NodeId } from "../../model/ids.ts";
import type { Code, JobRecord } from "../../model/job/job.ts";
import { needsSharing } from "../../model/job/volume.ts";
import { hasNotice } from "../../model/node/node.ts";
import { findPinnedImage } from "../../state/apply/pin-image.ts";
import { located } from "../../state/artifacts/holders.ts";
import { isServing } from "../../state/artifacts/placement.ts";
import type { StateView } from "../../state/state-view.ts";
import type { NextNodes } from "./next-nodes.ts";

/** A start fetches less in a moment. */
const BYTES_MIN = 1_000_000;

/** One thing that a node needs for a job. */
export type PrefetchItem = {
  /** Changes with its content. */
  readonly key: string;
  /** For users, such as `data set imagenet`. */
  readonly title: string;
} & (
  | { readonly kind: "code" | "checkpoint"; readonly trees: readonly Code[] }
  | {
      readonly kind: "folder";
      readonly trees: readonly Code[];
      readonly folder: { readonly name: string; readonly owner?: string; readonly isPrivate?: true };
    }
  | { readonly kind: "image"; readonly name: string; readonly digest: string | undefined }
);

/** In the order in which the node of this part fetches them. The checkpoint is last, because a new save outdates some of it. */
export function listItems(view: StateView, next: NextNodes, index: number): readonly PrefetchItem[] {
  const { job, nodes } = next;
  const { code, data = [], uploadedEnvironment: environment } = job.spec;
  const node = nodes[index] ?? null;
  if (node === null) return [];
  const usesFirstNode = index > 0 && needsSharing(job.spec);
  const blocks = (kind: "code" | "checkpoint", trees: readonly Code[]): readonly PrefetchItem[] => {
    const lacking = trees.filter((tree) => !located(view, tree).nodes.includes(node));
    return isWorthFetching(lacking) ? [{ kind, title: kind, ...describe(view, lacking) }] : [];
  };
  const unpacked = (
    title: string,
    content: Code | undefined,
    folder: Extract<PrefetchItem, { kind: "folder" }>["folder"],
  ): readonly PrefetchItem[] =>
    content?.tree && isWorthFetching([content])
      ? [{ kind: "folder", title, folder, ...describe(view, [content]) }]
      : [];
  const newest = job.steps?.at(-1);
  return [
    ...blocks("code", code?.tree && !usesFirstNode ? [code] : []),
    // An environment is always a tree, and its spec does not say so.
    ...(environment?.folders ?? []).flatMap(({ path, content }) =>
      unpacked(
        `environment ${path}`,
        { ...content, tree: true },
        { name: path, owner: environment?.owner ?? "" },
      ),
    ),
    ...data.flatMap(({ name, content, isPrivate }) =>
      unpacked(`data set ${name}`, content, { name, ...(isPrivate && { isPrivate }) }),
    ),
    ...findImage(view, job, next.isReserved),
    ...blocks("checkpoint", newest?.snapshot === undefined || usesFirstNode ? [] : newest.parts),
  ];
}

function isWorthFetching(trees: readonly Code[]): boolean {
  return trees.reduce((sum, { bytes }) => sum + bytes, 0) >= BYTES_MIN;
}

function describe(
  view: StateView,
  trees: readonly Code[],
): { readonly key: string; readonly trees: readonly Code[] } {
  return { key: trees.map(({ id }) => id).join(), trees: trees.map((tree) => withSources(view, tree)) };
}

/** A node under a notice needs its link and its disk for the last save, so it sends only what no other node has. */
function withSources(view: StateView, tree: Code): Code {
  const recordOf = (name: string) => view.nodes.get(name as NodeId);
  const serving = located(view, tree).nodes.filter((name) => isServing(recordOf(name)));
  const staying = serving.filter((name) => !hasNotice(recordOf(name)));
  return { ...tree, nodes: staying.length > 0 ? staying : serving };
}

/** All jobs of a node can use an image that it has, so a job's login is used only on nodes that are reserved for it. */
function findImage(view: StateView, job: JobRecord, isReserved: boolean): readonly PrefetchItem[] {
  const { container } = job.spec;
  if (container === undefined || (container.login !== undefined && !isReserved)) return [];
  const pinned = findPinnedImage(view, job);
  // No registry has a local build.
  if (pinned !== undefined && pinned.digest === undefined) return [];
  const { image: name } = container;
  return [{ kind: "image", key: name, title: `image ${name}`, name, digest: pinned?.digest }];
}
