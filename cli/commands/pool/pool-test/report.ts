import { table } from "../../../output/table.ts";
import { visibleLines } from "../../../output/visible.ts";

export const BACKENDS = ["nccl", "gloo", "tcp"] as const;
export type Backend = (typeof BACKENDS)[number];

/** A node's means for the test. A field is absent if the node lacks the thing. */
export interface Software {
  /** Its address on the job's network. */
  readonly host?: string;
  readonly rdma?: boolean;
  /** The commands of its interpreters. */
  readonly nodeJs?: string;
  readonly python?: string;
  /** PyTorch's version, and whether it is built with NCCL. */
  readonly torch?: string;
  readonly nccl?: boolean;
}

export interface GpuCheck {
  readonly node: string;
  readonly uuid: string;
  readonly method: "pytorch" | "driver" | "nvidia-smi";
  readonly error: string | null;
}

/** An all-reduce over these nodes. */
export type Measurement = { readonly nodes: readonly string[] } & (
  | {
      readonly kind: "measured";
      readonly ranks: number;
      readonly bytes: number;
      readonly busBytesPerSecond: number;
      readonly transports: readonly string[];
    }
  | { readonly kind: "failed"; readonly error: string }
);

export interface Problem {
  /** Empty if the test cannot tell. */
  readonly nodes: readonly string[];
  readonly step:
    | "health"
    | "job"
    | "software"
    | "gpu"
    | "all-reduce"
    | "bandwidth"
    | "pause"
    | "isolation"
    | "shared folder";
  readonly message: string;
}

/** The results of a pool test, as in its JSON output. Each step adds its own. */
export interface Report {
  readonly pool: string;
  jobId: number | null;
  backend: Backend | null;
  readonly tested: { readonly node: string; readonly software: Software }[];
  readonly skipped: { readonly node: string; readonly reason: string }[];
  readonly gpus: GpuCheck[];
  readonly allReduce: Measurement[];
  readonly problems: Problem[];
  readonly notes: string[];
  /** The checks of `--full` that have passed. */
  readonly confirmed: string[];
}

export function emptyReport(pool: string): Report {
  return {
    pool,
    jobId: null,
    backend: null,
    tested: [],
    skipped: [],
    gpus: [],
    allReduce: [],
    problems: [],
    notes: [],
    confirmed: [],
  };
}

export function describeReport(report: Report): string {
  const { pool, backend, tested, skipped, allReduce, problems, notes } = report;
  const gpus = Map.groupBy(report.gpus, ({ node }) => node);
  const nodes = tested.map(({ node, software }) => [
    node,
    software.torch ?? "",
    describeGpus(gpus.get(node) ?? []),
  ]);
  const measurements = allReduce.map((one) => [
    one.nodes.length > 2 ? `all ${one.nodes.length} nodes` : one.nodes.join(" + "),
    backend ?? "",
    ...(one.kind === "failed"
      ? ["failed", ""]
      : [describeBandwidth(one.busBytesPerSecond), one.transports.join(", ")]),
  ]);
  const total = tested.length + skipped.length;
  const lines = [
    ...skipped.map(({ node, reason }) => `Skipped ${node}: ${reason}`),
    ...report.confirmed.map((text) => `Confirmed: ${text}`),
    ...notes.map((text) => `Note: ${text}`),
    ...problems.map(describeProblem),
    `Pool ${pool} ${problems.length > 0 ? "failed" : "passed"}: ${tested.length} of ${countNodes(total)} tested.`,
  ];
  return [
    ...(nodes.length > 0 ? [table(["NODE", "PYTORCH", "GPUS"], nodes)] : []),
    ...(measurements.length > 0
      ? [table(["ALL-REDUCE", "BACKEND", "BUS BANDWIDTH", "TRANSPORT"], measurements)]
      : []),
    `${visibleLines(lines.join("\n"))}\n`,
  ].join("\n");
}

export function countNodes(count: number): string {
  return count === 1 ? "1 node" : `${count} nodes`;
}

/** In bytes as nccl-tests has it, and in bits as network cards have it. */
export function describeBandwidth(bytesPerSecond: number): string {
  const scaled = (value: number): string =>
    value < 1e9 ? `${Number((value / 1e6).toPrecision(3))} M` : `${Number((value / 1e9).toPrecision(3))} G`;
  return `${scaled(bytesPerSecond)}B/s (${scaled(8 * bytesPerSecond)}bit/s)`;
}

function describeProblem({ nodes, step, message }: Problem): string {
  if (step === "bandwidth") return `SLOW ${nodes.join(" + ")}: ${message}`;
  return `${["FAILED", nodes.join(" + ")].join(" ").trim()} at step ${step}: ${message}`;
}

function describeGpus(checks: readonly GpuCheck[]): string {
  if (checks.length === 0) return "";
  const good = `${checks.filter(({ error }) => error === null).length} of ${checks.length}`;
  return checks[0]?.method === "nvidia-smi"
    ? `${good} answered nvidia-smi; the compute test was skipped because it needs Python`
    : `${good} computed correctly`;
}
