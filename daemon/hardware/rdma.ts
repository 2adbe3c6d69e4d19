import { readdir, readFile, readlink, realpath } from "node:fs/promises";
import { basename, join } from "node:path";
import type { RdmaKind, RdmaPort } from "../../model/node/rdma.ts";

/** A port of an adapter for remote direct memory access, as the kernel describes it. */
export interface RdmaReading {
  /** E.g. `mlx5_0`, the form that NCCL_IB_HCA takes. */
  readonly device: string;
  readonly port: number;
  /** `ACTIVE` if the link is up, else `DOWN`, `INIT` or `ARMED`. */
  readonly state: string | null;
  /** `InfiniBand` or `Ethernet`. */
  readonly linkLayer: string | null;
  /** Null for the card of Azure's accelerated networking, whose network carries no RDMA. */
  readonly kind: RdmaKind | null;
  /** It only manages the NVSwitches of its own board. */
  readonly isSwitchManager?: true;
  /** Its first InfiniBand partition keys. */
  readonly partitionKeys: readonly number[];
  /** How often its link has failed; null if the driver does not count. */
  readonly linkDowned: number | null;
  readonly rateGbps: number | null;
  readonly numaNode: number | null;
  /** The index of the port's RoCE v2 address in its GID table, as `show_gids` lists it; null if it has none. */
  readonly gidIndex: number | null;
  /** That address, e.g. `10.1.0.4`. */
  readonly address?: string;
  /** The network interfaces on the same adapter. */
  readonly interfaces: readonly string[];
}

const DEVICES_MAX = 64;
/** The table has hundreds of entries, and NCCL uses the first by default. */
const PARTITION_KEYS_MAX = 8;

/** Lists the RDMA ports that the kernel knows. Never rejects: on a machine without any, the folder does not exist. */
export async function readRdmaPorts(folder = "/sys/class/infiniband"): Promise<readonly RdmaReading[]> {
  const devices = (await namesIn(folder)).slice(0, DEVICES_MAX);
  const ports = await Promise.all(devices.map((device) => portsOf(folder, device)));
  const slots = await Promise.all(devices.map((device) => readSlot(join(folder, device))));
  const managing = new Set(slots.flatMap(({ slot, isMarked }) => (isMarked ? slot : [])));
  return ports.flatMap((own, nth) =>
    managing.has(slots[nth]?.slot ?? "")
      ? own.map((port) => ({ ...port, isSwitchManager: true as const }))
      : own,
  );
}

/** Reading a card's vital product data is slow, and the data never changes. */
const productData = new Map<string, string | null>();

/** On HGX B200, only some functions of the managing card carry the mark (bottlerocket-core-kit, ghostdog/src/infiniband.rs). */
async function readSlot(adapter: string): Promise<{ readonly slot: string; readonly isMarked: boolean }> {
  const device = await realpath(join(adapter, "device")).catch(() => adapter);
  if (!productData.has(device)) productData.set(device, await wordIn(join(device, "vpd")));
  return {
    slot: device.replace(/\.\d$/, ""),
    isMarked: productData.get(device)?.includes("SW_MNG") === true,
  };
}

/** The ports over which jobs could talk. */
export function toRdmaPorts(readings: readonly RdmaReading[]): readonly RdmaPort[] {
  return readings.flatMap((reading) => {
    const { kind, rateGbps, state } = reading;
    return kind === null
      ? []
      : { name: portName(reading), kind, rateGbps: rateGbps ?? 0, up: state === "ACTIVE" };
  });
}

export function portName({ device, port }: RdmaReading): string {
  return `${device}:${port}`;
}

async function portsOf(folder: string, device: string): Promise<readonly RdmaReading[]> {
  const path = join(folder, device);
  const [ports, interfaces, numa] = await Promise.all([
    namesIn(join(path, "ports")),
    namesIn(join(path, "device/net")),
    wordIn(join(path, "device/numa_node")),
  ]);
  return Promise.all(
    ports.map(async (port) => {
      const [state, linkLayer, rate, linkDowned] = await Promise.all(
        ["state", "link_layer", "rate", "counters/link_downed"].map((name) =>
          wordIn(join(path, "ports", port, name)),
        ),
      );
      return {
        device,
        port: Number(port),
        // `4: ACTIVE`
        state: state?.replace(/^\d+: */, "") ?? null,
        linkLayer: linkLayer ?? null,
        kind: linkLayer === "InfiniBand" ? linkLayer : await readEthernetKind(path, interfaces),
        partitionKeys:
          linkLayer === "InfiniBand" ? await readPartitionKeys(join(path, "ports", port, "pkeys")) : [],
        linkDowned: numberAtStart(linkDowned ?? null),
        // `200 Gb/sec (4X HDR)`
        rateGbps: numberAtStart(rate ?? null),
        // The kernel gives -1 if the firmware does not say.
        numaNode: numa?.startsWith("-") === true ? null : numberAtStart(numa),
        ...(linkLayer === "Ethernet" ? await readRoceAddress(join(path, "ports", port)) : { gidIndex: null }),
        interfaces,
      };
    }),
  );
}

/**
 * Azure's card is a member of Hyper-V's interface (Linux, device_drivers/ethernet/microsoft/netvsc.rst). Azure's images
 * also rename it (azhpc-images, install_azure_persistent_rdma_naming.sh).
 */
async function readEthernetKind(adapter: string, interfaces: readonly string[]): Promise<RdmaKind | null> {
  if ((await readDriver(adapter)) === "efa") return "EFA";
  const masters = await Promise.all(
    interfaces.map((name) => readDriver(join(adapter, "device/net", name, "master"))),
  );
  return masters.includes("hv_netvsc") || basename(adapter).startsWith("mlx5_an") ? null : "RoCE";
}

async function readDriver(folder: string): Promise<string> {
  return basename(await readlink(join(folder, "device/driver")).catch(() => ""));
}

async function readPartitionKeys(table: string): Promise<readonly number[]> {
  const entries = (await namesIn(table)).slice(0, PARTITION_KEYS_MAX);
  const keys = await Promise.all(entries.map((entry) => wordIn(join(table, entry))));
  // 0x0000 and 0x8000 are free entries.
  return keys.map(Number).filter((key) => (key & 0x7fff) !== 0);
}

/**
 * The port's first IPv4 address for RoCE v2. Link-local addresses reach no other subnet, so they do not
 * count. The table has each address for RoCE v1 too.
 */
async function readRoceAddress(port: string): Promise<Pick<RdmaReading, "gidIndex" | "address">> {
  for (const index of await namesIn(join(port, "gids"))) {
    const gid = await wordIn(join(port, "gids", index));
    if (gid?.startsWith("0000:0000:0000:0000:0000:ffff:") !== true) continue;
    if ((await wordIn(join(port, "gid_attrs/types", index))) !== "RoCE v2") continue;
    const bytes = Buffer.from(gid.replaceAll(":", ""), "hex");
    return { gidIndex: Number(index), address: bytes.subarray(-4).join(".") };
  }
  return { gidIndex: null };
}

async function namesIn(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }));
}

async function wordIn(file: string): Promise<string | null> {
  const text = await readFile(file, "utf8").catch(() => "");
  return text.trim() || null;
}

function numberAtStart(text: string | null): number | null {
  const digits = /^\d+(?:\.\d+)?/.exec(text ?? "")?.[0];
  return digits === undefined ? null : Number(digits);
}
