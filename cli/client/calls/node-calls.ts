import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { ApiClient } from "../../../proto/gen/gpumesh/v1/Api.ts";
import type { Node__Output } from "../../../proto/gen/gpumesh/v1/Node.ts";
import type { ResetGpusRequest } from "../../../proto/gen/gpumesh/v1/ResetGpusRequest.ts";
import type { RequestOf } from "../../../proto/unary.ts";
import type { Connection } from "../connection.ts";

const RESET_POLL_MS = 1_000;

export interface DrainOptions {
  /** The reason, shown to everybody who looks at the node. */
  readonly reason?: string;
  /**
   * After this time, jobs that still run there are ended as a whole and start elsewhere; 1 for at once. Default: they
   * finish.
   */
  readonly deadlineAfterMs?: number;
  readonly requestId?: string;
}

export interface ReserveOptions {
  /** Users by name, workspaces as `workspace:NAME`. */
  readonly forWhom: readonly string[];
  /** Unix ms. Default: now. */
  readonly fromMs?: number;
  /** Unix ms. */
  readonly untilMs: number;
  /** The reason, shown to everybody who looks at the node. */
  readonly reason?: string;
  /** Called with each possible mistake, such as a name that nobody has. */
  readonly onRemark?: (remark: string) => void;
  readonly requestId?: string;
}

export interface NodeCalls {
  nodes(): Promise<readonly Node__Output[]>;
  /** Lets the nodes take no new jobs from now on: all of the nodes, or none. Returns the changed nodes. */
  drain(nodes: readonly string[], options?: DrainOptions): Promise<readonly Node__Output[]>;
  /** Lets drained nodes take jobs again. `onRemark` hears of a pool that is still drained. */
  resume(
    nodes: readonly string[],
    options?: { readonly requestId?: string; readonly onRemark?: (remark: string) => void },
  ): Promise<readonly Node__Output[]>;
  /**
   * Reserves the nodes for some users: all of the nodes, or none. Returns the changed nodes. Rejects if a node is
   * reserved for others. For the same users, the new times replace the old ones.
   */
  reserve(nodes: readonly string[], options: ReserveOptions): Promise<readonly Node__Output[]>;
  /** Lets reserved nodes take everybody's jobs again. */
  release(
    nodes: readonly string[],
    options?: { readonly requestId?: string },
  ): Promise<readonly Node__Output[]>;
  /** Moves a node without jobs to another pool, and returns it. `onRemark` hears what that means for the pools. */
  moveNode(
    node: string,
    pool: string,
    options?: { readonly requestId?: string; readonly onRemark?: (remark: string) => void },
  ): Promise<readonly Node__Output[]>;
  /**
   * Says that somebody has repaired or checked the nodes, and what was done. Jobs that failed there, and GPUs that the
   * nodes have lost, no longer count against them. Returns the changed nodes.
   */
  clear(
    nodes: readonly string[],
    reason: string,
    options?: { readonly requestId?: string },
  ): Promise<readonly Node__Output[]>;
  /** Resets GPUs that no job holds, and waits for the end. `gpus` are indexes, UUIDs or PCI bus ids; by default all. */
  resetGpus(
    node: string,
    options?: {
      readonly gpus?: readonly string[];
      readonly mig?: "on" | "off" | undefined;
      readonly requestId?: string;
    },
  ): Promise<{ readonly kind: "reset" } | { readonly kind: "failed"; readonly reason: string }>;
  /**
   * Says that a silent machine is off, or runs nothing of the mesh. Its jobs then start again elsewhere. Rejects if the
   * mesh still hears the node.
   */
  confirmDead(node: string, options?: { readonly requestId?: string }): Promise<void>;
}

export function nodeCalls(connection: Connection): NodeCalls {
  const nodesOf = async <Name extends `${"drain" | "release" | "clear"}Nodes`>(
    name: Name,
    request: RequestOf<ApiClient[Name]>,
  ): Promise<readonly Node__Output[]> => (await connection.unary(name, request)).nodes;
  return {
    async nodes() {
      const nodes: Node__Output[] = [];
      let cursor = 0;
      do {
        const reply = await connection.unary("listNodes", { cursor });
        nodes.push(...reply.nodes);
        ({ cursor } = reply);
      } while (cursor !== 0);
      return nodes;
    },
    drain(nodes, { reason = "", deadlineAfterMs = 0, requestId = randomUUID() } = {}) {
      const request = { requestId, nodes: [...nodes], reason, deadlineAfterMs };
      return nodesOf("drainNodes", request);
    },
    async resume(nodes, { onRemark, requestId = randomUUID() } = {}) {
      const reply = await connection.unary("resumeNodes", { requestId, nodes: [...nodes] });
      for (const remark of reply.remarks) onRemark?.(remark);
      return reply.nodes;
    },
    async reserve(nodes, { forWhom, fromMs = 0, untilMs, reason = "", onRemark, ...options }) {
      const { requestId = randomUUID() } = options;
      const names = { nodes: [...nodes], forWhom: [...forWhom] };
      const reply = await connection.unary("reserveNodes", { requestId, ...names, fromMs, untilMs, reason });
      for (const remark of reply.remarks) onRemark?.(remark);
      return reply.nodes;
    },
    release(nodes, { requestId = randomUUID() } = {}) {
      const request = { requestId, nodes: [...nodes] };
      return nodesOf("releaseNodes", request);
    },
    async moveNode(node, pool, { onRemark, requestId = randomUUID() } = {}) {
      const reply = await connection.unary("moveNode", { requestId, node, pool });
      for (const remark of reply.remarks) onRemark?.(remark);
      return reply.nodes;
    },
    clear(nodes, reason, { requestId = randomUUID() } = {}) {
      const request = { requestId, nodes: [...nodes], reason };
      return nodesOf("clearNodes", request);
    },
    resetGpus: (node, { gpus = [], mig, requestId = randomUUID() } = {}) =>
      awaitReset(connection, { requestId, node, gpus: [...gpus], mig: mig ?? "" }),
    async confirmDead(node, { requestId = randomUUID() } = {}) {
      const request = { requestId, node };
      await connection.unary("confirmDead", request);
    },
  };
}

async function awaitReset(
  connection: Connection,
  request: ResetGpusRequest,
): ReturnType<NodeCalls["resetGpus"]> {
  for (;;) {
    const reply = await connection.unary("resetGpus", request);
    if (reply.done)
      return reply.failure === "" ? { kind: "reset" } : { kind: "failed", reason: reply.failure };
    await sleep(RESET_POLL_MS);
  }
}
