import { z } from "zod";
import { IMAGE_BLAMES } from "./job/blame.ts";
import { jobId, nodeId, poolId, session } from "./ids.ts";
import { areLabels } from "./node/node-label.ts";
import { NODE_LOSS_RULES, type Attempt, type JobSpec } from "./job/job.ts";
import { jobSpec } from "./job/job-spec.ts";
import { checkpointRecord, type CheckpointRecord } from "./job/checkpoint.ts";
import { NODE_FAULTS_MAX, type NodeFacts } from "./node/node.ts";
import type { PartReport } from "./job/part-report.ts";
import type { GangInterface } from "./node/network-survey.ts";
import type { PoolSettings } from "./pool/pool.ts";
import { count, GANG_NODES_MAX, LIST_ENTRIES_MAX, name, slotCount, text, time } from "./schema-words.ts";
import { chainCut, jobInput } from "./job/inputs.ts";
import { RDMA_KINDS } from "./node/rdma.ts";
import { jobSettings, poolCommand } from "./pool/job-settings.ts";
import { metricReading, type MetricReading } from "./metrics/metric.ts";
import { resolvedImage } from "./job/resolved-image.ts";
import { SAVERS_ENDS } from "./job/savers.ts";

/**
 * Schemas of the documents that daemons send each other and keep on disk. A peer's certificate proves who it is, not
 * that its documents are well-formed. The peer may have another version. So unknown fields are dropped, and a field
 * that is newer than the first release of its document is optional.
 */

const GPUS_MAX = 1_024;
const LINKED_GPUS_MAX = 256;
const MIG_DEVICES_MAX = 64;
const RDMA_PORTS_MAX = 256;

export const networkInterface = z.object({
  name,
  address: name,
  /** The subnet in CIDR form, e.g. `10.0.0.0/24`. */
  cidr: name,
  speedMbps: z.number().nullable(),
  up: z.boolean(),
  /** No network card is below it, as with a VPN. Set only while a gang searches its network. */
  virtual: z.literal(true).exactOptional(),
  /** The interface's first IPv6 address, if that is link-local. Set only while a gang searches its network. */
  linkLocal: z.object({ address: name, scopeId: count }).exactOptional(),
});

export const gangInterface = networkInterface.extend({
  /** The RDMA ports that NCCL must use, e.g. `mlx5_0:1`; absent if it may use all. */
  rdma: z.array(name).max(RDMA_PORTS_MAX).exactOptional(),
  /** The GID index of the ports' RoCE addresses; absent if they have no common one. */
  gidIndex: count.exactOptional(),
  /** NCCL must use the interface's link-local IPv6 address. */
  ncclLinkLocal: z.literal(true).exactOptional(),
});
const interfaces = z.array(gangInterface).max(LIST_ENTRIES_MAX);

export const gpu = z.object({
  uuid: name,
  /** Rank in PCI bus order on its node, from 0. */
  index: count,
  name: text,
  memoryMiB: z.number().nullable(),
  pciBusId: name,
  /** N of `/dev/nvidiaN` on its node, which may differ from `index`; null if unknown. */
  minorNumber: count.nullable().default(null),
  /** Only healthy GPUs are offered to jobs. */
  healthy: z.boolean(),
  reasons: z.array(text).max(100),
  /** The GPU no longer answers, so what runs on it is lost. On any other unhealthy GPU, the running job may finish. */
  isLost: z.literal(true).exactOptional(),
  /** Its compute mode admits one process, so a job with a fraction of it gets no neighbour. */
  isExclusive: z.literal(true).exactOptional(),
  /** Why the GPU is not offered although it may be healthy; null while a job holds it, or once it is proven free. */
  withheld: z
    .object({
      kind: z.enum(["foreign", "quarantined"]),
      /** The processes on the GPU, or why they are unknown: one line for users. */
      reason: text,
    })
    .nullable()
    .default(null),
  /** The MIG devices of a GPU that is split: jobs get these, and never the GPU itself. */
  mig: z
    .array(
      z.object({
        uuid: name,
        /** `1g.10gb`: its compute slices and its memory. */
        profile: name,
        memoryMiB: z.number().nullable(),
      }),
    )
    .max(MIG_DEVICES_MAX)
    .exactOptional(),
});

