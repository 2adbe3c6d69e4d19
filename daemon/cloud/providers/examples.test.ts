import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { CommandProvider } from "./command-provider.ts";
import { CLOUD_STUBS } from "./testing/cloud-stubs.fixture.ts";
import { itKeepsTheProviderContract } from "./testing/provider-contract.ts";

const examples = join(import.meta.dirname, "../../../examples/providers");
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
  const programOf = (task: string): string => readFileSync(join(examples, cloud, task), "utf8");
  const programs = { create: programOf("create"), delete: programOf("delete"), list: programOf("list") };
  const secrets = {
    AZURE_CLIENT_ID: "id",
    AZURE_CLIENT_SECRET: "secret",
    AZURE_TENANT_ID: "tenant",
    GCLOUD_KEY: "{}",
  };
  return new CommandProvider({
    folder: join(dir, "run"),
    record: { name: cloud, programs, secrets: [] },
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
    const order = { name: "gpus-1", mesh: "m1", pool: "gpus", size: "big", spot: true, gpus: 1, cpus: 1 };
    const made = exampleOf(cloud, text).create(
      { ...order, memoryMiB: 1, joinToken: "", userData: "" },
      new AbortController().signal,
    );
    expect(await made).toEqual({ kind: "failed", problem: { kind, message: text } });
  });
});
