import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setDefaultCACertificates } from "node:tls";
import { promisify } from "node:util";
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { AzureProvider } from "../../../daemon/cloud/providers/azure/azure-provider.ts";
import { itKeepsTheProviderContract } from "../../../daemon/cloud/providers/testing/provider-contract.ts";
import { azureAccountOf } from "../../../scheduler/model/pool/azure-account.ts";
import { cliProgram } from "../../programs.ts";
import { AzureService, CLIENT_SECRET, fault } from "../../harness/azure-service.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const folder = mkdtempSync(join(tmpdir(), "gm-azure-"));
const subnet =
  "/subscriptions/s1/resourceGroups/rg/providers/Microsoft.Network/virtualNetworks/v/subnets/default";
const sshKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5 ann@laptop";
const { signal } = new AbortController();
let azure: AzureService;

const settings = (): Readonly<Record<string, string>> => {
  return {
    subnet,
    location: "westeurope",
    tenant: "t1",
    client: "c1",
    endpoint: azure.url,
    authority: azure.url,
  };
};

beforeAll(async () => {
  vi.stubEnv("NO_PROXY", "127.0.0.1");
  azure = await AzureService.start(folder);
  setDefaultCACertificates([readFileSync(azure.caFile, "utf8")]);
});
afterAll(() => {
  azure?.stop();
  rmSync(folder, { recursive: true });
});
beforeEach(() => {
  azure.vms.clear();
  azure.asked.length = 0;
  azure.refusal = azure.failure = null;
});

describe("the provider for Azure", () => {
  const open = (secret = CLIENT_SECRET): AzureProvider => {
    const account = azureAccountOf({ ...settings(), sshKey });
    if ("fault" in account) throw new Error(account.fault);
    return new AzureProvider(account, secret);
  };
  const shape = { size: "Standard_NC24ads_A100_v4", spot: true, gpus: 1, cpus: 24, memoryMiB: 1_024 };
  const order = { name: "m-1", mesh: "m", pool: "p", ...shape, joinToken: "", userData: "#!/bin/sh\njoin\n" };

  itKeepsTheProviderContract(() => ({
    provider: open(),
    mesh: "m",
    neighbour: "n",
    joinToken: async () => "",
  }));

  it("asks for a spot machine that joins, and whose disk and network card go with it", async () => {
    await open().create(order, signal);
    const card = { deleteOption: "Delete", ipConfigurations: [{ properties: { subnet: { id: subnet } } }] };
    expect(azure.vms.get("m-1")).toMatchObject({
      location: "westeurope",
      tags: { gpumesh: "m" },
      properties: {
        hardwareProfile: { vmSize: shape.size },
        priority: "Spot",
        evictionPolicy: "Delete",
        storageProfile: { osDisk: { deleteOption: "Delete" } },
        networkProfile: { networkInterfaceConfigurations: [{ properties: card }] },
        osProfile: { customData: btoa("#!/bin/sh\njoin --cloud azure\n") },
      },
    });
    expect(azure.asked.filter((asked) => asked.endsWith("/token"))).toHaveLength(1);
  });

  it("neither changes nor deletes somebody else's machine of the same name", async () => {
    azure.vms.set("m-1", { properties: {} });
    expect(await open().create(order, signal)).toMatchObject({ problem: { kind: "invalid" } });
    await open().delete("m-1", "m", signal);
    expect(azure.vms.get("m-1")).toEqual({ properties: {} });
  });

  it.each([
    ["quota", fault(409, "OperationNotAllowed", "it results in exceeding approved LowPriorityCores quota")],
    ["capacity", fault(409, "SkuNotAvailable", "The requested VM size is currently not available")],
    ["invalid", fault(400, "InvalidParameter", "The value huge provided for the VM size is not valid")],
    ["invalid", fault(403, "AuthorizationFailed", "The client does not have authorization")],
    ["passing", fault(409, "Conflict", "Another operation is in progress")],
  ])("calls a refusal %s: %j", async (kind, refusal) => {
    azure.refusal = refusal;
    expect(await open().create(order, signal)).toMatchObject({ problem: { kind } });
  });

  it("lists a machine that Azure has accepted and could not place, so that it is deleted", async () => {
    azure.failure = { code: "ZonalAllocationFailed", message: "Allocation failed." };
    expect(await open().create(order, signal)).toMatchObject({ problem: { kind: "capacity" } });
    expect(await open().list("m", signal)).toMatchObject({ machines: [{ name: "m-1", state: "stopped" }] });
  });

  it("says in one line that the secret is wrong, and lists nothing", async () => {
    const message = `${azure.url} gives no token: AADSTS7000215: Invalid client secret provided. Trace ID: 1`;
    expect(await open("wrong").list("m", signal)).toEqual({
      kind: "failed",
      problem: { kind: "invalid", message },
    });
  });
});

it("a mesh that was told its account asks Azure for the machines of a pool", async () => {
  const mesh = await TestMesh.start({
    daemons: 1,
    environment: () => ({ NODE_EXTRA_CA_CERTS: azure.caFile }),
  });
  const gpumesh = (...words: readonly string[]): Promise<unknown> =>
    promisify(execFile)(process.execPath, [cliProgram, "--context", mesh.contextDir, ...words]);
  try {
    writeFileSync(join(folder, "key.pub"), `\uFEFF${sshKey}\r\n`);
    await mesh.client.setSecret("azure", CLIENT_SECRET);
    const options = Object.entries(settings()).flatMap(([name, value]) => [`--${name}`, value]);
    const command = [
      "provider",
      "azure",
      "west",
      ...options,
      "--secret",
      "azure",
      "--ssh-key",
      join(folder, "key.pub"),
    ];
    await expect(gpumesh(...command, "--subnet", "default")).rejects.toThrow(
      '--subnet "default": must be the whole id',
    );
    await gpumesh(...command);
    await mesh.client.createPool("gpus", {
      provider: "west",
      size: "big",
      cpus: 1,
      memoryMib: 1_024,
      dedicatedLeast: 1,
      dedicatedMost: 1,
    });
    // Only an installed daemon serves the installer.
    const said = async (): Promise<string> => JSON.stringify(await mesh.client.pools());
    await mesh.until(
      async () => (await said()).includes("the leader has no HTTPS port"),
      "the pool's trouble",
    );
    expect(azure.asked).toContain(
      "GET /subscriptions/s1/resourceGroups/rg/providers/Microsoft.Compute/virtualMachines",
    );
    expect(JSON.stringify(await mesh.client.providers())).not.toContain(CLIENT_SECRET);
  } finally {
    await mesh.stop();
  }
});
