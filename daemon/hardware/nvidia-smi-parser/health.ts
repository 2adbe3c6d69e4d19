import type { LeafFault } from "./leaf.ts";
import type { Ecc, Fabric, GpuHealth, Mig, RemappedRows, RetiredPages } from "./report.ts";

/** The facts that decide about a GPU's health. */
export interface HealthFacts {
  readonly uuid: string | null;
  readonly pciBusId: string | null;
  readonly mig: Mig;
  readonly ecc: Ecc;
  readonly remappedRows: RemappedRows;
  readonly retiredPages: RetiredPages;
  readonly recoveryAction: string | null;
  readonly fabric: Fabric;
  readonly slowdowns: readonly string[];
  /** `Default`, `Exclusive_Process` or `Prohibited`. */
  readonly computeMode: string | null;
  /** The failures that nvidia-smi wrote in place of values, each with the path of its element. */
  readonly faults: readonly { readonly path: string; readonly fault: LeafFault }[];
  /** Why the GPU's description may be incomplete, or null. */
  readonly flaw: string | null;
  /** What nvidia-smi says about this GPU outside its description. */
  readonly remarks: readonly string[];
}

/**
 * Decides whether jobs may run on a GPU. The driver's recovery action counts first. Drivers before 570 have none, so the
 * single facts count there.
 *
 * The rules come from NVIDIA's GPU memory error management guide and Xid catalog. For example, a GPU with a pending row
 * remap is usable until the next reset, but a failed row remap means that the GPU must be replaced.
 */
export function assessGpuHealth(facts: HealthFacts): GpuHealth {
  // `node reset-gpu` accepts each of these.
  const target = facts.pciBusId ?? facts.uuid ?? "GPU";
  const unhealthy = [
    ...recoveryReasons(facts.recoveryAction, target),
    ...lostReasons(facts, target),
    ...unknownReasons(facts),
    ...brokenMemoryReasons(facts),
    ...brokenFabricReasons(facts.fabric),
    ...prohibitedReasons(facts, target),
  ];
  const degraded = [
    ...pendingReasons(facts),
    ...limitedReasons(facts),
    ...exclusiveReasons(facts, target),
    ...unknownErrorReasons(facts),
    ...facts.remarks.map((line) => `nvidia-smi says: ${line}`),
  ];
  const reasons = [...unhealthy, ...degraded];
  if (unhealthy.length > 0) return { verdict: "unhealthy", reasons };
  return { verdict: degraded.length > 0 ? "degraded" : "healthy", reasons };
}

function recoveryReasons(action: string | null, target: string): readonly string[] {
  switch (action) {
    case null:
    case "None":
      return [];
    case "Reset":
      return [
        `the driver asks for a reset: stop the GPU's processes, then run gpumesh node reset-gpu NODE ${target}`,
      ];
    case "Reboot":
      return ["the driver asks for a reboot: drain the node and reboot it"];
    case "Drain and Reset":
      return [
        `the driver asks to drain and reset: let the GPU's jobs end, then run gpumesh node reset-gpu NODE ${target}`,
      ];
    case "Drain P2P":
      return [
        "the driver asks to drain peer-to-peer traffic: let jobs that use several GPUs end, then run nvidia-smi -q again",
      ];
    default:
      return [
        `the driver asks for an unknown recovery action ${JSON.stringify(action)}: see the driver's notes`,
      ];
  }
}

export const LOST_REASON =
  "the GPU is lost: it has fallen off the PCI bus, or needs a reset; reboot the node, and replace the GPU if it recurs";

function lostReasons({ faults }: HealthFacts, target: string): readonly string[] {
  const reasons: string[] = [];
  if (faults.some(({ fault }) => fault === "GPU is lost")) reasons.push(LOST_REASON);
  if (faults.some(({ fault }) => fault === "GPU requires reset")) {
    reasons.push(`the GPU requires a reset: run gpumesh node reset-gpu NODE ${target}, or reboot the node`);
  }
  if (faults.some(({ fault, path }) => fault === "Unknown Error" && path.startsWith("fb_memory_usage"))) {
    reasons.push(
      "its memory cannot be read (Unknown Error): look for Xid messages in the kernel log, then reset the GPU",
    );
  }
  return reasons;
}

function unknownReasons({ uuid, flaw }: HealthFacts): readonly string[] {
  const reasons: string[] = [];
  if (flaw !== null)
    reasons.push(`its nvidia-smi report ${flaw}: run nvidia-smi -q -x to see the full output`);
  if (uuid === null) reasons.push("it has no uuid, so no job can use it: reset it or reboot the node");
  return reasons;
}

