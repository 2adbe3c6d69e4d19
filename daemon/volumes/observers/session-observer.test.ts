import { expect, it } from "vitest";
import type { Access } from "./file-events.ts";
import { describeFindings, type NodeFindings } from "./findings.ts";
import { SessionObserver } from "./session-observer.ts";

function session(node = "n2") {
  const facts = { inode: "1", bytes: 8_192, writtenAtNs: 0n, isUploaded: true };
  const disk = {
    look: () => ({ ...facts }),
    isUnreadableAt: (path: string) => path === "bad",
    isFullAt: () => false,
  };
  const found: NodeFindings = { node };
  const observer = new SessionObserver("1.1/code", disk, (findings) => Object.assign(found, findings));
  let handles = 0;
  const open = (path: string, access: Access = "read") => {
    const handle = handles++;
    observer.take({ kind: "opened", handle, path: `1.1/./code/${path}`, access });
    return {
      read: (endsAt: number | null = null) =>
        observer.take({ kind: "read", handle, offset: 0, bytes: 1, endsAt }),
      close: () => observer.take({ kind: "closed", handle }),
    };
  };
  return { facts, found, observer, open };
}

it.each([
  ["still open", ["f"]],
  ["closed late", undefined],
  ["hidden by this node", undefined],
])("a new version whose old one is %s gives %j", (state, expected) => {
  const { facts, found, observer, open } = session();
  const old = open("f");
  open("g").read();
  if (state === "hidden by this node")
    observer.take({ kind: "renamed", from: "1.1/code/f", to: "1.1/code/.fuse_hidden1" });
  facts.inode = "2";
  const next = open("f");
  if (state === "closed late") old.close();
  next.read();
  expect(found.replaced).toEqual(expected);
});

it("a short read is an error only if the disk confirms it", () => {
  const { found, open } = session();
  for (const path of ["truncated", "bad"]) open(path).read(4_096);
  expect(found.unreadable).toEqual(["bad"]);
});

it.each([
  ["cache.lock", "write", "n3", true],
  ["db-shm", "write", "n3", true],
  ["cache.lock", "write", "n2", false],
  ["index.lock", "exclusive", "n3", false],
  ["uv.lock", "read", "n3", false],
  ["block", "write", "n3", false],
] as const)("%s, opened as %s by n2 and %s, is a common lock: %s", (path, access, other, expected) => {
  const sessions = [session(), session(other)];
  for (const { open } of sessions) open(path, access);
  expect(
    "locked" in
      describeFindings(
        sessions.map(({ found }) => found),
        "n1",
      ),
  ).toBe(expected);
});

it.each([
  ["small files", ["data/train/0/a", "data/val/b"], 100, 60, "--data ./data"],
  [
    "two places",
    ["my tokens.bin", "src/set/a", "src/set/b"],
    100,
    60,
    "--data './my tokens.bin' --data ./src/set",
  ],
  ["a tenth of the time", ["data/a"], 10, 180, undefined],
  ["one load", ["model.pt"], 100, 10, undefined],
  ["imports", ["src/a.py", ".venv/lib/site-packages/a/METADATA"], 100, 60, undefined],
])("the advice for %s", (_, paths, busyPercent, seconds, expected) => {
  const { found, observer, open } = session();
  for (let ms = 0; ms < seconds * 1_000; ms++) {
    if (ms % 100 >= busyPercent) continue;
    observer.advance(ms);
    open(paths[ms % paths.length]!).close();
  }
  expect(describeFindings([found], "n1").slowReads?.split("with ")[1]).toBe(expected);
});
