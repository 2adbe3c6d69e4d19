import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as grpc from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { FORMAT } from "../../model/format.ts";
import type { Command } from "../../model/command.ts";
import { nodeId, poolId } from "../../model/ids.ts";
import { loadMesh } from "../../proto/load.ts";
import { joinHandler } from "../api/nodes/join-service.ts";
import { SERVER_OPTIONS } from "../mesh/tls/channels.ts";
import { Directory } from "../mesh/members/directory.ts";
import type { Member } from "../mesh/members/directory.ts";
import { createListener } from "../mesh/tls/listener.ts";
import { Peers } from "../mesh/peers.ts";
import { hashSecret } from "../security/join-token.ts";
import { readClientContext, readDaemonCredentials } from "../security/credentials-store.ts";
import { DataFolder, SetupError } from "../setup/data-folder.ts";
import { FullFolder } from "../setup/full-folder.fixture.ts";
import { initMesh } from "../setup/init.ts";
import { joinMesh } from "../setup/join.ts";
import type { JoinOptions as AnyJoin } from "../setup/join.ts";
import { MemoryStore } from "../state-store/testing/memory-store.ts";

/** One machine has made a mesh and serves its join service. A second machine joins. */
let dir: string;
let token: string;
let meshId: string;
let store: MemoryStore;
let directory: Directory;
let now: () => number;
let stop: () => Promise<void>;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "gm-join-"));
  now = () => Date.now();
  const port = await freePort();
  const advertise = `127.0.0.1:${port}`;
  const folder = new DataFolder(join(dir, "first"));
  const common = {
    name: "first",
    advertise,
    pool: "default",
    spot: false,
    failureDomain: null,
    slots: null,
  };
  const made = await initMesh({ ...common, folder, contextDir: join(dir, "admin"), now });
  meshId = made.meshId;
  token = made.token ?? "";
  store = new MemoryStore();
  const meshBootstrap = folder.readBootstrap();
  const credentials = await readDaemonCredentials(folder.identity);
  if (meshBootstrap === null || credentials.kind !== "found") throw new Error("init left something out");
  const first = nodeId("first");
  await propose({
    kind: "initialiseMesh",
    at: now(),
    meshId,
    authority: meshBootstrap.authority,
    founder: first,
    format: FORMAT,
  });
  await propose({ kind: "addJoinToken", at: now(), ...meshBootstrap.token });

  directory = folder.readDirectory() ?? new Directory(meshId, []);
  const peers = new Peers(directory, () => {
    throw new Error("this test calls no other daemon");
  });
  const joinToken = (): never => {
    throw new Error("this test makes no token");
  };
  const unknown = (): null => null;
  const context = {
    store: () => store,
    directory,
    peers,
    now: () => now(),
    silentMs: unknown,
    gpuMeterOf: unknown,
    activityOf: unknown,
    downloadOf: () => undefined,
    prefetchOf: () => [],
    stopAtMark: () => Promise.resolve(),
    version: "0",
    joinToken,
    installer: () => null,
    httpUrl: () => Promise.resolve(null),
    explainStays: () => new Map(),
    ownProviders: [],
    async *checkProvider() {},
  };
  const joining = new grpc.Server(SERVER_OPTIONS);
  joining.addService(loadMesh().Join.service, { Join: joinHandler(context, () => null) });
  const listener = createListener({
    host: "127.0.0.1",
    port,
    identity: credentials.credentials,
    mutual: new grpc.Server(SERVER_OPTIONS),
    joining,
    limits: { drainMs: 0 },
    onRefused: () => undefined,
  });
  await listener.start();
  stop = async () => {
    await listener.stop();
    joining.forceShutdown();
  };
});

afterEach(async () => {
  await stop();
  rmSync(dir, { recursive: true, force: true });
});

async function propose(command: Command): Promise<void> {
  const result = await store.propose(command);
  if (result.kind === "refused") throw new Error(result.reason);
}

