import { indexesOf, indexSet } from "../../model/index-set.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Directory, Member } from "../mesh/members/directory.ts";
import type { PersonOfMesh } from "../mesh/members/users.ts";
import type { Removed } from "../mesh/members/removed.ts";
import type { Members, Store } from "../state-store/store.ts";
import { stageOfRemoval } from "../voters/removal.ts";
import { LEASE_MS } from "./timing.ts";
import { formatAccount } from "../../model/users/account.ts";
import { accountOfUser } from "../../model/users/principal.ts";

/**
 * The members of the mesh according to the state and to raft. A node that has not registered yet keeps the address that
 * the directory already has; this is how the bootstrap node keeps its own address until it has registered. Nodes that a
 * recovery left behind, or that operators have removed, are no members, and no daemon contacts them.
 */
export function membersOfMesh(view: StateView, raft: Members, known: Directory): readonly Member[] {
  // Until a change of the voters is over, raft needs the answers of those that it removes.
  const voting = [...raft.voters, ...(raft.outgoing ?? [])];
  const here = [...view.nodes.values()].filter(
    (node) => node.leftBehindAt === null && !isRefused(view, raft, node),
  );
  return here.map((node) => ({
    name: node.id,
    number: node.number,
    address: node.facts?.address ?? known.byName(node.id)?.address ?? "",
    raftRole: voting.includes(node.number)
      ? "voter"
      : raft.learners.includes(node.number)
        ? "learner"
        : "client",
  }));
}

/** The nodes that the mesh refuses because operators have removed them. */
export function removedFrom(view: StateView, raft: Members): Removed {
  const { numbers = [], names = [] } = view.mesh?.removed ?? {};
  const leaving = [...view.nodes.values()].filter((node) => isRefused(view, raft, node));
  if (leaving.length === 0) return { numbers, names };
  const all = [...indexesOf(numbers), ...leaving.map(({ number }) => number)].toSorted((a, b) => a - b);
  const unnumbered = leaving.filter(({ numbered }) => numbered !== true).map(({ id }) => id);
  return { numbers: indexSet(all), names: [...names, ...unnumbered] };
}

export function usersFrom({ mesh }: StateView): readonly PersonOfMesh[] {
  return (mesh?.people ?? []).map((user) => {
    const { name, number, role, workspace, removed, isNameReused } = user;
    const account = accountOfUser(mesh, user);
    return {
      name,
      number,
      role: removed === undefined ? role : null,
      ...(workspace && { workspace }),
      ...(account && { account: formatAccount(account) }),
      ...(isNameReused && { isNameReused }),
    };
  });
}

function isRefused(view: StateView, raft: Members, node: NodeRecord): boolean {
  const stage = stageOfRemoval(view, raft, node);
  return stage === "refused" || stage === "over";
}

/**
 * Keeps the leader's own directory up to date with the state. The sessions send it to the other daemons. Returns the
 * stop function.
 */
export function startMembership(store: Store, directory: Directory): () => void {
  const update = (): void => {
    const view = store.view();
    if (view.mesh === null) return;
    const { current, next } = view.mesh.witnesses;
    const witnesses = { ...(next ?? current), leaseMs: LEASE_MS };
    const raft = store.members();
    directory.replace(
      membersOfMesh(view, raft, directory),
      witnesses,
      removedFrom(view, raft),
      usersFrom(view),
    );
  };
  update();
  return store.watch(update);
}
