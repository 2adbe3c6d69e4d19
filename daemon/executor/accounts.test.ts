import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { addAccount, findGroups, giveFolders } from "./accounts.ts";
import { canMount, withFolders } from "./processes/own-mounts.ts";
import { dropPrivileges } from "./run-as.ts";

const user = { name: "gm-unknown", uid: 470_011, gid: 470_011, home: "/home/of" };
let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "gm-accounts-"));
  mkdirSync(join(root, "etc"));
});
afterEach(() => rmSync(root, { recursive: true }));

const read = (path: string): string => readFileSync(join(root, path), "utf8");

it("adds each entry once, keeps the others, and makes a missing file", async () => {
  writeFileSync(join(root, "etc/passwd"), "root:x:0:0::/root:/bin/sh");
  for (const _ of [1, 2]) await addAccount(root, user, [{ name: "lab", gid: 50 }]);
  expect(read("etc/passwd")).toBe(
    "root:x:0:0::/root:/bin/sh\ngm-unknown:x:470011:470011::/home/of:/bin/sh\n",
  );
  expect(read("etc/group")).toBe("lab:x:50:gm-unknown\n");
});

it("follows no link, and opens no pipe", async () => {
  writeFileSync(join(root, "passwd"), "kept");
  symlinkSync(join(root, "passwd"), join(root, "etc/passwd"));
  execFileSync("mkfifo", [join(root, "etc/group")]);
  await addAccount(root, user, []);
  rmSync(join(root, "etc"), { recursive: true });
  symlinkSync(root, join(root, "etc"));
  await addAccount(root, user, []);
  expect(read("passwd")).toBe("kept");
});

it.skipIf(!canMount())("names an unknown uid outside containers too (as root that can mount)", async () => {
  await addAccount(root, user, [...(await findGroups(user)), { name: "lab", gid: 50 }]);
  const mounts = ["/etc/passwd", "/etc/group"].map((target) => ({ source: join(root, target), target }));
  const line = [...withFolders(mounts, "/", true), ...dropPrivileges(user), "id"].join(" ");
  expect(execFileSync("sh", ["-c", line], { encoding: "utf8" })).toMatch(
    /^uid=470011\(gm-unknown\).*50\(lab\)/,
  );
});

it.skipIf(process.getuid?.() !== 0)("gives only the named folders, through no link (as root)", async () => {
  mkdirSync(join(root, "srv/app/below"), { recursive: true });
  symlinkSync(root, join(root, "link"));
  await giveFolders(root, user, ["/srv/app/", "/", "/link", "/link/etc", "/absent"]);
  const paths = [".", "etc", "srv", "srv/app", "srv/app/below"];
  expect(paths.filter((path) => statSync(join(root, path)).uid === user.uid)).toEqual(["srv/app"]);
});
