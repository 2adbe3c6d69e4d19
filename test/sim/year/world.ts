import { FORMAT } from "../../../model/format.ts";
import { MeshClock } from "../../../daemon/mesh/mesh-clock.ts";
import { nodeId, type NodeId } from "../../../model/ids.ts";
import { apply } from "../../../state/apply.ts";
import { testFacts, type TestMachine } from "../../../state/testing/cluster.fixture.ts";
import { Random } from "../random.ts";
import type { ApplyResult, Command } from "../../../model/command.ts";
import { createState, type State } from "../../../state/state.ts";

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const HEAD = nodeId("head");
export const PERMANENT: readonly NodeId[] = [HEAD, nodeId("store")];

/** The real state machine and clock, beside the truth about disks and about what users still want. */
export class World {
  readonly random: Random;
  state: State = createState();
  /** The time that has really passed. */
  realMs = 0;
  /** Of the leader's machine. */
  clockErrorMs = 0;
  readonly clock = new MeshClock({
    bootId: "boot",
    bootMs: () => this.realMs,
    wallMs: () => 1_800_000_000_000 + this.realMs + this.clockErrorMs,
  });
  /** The machines that exist, each with the ids of its files and the time (Unix ms) at which it got them. */
  readonly disks = new Map<NodeId, Map<string, number>>();
  /** The machines that their provider has stopped, with intact disks. */
  readonly stopped = new Set<NodeId>();
  /** The users' work, each id with the jobs or data sets for which it must stay. */
  readonly needed = new Map<string, Set<number | string>>();
  /** The permanent nodes have no space for results, and no node has for every second one. */
  areDisksFull = false;
  spotMachines = 0;
  readonly #facts = new Map<NodeId, TestMachine>();

  constructor(seed: number) {
    this.random = new Random(`year ${seed}`);
    this.propose({
      kind: "initialiseMesh",
      meshId: "mesh",
      authority: { certificatePem: "", privateKeyPem: "" },
      founder: HEAD,
      format: FORMAT,
    });
    this.propose({
      kind: "addJoinToken",
      id: "token",
      secretHash: "hash",
      expiresAt: Number.MAX_SAFE_INTEGER,
    });
    for (const node of PERMANENT) this.join(node, { gpus: 0 });
  }

  get now(): number {
    return this.clock.now();
  }

  /** Adds the time and a request id. */
  propose(command: Partial<Command>): ApplyResult {
    const index = this.state.version + 1;
    return apply(
      this.state,
      { at: this.now, requestId: `request-${index}`, ...command } as unknown as Command,
      index,
    );
  }

  join(node: NodeId, machine: TestMachine): void {
    this.propose({ kind: "admitNode", node, tokenId: "token", secretHash: "hash", numbered: true });
    this.#facts.set(node, machine);
    this.disks.set(node, new Map());
    this.spotMachines += Number(machine.spot === true);
    this.register(node);
  }

  register(node: NodeId): void {
    if (this.disks.has(node))
      this.propose({
        kind: "registerNode",
        facts: testFacts(node, { ...this.#facts.get(node) }),
      });
  }

  loseLease(node: NodeId): void {
    const session = this.state.nodes.get(node)?.session;
    if (session !== undefined) this.propose({ kind: "expireNode", node, session, reason: "no heartbeat" });
  }

  answers(node: NodeId): boolean {
    return (
      this.disks.has(node) && !this.stopped.has(node) && this.state.nodes.get(node)?.state.kind === "ready"
    );
  }

  holders(id: string): readonly NodeId[] {
    return [...this.disks.keys()].filter((node) => this.disks.get(node)?.has(id));
  }

  write(node: NodeId, id: string): void {
    this.disks.get(node)?.set(id, this.now);
  }

  need(id: string, owner: number | string): void {
    this.needed.set(id, (this.needed.get(id) ?? new Set<number | string>()).add(owner));
  }

  release(id: string, owner: number | string): void {
    const owners = this.needed.get(id);
    if (owners?.delete(owner) && owners.size === 0) this.needed.delete(id);
  }

  /** The mesh deletes these files. */
  delete(node: NodeId, id: string): void {
    this.disks.get(node)?.delete(id);
    this.ensure(
      !this.needed.has(id) || this.holders(id).length > 0,
      "no needed last copy is deleted",
      `${id} on ${node}`,
    );
  }

  /** An accident takes the disk, and with it the work that had no other copy. */
  destroy(node: NodeId): void {
    const ids = [...(this.disks.get(node)?.keys() ?? [])];
    this.disks.delete(node);
    for (const id of ids) if (this.holders(id).length === 0) this.needed.delete(id);
  }

  ensure(holds: boolean, invariant: string, detail: string): void {
    if (!holds) throw new Error(`${invariant}: ${detail}, on day ${Math.floor(this.realMs / DAY_MS)}`);
  }
}

/** The id of the checkpoint directory among these results. */
export const DIRECTORY_SUFFIX = "#checkpoint";
