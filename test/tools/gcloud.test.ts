// Needs: root, network namespaces, python, tools
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { SPOT_ORDER } from "../../daemon/cloud/providers/testing/examples.fixture.ts";
import { ADDRESS, isolatedCloud, PORT } from "./isolated-cloud.ts";

const { signal } = new AbortController();

const start = (): ReturnType<typeof isolatedCloud> =>
  isolatedCloud("gcloud", ["python3", join(import.meta.dirname, "compute-engine.py"), PORT], {
    GCLOUD_KEY: "{}",
    GCE_METADATA_ROOT: ADDRESS,
    GCE_METADATA_HOST: ADDRESS,
    GCE_METADATA_IP: ADDRESS,
    CLOUDSDK_AUTH_DISABLE_CREDENTIALS: "true",
    CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE: `http://${ADDRESS}/compute/v1/`,
    CLOUDSDK_COMPONENT_MANAGER_DISABLE_UPDATE_CHECK: "true",
    CLOUDSDK_CORE_DISABLE_USAGE_REPORTING: "true",
  });

it("the real gcloud creates a private spot VM with a driver, a disk and a notice, and deletes it", async () => {
  const { provider, folder } = await start();
  expect(await provider.create(SPOT_ORDER, signal)).toEqual({ kind: "done" });
  const instance = readFileSync(join(folder, "instance.json"), "utf8");
  expect(JSON.parse(instance)).toMatchObject({
    disks: [{ autoDelete: true, initializeParams: { diskSizeGb: "200" } }],
    scheduling: { provisioningModel: "SPOT", preemptionNoticeDuration: { seconds: "120" } },
    metadata: { items: [{ key: "user-data", value: "join --cloud gcp --eviction-notice 120s\n" }] },
  });
  expect(instance).toMatch(/ubuntu-os-accelerator-images\/global\/images\/family\/\S+with-nvidia/);
  expect(instance).not.toContain("ONE_TO_ONE_NAT");
  expect(await provider.create(SPOT_ORDER, signal)).toEqual({ kind: "done" });
  expect(await provider.list("m1", signal)).toMatchObject({
    machines: [{ name: "gpus-1", state: "running" }],
  });
  expect(await provider.delete("gpus-1", "m1", signal)).toEqual({ kind: "done" });
  expect(await provider.list("m1", signal)).toMatchObject({ machines: [] });
});

it("an outage is an error, and not an empty list", async () => {
  const { provider, folder } = await start();
  writeFileSync(join(folder, "outage"), "");
  for (const result of await Promise.all([
    provider.list("m1", signal),
    provider.delete("gpus-1", "m1", signal),
  ]))
    expect(result.kind === "failed" && result.problem.message).toContain("The zone is unavailable");
});

it("a choice gives the zone, the subnet and the reservation", async () => {
  const { provider, folder } = await start();
  const options = { zone: "us-central1-f", subnet: "gpus", reservation: "h100" };
  expect(await provider.create({ ...SPOT_ORDER, spot: false, options }, signal)).toEqual({ kind: "done" });
  expect(JSON.parse(readFileSync(join(folder, "instance.json"), "utf8"))).toMatchObject({
    machineType: expect.stringContaining("/zones/us-central1-f/"),
    networkInterfaces: [{ subnetwork: expect.stringContaining("/regions/us-central1/subnetworks/gpus") }],
    reservationAffinity: { consumeReservationType: "SPECIFIC_RESERVATION", values: ["h100"] },
  });
});
