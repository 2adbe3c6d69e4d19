import type { MachineShape, PoolPlan } from "../../../model/pool/pool-plan.ts";
import { LOCAL_PROVIDER } from "../../../model/pool/provider.ts";
import { poolId, type PoolId } from "../../../model/ids.ts";
import type { JobRecord } from "../../../model/job/job.ts";
import type { Resource } from "../../../model/resource.ts";
import type { ClusterProperties } from "./cluster-body.ts";
import { RequestFault } from "./fault.ts";
import type { AuthorizedRequest } from "./route.ts";

const IDLE_SECONDS = 300;
/** The rest of a pool's name tells it from the pools of clusters with the same name. */
const NAME_LENGTH_MAX = 50;
const MARK_LENGTH = 6;

/** The pool of a new cluster: a pool of its name that users set up, or else a new one. */
export function poolFor(
  { context, store, params }: Pick<AuthorizedRequest, "context" | "store" | "params">,
  { name, uid }: { readonly name: string; readonly uid: string },
  properties: ClusterProperties,
): Pick<Resource, "pool" | "ownsPool"> & { readonly plan?: PoolPlan } {
  const { nodes, cloud } = store.view();
  const pools = new Set([...nodes.values()].flatMap((node) => node.facts?.pool ?? []));
  if (pools.has(poolId(name)) || cloud.plans.has(poolId(name))) return { pool: poolId(name) };
  const [provider] = [...context.ownProviders, ...cloud.providers.keys()].toSorted();
  if (provider === undefined) {
    const known = [...pools].toSorted().join(", ");
    const message = `this mesh has no machine provider, so the cluster name must be the name of an existing pool: ${known}`;
    throw new RequestFault(409, "NoMachineProvider", message, { target: "clusterName" });
  }
  const pool = poolId(`${name.slice(0, NAME_LENGTH_MAX)}-${uid.slice(-MARK_LENGTH)}`);
  const machine = machineOf(properties.vmSize, provider);
  const { workspace } = params;
  const plan = {
    pool,
    provider,
    machine,
    ...(workspace && { workspace }),
    ...rangesOf(properties),
    idleSeconds: IDLE_SECONDS,
  };
  return { pool, ownsPool: true, plan };
}

export function rangesOf({
  vmPriority,
  scaleSettings: { manual, autoScale },
}: Pick<ClusterProperties, "vmPriority" | "scaleSettings">): Pick<PoolPlan, "dedicated" | "spot"> {
  const most = autoScale?.maximumNodeCount ?? manual?.targetNodeCount ?? 0;
  const range = { least: autoScale?.minimumNodeCount ?? most, most };
  const none = { least: 0, most: 0 };
  return vmPriority === "lowpriority" ? { dedicated: none, spot: range } : { dedicated: range, spot: none };
}

/**
 * The vCPUs for each GPU of Azure's sizes (azure-docs, virtual-machines/sizes/gpu-accelerated). A machine with fewer GPUs than
 * expected fails its probation, so an unknown size counts as one.
 */
const VCPUS_PER_GPU = [
  [/^standard_nc\d+ads_a100_v4$/, 24],
  [/^standard_nc\d+ads_h100_v5$/, 40],
  [/^standard_nd\d+\w*_v[45]$/, 12],
  [/^standard_nd40rs_v2$/, 5],
  [/^standard_nc\d+as_t4_v3$/, 16],
  [/^standard_nc\d+r?s_v[23]$/, 6],
  [/^standard_n[cdv]\d+r?s?(?:_promo)?$/, 6],
  [/^standard_n[cdv]\d+/, Infinity],
] as const;
const MEMORY_MIB_PER_VCPU = 7 * 1_024;

/** What is expected of a machine of this size, until the first one has joined and says what it has. */
export function machineOf(vmSize: string, provider: string): MachineShape {
  const size = vmSize.toLowerCase();
  const cpus = Number(/^(?:standard_)?[a-z]+(\d{1,3})/.exec(size)?.[1] ?? 1) || 1;
  const each = VCPUS_PER_GPU.find(([pattern]) => pattern.test(size))?.[1];
  // Machines of a development mesh are processes on one machine, and have no GPUs of their own.
  const gpus = each === undefined || provider === LOCAL_PROVIDER ? 0 : Math.max(1, Math.floor(cpus / each));
  return { size: vmSize, gpus, gpuName: "", cpus, memoryMiB: cpus * MEMORY_MIB_PER_VCPU, pricePerHour: null };
}

/** What runs on the pool's nodes, or waits for them. */
export function* jobsOn({ store }: Pick<AuthorizedRequest, "store">, pool: PoolId): Generator<JobRecord> {
  const view = store.view();
  for (const job of view.activeJobs()) if (job.spec.pool === pool) yield job;
  for (const job of view.queuedJobs()) if (job.spec.pool === pool) yield job;
}
