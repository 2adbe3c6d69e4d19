import type { RdmaLink } from "../../../launch/rdma.ts";
import { portName, type RdmaReading } from "../../hardware/rdma.ts";

/** The RDMA ports that NCCL would take by itself. */
export function activeLinks(ports: readonly RdmaReading[]): readonly RdmaLink[] {
  return ports
    .filter(({ state }) => state === "ACTIVE")
    .map((one) => ({
      name: portName(one),
      kind: one.isSwitchManager ? null : one.kind,
      rateGbps: one.rateGbps ?? 0,
      partitionKeys: one.partitionKeys,
      gidIndex: one.gidIndex ?? 0,
      address: one.address ?? "",
    }));
}
