import { existsSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { makeFileTree } from "../../../../runtime/file-tree.fixture.ts";
import { fullStorage } from "../../testing/job-storage.fixture.ts";
import { linkFolders } from "./links.ts";
import { listOtherCopies } from "./own-copy.ts";

function makeNode() {
  const { root } = makeFileTree({ "old/file": 1, "new/file": 2, "own/file": 1, "own/extra": 0 });
  const executor = { list: async () => ["1.1", "2.1", "3.1"].map((id) => ({ part: { id } })) };
  const part = (id: string, source: string, target: string, storage = fullStorage) => {
    const plan = {
      owner: null,
      handle: { id },
      links: [{ source: `${root}/${source}`, target: `${root}/${target}` }],
    };
    const hook = linkFolders({ executor, storage, jobsDir: `${root}/jobs` } as never, plan as never);
    return {
      begin: () => hook.begin({} as never, AbortSignal.timeout(60_000)),
      release: () => hook.release?.({} as never),
    };
  };
  return { root, part };
}

it("keeps a link while any job uses it, and lets a job with other files wait", async () => {
  const { root, part } = makeNode();
  const [first, second, other] = [
    part("1.1", "old", "a/env"),
    part("2.1", "old", "a/env"),
    part("3.1", "new", "a/env"),
  ];
  await Promise.all([first.begin(), second.begin()]);
  await first.release();
  expect(await other.begin()).toMatchObject({ outage: "storage" });
  await other.release();
  expect(readFileSync(`${root}/a/env/file`, "utf8")).toBe("1\n");
  await second.release();
  expect(existsSync(`${root}/a/env`)).toBe(false);
  expect(await other.begin()).toEqual({ kind: "prepared" });
});

it("gives no job what another has written there", async () => {
  const { root, part } = makeNode();
  const [first, second] = [part("1.1", "old", "env"), part("2.1", "old", "env")];
  await first.begin();
  writeFileSync(`${root}/env/file`, "changed");
  expect(await first.begin()).toEqual({ kind: "prepared" });
  expect(await second.begin()).toMatchObject({ outage: "storage" });
  await first.release();
  expect(await second.begin()).toEqual({ kind: "prepared" });
  expect(readFileSync(`${root}/env/file`, "utf8")).toBe("1\n");
  await second.release();
  expect(readdirSync(`${root}/links`)).toEqual([]);
});

it.each([
  ["old", "prepared"],
  ["new", "refused"],
])("leaves the node's own folder alone: %s files are %s", async (source, kind) => {
  const { root, part } = makeNode();
  const one = part("1.1", source, "own");
  expect(await one.begin()).toMatchObject({ kind });
  await one.release();
  expect(readFileSync(`${root}/own/file`, "utf8")).toBe("1\n");
});

it("needs space for the first copy only, which frees none for the jobs that use it", async () => {
  const { root, part } = makeNode();
  const refusal = { kind: "refused", reason: "no space" } as const;
  const second = part("2.1", "old", "env", { ...fullStorage, withSpace: async () => refusal });
  const freedForSecond = () =>
    listOtherCopies(`${root}/jobs`, new Set(["1.1", "2.1"]), "2.1").filter(existsSync);
  expect(await second.begin()).toEqual(refusal);
  await part("1.1", "old", "env").begin();
  expect(freedForSecond()).toContain(readlinkSync(`${root}/env`));
  expect(await second.begin()).toEqual({ kind: "prepared" });
  expect(freedForSecond()).toEqual([]);
});