export const inventory = z.object({
  hostname: name,
  cpus: count,
  /** Jobs do not get all of it: see `memoryForJobs`. */
  memoryMiB: z.number().min(0),
  /** How much memory each process of a job may lock, which fast network adapters need; absent without a limit. */
  lockableMemoryKiB: count.exactOptional(),
  /** CPU slots offered to jobs; the number of CPUs unless the operator set another. */
  slots: count,
  /** In PCI bus order. Empty where the machine has no GPU. */
  gpus: z.array(gpu).max(GPUS_MAX),
  /** How the GPUs are linked; absent if that is unknown, or if all links are equal. */
  links: z
    .array(z.array(z.number().min(0)).max(LINKED_GPUS_MAX))
    .max(LINKED_GPUS_MAX)
    .exactOptional(),
  interfaces: z.array(networkInterface).max(LIST_ENTRIES_MAX),
  /** Absent where the machine has none. */
  rdma: z
    .array(
      z.object({
        /** As NCCL names it, e.g. `mlx5_0:1`. */
        name,
        kind: z.enum(RDMA_KINDS),
        /** 0 if the driver does not report it. */
        rateGbps: z.number().min(0),
        up: z.boolean(),
      }),
    )
    .max(RDMA_PORTS_MAX)
    .exactOptional(),
  /** A file that tells NCCL how GPUs and network adapters are linked; absent where the machine has none. */
  topologyFile: text.exactOptional(),
  /** Version of the GPU driver; null without one. */
  driver: z.string().nullable(),
});

