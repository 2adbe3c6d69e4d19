// Needs: root, storage servers
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  globSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { Volume } from "../../model/job/volume.ts";
import type { PartVolumes } from "../agent/part/hooks/volumes.ts";
import { ProcessExecutor } from "../executor/process-executor.ts";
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

function newExecutor(): ProcessExecutor {
  return new ProcessExecutor({
    stateDir: join(folder, "state"),
    cgroupBaseName: `gpumesh-${basename(folder)}`,
  });
}

function open(stallMsMax: number, executor = newExecutor()): Volumes {
  return new Volumes({
    executor,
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

const findNote = (name: string): string => globSync(`${folder}/own/1.1/0/vfsMeta/**/${name}`)[0] ?? "";

/** Kills rclone in the second between noting a closed file and uploading it. */
async function writeAndKill(name: string): Promise<void> {
  writeFileSync(inVolume(name), "the only copy");
  const pid = Number(readFileSync(join(folder, "own/1.1/0.pid"), "utf8"));
  await expect.poll(() => readFileSync(findNote(name), "utf8"), { timeout: 30_000 }).toContain('"Size": 13');
  process.kill(pid, "SIGKILL");
}

/** As `writeAndKill`, under a daemon that never learns of the death. */
async function dieUnwatched(volume: Omit<Volume, "path">, secret: string, name: string): Promise<void> {
  volumes = open(60_000, Object.assign(newExecutor(), { wait: () => new Promise<never>(() => undefined) }));
  await mount(volume, secret);
  await writeAndKill(name);
  const executor = newExecutor();
  for (const { part } of await executor.list()) await executor.wait(part, "volume-0-1");
}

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
      .toMatch(/^is saving 1 file \(1\.0 MB\) to volume data\/set, after/);
    await server.start();
    expect(await saved).toBeNull();
    expect(existsSync(join(server.folder, "bucket/weights._S3rver_object"))).toBe(true);
  });

  it("keeps and names a file whose note rclone was writing when it died", async () => {
    await dieUnwatched(server.volume, "S3RVER", "torn");
    writeFileSync(findNote("torn"), "");
    volumes = open(500);
    await mount(server.volume, "S3RVER");
    const kept = /cannot save bucket\/torn to volume \S+: .* keeps the unsaved files in (.*)$/.exec(
      (await volumes.save(wanted)) ?? "",
    )?.[1];
    expect(readFileSync(`${kept}/bucket/torn`, "utf8")).toBe("the only copy");
  });

  it("mounts a missing folder, and lists it as empty until a file is written", async () => {
    await mount({ ...server.volume, source: "bucket/mistyped" }, "S3RVER");
    expect(await volumes.listEmpty(wanted)).toEqual(wanted.volumes);
    writeFileSync(inVolume("result"), "1");
    expect(await volumes.save(wanted)).toBeNull();
    expect(await volumes.listEmpty(wanted)).toEqual([]);
  });

  it("is not asked with a key that has a line break", async () => {
    const reason = expect.stringContaining("secret_access_key contains a line break");
    expect(await mount(server.volume, "S3RVER\nregion = other")).toEqual({ kind: "refused", reason });
  });

  it("is quoted in a refusal, however late the executor copies output", async () => {
    const executor = newExecutor();
    const start = executor.start.bind(executor);
    const unread = join(folder, "unread");
    executor.start = (part, command) => start(part, { ...command, stdoutPath: unread, stderrPath: unread });
    volumes = open(60_000, executor);
    const reason = expect.stringContaining("InvalidAccessKeyId");
    expect(await mount({ ...server.volume, user: "NOBODY" }, "S3RVER")).toEqual({ kind: "refused", reason });
  });

  it("refuses the address of a file", async () => {
    const source = `${server.volume.source}/set.tar`;
    await fetch(`${server.volume.endpoint}/${source}`, { method: "PUT", body: "1" });
    const reason = expect.stringContaining("a file");
    expect(await mount({ ...server.volume, source }, "S3RVER")).toEqual({ kind: "refused", reason });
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
      expect(fault).toMatch(/^cannot save bucket\/late to volume data\/set: /);
      await volumes.unmount(wanted);
      const kept = /The node keeps the unsaved files in (.*)$/.exec(fault)?.[1] ?? "";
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
] as const)("%s", (kind, make, secret, wrong, refusal) => {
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

  async function readFromServer(name: string): Promise<string> {
    expect(await volumes.save(wanted)).toBeNull();
    await volumes.unmount(wanted);
    await mount(server.volume, right);
    return readFileSync(inVolume(name), "utf8");
  }

  it("gets the files that a killed rclone had not uploaded", async () => {
    await mount(server.volume, right);
    await writeAndKill("orphan");
    expect(await readFromServer("orphan")).toBe("the only copy");
  });

  it.each(kind === "SMB" ? ["restart", "upgrade"] : ["restart"])(
    "gets them if rclone dies during the daemon's %s",
    async (event) => {
      await dieUnwatched(server.volume, right, event);
      if (event === "upgrade")
        for (const cache of globSync(`${folder}/own/1.1/0/vfs*/volume`)) renameSync(cache, `${cache}{Ab3_x}`);
      volumes = open(60_000);
      expect(await mount(server.volume, right)).toEqual({ kind: "prepared" });
      expect(await readFromServer(event)).toBe("the only copy");
    },
  );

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
