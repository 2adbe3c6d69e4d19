import { appendFileSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { AuditTrail, type AuditNote } from "./audit-trail.ts";

const all = { user: "", sinceMs: 0, limit: 1_000 };
let folder: string;
let path: string;
let logged: string[];
let trail: AuditTrail;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "gm-audit-"));
  path = join(folder, "audit");
  logged = [];
  trail = new AuditTrail(path, (line) => logged.push(line), 2_000);
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function noted(atMs: number, changes: Partial<AuditNote> = {}): AuditNote {
  const note = { atMs, user: "ada", from: "127.0.0.1:1", call: "CancelJob", subject: "job 1", refusal: "" };
  trail.note({ ...note, ...changes });
  return { ...note, ...changes };
}

it("gives the newest notes that fit, the oldest first, also after a restart", async () => {
  const notes = [1, 2, 3, 4].map((at) => noted(at, { user: at === 3 ? "bo" : "ada" }));
  expect(await trail.read(all)).toEqual(notes);
  trail = new AuditTrail(path, () => undefined);
  expect(await trail.read({ ...all, limit: 2 })).toEqual(notes.slice(2));
  expect(await trail.read({ ...all, user: "ada", sinceMs: 2 })).toEqual([notes[1], notes[3]]);
});

it("skips the half line of a daemon that was killed", async () => {
  const first = noted(1);
  await trail.read(all);
  appendFileSync(path, '{"atMs": 2, "us\n');
  const last = noted(3);
  expect(await trail.read(all)).toEqual([first, last]);
});

it("keeps a limited number of bytes, and the newest notes", async () => {
  for (let at = 1; at <= 100; at += 1) {
    noted(at);
    if (at % 10 === 0) await trail.flush();
  }
  const kept = await trail.read(all);
  expect(kept.at(-1)?.atMs).toBe(100);
  expect(kept.length).toBeGreaterThan(10);
  expect(kept.length).toBeLessThan(60);
  expect(statSync(path, { throwIfNoEntry: false })?.size ?? 0).toBeLessThanOrEqual(2_000);
});

it("notes a stranger who tries again and again once a minute", async () => {
  const stranger = { user: "", refusal: "no certificate" };
  noted(0, stranger);
  noted(30_000, { ...stranger, from: "127.0.0.1:2" });
  noted(30_000, { ...stranger, from: "127.0.0.2:1" });
  noted(60_000, stranger);
  expect((await trail.read(all)).map(({ atMs }) => atMs)).toEqual([0, 30_000, 60_000]);
});

it("says once that it cannot write, and goes on", async () => {
  rmSync(folder, { recursive: true });
  for (const at of [1, 2]) {
    noted(at);
    await trail.flush();
  }
  expect(logged).toEqual([
    expect.stringMatching(/^cannot write to the audit log, so new entries are lost: .*ENOENT/),
  ]);
});
