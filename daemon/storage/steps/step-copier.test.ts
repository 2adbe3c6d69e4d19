import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { StepCopier } from "./step-copier.ts";
import { StepFiles } from "./step-files.ts";

it("holds a step once if the end of the attempt looks for it while the regular look does", async () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-steps-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const [saved, held, mark] = [join(dir, "saved"), join(dir, "held"), join(dir, "mark")];
  mkdirSync(saved);
  writeFileSync(join(saved, "step-1"), "weights");
  writeFileSync(mark, "");
  const unused = (): Promise<never> => Promise.reject(new Error("a look copies nothing"));
  const files = new StepFiles(saved, held, null);
  const hold = vi.spyOn(files, "hold");
  const copier = new StepCopier({
    files,
    mark,
    isAlone: true,
    store: unused,
    forget: unused,
    exchange: unused,
    everyMs: 1_000,
    log: () => undefined,
  });
  await Promise.all([copier.look(), copier.look()]);
  expect(readdirSync(join(held, "1"))).toEqual(["step-1"]);
  expect(hold).toHaveBeenCalledTimes(1);
});