function brokenMemoryReasons({ ecc, remappedRows, recoveryAction }: HealthFacts): readonly string[] {
  const reasons: string[] = [];
  if (remappedRows.failure === true) reasons.push("a memory row could not be remapped: replace the GPU");
  if (ecc.unrepairableMemory === true) reasons.push("its memory cannot be repaired: replace the GPU");
  if (ecc.sramThresholdExceeded === true) {
    reasons.push("SRAM errors exceed NVIDIA's threshold: run the field diagnostic and replace the GPU");
  }
  if (hasUncorrectable(ecc) && recoveryAction === null) {
    reasons.push(
      `${ecc.volatileUncorrectable} uncorrectable memory errors since the driver was loaded: reset the GPU`,
    );
  }
  return reasons;
}

/** While the fabric of an NVSwitch machine is not ready, CUDA cannot initialise on its GPUs (error 802). */
function brokenFabricReasons({ state, status, summary, routeUnhealthy }: Fabric): readonly string[] {
  if (state !== null && state !== "Completed") {
    return [
      `its NVLink fabric is ${JSON.stringify(state)}, not Completed: check that nvidia-fabricmanager runs`,
    ];
  }
  if (state !== null && status !== null && status !== "Success") {
    return [
      `its NVLink fabric failed with status ${JSON.stringify(status)}: see the log of nvidia-fabricmanager`,
    ];
  }
  if (summary === "Unhealthy" || routeUnhealthy === true) {
    return [
      "its NVLink fabric is unhealthy: see the log of nvidia-fabricmanager, then reset GPUs and switches",
    ];
  }
  return [];
}

function prohibitedReasons({ computeMode }: HealthFacts, target: string): readonly string[] {
  if (computeMode !== "Prohibited") return [];
  return [`its compute mode is Prohibited: run sudo nvidia-smi -i ${target} -c DEFAULT on the node`];
}

function exclusiveReasons({ computeMode }: HealthFacts, target: string): readonly string[] {
  if (computeMode !== "Exclusive_Process") return [];
  return [
    `its compute mode is Exclusive_Process, so a second process fails without MPS: to share it, run sudo nvidia-smi -i ${target} -c DEFAULT on the node`,
  ];
}

function pendingReasons(facts: HealthFacts): readonly string[] {
  const { mig, ecc, remappedRows, retiredPages, recoveryAction } = facts;
  const reasons: string[] = [];
  if (remappedRows.pending === true) reasons.push("row remapping is pending: reset the GPU when it is idle");
  if (retiredPages.pending === true)
    reasons.push("page retirement is pending: reset the GPU when it is idle");
  if (ecc.repairPending === true) reasons.push("a hardware repair is pending: reset the GPU when it is idle");
  if (hasUncorrectable(ecc) && recoveryAction === "None") {
    reasons.push(
      `${ecc.volatileUncorrectable} uncorrectable memory errors since the driver was loaded; the driver reports that no recovery action is needed`,
    );
  }
  if (mig.mode !== mig.pendingMode)
    reasons.push(`MIG will be ${mig.pendingMode} after the next reset: reset the GPU when it is idle`);
  return reasons;
}

function limitedReasons({ fabric, slowdowns }: HealthFacts): readonly string[] {
  const reasons = slowdowns.map(
    (name) => `it is throttled by ${name}: check the cooling and the power supply`,
  );
  if (fabric.summary === "Limited Capacity" || fabric.bandwidth === "Degraded") {
    reasons.push("its NVLink fabric runs at reduced bandwidth: see the log of nvidia-fabricmanager");
  }
  return reasons;
}

function unknownErrorReasons({ faults }: HealthFacts): readonly string[] {
  const paths = faults.filter(({ fault }) => fault === "Unknown Error").map(({ path }) => path);
  if (paths.length === 0) return [];
  const named = [...new Set(paths)].toSorted().slice(0, NAMED_PATHS_MAX).join(", ");
  return [
    `nvidia-smi reports Unknown Error for ${paths.length} values (${named}): look for Xid messages in the kernel log`,
  ];
}

const NAMED_PATHS_MAX = 4;

function hasUncorrectable(ecc: Ecc): boolean {
  return ecc.volatileUncorrectable !== null && ecc.volatileUncorrectable > 0;
}
