import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { warnOfInactiveEnvironment } from "./python-environment.ts";

it("warns of a program from an environment that is only on the PATH", () => {
  const prefix = mkdtempSync(join(tmpdir(), "gm-"));
  onTestFinished(() => rmSync(prefix, { recursive: true }));
  for (const folder of ["bin", "conda-meta"]) mkdirSync(join(prefix, folder));
  writeFileSync(join(prefix, "bin/torchrun"), "");
  const warning = (commandLine: string, more = {}) => {
    let text = "";
    const stderr = { write: (line: string) => (text += line) };
    const environment = { PATH: `${prefix}/bin:/usr/bin`, ...more };
    warnOfInactiveEnvironment({ cwd: "/", environment, stderr } as never, commandLine);
    return text;
  };
  expect(warning("torchrun train.py")).toContain("set CONDA_PREFIX");
  expect(warning("torchrun train.py", { CONDA_PREFIX: prefix })).toBe("");
  expect(warning("sh train.sh")).toBe("");
});
