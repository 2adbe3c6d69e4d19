import { countOf, uuidOf, wordOf } from "./leaf.ts";
import { plainText } from "./plain-text.ts";
import type { MigDevice, NvidiaSmiReport, ParsedGpu } from "./report.ts";
import { REPORT_LIMITS } from "./report.ts";

/** The output of `nvidia-smi -L`. */
export interface NvidiaSmiList {
  readonly gpus: readonly ListedGpu[];
  readonly problems: readonly string[];
}

export interface ListedGpu {
  readonly index: number;
  readonly uuid: string | null;
  readonly name: string | null;
  readonly migDevices: readonly ListedMigDevice[];
}

export interface ListedMigDevice {
  /** The index of the device on its GPU. */
  readonly index: number;
  /** `MIG-<uuid>` since driver R470, `MIG-GPU-<uuid>/<gi>/<ci>` before. */
  readonly uuid: string;
  /** Null unless the uuid has the older form, which contains it. */
  readonly gpuInstanceId: number | null;
  readonly computeInstanceId: number | null;
  /** E.g. `3g.40gb`. */
  readonly profile: string;
}

/**
 * Reads the output of `nvidia-smi -L`. It has one line per GPU, followed by one indented line for each of its MIG
 * devices. Any other line, such as "Unable to determine the device handle", becomes a problem. Never throws.
 */
export function parseNvidiaSmiList(text: string): NvidiaSmiList {
  const gpus: (ListedGpu & { readonly migDevices: ListedMigDevice[] })[] = [];
  const problems: string[] = [];
  for (const line of plainText(text.slice(0, LIST_CHARS_MAX)).split("\n")) {
    const gpu = GPU_LINE.exec(line);
    const mig = MIG_LINE.exec(line);
    const parent = gpus.at(-1);
    if (gpu !== null && gpus.length < REPORT_LIMITS.gpusMax) {
      const [, index = "", name = "", uuid = ""] = gpu;
      gpus.push({ index: Number(index), uuid: uuidOf(uuid), name: wordOf(name), migDevices: [] });
    } else if (
      mig !== null &&
      parent !== undefined &&
      parent.migDevices.length < REPORT_LIMITS.migDevicesMax
    ) {
      const [, profile = "", index = "", uuid = ""] = mig;
      const [, gi = null, ci = null] = /\/(\d{1,4})\/(\d{1,4})$/.exec(uuid) ?? [];
      parent.migDevices.push({
        index: Number(index),
        uuid,
        gpuInstanceId: countOf(gi),
        computeInstanceId: countOf(ci),
        profile,
      });
    } else if (line.trim() !== "" && problems.length < REPORT_LIMITS.problemsMax) {
      problems.push(`nvidia-smi -L says: ${line.trim().slice(0, REPORT_LIMITS.wordCharsMax)}`);
    }
  }
  return { gpus, problems };
}

/**
 * Adds the uuids from `nvidia-smi -L` to the MIG devices of the report, matched by GPU uuid and device index. Also adds
 * the devices that only the list contains. A device that is missing in the list keeps the uuid null and becomes a
 * problem, because no job can use it.
 */
export function joinMigUuids(report: NvidiaSmiReport, list: NvidiaSmiList): NvidiaSmiReport {
  const problems = [...report.problems, ...list.problems];
  const gpus = report.gpus.map((gpu): ParsedGpu => {
    const same = list.gpus.filter(({ uuid }) => uuid !== null && uuid === gpu.uuid);
    const listed = (same.find(({ index }) => index === gpu.index) ?? same[0])?.migDevices ?? [];
    const devices = gpu.mig.devices.map((device) => {
      const { uuid, profile } = listed.find(({ index }) => index === device.index) ?? UNLISTED;
      if (uuid === null)
        problems.push(
          `MIG device ${device.index} of GPU ${gpu.index} is not in nvidia-smi -L: it has no uuid`,
        );
      return { ...device, uuid, profile };
    });
    const others = listed.filter(({ index }) => !devices.some((device) => device.index === index));
    return { ...gpu, mig: { ...gpu.mig, devices: [...devices, ...others.map(migDeviceOf)] } };
  });
  return { ...report, gpus, problems: problems.slice(0, REPORT_LIMITS.problemsMax) };
}

const UNLISTED = { uuid: null, profile: null };

/** A MIG device with only the facts from the list. */
export function migDeviceOf(device: ListedMigDevice): MigDevice {
  return { ...device, memoryMiB: null };
}

const LIST_CHARS_MAX = 1024 * 1024;
const GPU_LINE = /^GPU (\d{1,4}): (.{0,256}?) ?\(UUID: (.{0,96}?)\)\s*$/;
const MIG_LINE = /^\s*MIG (\S{1,64})\s+Device\s+(\d{1,4}): \(UUID: (MIG-[\w/-]{4,96})\)\s*$/;
