import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { withoutInheritedFiles } from "./inherited-files.ts";

it.each([true, false])("closes the files that a child would inherit, except file 3 (bash: %s)", (hasBash) => {
  const list = ["sh", "-c", "ls /proc/$$/fd; :"];
  const openFiles = (argv: readonly string[]): string =>
    execFileSync("bash", ["--norc", "-c", 'exec "$@" 3<&0 4<&0 57<&0', "sh", ...argv], { encoding: "utf8" });
  expect(openFiles(list)).toContain("57\n");
  expect(openFiles(withoutInheritedFiles(list, hasBash))).toBe("0\n1\n2\n3\n");
  const signals = ["grep", "^Sig[BI]", "/proc/self/status"];
  expect(openFiles(withoutInheritedFiles(signals, hasBash))).toBe(openFiles(signals));
});