type JoinOptions = AnyJoin & { readonly contextDir: string };

function options(over: Partial<JoinOptions> = {}): JoinOptions {
  return {
    folder: new DataFolder(join(dir, "second")),
    contextDir: join(dir, "context"),
    token,
    name: "second",
    advertise: "127.0.0.1:7481",
    pool: "default",
    spot: true,
    failureDomain: null,
    slots: 2,
    ...over,
  };
}

/** A port on which nothing listens now. */
async function freePort(): Promise<number> {
  const server = new grpc.Server();
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  server.forceShutdown();
  return port;
}

async function refusal(joining: Promise<unknown>): Promise<string> {
  const error: unknown = await joining.then(
    () => null,
    (thrown: unknown) => thrown,
  );
  if (!(error instanceof SetupError)) throw new Error(`not refused as expected: ${String(error)}`);
  return error.message;
}

describe("join", () => {
  it("gives a machine its certificates, the directory and its configuration", async () => {
    const { folder, contextDir } = options();
    expect(await joinMesh(options())).toEqual({ meshId });
    expect(await readDaemonCredentials(folder.identity)).toMatchObject({
      identity: { meshId, role: "daemon", name: "second" },
    });
    expect(await readClientContext(contextDir)).toMatchObject({
      context: { meshId, addresses: ["127.0.0.1:7481", directory.members()[0]?.address] },
    });
    expect(folder.readConfig()).toEqual({
      meshId,
      name: "second",
      advertise: "127.0.0.1:7481",
      pool: "default",
      spot: true,
      failureDomain: null,
      slots: 2,
    });
    expect(
      folder
        .readDirectory()
        ?.members()
        .map((member) => member.name),
    ).toEqual(["first"]);
    expect(store.view().nodes.get(nodeId("second"))?.number).toBe(2);
  });

  it("takes pool and spot from the token, unless the machine has its own", async () => {
    const { pool: _pool, spot: _spot, ...silent } = options();
    const [head, address, digest, , secret = ""] = token.split("/");
    const terms = { pool: poolId("a100"), spot: true } as const;
    const expiresAt = now() + 60_000;
    await propose({
      kind: "addJoinToken",
      at: now(),
      id: "t9",
      secretHash: hashSecret(secret),
      expiresAt,
      terms,
    });
    const told = { ...silent, token: [head, address, digest, "t9", secret].join("/") };
    await joinMesh(told);
    expect(told.folder.readConfig()).toMatchObject({ pool: "a100", spot: true });
    // The same line again changes nothing.
    await joinMesh(told);
    expect(told.folder.readConfig()).toMatchObject({ pool: "a100", spot: true });

    const third = { name: "third", folder: new DataFolder(join(dir, "third")), contextDir: join(dir, "its") };
    await joinMesh({ ...told, ...third, pool: "mine", spot: false });
    expect(third.folder.readConfig()).toMatchObject({ pool: "mine", spot: false });
  });

  it("works in a mesh with more daemons than a client context names", async () => {
    const many = Array.from({ length: 200 }, (_, nth): Member => {
      return { name: `n${nth}`, number: nth + 2, address: `10.0.0.${nth}:7480`, raftRole: "client" };
    });
    directory.replace([...directory.members(), ...many]);
    await joinMesh(options());
    const context = await readClientContext(options().contextDir);
    if (context.kind !== "found") throw new Error("no context was written");
    expect(context.context.addresses).toContain("127.0.0.1:7481");
    expect(options().folder.readDirectory()?.members()).toHaveLength(32);
  });

  it("waits while the mesh elects a leader", async () => {
    store.setLeader(null);
    const joining = joinMesh(options());
    await new Promise((resolve) => setTimeout(resolve, 200));
    store.setLeader(1);
    expect(await joining).toEqual({ meshId });
  });

  const cut = (text: string): string => text.slice(0, -1);
  const refusals: readonly [string, () => Partial<JoinOptions>, RegExp][] = [
    ["a token that was cut", () => ({ token: cut(token) }), /not a join token/],
    [
      "another secret",
      () => ({ token: `${token.slice(0, -22)}${"A".repeat(22)}` }),
      /secret in this join token is wrong/,
    ],
    ["another mesh's digest", () => ({ token: otherDigest(token) }), /belongs to another mesh/],
    ["a name that is taken", () => ({ name: "first" }), /already has a node named first/],
    ["an invalid name", () => ({ name: "-x-" }), /name "-x-" cannot be used/],
    ["an invalid pool", () => ({ pool: "a/b" }), /pool "a\/b" cannot be used/],
    ["an invalid address", () => ({ advertise: "x" }), /advertise "x" cannot be used/],
  ];
  for (const [what, change, said] of refusals) {
    it(`with ${what} is refused in one line, and leaves no daemon behind`, async () => {
      const message = await refusal(joinMesh(options(change())));
      expect(message).toMatch(said);
      expect(message).not.toContain("\n");
      expect(options().folder.readConfig()).toBeNull();
      expect(store.view().nodes.size).toBe(1);
    });
  }

  it("with an expired token says to make a new one", async () => {
    now = () => Date.now() + 2 * 3_600_000;
    expect(await refusal(joinMesh(options()))).toMatch(/has expired/);
  });

  it("names the address if nothing listens there", async () => {
    await stop();
    expect(await refusal(joinMesh(options()))).toContain(directory.members()[0]?.address);
  });

  it("continues as the same node after an interruption at any file", async () => {
    for (let files = 0; ; files += 1) {
      const name = `node-${files}`;
      const path = join(dir, name);
      const again = options({ name, folder: new DataFolder(path), contextDir: join(dir, `${name}-context`) });
      const interrupted = await joinMesh({ ...again, folder: new FullFolder(path, files) }).then(
        () => false,
        () => true,
      );
      expect(await joinMesh(again)).toEqual({ meshId });
      expect(again.folder.readConfig()).toMatchObject({ meshId, name });
      expect(await readDaemonCredentials(again.folder.identity)).toMatchObject({ identity: { name } });
      expect(await readClientContext(again.contextDir)).toMatchObject({ context: { meshId } });
      expect(store.view().nodes.size).toBe(files + 2);
      if (!interrupted) return expect(files).toBeGreaterThan(2);
    }
  });

  it("leaves the credentials of another mesh alone, and does not join then", async () => {
    const { contextDir } = options();
    const other = { ...options(), folder: new DataFolder(join(dir, "other")), contextDir, now };
    const { meshId: otherMesh } = await initMesh(other);
    expect(await refusal(joinMesh(options()))).toMatch(/holds the credentials of mesh .*--context-dir/);
    expect(await readClientContext(contextDir)).toMatchObject({ identity: { meshId: otherMesh } });
    expect(store.view().nodes.size).toBe(1);
  });

  it("keeps good credentials of the same mesh", async () => {
    await joinMesh(options({ contextDir: join(dir, "admin") }));
    expect(await readClientContext(join(dir, "admin"))).toMatchObject({ identity: { name: "admin" } });
  });

  it("accepts changed settings until a leader has accepted the daemon", async () => {
    await joinMesh(options());
    await joinMesh(options({ advertise: "127.0.0.1:7482" }));
    const { folder } = options();
    expect(folder.readConfig()?.advertise).toBe("127.0.0.1:7482");
    folder.writeWelcomedBoot("boot");
    expect(await refusal(joinMesh(options()))).toContain("already belongs to second");
  });

  it("does not change a folder that belongs to a mesh", async () => {
    await joinMesh(options());
    expect(await refusal(joinMesh(options({ name: "third" })))).toContain("already belongs to second");
    expect(store.view().nodes.size).toBe(2);
  });
});

/** The token with another digest in the same form. */
function otherDigest(text: string): string {
  const parts = text.split("/");
  return parts.with(2, "A".repeat(43)).join("/");
}
