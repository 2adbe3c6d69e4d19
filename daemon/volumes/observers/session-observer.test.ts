import { expect, it } from "vitest";
import type { Access } from "./file-events.ts";
import { describeFindings, type NodeFindings } from "./findings.ts";
import { SessionObserver } from "./session-observer.ts";

function session(node = "n2") {
  const facts = { inode: "1", bytes: 8_192, writtenAtNs: 0n, isUploaded: true };
  const disk = {
    look: () => ({ ...facts }),
    isUnreadableAt: (path: string) => path === "bad",
    isUnlistable: (_: string, entries: number) => entries < 200,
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
  const lookUp = (path: string, isAlone = true) =>
    observer.take({ kind: "lookedUp", path: `1.1/code/${path}`, isAlone });
  return { facts, found, observer, open, lookUp };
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
  expect(describeFindings([found], "n1").slowReads?.match(/with (.*)\. They are then read-only/)?.[1]).toBe(
    expected,
  );
});

it.each([
  [[100, 0, 0], ["."]],
  [[100, 100, 0], undefined],
])("a listing of %j of 200 entries gives %j", (replies, expected) => {
  const { found, observer } = session();
  observer.take({ kind: "folderOpened", handle: 0, path: "1.1/code" });
  for (const entries of replies) observer.take({ kind: "listed", handle: 0, entries });
  expect(found.unreadable).toEqual(expected);
});

it.each(["lookupFailed", "createFailed"] as const)(
  "%s is a read error only if the disk confirms it",
  (kind) => {
    const { found, observer } = session();
    for (const name of ["taken", "bad"]) observer.take({ kind, path: `1.1/code/${name}` });
    expect(found.unreadable).toEqual(["bad"]);
  },
);

it.each([
  [5, undefined],
  [2_000, ["f"]],
])("a newer version's size, %i ms after the open, gives %j", (ms, expected) => {
  const { facts, found, observer, open, lookUp } = session();
  const old = open("f");
  Object.assign(facts, { inode: "2", bytes: 1 });
  observer.advance(ms);
  lookUp("f");
  old.read();
  expect(found.replaced).toEqual(expected);
});

it.each([
  ["db", "write", false, "read", undefined],
  ["db", "write", true, "read", ["db"]],
  ["db", "write", false, "write", ["db"]],
  ["n.lock", "read", false, "write", ["n.lock"]],
] as const)(
  "%s, open to %s, written: %s, under a %s lock gives %j",
  async (path, access, isWritten, mode, expected) => {
    const { found, observer, open } = session();
    const locks = () => Promise.resolve({ read: new Set(""), write: new Set(""), [mode]: new Set(["1"]) });
    open(path, access);
    await observer.checkLocks(locks);
    if (isWritten) observer.take({ kind: "written", handle: 0 });
    await observer.checkLocks(locks);
    expect(found.locked).toEqual(expected);
  },
);

it.each([
  ["another node", 9, ["n.lock"]],
  ["another node", 2, undefined],
  ["this node", 9, undefined],
  ["an unanswered request", 9, undefined],
])("a lock file that %s changes %i times gives %j", (who, turns, expected) => {
  const { facts, found, observer, open, lookUp } = session();
  for (let turn = 0; turn < turns; turn++) {
    open("n.lock", "write").close();
    facts.writtenAtNs++;
    if (who === "this node") observer.take({ kind: "touched", path: "1.1/code/n.lock" });
    lookUp("n.lock", who !== "an unanswered request");
  }
  expect(found.locked).toEqual(expected);
});

it.each([
  [20, 0, ["a"]],
  [20, 200, undefined],
  [1, 20, undefined],
])("round trips of %i ms and steps of %i ms give %j", (tripMs, stepMs, expected) => {
  const { found, observer, open, lookUp } = session();
  for (let ms = 0; ms < 60_000; ms += 2 * tripMs + stepMs) {
    observer.advance(ms);
    lookUp("a");
    observer.advance(ms + tripMs);
    open("a").close();
  }
  expect(found.slowReads).toEqual(expected);
});
