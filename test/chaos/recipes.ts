import { POOL } from "./cloud.ts";

/** A kind of job. */
export interface Recipe {
  /** The names under which it is counted. rank.sh and the workload act on those that they know. */
  readonly features: readonly string[];
  /** About as many seconds. */
  readonly steps: number;
  /** Properties of the job file. */
  readonly file: Readonly<Record<string, unknown>>;
}

export const RANK = "sh /chaos/truth/rank.sh";
/** The jobs of an array or a sweep. */
export const TASKS = 3;

const IN_CONTAINER = {
  // Each host has imported its own.
  image: "small",
  pull: "missing",
  slotsPerNode: 1,
  nodeLabels: { docker: "true" },
  inputDirectories: [{ id: "TRUTH", path: "/chaos/truth" }],
};

/** Each list keeps one submission in the mesh at all times, of each of its recipes in turn. */
export const LANES: readonly (readonly Recipe[])[] = [
  [
    {
      features: ["gang", "checkpoint", "marks", "follower"],
      steps: 30,
      file: { nodes: 3, gpus: 2, shared: false, checkpoint: "out", priority: -1_000 },
    },
    {
      features: ["gang", "checkpoint", "code", "setup"],
      steps: 30,
      file: {
        nodes: 2,
        gpus: 2,
        shared: false,
        checkpoint: "out",
        priority: -1_000,
        setup: 'cp requirements "$GPUMESH_SETUP_DIR"',
      },
    },
  ],
  [
    { features: ["mpi", "secrets"], steps: 15, file: { nodes: 2, gpus: 1 } },
    {
      features: ["gang", "urgent", "preparation"],
      steps: 8,
      file: { nodes: 5, gpus: 2, priority: 1_000, jobPreparation: { commandLine: `${RANK} prepare` } },
    },
    { features: ["volume"], steps: 12, file: { gpus: 1, volumes: { team: "node://host-2/chaos/volume" } } },
  ],
  [
    { features: ["gang", "container", "follower"], steps: 25, file: { ...IN_CONTAINER, nodes: 2 } },
    { features: ["container", "code", "data", "secrets"], steps: 25, file: IN_CONTAINER },
  ],
  [
    {
      features: ["code", "result", "producer", "export"],
      steps: 10,
      file: { gpus: 1, outputs: { keep: 2 } },
    },
    { features: ["array", "gpu-fraction"], steps: 12, file: { gpus: 0.5, array: `1-${TASKS}` } },
    { features: ["sweep"], steps: 12, file: { gpus: 1 } },
  ],
  [
    { features: ["pool", "code", "result", "export"], steps: 15, file: { pool: POOL } },
    { features: ["gang", "cancel"], steps: 30, file: { nodes: 2, gpus: 1 } },
    { features: ["bug", "data"], steps: 25, file: { gpus: 1 } },
  ],
  // No neighbour's end makes these ranks crash, so only fencing stops them on a lost node. They always fit elsewhere.
  [
    {
      features: ["array", "long"],
      steps: 60,
      file: { slotsPerNode: 1, spread: true, nodeLabels: { docker: "false" }, array: `1-${TASKS}` },
    },
  ],
  [
    {
      features: ["gang", "shared", "checkpoint", "code", "result", "export"],
      steps: 20,
      file: { nodes: 2, gpus: 1, shared: true, checkpoint: "out" },
    },
  ],
  // Fair preemption begins when a job has waited for a minute.
  [
    {
      features: ["movable", "checkpoint", "marks", "code", "data"],
      steps: 120,
      file: { slotsPerNode: 4, checkpoint: "out" },
    },
  ],
];

/** The job that follows a `movable` one to its node, where only one of them fits. It is wider, so the other must move. */
export function displace(node: string): Recipe {
  return {
    features: ["wide", "code", "data"],
    steps: 8,
    file: { slotsPerNode: 5, nodeNames: { only: [node] } },
  };
}

/** The job that follows a `producer`. */
export function consume(id: number, name: string): Recipe {
  const file = { gpus: 1, inputsFrom: [String(id)], environmentVariables: { PRODUCER: name } };
  return { features: ["inputs"], steps: 8, file };
}
