import { z } from "zod";
import { nodeId, poolId, session } from "./ids.ts";
import { areLabels } from "./node/node-label.ts";
import { NODE_LOSS_RULES, type Attempt, type JobSpec } from "./job/job.ts";
import { jobSpec } from "./job/job-spec.ts";
import { checkpointRecord, type CheckpointRecord } from "./job/checkpoint.ts";
import { NODE_FAULTS_MAX, type NodeFacts } from "./node/node.ts";
import type { PartReport } from "./job/part-report.ts";
import type { GangInterface } from "./node/network-survey.ts";
import type { PoolSettings } from "./pool/pool.ts";
import { count, GANG_NODES_MAX, LIST_ENTRIES_MAX, name, slotCount, text, time } from "./schema-words.ts";
import { jobResults } from "./job/results.ts";
import { RDMA_KINDS } from "./node/rdma.ts";
import { jobSettings, poolCommand } from "./pool/job-settings.ts";
import { metricReading, type MetricReading } from "./metrics/metric.ts";

/**
 * Schemas of the documents that daemons send each other and keep on disk. A peer's certificate proves who it is, not
 * that its documents are well-formed. The peer may have another version. So unknown fields are dropped, and a field
 * that is newer than the first release of its document is optional.
 */

const GPUS_MAX = 1_024;
const LINKED_GPUS_MAX = 256;
const MIG_DEVICES_MAX = 64;
const RDMA_PORTS_MAX = 256;

const networkInterface = z.object({
  name,
  address: name,
  cidr: name,
  speedMbps: z.number().nullable(),
  up: z.boolean(),
  virtual: z.literal(true).exactOptional(),
});

const gangInterface = networkInterface.extend({
  rdma: z.array(name).max(RDMA_PORTS_MAX).exactOptional(),
  gidIndex: count.exactOptional(),
});
const interfaces = z.array(gangInterface).max(LIST_ENTRIES_MAX);

const gpu = z.object({
  uuid: name,
  index: count,
  name: text,
  memoryMiB: z.number().nullable(),
  pciBusId: name,
  minorNumber: count.nullable().default(null),
  healthy: z.boolean(),
  reasons: z.array(text).max(100),
  isLost: z.literal(true).exactOptional(),
  withheld: z
    .object({ kind: z.enum(["foreign", "quarantined"]), reason: text })
    .nullable()
    .default(null),
  mig: z
    .array(z.object({ uuid: name, profile: name, memoryMiB: z.number().nullable() }))
    .max(MIG_DEVICES_MAX)
    .exactOptional(),
});

const inventory = z.object({
  hostname: name,
  cpus: count,
  memoryMiB: z.number().min(0),
  lockableMemoryKiB: count.exactOptional(),
  slots: count,
  gpus: z.array(gpu).max(GPUS_MAX),
  links: z
    .array(z.array(z.number().min(0)).max(LINKED_GPUS_MAX))
    .max(LINKED_GPUS_MAX)
    .exactOptional(),
  interfaces: z.array(networkInterface).max(LIST_ENTRIES_MAX),
  rdma: z
    .array(z.object({ name, kind: z.enum(RDMA_KINDS), rateGbps: z.number().min(0), up: z.boolean() }))
    .max(RDMA_PORTS_MAX)
    .exactOptional(),
  topologyFile: text.exactOptional(),
  driver: z.string().nullable(),
});

const nodeFacts = z.object({
  id: name.transform(nodeId),
  address: name,
  network: networkInterface.nullable(),
  pool: name.transform(poolId),
  spot: z.boolean(),
  failureDomain: name.nullable(),
  labels: z.array(name).refine(areLabels).exactOptional(),
  site: count.exactOptional(),
  bootId: name,
  version: name,
  format: count.exactOptional(),
  inventory,
  faults: z
    .array(
      z.object({
        kind: name,
        reason: text,
        since: time,
        stopsJobs: z.boolean(),
        notice: z
          .object({ id: name, endsAt: time.nullable(), machines: count.exactOptional() })
          .exactOptional(),
      }),
    )
    .max(NODE_FAULTS_MAX)
    .exactOptional(),
  setup: z.int().min(0).exactOptional(),
  volumes: z
    .array(z.object({ kind: name, missing: text.exactOptional() }))
    .max(LIST_ENTRIES_MAX)
    .exactOptional(),
  architecture: name.exactOptional(),
  noticeMs: z.number().min(0).exactOptional(),
  canMount: z.boolean().exactOptional(),
  holdsKey: z.literal(true).exactOptional(),
});

