import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { X509Certificate } from "node:crypto";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { spkiDigestOf } from "../security/ca.ts";
import { readClientContext, readDaemonCredentials } from "../security/credentials-store.ts";
import { hashSecret, parseJoinToken } from "../security/join-token.ts";
import { DataFolder, SetupError } from "./data-folder.ts";
import { FullFolder } from "./full-folder.fixture.ts";
import { initMesh } from "./init.ts";
import type { InitOptions } from "./init.ts";

let dir: string;
let options: InitOptions;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "gm-init-"));
  options = {
    folder: new DataFolder(join(dir, "data")),
    contextDir: join(dir, "context"),
    name: "node-1",
    advertise: "127.0.0.1:7480",
    pool: "default",
    spot: false,
    failureDomain: null,
    slots: null,
    now: () => Date.now(),
  };
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

describe("init", () => {
  it("makes a mesh whose certificates, directory and token fit together", async () => {
    const { folder, contextDir } = options;
    const made = await initMesh(options);
    const daemon = await readDaemonCredentials(folder.identity);
    const client = await readClientContext(contextDir);
    const meshBootstrap = folder.readBootstrap();
    const parsed = parseJoinToken(made.token ?? "");
    if (
      daemon.kind !== "found" ||
      client.kind !== "found" ||
      parsed.kind !== "token" ||
      meshBootstrap === null
    )
      throw new Error("something is missing");
    const { meshId } = made;
    expect(daemon.identity).toEqual({ meshId, role: "daemon", name: "node-1" });
    expect(client.identity).toEqual({ meshId, role: "client", name: "admin" });
    expect(client.context.addresses).toEqual(["127.0.0.1:7480"]);
    expect(folder.readConfig()).toMatchObject({ meshId, name: "node-1" });
    expect(folder.readDirectory()?.members()).toMatchObject([
      { name: "node-1", number: 1, raftRole: "voter" },
    ]);
    expect(meshBootstrap.token).toMatchObject({
      id: parsed.token.id,
      secretHash: hashSecret(parsed.token.secret),
    });
    expect(parsed.token.digest).toBe(spkiDigestOf(new X509Certificate(daemon.credentials.authorityPem)));
    expect(meshBootstrap.authority.certificatePem).toBe(daemon.credentials.authorityPem);
  });

  it("does not change an existing mesh, and says so if it is called again", async () => {
    const { meshId } = await initMesh(options);
    await options.folder.removeBootstrap();
    expect(await initMesh(options)).toEqual({ meshId, token: null });
    await expect(initMesh({ ...options, pool: "other" })).rejects.toThrow(
      `already belongs to node-1 of mesh ${meshId}`,
    );
    expect(options.folder.readConfig()).toMatchObject({ meshId, pool: "default" });
  });

  it("continues after an interruption at any file", async () => {
    for (let files = 0; ; files += 1) {
      const folder = new DataFolder(join(dir, `data-${files}`));
      const place = { ...options, folder, contextDir: join(dir, `context-${files}`) };
      const interrupted = await initMesh({ ...place, folder: new FullFolder(folder.path, files) }).then(
        () => false,
        () => true,
      );
      const { meshId, token } = await initMesh(place);
      expect(parseJoinToken(token ?? "").kind).toBe("token");
      expect(await readDaemonCredentials(folder.identity)).toMatchObject({ identity: { meshId } });
      expect(await readClientContext(place.contextDir)).toMatchObject({ context: { meshId } });
      expect([folder.readDirectory()?.meshId, folder.readConfig()?.meshId]).toEqual([meshId, meshId]);
      if (!interrupted) return expect(files).toBeGreaterThan(2);
    }
  });

  it("leaves the credentials of another mesh alone, and makes no mesh then", async () => {
    const { meshId } = await initMesh(options);
    const folder = new DataFolder(join(dir, "other"));
    const refused = initMesh({ ...options, folder });
    await expect(refused).rejects.toThrow(/context holds the credentials of mesh m\w+.*--context-dir/);
    expect(await readClientContext(options.contextDir)).toMatchObject({ identity: { meshId } });
    expect(existsSync(folder.path)).toBe(false);
  });

  for (const change of [{ name: "Not A Name" }, { pool: "a b" }, { advertise: "here" }, { slots: -1 }]) {
    it(`with ${JSON.stringify(change)} writes nothing, and gives the reason in one line`, async () => {
      const refused = initMesh({ ...options, ...change });
      await expect(refused).rejects.toThrow(SetupError);
      await expect(refused).rejects.toThrow(/^--[a-z]+ [^\n]*cannot be used[^\n]*$/);
      expect(await readDaemonCredentials(options.folder.identity)).toEqual({ kind: "absent" });
    });
  }
});
