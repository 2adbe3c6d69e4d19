import { join } from "node:path";
import { readIfThere } from "../../runtime/read-if-there.ts";
import type { ParsedGpu } from "./nvidia-smi-parser/report.ts";

/**
 * The device files that open the GPU instance and the compute instance of each MIG device, by its uuid. They are found
 * as by `nvidia_cap_get_device_file_attrs` in NVIDIA/nvidia-modprobe.
 */
export function readMigFiles(gpus: readonly ParsedGpu[]): ReadonlyMap<string, readonly string[]> {
  const files = new Map<string, readonly string[]>();
  for (const { minorNumber, mig } of gpus) {
    for (const { uuid, gpuInstanceId, computeInstanceId } of mig.devices) {
      const gpuInstance = `/proc/driver/nvidia/capabilities/gpu${minorNumber}/mig/gi${gpuInstanceId}`;
      const found = [gpuInstance, `${gpuInstance}/ci${computeInstanceId}`].map(readDeviceFile);
      if (uuid !== null && found.every((file) => file !== undefined)) files.set(uuid, found);
    }
  }
  return files;
}

function readDeviceFile(instance: string): string | undefined {
  const minor = readIfThere(join(instance, "access"))?.match(/^DeviceFileMinor: (\d+)$/m)?.[1];
  return minor && `/dev/nvidia-caps/nvidia-cap${minor}`;
}
