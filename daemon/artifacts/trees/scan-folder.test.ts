import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

/** In a process of its own, because root reads everything. */
const SCAN = `
const { scanFolder } = await import(process.argv[1]);
if (process.geteuid() === 0) process.seteuid(65534);
const unreadable = [];
const listed = [...scanFolder(process.argv[2], undefined, undefined, (path) => unreadable.push(path)).keys()];
console.log(JSON.stringify({ listed, unreadable: unreadable.sort() }));`;

it("a scan names the entries that it cannot read, and lists the rest", () => {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-scan-"));
  onTestFinished(() => {
    chmodSync(join(folder, "closed"), 0o700);
    rmSync(folder, { recursive: true });
  });
  mkdirSync(join(folder, "closed"), { mode: 0 });
  writeFileSync(join(folder, "secret"), "", { mode: 0 });
  writeFileSync(join(folder, "model.pt"), "");
  for (const path of [folder, join(folder, "model.pt")]) chmodSync(path, 0o755);
  const words = ["--input-type=module", "-e", SCAN, join(import.meta.dirname, "scan-folder.ts"), folder];
  const found = JSON.parse(execFileSync(process.execPath, words, { encoding: "utf8" }));
  expect(found).toEqual({ listed: ["model.pt"], unreadable: ["closed", "secret"] });
});
