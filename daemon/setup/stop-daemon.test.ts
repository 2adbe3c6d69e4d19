import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { DataFolder } from "./data-folder.ts";
import { stopDaemon } from "./stop-daemon.ts";

it("kills a daemon that does not end when it is told to", async () => {
  const folder = new DataFolder(mkdtempSync(join(tmpdir(), "gm-stop-")));
  const daemon = spawn("sh", ["-c", "trap '' TERM; echo deaf; exec sleep 1000"]);
  onTestFinished(() => {
    daemon.kill("SIGKILL");
    rmSync(folder.path, { recursive: true });
  });
  await once(daemon.stdout, "data");
  const [, afterName = ""] = readFileSync(`/proc/${daemon.pid}/stat`, "utf8").split(") ");
  writeFileSync(folder.lockFile, `${daemon.pid} ${afterName.split(" ")[19]}\n`);
  const ended = once(daemon, "exit");
  expect(await stopDaemon(folder, 100)).toBe(true);
  expect(await ended).toEqual([null, "SIGKILL"]);
});
