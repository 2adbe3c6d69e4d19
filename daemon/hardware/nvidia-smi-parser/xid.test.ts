import { describe, expect, it } from "vitest";
import { parseNvidiaSmiQuery } from "./parse-query.ts";
import { concernsGpu, withXids, xidIn } from "./xid.ts";

const at = Date.UTC(2026, 11, 1, 12);

describe("xidIn", () => {
  it.each([
    ["NVRM: Xid (PCI:0000:3b:00): 79, GPU has fallen off the bus.", 79, "GPU has fallen off the bus."],
    [
      "NVRM: Xid (PCI:0000:3b:00): 48, pid='<unknown>', name=<unknown>, An uncorrectable double bit error",
      48,
      "An uncorrectable double bit error",
    ],
    [
      "NVRM: Xid (PCI:0000:3b:00): 63, pid=1234, Row Remapper: New row marked",
      63,
      "Row Remapper: New row marked",
    ],
    ["NVRM: Xid (0000:3b:00): 62", 62, ""],
    ["NVRM: Xid (PCI:0000:3b:00 GPU-I:02 GPU-CI:00): 94, pid=7, name=a, Contained", 94, "Contained"],
    ["NVRM: Xid (PCI:0000:3b:00 GPU-I:02): 95", 95, ""],
  ])("reads %s", (line, code, text) => {
    expect(xidIn(line, at)).toEqual({ pciBusId: "00000000:3B:00.0", code, at, text });
  });

  it.each([
    "",
    "NVRM: loading NVIDIA UNIX Open Kernel Module",
    "NVRM: Xid (PCI:bus): 79",
    "NVRM: Xid (PCI:0000:3b:00)",
  ])("finds none in %j", (line) => expect(xidIn(line, at)).toBeNull());

  it("distinguishes errors of the GPU from errors of a program", () => {
    const codes = [13, 31, 43, 45, 48, 63, 79, 94, 119];
    const ofGpu = codes.filter((code) => concernsGpu({ code, at, text: "", pciBusId: "" }));
    expect(ofGpu).toEqual([48, 63, 79, 94, 119]);
  });
});

describe("withXids", () => {
  const gpus = (action: string): string =>
    `<nvidia_smi_log>${["3B", "5E"]
      .map(
        (bus) =>
          `<gpu id="00000000:${bus}:00.0"><uuid>GPU-${bus}000000-0000-0000-0000-000000000000</uuid><product_name>A100</product_name>${action}</gpu>`,
      )
      .join("")}</nvidia_smi_log>`;
  const healthOf = (action: string, line: string) => {
    const xid = xidIn(line, at);
    return withXids(parseNvidiaSmiQuery(gpus(action)), xid === null ? [] : [xid]).gpus.map(
      ({ health }) => health,
    );
  };
  const healthy = { verdict: "healthy", reasons: [] };

  it("makes a GPU unhealthy if an old driver does not assess it, and leaves the others as they are", () => {
    expect(healthOf("", "NVRM: Xid (PCI:0000:5e:00): 74, NVLink: fatal error")).toEqual([
      healthy,
      {
        verdict: "unhealthy",
        reasons: [
          "Xid 74 in the kernel log at 2026-12-01T12:00:00Z (NVLink: fatal error): drain the node and reboot it",
        ],
      },
    ]);
  });

  it("leaves the verdict to a driver that has one, and only mentions what the GPU has repaired itself", () => {
    const action = "<gpu_recovery_action>None</gpu_recovery_action>";
    for (const [driver, code] of [
      [action, 74],
      ["", 63],
    ] as const) {
      expect(healthOf(driver, `NVRM: Xid (PCI:0000:5e:00): ${code}`)).toEqual([
        healthy,
        { verdict: "degraded", reasons: [`Xid ${code} in the kernel log at 2026-12-01T12:00:00Z`] },
      ]);
    }
  });
});