export const nodeFacts = z.object({
  id: name.transform(nodeId),
  /** Where other daemons reach it: `host:port`. */
  address: name,
  /** Its HTTPS port, on the host of `address`; absent if it has none, or if its daemon does not say. */
  httpPort: z.int().min(1).max(65_535).exactOptional(),
  /** The interface that carries the advertised address; null when none was found. */
  network: networkInterface.nullable(),
  pool: name.transform(poolId),
  /** True for a VM that its provider may take away. */
  spot: z.boolean(),
  /**
   * Machines that fail together, such as those of one rack, zone or power feed, name the same domain. Null if none is
   * set.
   */
  failureDomain: name.nullable(),
  /** The labels by which jobs can choose the node: `key=value`, sorted, each key once; absent for none. */
  labels: z.array(name).refine(areLabels).exactOptional(),
  /** Equal for nodes with short round trips between them. Absent for `FIRST_SITE`, and while it is unknown. */
  site: count.exactOptional(),
  /** Changes with every boot of the machine: a new one proves that all processes of the old boot are dead. */
  bootId: name,
  version: name,
  /** The newest format that it understands (`FORMAT`); absent for 0. */
  format: count.exactOptional(),
  inventory,
  /** Faults of the machine as a whole; absent for none. */
  faults: z
    .array(
      z.object({
        /** Identifies the fault, so that its daemon recognises it later. */
        kind: name,
        /** The fault and its remedy, in one line. */
        reason: text,
        /** Unix ms. */
        since: time,
        /** Jobs would fail there, so the node takes no new ones. */
        stopsJobs: z.boolean(),
        /** Set if the machine's cloud has announced it. */
        notice: z
          .object({
            /** The cloud's own id of the event. Machines that it concerns together have the same one. */
            id: name,
            /** When it happens, Unix ms; null if the cloud does not say. */
            endsAt: time.nullable(),
            /** Set if the cloud waits for word that it may go on: how many machines the event concerns. */
            machines: count.exactOptional(),
          })
          .exactOptional(),
      }),
    )
    .max(NODE_FAULTS_MAX)
    .exactOptional(),
  /** The version of its pool's set-up task that has succeeded on this boot; absent for none. */
  setup: z.int().min(0).exactOptional(),
  /** The kinds of volumes that the node can mount; absent if its daemon does not say. */
  volumes: z
    .array(
      z.object({
        /** One of `VolumeKind`, or a kind that only newer daemons know. */
        kind: name,
        /** Why it cannot: a command that installs what is missing, or what its kernel lacks. Absent if it can. */
        missing: text.exactOptional(),
      }),
    )
    .max(LIST_ENTRIES_MAX)
    .exactOptional(),
  /** Of its CPUs, as Node names it; absent if its daemon does not say. */
  architecture: name.exactOptional(),
  /** How long before an eviction its cloud gives notice; absent if it listens to none. */
  noticeMs: z.number().min(0).exactOptional(),
  /** Whether it can give a job mounts of its own; absent if its daemon does not say. */
  canMount: z.boolean().exactOptional(),
  /** Nodes with the same `id` see each other's files and processes. `jobsDir` has the folders of this node's attempts. */
  machine: z.object({ id: name, jobsDir: text }).exactOptional(),
  /** Its disk holds a copy of the mesh's state, and with it the key of the mesh's authority. */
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

export const commandExit = z.object({
  /** `task-0`, or `rsh-...` for what mpirun started through the remote shell. */
  command: name,
  /** As a shell gives it: 128 + signal, 127 not found, 126 not executable. */
  code: z.int(),
  /** The cause of its end: itself, an order to stop, a pause from which it never resumed, or the loss of its shim. */
  endedBy: z.enum(["itself", "stopped", "deadline", "shim-lost"]),
  reason: text.nullable(),
  /** Only for the task of a map. */
  failedItems: z.int().min(0).exactOptional(),
});
const exits = z.array(commandExit).max(LIST_ENTRIES_MAX);
/** Nothing of the attempt runs on the node any more, and its ledger says so on disk. */
const stopped = z.object({
  kind: z.literal("stopped"),
  exits,
  /** mpirun has started no rank there; absent if that is unknown, or if the job has no mpirun. */
  noRankBegan: z.literal(true).exactOptional(),
  /** It has written nothing but logs. */
  noResults: z.literal(true).exactOptional(),
  /** Absent if it had not started. */
  savers: z.enum(SAVERS_ENDS).exactOptional(),
});

export const survey = z
  .array(
    z.object({
      /** Its subnet, e.g. `10.1.0.0/24`, `MESH_ADDRESSES`, or the RDMA ports that the gang cannot use. */
      name,
      /** The speed of its slowest interface; null if a driver does not report it. */
      speedMbps: z.number().nullable(),
      /** Why the ranks do not use it, in one line; null for the one that they use. */
      reason: text.nullable(),
      /** Pairs of parts, by index, where the first does not reach the second; absent if none is known. */
      cut: z
        .array(z.tuple([count, count]))
        .max(LIST_ENTRIES_MAX)
        .exactOptional(),
    }),
  )
  .max(LIST_ENTRIES_MAX)
  .exactOptional();

export const partReport = z.discriminatedUnion("kind", [
  /** The first node of a gang also reports over which network the ranks communicate. */
  z.object({
    kind: z.literal("prepared"),
    survey,
    image: resolvedImage.exactOptional(),
    restoreMs: count.exactOptional(),
    /** For how long it waited for code, data, inputs, environment and image, beside the restore. */
    fetchMs: count.exactOptional(),
    interfaces: interfaces.exactOptional(),
  }),
  /** Nothing was started here. With a survey, the reason is that no network connects the nodes. */
  z.object({
    kind: z.literal("refused"),
    reason: text,
    survey,
    outage: z.enum(["engine", "registry", "code", "storage", "pool"]).exactOptional(),
    blame: z.enum(IMAGE_BLAMES).exactOptional(),
    /** Any node would refuse the part again, so the job fails at once. */
    isFinal: z.literal(true).exactOptional(),
    /** Its disk lacks the space for the part's copies, which need this much. With `outage`, other jobs will free it. */
    neededBytes: count.exactOptional(),
  }),
  /** When the job had saved its work (Unix ms, by the node's clock), and how long that took if it has marked the beginning. */
  z.object({
    kind: z.literal("saved"),
    at: time,
    /** A named mark is found late, so its save may lack the work from this time on. */
    unsavedFrom: time.exactOptional(),
    tookMs: count.exactOptional(),
  }),
  /** All tasks of the part ended by themselves; its processes may not all be gone yet. */
  z.object({ kind: z.literal("exited"), exits }),
  /** No process of the part is left, its GPUs were checked, and its files are on the node's disk. */
  z.object({ kind: z.literal("released") }),
  /** The reading comes from the first node of a trial that has a metric. */
  stopped.extend({
    reading: metricReading.exactOptional(),
    /** From the end of its last process until its files were safe. */
    copyMs: count.exactOptional(),
  }),
]);

const progress = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("assigned") }),
  z.object({ kind: z.literal("prepared") }),
  z.object({ kind: z.literal("started") }),
  z.object({ kind: z.literal("exited"), exits }),
  stopped,
  /** The node is lost, and proven to run nothing of this attempt. */
  z.object({ kind: z.literal("lost"), reason: text }),
]);

const jobNumber = z.int().min(1).transform(jobId);
const token = z.string().min(16).max(256);

/** The job's main component, as the nodes of a sidecar know it. */
const mainComponent = z.object({
  /** Its first node, which has the job's folder. */
  node: name.transform(nodeId),
  /** The first job of the chain that it resumes, whose paths it has; absent for none. */
  firstJob: jobNumber.exactOptional(),
  checkpoint: jobSpec.shape.checkpoint,
  /** It begins with a checkpoint that its node restores, or with whatever a directory on shared storage has. */
  resumes: z.enum(["restored", "ifFound"]).exactOptional(),
  /** Its folder gets the files of an earlier attempt of this job or of the one that it reruns, if only those beside the checkpoint directory. */
  restoresOwnFiles: z.literal(true).exactOptional(),
});

