import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { readBootId } from "../../executor/boot-clock.ts";
import { hasRebootMark, markIfRebooted } from "./reboot-mark.ts";

it.each([
  ["another boot", "earlier", 0, true],
  ["this boot", readBootId(), 2 * Date.now(), false],
])("tells an attempt of %s by its boot id, wherever the clock stands", (_, bootId, now, isMarked) => {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-reboot-"));
  const clock = vi.spyOn(Date, "now").mockReturnValue(now);
  onTestFinished(() => {
    clock.mockRestore();
    rmSync(folder, { recursive: true });
  });
  markIfRebooted(folder, null, bootId);
  expect(hasRebootMark(folder)).toBe(isMarked);
});

it("makes the folders again that the cut has taken", () => {
  const jobs = mkdtempSync(join(tmpdir(), "gpumesh-reboot-"));
  onTestFinished(() => rmSync(jobs, { recursive: true }));
  markIfRebooted(join(jobs, "2.1"), null, "earlier");
  expect(readdirSync(join(jobs, "2.1"), { recursive: true, encoding: "utf8" }).toSorted()).toEqual([
    "logs",
    "usage",
    "usage/.rebooted",
  ]);
});
