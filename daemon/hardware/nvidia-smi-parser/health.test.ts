import { describe, expect, it } from "vitest";
import { parseNvidiaSmiQuery } from "./parse-query.ts";
import { sampleDocument } from "./testing/sample-document.ts";
import type { GpuHealth } from "./report.ts";

const rows = (content: string) => ({ remapped_rows: content });
const fabric = (content: string) => ({ fabric: content });
const errors = (count: number) => `<volatile><dram_uncorrectable>${count}</dram_uncorrectable></volatile>`;

describe("assessGpuHealth", () => {
  it.each<[string, Record<string, string>, GpuHealth["verdict"], string]>([
    ["a whole subtree that reads GPU is lost", rows("GPU is lost"), "unhealthy", "fallen off the PCI bus"],
    [
      "a value that reads GPU requires reset",
      { fb_memory_usage: "<total>[GPU requires reset]</total>" },
      "unhealthy",
      "reset",
    ],
    [
      "memory that cannot be read",
      { fb_memory_usage: "<total>Unknown Error</total>" },
      "unhealthy",
      "memory",
    ],
    [
      "any other unknown error",
      { fan_speed: "[Unknown Error]" },
      "degraded",
      "nvidia-smi reports Unknown Error for 1 values (fan_speed)",
    ],
    [
      "a mode without processes",
      { compute_mode: "Prohibited" },
      "unhealthy",
      "-i 00000000:06:00.0 -c DEFAULT",
    ],
    ["a mode for one process", { compute_mode: "Exclusive_Process" }, "degraded", "a second process fails"],
    ["recovery by reset", { gpu_recovery_action: "Reset" }, "unhealthy", "reset-gpu NODE 00000000:06:00.0"],
    ["recovery by reboot", { gpu_recovery_action: "Reboot" }, "unhealthy", "reboot"],
    ["recovery by drain", { gpu_recovery_action: "Drain and Reset" }, "unhealthy", "let the GPU's jobs end"],
    ["recovery by peer drain", { gpu_recovery_action: "Drain P2P" }, "unhealthy", "peer-to-peer"],
    ["a recovery action of a later driver", { gpu_recovery_action: "Bake" }, "unhealthy", '"Bake"'],
    [
      "a reset asked for by a driver before 570",
      { gpu_recovery_action: "N/A", gpu_reset_status: "<reset_required>Yes</reset_required>" },
      "unhealthy",
      "asks for a reset",
    ],
    [
      "a failed row remap",
      rows("<remapped_row_failure>Yes</remapped_row_failure>"),
      "unhealthy",
      "replace the GPU",
    ],
    [
      "a pending row remap",
      rows("<remapped_row_pending>Yes</remapped_row_pending>"),
      "degraded",
      "row remapping is pending",
    ],
    [
      "a pending page",
      { retired_pages: "<pending_retirement>Yes</pending_retirement>" },
      "degraded",
      "page retirement is pending",
    ],
    [
      "errors without a recovery action of the driver",
      { gpu_recovery_action: "N/A", ecc_errors: errors(2) },
      "unhealthy",
      "2 uncorrectable",
    ],
    [
      "errors for which the driver needs no recovery",
      { ecc_errors: errors(2) },
      "degraded",
      "no recovery action is needed",
    ],
    [
      "unrepairable memory",
      { ecc_errors: "<unrepairable_memory>Yes</unrepairable_memory>" },
      "unhealthy",
      "repaired",
    ],
    [
      "too many SRAM errors",
      { ecc_errors: "<aggregate><sram_threshold_exceeded>Yes</sram_threshold_exceeded></aggregate>" },
      "unhealthy",
      "threshold",
    ],
    [
      "a pending repair",
      { ecc_errors: "<tpc_repair_pending>Yes</tpc_repair_pending>" },
      "degraded",
      "repair",
    ],
    [
      "a fabric that is not ready yet",
      fabric("<state>In Progress</state>"),
      "unhealthy",
      "nvidia-fabricmanager",
    ],
    [
      "a fabric that failed",
      fabric("<state>Completed</state><status>Failure</status>"),
      "unhealthy",
      '"Failure"',
    ],
    [
      "an unhealthy fabric",
      fabric("<health><route_unhealthy>True</route_unhealthy></health>"),
      "unhealthy",
      "fabric",
    ],
    [
      "a slow fabric",
      fabric("<health><bandwidth>Degraded</bandwidth></health>"),
      "degraded",
      "reduced bandwidth",
    ],
    [
      "a pending change of the MIG mode",
      { mig_mode: "<current_mig>Disabled</current_mig><pending_mig>Enabled</pending_mig>" },
      "degraded",
      "MIG will be enabled after the next reset",
    ],
    [
      "a power brake",
      {
        clocks_event_reasons:
          "<clocks_event_reason_hw_power_brake_slowdown>Active</clocks_event_reason_hw_power_brake_slowdown>",
      },
      "degraded",
      "hw_power_brake_slowdown",
    ],
  ])("finds %s", (_, elements, verdict, words) => {
    const health = healthOf(elements);
    expect(health.verdict).toBe(verdict);
    expect(health.reasons.join("; ")).toContain(words);
  });

  it.each(["Timeout", "Not Supported", "Unknown Error"])(
    "finds a fabric that completed with %s",
    (status) => {
      const { verdict, reasons } = healthOf(fabric(`<state>Completed</state><status>${status}</status>`));
      expect(verdict).toBe("unhealthy");
      expect(reasons[0]).toContain(`fabric failed with status "${status}"`);
    },
  );

  it.each<[string, Record<string, string>]>([
    [
      "values that are not available",
      { remapped_rows: "N/A", ecc_errors: "N/A", fabric: "<state>N/A</state>" },
    ],
    [
      "a deprecated reset status",
      { gpu_reset_status: "<reset_required>Requested functionality has been deprecated</reset_required>" },
    ],
    [
      "a complete fabric",
      fabric("<state>Completed</state><status>Success</status><health><summary>Healthy</summary></health>"),
    ],
    [
      "a software power cap",
      { clocks_event_reasons: "<clocks_event_reason_sw_power_cap>Active</clocks_event_reason_sw_power_cap>" },
    ],
  ])("has no reason to report for %s", (_, elements) => {
    expect(healthOf(elements)).toEqual({ verdict: "healthy", reasons: [] });
  });
});

function healthOf(elements: Record<string, string>): GpuHealth {
  const [gpu] = parseNvidiaSmiQuery(sampleDocument([{ elements }])).gpus;
  if (gpu === undefined) throw new Error("the sample holds no readable GPU");
  return gpu.health;
}