export const attempt = z.object({
  /** 1, 2, 3, ... */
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
        /** UUIDs of the GPUs that this attempt holds on the node. */
        gpus: z.array(name).max(GPUS_MAX),
        /** CUDA's numbers for the same GPUs on the node; absent if the job does not ask for numbers. */
        gpuIndexes: z.array(count).max(GPUS_MAX).exactOptional(),
        slots: slotCount,
        progress,
      }),
    )
    .min(1)
    .max(GANG_NODES_MAX),
  launch: z.object({
    /** TCP port on the first node for the ranks' rendezvous. */
    rendezvousPort: z.int().min(1).max(65_535),
    /** Secret that `gpumesh-rsh` must present. Followed by the node's name, it marks every process of the attempt. */
    token,
  }),
  /** Fixed when the attempt is placed, so that its nodes and every leader apply the same rule until it ends. */
  onNodeLost: z.enum(NODE_LOSS_RULES),
  /** The newest earlier attempt whose ranks had started: this one can continue from its output. Null for none. */
  previous: z.int().min(1).nullable(),
  /** The format that was in force then, by which all of its nodes go until it ends; absent if unknown. */
  format: count.exactOptional(),
  /** Its pool's settings for jobs when it was placed, and their version; absent for none. */
  pool: jobSettings.extend({ version: count }).exactOptional(),
  /** The image that its nodes must use; absent if each resolves the name itself. */
  image: resolvedImage.exactOptional(),
  /** Its nodes ask the registry for the tag, because they had different digests. */
  refreshImage: z.literal(true).exactOptional(),
  /** The checkpoint with which it begins; absent for none. */
  from: checkpointRecord.exactOptional(),
  /** Only in a sidecar. */
  main: mainComponent.exactOptional(),
  /** In a main component: the parts of its sidecars that use its folder without a mount, with their attempts' tokens. */
  nearSidecars: z.array(z.object({ job: jobNumber, node: name, token })).exactOptional(),
  /** These nodes are on the machine that has the shared folder, so they use that folder, which is in `jobsDir`, without a mount. */
  sameMachine: z.object({ nodes: z.array(name).max(GANG_NODES_MAX), jobsDir: text }).exactOptional(),
  /** Its program makes the checkpoint directory itself, so an empty one is removed. */
  omitsDirectory: z.literal(true).exactOptional(),
  /** Its Ray cluster's authentication cannot be turned off, because the mesh has users who may not run commands in every job. */
  needsAuthentication: z.literal(true).exactOptional(),
  /** A cloud may take its nodes away, so the files that it writes into a home of the mesh are results. */
  keepsHomeFiles: z.literal(true).exactOptional(),
  /** Its nodes list their copies to tell `noResults`. Otherwise the files of an upload count as possible results. */
  listsResults: z.literal(true).exactOptional(),
  /** Its nodes that a pool has made at a provider. There, the same holds for the home of the daemon's user. */
  cloudNodes: z.array(name.transform(nodeId)).readonly().exactOptional(),
  /** Its program is not told of that checkpoint. */
  startsOver: z.literal(true).exactOptional(),
  /** The results of the jobs in its chain and in `inputsFrom`; absent for none. */
  inputs: z.array(jobInput).exactOptional(),
  chainCut: chainCut.exactOptional(),
  /** `host:port` of the servers that its job has waited for; absent for none. */
  addresses: z.array(z.object({ name, address: text })).exactOptional(),
  /** A server's `$PORT`; absent if that follows from the rendezvous port. */
  serverPort: count.exactOptional(),
  /** Absent if its nodes have not looked for a network. */
  survey,
  /** The interfaces that its ranks use, one for each part; absent if they are the parts' own `network`. */
  interfaces: interfaces.exactOptional(),
  /** If its job starts empty, it worked in the attempt's folder, among the files of the mesh, and not in `code`. */
  startsInAttemptFolder: z.literal(true).exactOptional(),
  /** There `tmp` was its TMPDIR, and neither `tmp` nor `shared` has results. */
  omitsTmpAndShared: z.literal(true).exactOptional(),
  /** A `$` in the address of one of its volumes is no variable. */
  hasLiteralVolumes: z.literal(true).exactOptional(),
  /** No node can run it any further. A node that finds its processes kills them, and takes no last checkpoint. */
  cannotContinue: z.literal(true).exactOptional(),
});

/** The type of a document is that of its schema, so no field can be in one and not in the other. */
export type Inferred<Schema> = Frozen<z.output<Schema>>;
type Frozen<T> = T extends string | number ? T : { readonly [Key in keyof T]: Frozen<T[Key]> };

/** The parsed document, or one line that says what is malformed. */
export type Parsed<T> =
  | { readonly kind: "value"; readonly value: T }
  | { readonly kind: "malformed"; readonly reason: string };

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
