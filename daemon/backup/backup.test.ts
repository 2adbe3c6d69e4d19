import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterAll, expect, it } from "vitest";
import { newPassphraseKey } from "../../runtime/passphrase-key.ts";
import { recordsOf } from "../../state/records.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { MemoryStore } from "../state-store/testing/memory-store.ts";
import { createBackup, openBackup } from "./backup.ts";
import { backUpIfDue } from "./schedule.ts";

const PASSPHRASE = "grüne Wiese";
const dir = mkdtempSync(join(tmpdir(), "gm-"));
afterAll(() => rmSync(dir, { recursive: true }));

const cluster = new TestCluster();
cluster.register("a");
const job = cluster.submit({ environment: [{ name: "TEXT", value: "é\u2028\n".repeat(30_000) }] });
const store = new MemoryStore();
for (const command of cluster.log) await store.propose(command);
const key = await newPassphraseKey(PASSPHRASE);
const bytes = await buffer(createBackup(store, key, 1));

function open(content: Buffer, passphrase = PASSPHRASE) {
  writeFileSync(join(dir, "file"), content);
  return openBackup(join(dir, "file"), () => Promise.resolve(passphrase));
}

it("a backup has the state of its start, and opens with either Unicode form of the passphrase", async () => {
  const before = [...recordsOf(store.view())];
  const begun = createBackup(store, key, 1);
  await store.propose({ kind: "cancelJob", at: 2, requestId: "cancel", job, by: "alice" });
  const { view } = await open(await buffer(begun), PASSPHRASE.normalize("NFD"));
  expect([...recordsOf(view)]).toEqual(before);
});

it.each([
  ["wrong passphrase", bytes, "another one"],
  ["truncated or damaged", bytes.subarray(0, -1), PASSPHRASE],
  ["truncated or damaged", bytes.subarray(0, 40), PASSPHRASE],
  ["truncated or damaged", Buffer.alloc(0), PASSPHRASE],
  ["truncated or damaged", Buffer.from(bytes).fill(0, 200, 216), PASSPHRASE],
  ["from a newer gpumesh", Buffer.from("gpumesh-backup 999 any layout"), PASSPHRASE],
  ["is not a backup", Buffer.from("name: train"), PASSPHRASE],
])("a refusal names its cause: %s (%#)", async (cause, content, passphrase) => {
  await expect(open(content, passphrase)).rejects.toThrow(cause);
});

it("a schedule retries after a failure, keeps the newest backups, and deletes nothing else", async () => {
  const folder = join(dir, "scheduled");
  const atMinute = (minute: number) =>
    backUpIfDue({ store, now: () => minute * 60_000, log: () => undefined });
  await store.propose({
    kind: "setBackupSchedule",
    at: 0,
    requestId: "set",
    schedule: { folder, everyMs: 600_000, keep: 2, key },
  });
  writeFileSync(folder, "");
  await atMinute(0);
  expect(store.view().mesh?.backups?.failure?.message).toContain("EEXIST");
  rmSync(folder);
  await atMinute(1);
  writeFileSync(join(folder, "gpumesh-mesh-0.backup"), "");
  for (const minute of [11, 15, 21, 22]) await atMinute(minute);
  expect(readdirSync(folder).toSorted()).toEqual(
    ["0", "19700101T001100Z", "19700101T002100Z"].map((time) => `gpumesh-mesh-${time}.backup`),
  );
  expect(store.view().mesh?.backups?.failure).toBeUndefined();
});
