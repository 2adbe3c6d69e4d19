// Needs: python
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { useProxy } from "../../../runtime/http-server.fixture.ts";
import { CommandProvider } from "./command-provider.ts";
import { CLOUD_STUBS } from "./testing/cloud-stubs.fixture.ts";
import { readExample, SPOT_ORDER } from "./testing/examples.fixture.ts";
import { itKeepsTheProviderContract } from "./testing/provider-contract.ts";

const { signal } = new AbortController();
const python = spawnSync("python3", ["-c", "import sys; print(sys.executable)"]).stdout.toString().trim();

let dir = "";
beforeEach(() => (dir = mkdtempSync(join(tmpdir(), "gm-cloud-"))));
afterEach(() => rmSync(dir, { recursive: true }));

/** The example's programs. They find no other program than the stub of their cloud, so they can reach nobody. */
function exampleOf(cloud: keyof typeof CLOUD_STUBS, problem = ""): CommandProvider {
  const [bin, vms] = [join(dir, "bin"), join(dir, "vms")];
  for (const folder of [bin, vms]) mkdirSync(folder, { recursive: true });
  rmSync(join(bin, "python3"), { force: true });
  symlinkSync(python, join(bin, "python3"));
  for (const program of [cloud, "virt-install"])
    writeFileSync(join(bin, program), `#!${process.execPath}\n${CLOUD_STUBS[cloud]}`, { mode: 0o700 });
  const secrets = {
    AZURE_CLIENT_ID: "id",
    AZURE_CLIENT_SECRET: "secret",
    AZURE_TENANT_ID: "tenant",
    GCLOUD_KEY: "{}",
  };
  return new CommandProvider({
    folder: join(dir, "run"),
    record: readExample(cloud),
    variables: { ...secrets, PATH: bin, VMS: vms, PROBLEM: problem },
  });
}

describe.each([
  ["aws", "An error occurred (VcpuLimitExceeded) when calling the RunInstances operation", "quota"],
  ["az", "(SkuNotAvailable) The requested size is currently not available", "capacity"],
  ["gcloud", "ERROR: ZONE_RESOURCE_POOL_EXHAUSTED", "capacity"],
  ["virsh", "ERROR Failed to connect socket to '/var/run/libvirt/libvirt-sock'", "passing"],
] as const)("the example for %s", (cloud, text, kind) => {
  itKeepsTheProviderContract(() => ({
    provider: exampleOf(cloud),
    mesh: "m1",
    neighbour: "m2",
    joinToken: () => Promise.resolve(""),
  }));

  it("tells why no machine was made", async () => {
    const made = exampleOf(cloud, text).create(SPOT_ORDER, signal);
    expect(await made).toEqual({ kind: "failed", problem: { kind, message: text } });
  });
});

it.each([
  ["aws", /--image-id \S+nvidia-driver.*"VolumeSize": 300.*"Throughput": 125, "Iops": 3000/],
  ["az", /--image \S+ubuntu-hpc.*--os-disk-size-gb 300 --security-type Standard --vmss ib/],
  ["gcloud", /--no-address --image \S+with-nvidia\S+ --boot-disk-size 300GB/],
  ["virsh", /size=300.*,meta-data=/],
] as const)("the example for %s gets the proxy, and asks for %s", async (cloud, request) => {
  useProxy("127.0.0.1:0");
  await exampleOf(cloud).create({ ...SPOT_ORDER, diskGib: 300, scaleSet: "ib" }, signal);
  const calls = readFileSync(join(dir, "vms.calls"), "utf8");
  expect(calls).toMatch(request);
  expect(calls).toContain("https_proxy=http://127.0.0.1:0 ");
});

it.each([
  ["aws", "An error occurred (InsufficientFreeAddressesInSubnet) when calling the RunInstances operation"],
  ["gcloud", "Specified reservation h100 does not have available resources for the request."],
] as const)("the example for %s sees a shortage in: %s", async (cloud, text) => {
  expect(await exampleOf(cloud, text).create(SPOT_ORDER, signal)).toMatchObject({
    problem: { kind: "capacity" },
  });
});

it.each([
  ["e2-standard-4", false, "MIGRATE"],
  ["e2-standard-4", true, "TERMINATE"],
  ["a3-highgpu-8g", false, "TERMINATE"],
])("the example for gcloud gives %s with spot %s the maintenance policy %s", async (size, spot, policy) => {
  await exampleOf("gcloud").create({ ...SPOT_ORDER, size, spot }, signal);
  expect(readFileSync(join(dir, "vms.calls"), "utf8")).toContain(`--maintenance-policy ${policy}`);
});

it.each(["aws", "gcloud"] as const)("the example for %s names its missing tool", async (cloud) => {
  const provider = exampleOf(cloud);
  rmSync(join(dir, "bin", cloud));
  expect(JSON.stringify(await provider.list("m1", signal))).toContain(`PATH has no ${cloud}`);
});

it("the example for az does not take every forbidden operation for a quota", async () => {
  const made = await exampleOf("az", "(OperationNotAllowed) VM is marked for deletion").create(
    SPOT_ORDER,
    signal,
  );
  expect(made).toMatchObject({ problem: { kind: "passing" } });
});

it("the example for virsh does not call a paused domain stopped", async () => {
  expect(await exampleOf("virsh").list("m3", signal)).toMatchObject({
    machines: [{ state: "running" }, { state: "stopped" }],
  });
});
