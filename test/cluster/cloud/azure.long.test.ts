import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setDefaultCACertificates } from "node:tls";
import { expect, it, onTestFinished, vi } from "vitest";
import { AzureProvider } from "../../../daemon/cloud/providers/azure/azure-provider.ts";
import { propose, register, storeOfMesh } from "../../../daemon/leader/leader.fixture.ts";
import { startMachines, type MachineMaker } from "../../../daemon/leader/machines.ts";
import { azureAccountOf } from "../../../model/pool/azure-account.ts";
import { testPlan } from "../../../state/testing/machines.fixture.ts";
import { AzureService, CLIENT_SECRET, RECORDED_DELAYS } from "../../harness/azure-service.ts";

it("an allocation that fails with Azure's real delays keeps its reason, and its VM is deleted", async () => {
  vi.stubEnv("NO_PROXY", "127.0.0.1");
  const folder = mkdtempSync(join(tmpdir(), "gm-azure-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const azure = await AzureService.start(folder);
  onTestFinished(() => azure.stop());
  setDefaultCACertificates([readFileSync(azure.caFile, "utf8")]);
  azure.delays = RECORDED_DELAYS;
  azure.failure = { code: "AllocationFailed", message: "No capacity for this size." };
  const account = azureAccountOf({ ...azure.settings, sshKey: "ssh-ed25519 AAAA" });
  if ("fault" in account) throw new Error(account.fault);

  const store = await storeOfMesh("n1");
  const plan = testPlan({ vm: { diskGib: 256 } });
  await register(store, "n1");
  await propose(store, { kind: "createPool", at: Date.now(), requestId: "create", plan });
  await propose(store, { kind: "askMachine", at: Date.now(), pool: plan.pool, spot: false });
  const maker: MachineMaker = {
    provider: async () => new AzureProvider(account, CLIENT_SECRET),
    invite: () => ({ joinToken: "", userData: "join" }),
  };
  onTestFinished(startMachines({ store, maker, now: Date.now, log: () => {} }));

  const vms = (): readonly object[] => [...azure.vms.values()];
  const wait = { timeout: 240_000, interval: 1_000 };
  await expect
    .poll(vms, wait)
    .toMatchObject([{ properties: { storageProfile: { osDisk: { diskSizeGB: 256 } } } }]);
  await expect.poll(vms, wait).toEqual([]);
  const { plans, machines } = store.view().cloud;
  expect([...machines.values()]).toMatchObject([{ state: { reason: "the provider could not create it" } }]);
  expect(plans.get(plan.pool)?.trouble?.kind).toBe("capacity");
  expect(plans.get(plan.pool)?.trouble?.message).toContain("No capacity for this size.");
});
