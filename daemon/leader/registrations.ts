import { FORMAT } from "../../model/format.ts";
import type { NodeId, Session } from "../../model/ids.ts";
import type { NodeFacts } from "../../model/node/node.ts";
import { parseNodeFacts } from "../../model/schemas.ts";
import { withChoice } from "../../state/cloud/expected-node.ts";
import { formatOf } from "../../state/format.ts";
import type { Store } from "../state-store/store.ts";
import { LeftBehind, type Boots } from "./boots.ts";

/** Brings what daemons say about their nodes into the state, for one term of a leader. Rejects what it cannot take. */
export class Registrations {
  readonly #store: Store;
  readonly #now: () => number;
  readonly #boots: Boots;
  /** The newest proposal for each node, while it may still be committed. */
  readonly #proposed = new Map<NodeId, object>();

  constructor(store: Store, now: () => number, boots: Boots) {
    this.#boots = boots;
    this.#store = store;
    this.#now = now;
  }

  /**
   * For the first hello on a connection. After an election all nodes come at once, and nearly all say what the state has.
   * They need no entry in the log.
   *
   * @param member the number in the node's certificate
   * @param absentMs as in the hello
   */
  async open(name: string, factsJson: string, member?: number, absentMs = 0): Promise<Session> {
    const facts = factsOf(name, factsJson);
    this.#boots.check(facts, this.#store.view().nodes.get(facts.id));
    if (absentMs > 0 || this.#unchangedSession(facts) === null) return this.#commit(facts, member, absentMs);
    await this.#store.readBarrier();
    const session = this.#unchangedSession(facts);
    if (session === null) throw new Error("the node's record has just changed; the node will retry");
    return session;
  }

  /** For later hellos. They are committed in the order of the calls. */
  async change(name: string, factsJson: string): Promise<void> {
    await this.#commit(factsOf(name, factsJson));
  }

  /** The node's session, if `registerNode` would change nothing. */
  #unchangedSession(facts: NodeFacts): Session | null {
    const view = this.#store.view();
    const node = view.nodes.get(facts.id);
    if (node?.state.kind !== "ready" || node.state.silence !== null || node.leftBehindAt !== null)
      return null;
    // Each registration may raise an older format.
    if (this.#proposed.has(node.id) || formatOf(view) !== FORMAT || facts.format !== FORMAT) return null;
    return JSON.stringify(node.facts) === JSON.stringify(withChoice(view, facts)) ? node.session : null;
  }

  async #commit(facts: NodeFacts, member?: number, absentMs = 0): Promise<Session> {
    const { mesh, nodes } = this.#store.view();
    const isForgotten = member !== undefined && mesh?.restoreEpoch !== undefined && !nodes.has(facts.id);
    const command = {
      kind: "registerNode",
      at: this.#now(),
      facts,
      ...(isForgotten && { readmitAs: member }),
      ...(absentMs > 0 && { absentMs }),
    } as const;
    this.#proposed.set(facts.id, command);
    const result = await this.#store.propose(command);
    if (this.#proposed.get(facts.id) === command) this.#proposed.delete(facts.id);
    if (result.kind === "node") return result.session;
    if (result.kind !== "refused") throw new Error(`unexpected result ${result.kind}`);
    throw result.code === "not-permitted" ? new LeftBehind(result.reason) : new Error(result.reason);
  }
}

function factsOf(name: string, factsJson: string): NodeFacts {
  const facts = parseNodeFacts(factsJson);
  if (facts.kind === "malformed") throw new Error(`cannot parse the node's description: ${facts.reason}`);
  if (facts.value.id !== name) throw new Error(`the node's description is for node ${facts.value.id}`);
  return facts.value;
}
