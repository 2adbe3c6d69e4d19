import type { NodeRecord } from "../model/node/node.ts";
import type { StateView } from "./state-view.ts";

/** Something that still depends on the old key of the mesh's authority. */
export interface Pending {
  readonly kind: "node" | "machine" | "user" | "api-token";
  readonly name: string;
}

/** The nodes that have not confirmed the present stage of the rotation. */
export function pendingNodes(view: StateView): readonly NodeRecord[] {
  if (view.mesh?.rotation === undefined) return [];
  const { stage } = view.mesh.rotation;
  const nodes =
    stage.kind === "retired"
      ? stage.untold.flatMap((number) => view.nodeByNumber(number) ?? [])
      : uncertifiedNodes(view);
  return nodes.filter(({ leftBehindAt }) => leftBehindAt === null);
}

export function uncertifiedNodes({ mesh, nodes }: StateView): readonly NodeRecord[] {
  const certified = new Set(
    mesh?.rotation?.certified.flatMap((holder) => ("node" in holder ? holder.node : [])),
  );
  return [...nodes.values()]
    .filter(({ number }) => !certified.has(number))
    .toSorted((a, b) => a.number - b.number);
}

/** One name for each key. */
export function certifiedUsers({ mesh }: StateView): string[] {
  return mesh?.rotation?.certified.flatMap((holder) => ("user" in holder ? holder.user : [])) ?? [];
}

/**
 * Everything that retiring the old key would lock out. Afterwards, the nodes that have not heard of it.
 *
 * @param caller counts as a user, because credentials that a node has given out have no record
 */
export function pendingInRotation(view: StateView, caller: string, now: number): readonly Pending[] {
  const nodes = pendingNodes(view).map(({ id }) => id);
  const { rotation, people: records = [], apiTokens = [] } = view.mesh ?? {};
  if (rotation?.stage.kind !== "rotating") return pending("node", nodes);
  const { oldTokens } = rotation.stage;
  const machines = oldTokens
    .flatMap((id) => view.tokens.get(id)?.node ?? [])
    .filter((name) => view.cloud.machines.has(name) && !view.nodes.has(name))
    .filter((name) => view.cloud.machines.get(name)?.state.kind !== "unwanted");
  const confirmed = new Set(
    rotation.certified.flatMap((holder) => ("user" in holder && !holder.unconfirmed ? holder.user : [])),
  );
  const users = [
    caller,
    ...records.flatMap(({ name, removed }) => (removed === undefined ? name : [])),
  ].filter((name) => !confirmed.has(name));
  const tokens = apiTokens.flatMap(({ id, name, expiresAt }) =>
    now < expiresAt && oldTokens.includes(id) ? name : [],
  );
  return [
    ...pending("node", nodes),
    ...pending("machine", machines),
    ...pending("user", users),
    ...pending("api-token", tokens),
  ];
}

function pending(kind: Pending["kind"], names: readonly string[]): readonly Pending[] {
  return [...new Set(names)].map((name) => ({ kind, name }));
}
