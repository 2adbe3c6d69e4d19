import { nodeId, type NodeId } from "../../model/ids.ts";
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import type { Code, JobSpec } from "../../model/job/job.ts";
import type { StateView } from "../state-view.ts";

type View = Pick<StateView, "files" | "nodes" | "mesh">;

/** The nodes that have had a copy of an upload or a checkpoint. Some may lack it now, or have left the mesh. */
export function namedNodes(view: View, { id, nodes }: Pick<Code, "id" | "nodes">): readonly NodeId[] {
  const copies = view.files.copies.get(id);
  return copies === undefined ? [...new Set(nodes.map(nodeId))] : [...copies.added, ...copies.lacking];
}

/** As many as a checkpoint's record may name. */
const HOLDERS_MAX = 16;

/** The content with the nodes at which to look for it now. */
export function located<Content extends Code>(view: View, content: Content): Content {
  const { files, nodes } = view;
  const copies = files.copies.get(content.id);
  if (copies === undefined) return content;
  const named = namedNodes(view, content);
  const members = named.filter((name) => nodes.has(name));
  const holders = members.filter((name) => !copies.lacking.includes(name));
  const ready = holders.filter((name) => nodes.get(name)?.state.kind === "ready");
  // A lost holder is left out once it has been replaced.
  const best = ready.length >= 2 ? ready : [holders, members, named].find(({ length }) => length > 0);
  return { ...content, nodes: (best ?? content.nodes).slice(-HOLDERS_MAX) };
}

export function locatedCheckpoint(view: View, checkpoint: CheckpointRecord): CheckpointRecord {
  const { parts, directoryParts } = checkpoint;
  const locate = (part: Code): Code => located(view, part);
  return {
    ...checkpoint,
    parts: parts.map(locate),
    ...(directoryParts && { directoryParts: directoryParts.map(locate) }),
  };
}

export function locatedSpec(view: View, spec: JobSpec): JobSpec {
  const { code, items, data, uploadedEnvironment: environment } = spec;
  const inner = <Owner extends { readonly content?: Code }>(owner: Owner): Owner =>
    owner.content === undefined ? owner : { ...owner, content: located(view, owner.content) };
  return {
    ...spec,
    ...(code && { code: located(view, code) }),
    ...(items && { items: inner(items) }),
    ...(data && { data: data.map(inner) }),
    ...(environment && { uploadedEnvironment: { ...environment, folders: environment.folders.map(inner) } }),
  };
}
