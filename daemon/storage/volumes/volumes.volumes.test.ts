import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { Volume } from "../../../scheduler/model/job/volume.ts";
import type { PartVolumes } from "../../agent/part/hooks/volumes.ts";
import { ProcessExecutor } from "../../executor/process-executor.ts";
import { mountsBelow } from "./mount-point.ts";
import {
  azureBlobServer,
  password,
  s3Server,
  smbServer,
  webDavServer,
  type StorageServer,
} from "./testing/storage-servers.fixture.ts";
import { Volumes } from "./volumes.ts";

const NEVER_MS = 3_600_000_000_000;
const { signal } = new AbortController();

let folder: string;
let volumes: Volumes;
let wanted: PartVolumes;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "gm-volumes-"));
  volumes = open(60_000);
});

function open(stallMsMax: number): Volumes {
  const cgroupBaseName = `gpumesh-${basename(folder)}`;
  return new Volumes({
    executor: new ProcessExecutor({ stateDir: join(folder, "state"), cgroupBaseName }),
    roots: join(folder, "mounts"),
    folder: join(folder, "own"),
    privateFolder: join(folder, "private"),
    stallMsMax,
    otherNodes: [],
    log: () => undefined,
  });
}

afterEach(async () => {
  await volumes.unmount(wanted);
  expect(mountsBelow(folder)).toEqual([]);
  rmSync(folder, { recursive: true, force: true });
});

const mount = (volume: Omit<Volume, "path">, secret: string): ReturnType<Volumes["mount"]> => {
  const path = "data/set";
  const kept = [{ folder: join(folder, "logs"), names: [], copies: join(folder, "copies") }];
  const root = join(folder, "mounts/1.1");
  wanted = { part: "1.1", root, volumes: [{ ...volume, path }], user: undefined, kept };
  return volumes.mount(wanted, { [path]: secret }, NEVER_MS, signal);
};
const inVolume = (name: string): string => join(folder, "mounts/1.1/data/set", name);

describe("a server that stops", () => {
  let server: StorageServer;
  beforeAll(async () => {
    server = await s3Server(mkdtempSync(join(tmpdir(), "gm-server-")));
    await server.start();
  });
  afterAll(async () => {
    await server.kill();
    rmSync(server.folder, { recursive: true, force: true });
  });

  it("gets the rest when it is back, and the part says so meanwhile", async () => {
    await mount(server.volume, "S3RVER");
    writeFileSync(inVolume("weights"), "w".repeat(1_000_000));
    await server.kill();
    const saved = volumes.save(wanted);
    await expect
      .poll(() => volumes.activity(wanted))
      .toMatch(/^saves 1 file \(1\.0 MB\) to volume data\/set, after/);
    await server.start();
    expect(await saved).toBeNull();
    expect(existsSync(join(server.folder, "bucket/weights._S3rver_object"))).toBe(true);
  });

  it("is unmounted by the next daemon, unless its part goes on", async () => {
    await mount(server.volume, "S3RVER");
    await open(60_000).clean(["1.1"]);
    expect(mountsBelow(folder)).toContain(join(folder, "mounts/1.1/data/set"));
    await open(60_000).clean([]);
    expect(mountsBelow(folder)).toEqual([]);
    expect(existsSync(join(folder, "mounts/1.1"))).toBe(false);
  });

  it("outlives the same job of another daemon on this machine", async () => {
    await mount(server.volume, "S3RVER");
    const [own, other] = [folder, mkdtempSync(join(tmpdir(), "gm-volumes-"))];
    folder = other;
    const others = open(60_000);
    const root = join(other, "mounts/1.1");
    await others.mount({ ...wanted, root }, { "data/set": "S3RVER" }, NEVER_MS, signal);
    await others.unmount({ ...wanted, root });
    rmSync(other, { recursive: true });
    folder = own;
    writeFileSync(inVolume("survivor"), "here");
    expect(await volumes.save(wanted)).toBeNull();
  });

  it("does not hold up the end for ever, and no file is lost", async () => {
    volumes = open(3_000);
    await mount(server.volume, "S3RVER");
    writeFileSync(inVolume("late"), "the only copy");
    server.freeze();
    try {
      const fault = (await volumes.save(wanted)) ?? "";
      expect(fault).toMatch(/^volume data\/set did not take bucket\/late: /);
      await volumes.unmount(wanted);
      const kept = /The node keeps them in (.*)$/.exec(fault)?.[1] ?? "";
      expect(readFileSync(join(kept, "bucket/late"), "utf8")).toBe("the only copy");
    } finally {
      server.thaw();
    }
  });
});

describe.each([
  ["S3", s3Server, "S3RVER", { user: "NOBODY" }, /InvalidAccessKeyId/],
  ["Azure Blob", azureBlobServer, password, { user: "nobody" }, /Auth\w+Fail/],
  ["SMB", smbServer, password, { user: "nobody" }, /logon is invalid/],
  ["WebDAV by rclone", webDavServer, "", { source: "dav:" }, /401 Unauthorized/],
] as const)("%s", (_, make, secret, wrong, refusal) => {
  let server: StorageServer;
  let right: string;
  beforeAll(async () => {
    server = await make(mkdtempSync(join(tmpdir(), "gm-server-")));
    await server.start();
    right = "configuration" in server ? String(server.configuration) : secret;
  });
  afterAll(async () => {
    await server.kill();
    rmSync(server.folder, { recursive: true, force: true });
  });

  it("is read and written, and everything is saved before the end", async () => {
    expect(await mount(server.volume, right)).toEqual({ kind: "prepared" });
    mkdirSync(inVolume("model"));
    writeFileSync(inVolume("model/weights"), "w".repeat(3_000_000));
    writeFileSync(inVolume("empty"), "");
    expect(await volumes.save(wanted)).toBeNull();
    await volumes.unmount(wanted);
    expect(existsSync(join(folder, "mounts/1.1"))).toBe(false);

    expect(await mount(server.volume, right)).toEqual({ kind: "prepared" });
    expect(readFileSync(inVolume("model/weights"), "utf8")).toHaveLength(3_000_000);
    expect(readFileSync(inVolume("empty"), "utf8")).toBe("");
  });

  it("is an outage while its server is down", async () => {
    await server.kill();
    const result = await mount(server.volume, right);
    await server.start();
    expect(result).toMatchObject({ kind: "refused", outage: "storage" });
  });

  it("is refused if it does not exist", async () => {
    const source = server.volume.source.replace(/[a-z]+$/, "nowhere");
    if (server.volume.kind === "rclone") return;
    const result = await mount({ ...server.volume, source }, right);
    expect(result).toEqual({ kind: "refused", reason: expect.stringMatching(/nowhere|not be found/) });
  });

  it("refuses wrong credentials in the server's words", async () => {
    const result = await mount({ ...server.volume, ...wrong }, right.replace(/^pass = .*$/m, ""));
    expect(result).toEqual({ kind: "refused", reason: expect.stringMatching(refusal) });
  });
});