const poolSettings = z.object({
  version: z.int().min(0),
  setupTask: z
    .object({
      ...poolCommand.shape,
      version: z.int().min(0),
      environment: z.array(z.object({ name, value: z.string() })),
    })
    .nullable(),
  healthChecks: z.array(z.object({ ...poolCommand.shape, name, intervalSeconds: z.int().min(1) })),
});

const commandExit = z.object({
  command: name,
  code: z.int(),
  endedBy: z.enum(["itself", "stopped", "deadline", "shim-lost"]),
  reason: text.nullable(),
  failedItems: z.int().min(0).exactOptional(),
});
const exits = z.array(commandExit).max(LIST_ENTRIES_MAX);
const stopped = z.object({
  kind: z.literal("stopped"),
  exits,
  noRankBegan: z.literal(true).exactOptional(),
  noResults: z.literal(true).exactOptional(),
});

const survey = z
  .array(
    z.object({
      name,
      speedMbps: z.number().nullable(),
      reason: text.nullable(),
      cut: z
        .array(z.tuple([count, count]))
        .max(LIST_ENTRIES_MAX)
        .exactOptional(),
    }),
  )
  .max(LIST_ENTRIES_MAX)
  .exactOptional();

const partReport = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("prepared"),
    survey,
    restoreMs: count.exactOptional(),
    interfaces: interfaces.exactOptional(),
  }),
  z.object({
    kind: z.literal("refused"),
    reason: text,
    survey,
    outage: z.enum(["engine", "registry", "code", "storage", "pool"]).exactOptional(),
  }),
  z.object({ kind: z.literal("saved"), at: time, tookMs: count.exactOptional() }),
  z.object({ kind: z.literal("exited"), exits }),
  stopped.extend({ reading: metricReading.exactOptional() }),
]);

const progress = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("assigned") }),
  z.object({ kind: z.literal("prepared") }),
  z.object({ kind: z.literal("started") }),
  z.object({ kind: z.literal("exited"), exits }),
  stopped,
  z.object({ kind: z.literal("lost"), reason: text }),
]);

const attempt = z.object({
  number: z.int().min(1),
  fence: z.object({ epoch: count, index: z.int().min(1) }),
  placedAt: time,
  parts: z
    .array(
      z.object({
        node: name.transform(nodeId),
        session: count.transform(session),
        address: name,
        hostname: name,
        network: gangInterface.nullable(),
        gpus: z.array(name).max(GPUS_MAX),
        gpuIndexes: z.array(count).max(GPUS_MAX).exactOptional(),
        slots: slotCount,
        progress,
      }),
    )
    .min(1)
    .max(GANG_NODES_MAX),
  launch: z.object({ rendezvousPort: z.int().min(1).max(65_535), token: z.string().min(16).max(256) }),
  onNodeLost: z.enum(NODE_LOSS_RULES),
  previous: z.int().min(1).nullable(),
  format: count.exactOptional(),
  pool: jobSettings.extend({ version: count }).exactOptional(),
  from: checkpointRecord.exactOptional(),
  notShared: text.exactOptional(),
  omitsDirectory: z.literal(true).exactOptional(),
  startsOver: z.literal(true).exactOptional(),
  inputs: z.array(jobResults).exactOptional(),
  survey,
  interfaces: interfaces.exactOptional(),
});

/** The parsed document, or one line that says what is malformed. */
export type Parsed<T> =
  { readonly kind: "value"; readonly value: T } | { readonly kind: "malformed"; readonly reason: string };

function parser<T>(schema: z.ZodType<T>): (json: string) => Parsed<T> {
  return (json) => {
    let document: unknown;
    try {
      document = JSON.parse(json);
    } catch {
      return { kind: "malformed", reason: "not a JSON document" };
    }
    const result = schema.safeParse(document);
    if (result.success) return { kind: "value", value: result.data };
    const issue = result.error.issues[0];
    return {
      kind: "malformed",
      reason: `${issue?.path.join(".") ?? ""}: ${issue?.message ?? "does not fit"}`,
    };
  };
}

export const parseNodeFacts: (json: string) => Parsed<NodeFacts> = parser(nodeFacts);
export const parsePoolSettings: (json: string) => Parsed<PoolSettings> = parser(poolSettings);
export const parseJobSpec: (json: string) => Parsed<JobSpec> = parser(jobSpec);
export const parseAttempt: (json: string) => Parsed<Attempt> = parser(attempt);
export const parseCheckpointRecord: (json: string) => Parsed<CheckpointRecord> = parser(checkpointRecord);
export const parseInterfaces: (json: string) => Parsed<readonly GangInterface[]> = parser(interfaces);
export const parseMetricReading: (json: string) => Parsed<MetricReading> = parser(metricReading);
export const parsePartReport: (json: string) => Parsed<PartReport> = parser(partReport);
