import { chmodSync } from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import { checkGpuDevices } from "./gpu-devices.ts";
import { makeFileTree } from "../../runtime/file-tree.fixture.ts";

it.each([
  ["exit 1", [{ kind: "uvm" }]],
  ['[ "$*" = "-u -c=0" ] && : >"${0%/*}/nvidia-uvm"', []],
])("loads nvidia-uvm, or reports that it is missing: %s", async (script, faults) => {
  const { root } = makeFileTree({ nvidiactl: "", "nvidia-modprobe": `#!/bin/sh\n${script}` });
  chmodSync(`${root}/nvidia-modprobe`, 0o755);
  vi.stubEnv("PATH", `${root}:${process.env["PATH"]}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await checkGpuDevices({}, root)).toMatchObject(faults);
});

it("warns of an NVLink domain without an IMEX channel", async () => {
  const { root, write } = makeFileTree({ nvidiactl: "", "nvidia-uvm": "" });
  expect(await checkGpuDevices({ nvlinkDomain: "a.1" }, root)).toMatchObject([{ kind: "imex" }]);
  write({ "nvidia-caps-imex-channels/channel0": "" });
  expect(await checkGpuDevices({ nvlinkDomain: "a.1" }, root)).toEqual([]);
});
