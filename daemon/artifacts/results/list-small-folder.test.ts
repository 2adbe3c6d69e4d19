import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { findFiles, type FoundFile } from "./find-files.ts";
import { listSmallFolder, SMALL_ENTRIES_MAX } from "./list-small-folder.ts";

function makeFolder(script: string): string {
  const path = mkdtempSync(join(tmpdir(), "gm-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  execFileSync("sh", ["-ec", script], { cwd: path });
  return path;
}

const sorted = (found: readonly FoundFile[] | null) => found?.toSorted((a, b) => (a.path < b.path ? -1 : 1));

it.each(["utf8", "latin1"] as const)("lists the same as find, in %s", async (encoding) => {
  const path = makeFolder(String.raw`mkdir -p größe/deep empty left/out; mkfifo pipe
    echo old >old; touch mark; until [ -n "$(touch tick; find tick -cnewer mark)" ]; do :; done
    echo 1 >größe/deep/a; ln größe/deep/a twin; ln -s größe link; ln -s /no/where größe/dangling
    touch -d @1700000000.123 "$(printf 'odd\377\nname')" left/out/b left/in; chmod 4750 twin`);
  const folder = { path, newerThan: join(path, "mark"), except: ["left/out", "mark"] };
  const options = { prefix: "code/", encoding };
  const small = await listSmallFolder(folder, undefined, options);
  expect(small).toHaveLength(7);

  execFileSync("sh", ["-c", `mkdir $(seq ${SMALL_ENTRIES_MAX})`], { cwd: path });
  expect(await listSmallFolder(folder, undefined, options)).toBeNull();
  expect(sorted(small)).toEqual(
    sorted((await Array.fromAsync(findFiles(folder, undefined, options))).flat()),
  );
});

it("leaves a folder to find if it is locked, absent or another user's", async () => {
  const path = makeFolder("mkdir open locked; touch open/a; chmod 600 locked");
  const { uid } = statSync(path);
  expect(await listSmallFolder({ path: join(path, "open") }, uid, {})).toHaveLength(1);
  expect(await listSmallFolder({ path: join(path, "open") }, uid + 1, {})).toBeNull();
  expect(await listSmallFolder({ path }, uid, {})).toBeNull();
  expect(await listSmallFolder({ path: join(path, "absent") }, uid, {})).toBeNull();
});

it("vouches only for files that their owner may read", async () => {
  const list = (script: string) =>
    listSmallFolder({ path: makeFolder(script) }, undefined, { onlyUnreadable: true });
  expect(await list("echo >a")).toEqual([]);
  expect(await list("echo >a; chmod 200 a")).toBeNull();
});
