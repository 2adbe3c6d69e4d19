import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { DamagedFileError } from "../../runtime/node-files.ts";
import { Directory, type Member } from "../mesh/members/directory.ts";
import type { DaemonConfig } from "./data-folder.ts";
import { checkConfig, DataFolder, SetupError } from "./data-folder.ts";

const config: DaemonConfig = {
  meshId: "m1",
  name: "node-1",
  advertise: "127.0.0.1:7480",
  pool: "default",
  spot: false,
  failureDomain: null,
  slots: null,
};
const members: readonly Member[] = [{ name: "node-1", number: 1, address: "a:1", raftRole: "voter" }];
const meshBootstrap = {
  authority: { certificatePem: "certificate", privateKeyPem: "key" },
  token: { id: "t1", secretHash: "hash", expiresAt: 1 },
};

let dir: string;
let folder: DataFolder;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "gm-folder-"));
  folder = new DataFolder(join(dir, "data"));
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

describe("a data folder", () => {
  it("is empty before it is set up", () => {
    expect([folder.readConfig(), folder.readDirectory(), folder.readBootstrap()]).toEqual([null, null, null]);
  });

  it("returns what was written, and hides it from other users", async () => {
    await folder.writeConfig(config);
    const witnesses = { generation: 2, members: ["x"], leaseMs: 6_000 };
    const users = [{ name: "ada", number: 2, role: "reader", isNameReused: true }] as const;
    const directory = new Directory("m1", members, witnesses, undefined, users);
    await folder.writeDirectory(directory);
    await folder.writeBootstrap(meshBootstrap);
    expect(folder.readConfig()).toEqual(config);
    expect(folder.readDirectory()).toEqual(directory);
    expect(folder.readDirectory()?.people()).toEqual(users);
    expect(folder.readBootstrap()).toEqual(meshBootstrap);
    expect(statSync(folder.path).mode & 0o777).toBe(0o700);
    for (const file of readdirSync(folder.path))
      expect(statSync(join(folder.path, file)).mode & 0o777, file).toBe(0o600);
    await folder.removeBootstrap();
    await folder.removeBootstrap();
    expect(folder.readBootstrap()).toBeNull();
  });

  it("lets jobs of other users reach their folders, whatever the daemon's umask", async () => {
    folder = new DataFolder(join(dir, "of/mine"));
    await folder.create();
    const umask = process.umask(0o077);
    folder.openForJobs();
    process.umask(umask);
    const passed = ["..", ".", "jobs", "bin"].map((name) => statSync(join(folder.path, name)).mode & 0o011);
    expect(passed).toEqual([0o011, 0o011, 0o011, 0o011]);
  });

  it("keeps the newest directory, whichever method wrote it", async () => {
    await folder.writeDirectory(new Directory("m1", []));
    folder.writeDirectoryNow(new Directory("m1", members));
    expect(folder.readDirectory()?.members()).toEqual(members);
    expect(readdirSync(folder.path)).toEqual(["directory.json"]);
  });

  const damaged: readonly [string, string, string][] = [
    ["daemon.json", "", "empty"],
    ["daemon.json", "{", "JSON"],
    ["daemon.json", JSON.stringify({ ...config, advertise: "nowhere" }), "advertise"],
    ["directory.json", JSON.stringify({ meshId: "m1", members: [{ name: "x" }] }), "members.0"],
    ["founding.json", "[]", "object"],
  ];
  for (const [file, text, said] of damaged) {
    it(`whose ${file} is ${JSON.stringify(text.slice(0, 30))} is reported in one line, with the file and the next step`, async () => {
      await folder.create();
      writeFileSync(join(folder.path, file), text);
      const read = (): unknown => [folder.readConfig(), folder.readDirectory(), folder.readBootstrap()];
      expect(read).toThrow(DamagedFileError);
      expect(read).toThrow(join(folder.path, file));
      expect(read).toThrow(said);
      expect(read).toThrow(/^[^\n]*join again[^\n]*$/);
    });
  }
});

describe("a configuration", () => {
  it("is accepted if it is valid", () => {
    expect(() => checkConfig(config)).not.toThrow();
    expect(() =>
      checkConfig({ ...config, advertise: "[::1]:7480", slots: 4, labels: ["zone=a"] }),
    ).not.toThrow();
  });

  const faults: readonly [Partial<DaemonConfig>, string][] = [
    [{ name: "Node_1" }, 'name "Node_1" cannot be used'],
    [{ name: "" }, 'name "" cannot be used'],
    [{ advertise: "host" }, 'advertise "host" cannot be used: is not host:port'],
    [{ advertise: "host:0" }, "is not host:port"],
    [{ pool: "my pool" }, 'pool "my pool" cannot be used: has 1 to 64'],
    [
      { labels: ["zone"] },
      '--label ["zone"] cannot be used: give at most 32 labels as KEY=VALUE, each key once',
    ],
    [{ labels: ["zone=a", "zone=b"] }, "each key once"],
    [{ slots: 0 }, "slots 0 cannot be used"],
    [{ slots: 1e6 }, "slots 1000000 cannot be used"],
  ];
  for (const [change, said] of faults) {
    it(`with ${JSON.stringify(change)} is refused in one line`, () => {
      const check = (): void => checkConfig({ ...config, ...change });
      expect(check).toThrow(SetupError);
      expect(check).toThrow(said);
      expect(check).toThrow(/^[^\n]*$/);
    });
  }
});
