import { cycle } from "../../cycle.ts";
import type { Command } from "../../../model/command.ts";
import { FORMAT } from "../../../model/format.ts";
import { DEFAULT_POOL, nodeId } from "../../../model/ids.ts";
import type { Gpu } from "../../../model/node/inventory.ts";
import type { JobSpec, NodeShape } from "../../../model/job/job.ts";
import type { NodeFacts } from "../../../model/node/node.ts";
import { apply } from "../../../state/apply.ts";
import { createState } from "../../../state/state.ts";
import { PLACEHOLDER_JOB } from "../plain-job.ts";
import type { ListedNode, ListedPod } from "./read-lists.ts";

const WHOLE_GPU = 1_000;
const AT = 0;

/**
 * Places pods as a mesh with these nodes places jobs: each pod is submitted, and one cycle of the scheduler decides. A
 * pod that does not fit is cancelled, because each has one try. CPU slots stand for thousandths of a CPU.
 */
export class SimulatedMesh {
  readonly #state = createState();
  #submitted = 0;

  constructor(nodes: readonly ListedNode[]) {
    const [first] = nodes;
    const authority = { certificatePem: "", privateKeyPem: "" };
    const firstNode = nodeId(first?.name ?? "none");
    this.#apply({
      kind: "initialiseMesh",
      at: AT,
      meshId: "simulated",
      authority,
      founder: firstNode,
      format: FORMAT,
    });
    this.#apply({
      kind: "addJoinToken",
      at: AT,
      id: "t",
      secretHash: "",
      expiresAt: Number.MAX_SAFE_INTEGER,
    });
    for (const node of nodes) {
      const facts = factsOf(node);
      const asked = { requestId: `admit-${facts.id}`, node: facts.id, tokenId: "t", secretHash: "" };
      if (node !== first) this.#apply({ kind: "admitNode", at: AT, ...asked });
      this.#apply({ kind: "registerNode", at: AT, facts });
    }
  }

  /** False where no node has capacity. */
  place(pod: ListedPod): boolean {
    const requestId = `pod-${this.#submitted++}`;
    const asked = { requestId, spec: specOf(pod), submittedBy: "simulation" };
    const result = this.#apply({ kind: "submitJob", at: AT, ...asked });
    if (result.kind !== "job") throw new Error(`a submission gave ${result.kind}`);
    const commands = cycle(this.#state, AT, { token: () => "" });
    for (const command of commands) this.#apply(command);
    if (commands.length > 0) return true;
    this.#apply({
      kind: "cancelJob",
      at: AT,
      requestId: `${requestId}-end`,
      job: result.job,
      by: "simulation",
    });
    return false;
  }

  #apply(command: Command): ReturnType<typeof apply> {
    const result = apply(this.#state, command, this.#state.version + 1);
    if (result.kind === "refused") throw new Error(`${command.kind} was refused: ${result.reason}`);
    return result;
  }
}

function factsOf({ name, cpuMilli, memoryMiB, gpus, model }: ListedNode): NodeFacts {
  const gpu = (index: number): Gpu => ({
    uuid: `${name}-${index}`,
    index,
    name: wordOf(model),
    memoryMiB: null,
    pciBusId: String(index),
    minorNumber: index,
    healthy: true,
    reasons: [],
    withheld: null,
  });
  return {
    id: nodeId(name),
    address: name,
    network: null,
    pool: DEFAULT_POOL,
    spot: false,
    failureDomain: null,
    bootId: "boot",
    version: "simulated",
    format: FORMAT,
    inventory: {
      hostname: name,
      cpus: Math.ceil(cpuMilli / 1_000),
      // A mesh keeps up to 1 GiB, or a quarter, for the system. The list has what is left for pods.
      memoryMiB: Math.ceil(Math.min(memoryMiB + 1_024, (memoryMiB * 4) / 3)),
      slots: cpuMilli,
      gpus: Array.from({ length: gpus }, (_, index) => gpu(index)),
      interfaces: [],
      driver: null,
    },
  };
}

function specOf({ name, cpuMilli, memoryMiB, gpus, gpuMilli, models }: ListedPod): JobSpec {
  const isPart = gpus > 0 && gpuMilli < WHOLE_GPU;
  const shape: NodeShape = {
    kind: "share",
    gpus,
    slots: cpuMilli,
    ...(memoryMiB === 0 ? {} : { memoryMiB }),
    ...(isPart ? { part: { kind: "fraction", thousandths: gpuMilli } } : {}),
  };
  const types = models.split("|").map(wordOf).join("|");
  return {
    name,
    workspace: "default",
    experiment: "default",
    ...PLACEHOLDER_JOB,
    nodeCount: 1,
    shape,
    ...(models === "" || gpus === 0 ? {} : { gpu: { kind: "name", name: types } }),
  };
}

/** One word for the type. Jobs match GPUs by the words of their names, but the types of a list are equal or not. */
function wordOf(model: string): string {
  return `type${model.replaceAll(/[^a-wyz]/g, (character) => `x${character.charCodeAt(0)}x`)}`;
}
