import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { shortenLog } from "./own-log.ts";

it("keeps the newest lines of a long log, and those before in a second file", () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-log-"));
  const path = join(dir, "daemon.log");
  const output = openSync(path, "a");
  onTestFinished(() => {
    closeSync(output);
    rmSync(dir, { recursive: true });
  });
  writeSync(output, "one\n");
  shortenLog(path, output, 10);
  expect(readdirSync(dir)).toEqual(["daemon.log"]);
  writeSync(output, "two\nthree\n");
  shortenLog(path, output, 10);
  writeSync(output, "four\n");
  expect(readFileSync(`${path}.old`, "utf8")).toBe("one\ntwo\nthree\n");
  expect(readFileSync(path, "utf8")).toBe("four\n");
});

it("leaves the file alone when the output goes elsewhere", () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-log-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const other = openSync(join(dir, "other"), "a");
  writeSync(other, "a long line\n");
  closeSync(openSync(join(dir, "daemon.log"), "a"));
  shortenLog(join(dir, "daemon.log"), other, 1);
  closeSync(other);
  expect(readFileSync(join(dir, "other"), "utf8")).toBe("a long line\n");
});
