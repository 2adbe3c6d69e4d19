import { randomBytes } from "node:crypto";
import { setMaxListeners } from "node:events";
import { status } from "@grpc/grpc-js";
import type { TreeRequest } from "../../../proto/gen/gpumesh/v1/TreeRequest.ts";
import { errorMessage, hasErrorCode } from "../../../runtime/errors.ts";
import { LARGE_SAVE_BYTES } from "../../../model/job/checkpoint.ts";
import type { Code } from "../../../model/job/job.ts";
import { callPeer } from "../../mesh/call-peer.ts";
import type { MeshAccess } from "../../mesh/leader-client.ts";
import type { CheckpointPart } from "./split-parts.ts";

/** A tree on a node. */
export interface TreeCopy {
  readonly id: string;
  readonly node: string;
}

export interface ReplicationPlan extends MeshAccess {
  /** Such as `12.1`. */
  readonly attempt: string;
  readonly generation: number;
  /** The nodes that save, this one first. */
  readonly nodes: readonly string[];
  /** For each of them: the candidates for the second copy, and the bytes that it has saved. */
  readonly partners: readonly (readonly string[])[];
  readonly savedBytes: readonly number[];
  readonly isUrgent: boolean;
  readonly signal: AbortSignal;
}

/** Has each part of one snapshot stored on its node, and copied from there to a partner. No byte passes through the first node. */
export class PartReplication implements Disposable {
  /** All that it has begun. */
  readonly copies: TreeCopy[] = [];
  /** Of the parts that no partner has taken. */
  readonly faults: string[] = [];
  /** A partner of such a part has answered, and could not store it. */
  wasRefused = false;
  readonly #plan: ReplicationPlan;
  readonly #over = new AbortController();
  /** By the index of the followed node. */
  readonly #followers = new Map<number, Promise<unknown>>();

  constructor(plan: ReplicationPlan) {
    this.#plan = { ...plan, signal: AbortSignal.any([plan.signal, this.#over.signal]) };
    setMaxListeners(0, this.#plan.signal);
  }

  /** Lets the node's partner fetch the blocks of a large save while they are stored. Returns the journal's name; empty for none. */
  follow(index: number): string {
    const { attempt, generation, nodes, partners, savedBytes } = this.#plan;
    const [partner, bytes] = [partners[index]?.[0], savedBytes[index] ?? 0];
    if (partner === undefined || bytes < LARGE_SAVE_BYTES) return "";
    const journal = randomBytes(8).toString("hex");
    const request = {
      journal,
      bytes,
      from: nodes.slice(index, index + 1),
      nameThere: `${attempt}.${generation}`,
      incoming: this.#incoming(index),
    };
    // It only gains time: `replicate` fetches what is missing, and reports any fault.
    this.#followers.set(
      index,
      this.#ask(partner, request).catch(() => undefined),
    );
    return journal;
  }

  /**
   * Makes each part a whole tree on its own node. After that, the snapshot needs no further space there.
   *
   * @param manifests the tree on this node that has those of all parts
   */
  async store(parts: readonly CheckpointPart[], manifests: string): Promise<void> {
    const { self, nodes } = this.#plan;
    const request = { from: [self], nameThere: manifests };
    await Promise.all(parts.map(({ id, node }) => this.#keep(nodes[node] ?? self, { id, ...request })));
  }

  /** Returns the stored parts with their holders. The first part is copied last, and gets the label: so a label means a whole checkpoint. */
  async replicate(
    [first, ...others]: readonly CheckpointPart[],
    label: (parts: readonly Code[]) => string,
  ): Promise<readonly Code[]> {
    if (first === undefined) return [];
    const held = await Promise.all(others.map((part) => this.#replicate(part, "")));
    const labelJson = label([
      { id: first.id, bytes: first.bytes, nodes: [this.#plan.nodes[first.node] ?? ""] },
      ...held,
    ]);
    return [await this.#replicate(first, labelJson), ...held];
  }

  /** Stores and copies the parts of a partial copy, which gets no label. Undefined unless a partner has taken each. */
  async replicatePartial(
    parts: readonly CheckpointPart[],
    manifests: string,
  ): Promise<readonly Code[] | undefined> {
    await this.store(parts, manifests);
    const held = await Promise.all(parts.map((part) => this.#replicate(part, "")));
    return held.every(({ nodes }) => nodes.length > 1) ? held : undefined;
  }

  [Symbol.dispose](): void {
    this.#over.abort();
  }

  async #replicate({ id, bytes, node: index }: CheckpointPart, labelJson: string): Promise<Code> {
    const { self, nodes, partners } = this.#plan;
    const own = nodes[index] ?? self;
    if (labelJson !== "") await this.#ask(own, { id, labelJson });
    await this.#followers.get(index);
    const faults: unknown[] = [];
    for (const partner of partners[index] ?? [])
      try {
        await this.#keep(partner, {
          id,
          labelJson,
          from: [own],
          bytes,
          incoming: this.#followers.has(index) ? this.#incoming(index) : "",
        });
        return { id, bytes, nodes: [own, partner] };
      } catch (error) {
        faults.push(error);
      }
    this.faults.push(...faults.map(errorMessage));
    this.wasRefused ||= faults.some(
      (fault) => fault instanceof Error && hasErrorCode(fault.cause, status.FAILED_PRECONDITION),
    );
    return { id, bytes, nodes: [own] };
  }

  #keep(node: string, request: TreeRequest & { readonly id: string }): Promise<unknown> {
    this.copies.push({ id: request.id, node });
    return this.#ask(node, request);
  }

  /** Not named like the attempt's own trees, so that the collector finds it after a failed snapshot. */
  #incoming(index: number): string {
    return `incoming.${this.#plan.attempt}.${index}`;
  }

  #ask(node: string, request: TreeRequest): Promise<unknown> {
    const { peers, signal, isUrgent, attempt } = this.#plan;
    return callPeer(peers, node, signal, "peer.keepTree", {
      ...request,
      isUrgent,
      jobId: Number.parseInt(attempt, 10),
    });
  }
}
