import { DEFAULT_POOL, poolId } from "../../../model/ids.ts";
import { withAlternatives } from "../../../model/job/alternatives.ts";
import { gpuPartOf } from "../../../model/job/gpu-part.ts";
import { NODE_LOSS_RULES, PRIORITIES, type JobSpec, type NodeShape } from "../../../model/job/job.ts";
import type { Toolkit } from "../../../model/job/toolkit.ts";
import { testSpec } from "../cluster.fixture.ts";
import { pickFrom, someContent, type Draw } from "./draw.fixture.ts";

const SHAPES: readonly NodeShape[] = [
  { kind: "share", gpus: 1, slots: 1 },
  { kind: "share", gpus: 2, slots: 0 },
  { kind: "share", gpus: 0, slots: 2.625 },
  { kind: "share", gpus: 0, slots: 0, memoryMiB: 3_072 },
  { kind: "share", gpus: 1, slots: 0, memoryMiB: 1_024 },
  { kind: "wholeNode", gpusAtLeast: 1 },
  { kind: "wholeNode", gpusAtLeast: 0, memoryMiB: 3_072 },
  { kind: "share", gpus: 1, slots: 0, memoryMiB: 1_024, part: { kind: "fraction", thousandths: 300 } },
  { kind: "share", gpus: 1, slots: 1, part: { kind: "fraction", thousandths: 700 } },
  { kind: "share", gpus: 1, slots: 0, part: { kind: "mig", profile: "1g.10gb" } },
];

const SCRIPT = { interpreter: "python3", path: "train.py", arguments: "" };
const TOOLKITS: readonly Toolkit[] = [
  { kind: "customToolkit", commandLine: "train" },
  { kind: "customMpi", commandLine: "train", processCount: 3 },
  { kind: "pyTorch", script: SCRIPT, processCount: 2, backend: "gloo" },
];

export const BUCKET = { path: "/export", kind: "s3", source: "models", password: { sealed: "old" } } as const;

/** A job with files and secrets. */
export function drawSpec({ a, b, c, d }: Draw): JobSpec {
  const checkpoint = { path: "out", savedBy: "everyNode", automatic: true } as const;
  const plain = plainSpecOf(a, b, c);
  const onSpot = withAlternatives({ ...plain, spot: "only", prefersSpot: true }, [
    { ...plain, spot: "never" },
  ]);
  return {
    ...(c % 17 === 16 ? onSpot : specOf(a, b, c)),
    ...(d % 3 === 0 && { secrets: [{ name: "TOKEN", sealed: "old" }] }),
    ...(d % 7 < 3 && { code: someContent(a), outputs: { keep: 2 } }),
    ...((a + d) % 2 === 0 && { checkpoint }),
    ...((c + d) % 4 === 0 && { savesOnNotice: true }),
    ...(d % 11 === 10 && { requeue: false }),
    ...(b % 8 === 0 && { onTimeLimit: "requeue" }),
    ...(c % 3 === 0 && { onHang: pickFrom(["restart", "fail"] as const, d) }),
    ...((b + d) % 2 === 0 && { export: { bucket: BUCKET, everySeconds: 0, merge: false } }),
  };
}

/** A job that differs from others only in how it is scheduled. */
export function specOf(a: number, b: number, c: number): JobSpec {
  const others = (b + c) % 6 === 5 ? [plainSpecOf(a + 1, b + 1, c + 1), plainSpecOf(a, b + 2, c + 3)] : [];
  return withAlternatives(plainSpecOf(a, b, c), others);
}

function plainSpecOf(a: number, b: number, c: number): JobSpec {
  const shape = pickFrom(SHAPES, c);
  const isAlone = gpuPartOf(shape) !== null;
  return testSpec({
    priority: pickFrom(PRIORITIES, a),
    // Pool "other" has one node, so some of its jobs can never run.
    pool: c % 7 === 6 ? poolId("other") : DEFAULT_POOL,
    nodeCount: isAlone ? 1 : 1 + (b % 3),
    shape,
    toolkit: pickFrom(TOOLKITS, isAlone ? 0 : a + b),
    maxRetries: (a + c) % 3,
    onNodeLost: pickFrom(NODE_LOSS_RULES, a),
    ...(b % 4 === 0 ? { maxRunSeconds: 1 + (c % 4) } : {}),
    ...(a % 7 === 6 ? { gpu: { kind: "name", name: pickFrom(["T4", "H100"], b) } } : {}),
    ...(a % 11 === 10 ? { nodeLabels: ["disk=nvme"] } : {}),
    ...(a % 5 === 4 ? { sameLabel: "rack" } : {}),
    ...(a % 3 === 2 ? { spread: true } : {}),
    ...(b % 2 === 0 ? { moveUpAfterSeconds: c % 4 } : {}),
  });
}
