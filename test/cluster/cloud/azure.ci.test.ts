import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { setDefaultCACertificates } from "node:tls";
import { promisify } from "node:util";
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { AzureProvider } from "../../../daemon/cloud/providers/azure/azure-provider.ts";
import { itKeepsTheProviderContract } from "../../../daemon/cloud/providers/testing/provider-contract.ts";
import { serve, useProxy } from "../../../runtime/http-server.fixture.ts";
import { azureAccountOf } from "../../../model/pool/azure-account.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { AzureService, CLIENT_SECRET, fault, SUBNET, TOKEN } from "../../harness/azure-service.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const folder = mkdtempSync(join(tmpdir(), "gm-azure-"));
const sshKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5 ann@laptop";
const { signal } = new AbortController();
let azure: AzureService;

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
  const open = (secret = CLIENT_SECRET, more: object = {}): AzureProvider => {
    const account = azureAccountOf({ ...azure.settings, sshKey, ...more });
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
    const card = { deleteOption: "Delete", ipConfigurations: [{ properties: { subnet: { id: SUBNET } } }] };
    expect(azure.vms.get("m-1")).toMatchObject({
      location: "westeurope",
      tags: { gpumesh: "m" },
      properties: {
        hardwareProfile: { vmSize: shape.size },
        securityProfile: { securityType: "Standard" },
        priority: "Spot",
        evictionPolicy: "Delete",
        storageProfile: { osDisk: { deleteOption: "Delete" } },
        networkProfile: { networkInterfaceConfigurations: [{ properties: card }] },
        osProfile: { customData: btoa("#!/bin/sh\njoin --cloud azure\n") },
      },
    });
    expect(azure.asked.filter((asked) => asked.endsWith("/token"))).toHaveLength(1);
  });

  it.each([
    ["p:o:s:1", { publisher: "p", offer: "o", sku: "s", version: "1" }],
    ["/CommunityGalleries/g/Images/i", { communityGalleryImageId: "/CommunityGalleries/g/Images/i" }],
    ["/SharedGalleries/g/Images/i", { sharedGalleryImageId: "/SharedGalleries/g/Images/i" }],
  ])("asks for the pool's options, with the image %s", async (image, imageReference) => {
    const options = { image, imagePlan: "p:o:n", diskGib: 512, scaleSet: "ib", acceleratedNetworking: true };
    await open().create({ ...order, ...options, securityType: "TrustedLaunch" }, signal);
    expect(azure.vms.get("m-1")).toMatchObject({
      plan: { publisher: "p", product: "o", name: "n" },
      properties: {
        virtualMachineScaleSet: {
          id: "/subscriptions/s1/resourceGroups/rg/providers/Microsoft.Compute/virtualMachineScaleSets/ib",
        },
        securityProfile: { securityType: "TrustedLaunch" },
        storageProfile: { imageReference, osDisk: { diskSizeGB: 512 } },
        networkProfile: {
          networkInterfaceConfigurations: [{ properties: { enableAcceleratedNetworking: true } }],
        },
      },
    });
  });

  it("logs in through the proxy", async () => {
    const { url, server } = await serve(() => {});
    server.on("connect", (_, socket) => {
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      pipeline(socket, connect(Number(new URL(azure.url).port), "127.0.0.1"), socket, () => {});
    });
    useProxy(url.origin);
    // Only the tunnel leads from this address to the login service.
    const provider = open(CLIENT_SECRET, { authority: `https://${url.host}` });
    expect(await provider.list("m", signal)).toEqual({ kind: "machines", machines: [] });
  });

  it.each(["", "c2"])("uses the managed identity '%s' on request, past the proxy", async (client) => {
    const asked: object[] = [];
    const { url } = await serve((request, response) => {
      const { pathname, searchParams } = new URL(request.url ?? "", azure.url);
      asked.push([
        pathname,
        request.headers["metadata"],
        searchParams.get("resource"),
        searchParams.get("client_id"),
      ]);
      response.end(JSON.stringify({ access_token: TOKEN, expires_in: "3599" }));
    });
    useProxy((await serve((_, response) => response.writeHead(502).end())).url.origin);
    const provider = open("", { managedIdentity: true, metadataUrl: url.origin, tenant: "", client });
    expect(await provider.create(order, signal)).toEqual({ kind: "done" });
    expect(asked).toEqual([["/metadata/identity/oauth2/token", "true", `${azure.url}/`, client || null]]);
  });

  /** A provider whose metadata service gives these answers, and then tokens that are valid. */
  async function openWithTokens(...answers: object[]): Promise<AzureProvider> {
    const { url } = await serve((_, response) =>
      response.end(JSON.stringify({ access_token: TOKEN, expires_in: "86400", ...answers.shift() })),
    );
    return open("", { managedIdentity: true, metadataUrl: url.origin, tenant: "" });
  }

  it("does not use a token from the metadata service's cache beyond its end", async () => {
    const ended = { expires_on: String(Math.floor(Date.now() / 1_000)) };
    const provider = await openWithTokens(ended, { access_token: "the second" });
    expect(await provider.list("m", signal)).toMatchObject({ kind: "machines" });
    expect(await provider.list("m", signal)).toMatchObject({ kind: "failed" });
  });

  it("asks for a new token after Azure has refused one", async () => {
    const provider = await openWithTokens({ access_token: "revoked" });
    expect(await provider.list("m", signal)).toMatchObject({ kind: "failed" });
    expect(await provider.list("m", signal)).toMatchObject({ kind: "machines" });
  });

  it.each([
    [400, "invalid"],
    [410, "passing"],
  ])("calls status %i of the metadata service %s", async (status, kind) => {
    const { url } = await serve((_, response) =>
      response.writeHead(status).end('{"error_description": "not here"}'),
    );
    const provider = open("", { managedIdentity: true, metadataUrl: url.origin, tenant: "" });
    const message = `${url.origin} gives no token: not here`;
    expect(await provider.list("m", signal)).toMatchObject({ problem: { kind, message } });
  });

  it("does not take missing credentials for a wish to use a managed identity", () => {
    expect(() => open("", { tenant: "", client: "" })).toThrow("or --managed-identity");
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
    expect(await open().list("m", signal)).toMatchObject({
      machines: [{ name: "m-1", state: "stopped", problem: { kind: "capacity" } }],
    });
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
  const gpumesh = (...words: readonly string[]): Promise<{ readonly stdout: string }> =>
    promisify(execFile)(process.execPath, [cliProgram, "--context", mesh.contextDir, ...words]);
  try {
    writeFileSync(join(folder, "key.pub"), `\uFEFF${sshKey}\r\n`);
    await mesh.client.setSecret("azure", CLIENT_SECRET);
    const options = Object.entries(azure.settings).flatMap(([name, value]) => [`--${name}`, value]);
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
      '--subnet "default": must be the full id',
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

    await expect(mesh.client.changePool("gpus", { diskGib: 30 })).rejects.toThrow("give 64 to");
    const { stdout } = await gpumesh(
      "pool",
      "update",
      "gpus",
      "--scale-set",
      "ib",
      "--accelerated-networking",
    );
    expect(stdout).toMatch(/scale set +ib\naccelerated networking +yes/);

    const { url } = await serve((_, response) => response.writeHead(400).end());
    const place = [
      "--subnet",
      SUBNET,
      "--location",
      "eastus",
      "--endpoint",
      azure.url,
      "--authority",
      azure.url,
    ];
    const identity = ["--managed-identity", "--metadata-url", url.origin];
    await gpumesh("provider", "azure", "east", ...place, ...identity, "--ssh-key", join(folder, "key.pub"));
    const east = (await mesh.client.providers()).find(({ name }) => name === "east");
    expect(east?.azure).toMatchObject({ managedIdentity: true, metadataUrl: url.origin });
  } finally {
    await mesh.stop();
  }
});
