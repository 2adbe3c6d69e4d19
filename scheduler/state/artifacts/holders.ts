import type { ApplyResult } from "../../model/command.ts";
import type { NoteCopies } from "../../model/copies.ts";
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import type { Code, JobSpec } from "../../model/job/job.ts";
import { APPLIED } from "../refusal.ts";
import type { StateView } from "../state-view.ts";
import type { State } from "../state.ts";
import { nodeId } from "../../model/ids.ts";

type View = Pick<StateView, "files" | "nodes">;

export function noteCopies(
  state: State,
  { changes, forget = [], emptied, isAudit }: NoteCopies,
): ApplyResult {
  if (isAudit) state.files.audits += 1;
  for (const id of forget) state.files.removeCopies(id);
  for (const { id, node, isThere } of changes) {
    const known = state.files.copies.get(id) ?? { added: [], lacking: [] };
    const added = known.added.filter((name) => name !== node);
    const lacking = known.lacking.filter((name) => name !== node);
    (isThere ? added : lacking).push(node);
    state.files.putCopies({ id, added, lacking });
  }
  const node = emptied === undefined ? undefined : state.nodes.get(emptied);
  if (node === undefined) return APPLIED;
  const { isWiped: _, leaving, ...rest } = node;
  if (leaving === undefined) state.putNode(rest);
  else
    state.putNode({
      ...rest,
      leaving: { since: leaving.since, by: leaving.by, ...(leaving.atOnce && { atOnce: true }) },
    });
  return APPLIED;
}

/** As many as a checkpoint's record may name. */
const HOLDERS_MAX = 16;

/** The content with the nodes at which to look for it now. It is unchanged until a copy of it has been replaced. */
export function located<Content extends Code>({ files, nodes }: View, content: Content): Content {
  const copies = files.copies.get(content.id);
  if (copies === undefined) return content;
  const named = [...new Set([...content.nodes.map(nodeId), ...copies.added])];
  const members = named.filter((name) => nodes.has(name));
  const holders = members.filter((name) => !copies.lacking.includes(name));
  const ready = holders.filter((name) => nodes.get(name)?.state.kind === "ready");
  // A lost holder is left out once it has been replaced.
  const best = ready.length >= 2 ? ready : [holders, members].find(({ length }) => length > 0);
  return { ...content, nodes: (best ?? named).slice(-HOLDERS_MAX) };
}

export function locatedCheckpoint(view: View, checkpoint: CheckpointRecord): CheckpointRecord {
  return { ...checkpoint, parts: checkpoint.parts.map((part) => located(view, part)) };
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
