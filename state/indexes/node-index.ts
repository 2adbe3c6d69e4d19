import sortedBTree from "sorted-btree";
import { nodeId, type NodeId } from "../../model/ids.ts";
import type { JobRecord } from "../../model/job/job.ts";
import type { Traits, FreeCapacity } from "../planning/free-capacity.ts";

const { default: BTree } = sortedBTree;
type Nodes = InstanceType<typeof BTree<NodeId, FreeCapacity>>;

/** Nodes that are equal to every job, sorted by name. Never empty. */
export interface NodeGroup {
  readonly traits: Traits;
  readonly size: number;
  nodes(): Iterable<FreeCapacity>;
}

/** All nodes with what they can give. A copy is cheap, because it shares everything that neither of the two changes. */
export class NodeIndex {
  readonly #byName: Nodes;
  readonly #groups: Map<string, Group>;
  /** Those that no copy of this index shares. */
  readonly #own = new Set<Group>();

  constructor(byName: Nodes = newTree(), groups = new Map<string, Group>()) {
    this.#byName = byName;
    this.#groups = groups;
  }

  copy(): NodeIndex {
    this.#own.clear();
    return new NodeIndex(this.#byName.clone(), new Map(this.#groups));
  }

  get(node: NodeId): FreeCapacity | undefined {
    return this.#byName.get(node);
  }

  /** Sorted by name. */
  nodes(): Iterable<FreeCapacity> {
    return this.#byName.values();
  }

  /** Each node that the job names or avoids is a group of its own. */
  groups(job?: Pick<JobRecord, "spec" | "diskShortages">): Iterable<NodeGroup> {
    if ((job?.spec.nodeNames ?? job?.diskShortages) === undefined) return this.#groups.values();
    const { only = [], except = [] } = job?.spec.nodeNames ?? {};
    const avoided = job?.diskShortages?.map(({ node }) => node) ?? [];
    const named = [...new Set([...only, ...except, ...avoided])].flatMap(
      (name) => this.get(nodeId(name)) ?? [],
    );
    const others = this.copy();
    for (const { record } of named) others.remove(record.id);
    return [
      ...others.groups(),
      ...named.map((node) => ({ traits: node.traits, size: 1, nodes: () => [node] })),
    ];
  }

  /** Replaces what the index knows of this node. */
  put(node: FreeCapacity): void {
    const { id } = node.record;
    const known = this.#byName.get(id);
    if (known !== undefined && known.group !== node.group) this.#leaveGroup(known);
    this.#byName.set(id, node);
    this.#groupToChange(node).tree.set(id, node);
  }

  remove(id: NodeId): void {
    const known = this.#byName.get(id);
    if (known === undefined) return;
    this.#byName.delete(id);
    this.#leaveGroup(known);
  }

  #leaveGroup(node: FreeCapacity): void {
    const group = this.#groupToChange(node);
    group.tree.delete(node.record.id);
    if (group.size > 0) return;
    this.#groups.delete(node.group);
    this.#own.delete(group);
  }

  #groupToChange({ group: key, traits }: FreeCapacity): Group {
    const known = this.#groups.get(key);
    if (known !== undefined && this.#own.has(known)) return known;
    const group = known?.copy() ?? new Group({ ...traits, name: null });
    this.#groups.set(key, group);
    this.#own.add(group);
    return group;
  }
}

class Group implements NodeGroup {
  readonly traits: Traits;
  readonly tree: Nodes;

  constructor(traits: Traits, tree: Nodes = newTree()) {
    this.traits = traits;
    this.tree = tree;
  }

  get size(): number {
    return this.tree.size;
  }

  nodes(): Iterable<FreeCapacity> {
    return this.tree.values();
  }

  copy(): Group {
    return new Group(this.traits, this.tree.clone());
  }
}

function newTree(): Nodes {
  return new BTree<NodeId, FreeCapacity>([], (a, b) => (a < b ? -1 : a > b ? 1 : 0));
}
