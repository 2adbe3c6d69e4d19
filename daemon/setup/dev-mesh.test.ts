import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { stopDevMesh } from "./dev-mesh.ts";

it("also stops a daemon that did not serve in time when its mesh was started", async () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-dev-"));
  const daemon = spawn("sleep", ["1000"]);
  onTestFinished(() => {
    daemon.kill("SIGKILL");
    rmSync(dir, { recursive: true });
  });
  await once(daemon, "spawn");
  for (const name of ["dev1", "dev2"]) mkdirSync(join(dir, name));
  const [, afterName = ""] = readFileSync(`/proc/${daemon.pid}/stat`, "utf8").split(") ");
  writeFileSync(join(dir, "dev2/lock"), `${daemon.pid} ${afterName.split(" ")[19]}\n`);
  const ended = once(daemon, "exit");
  expect(await stopDevMesh(dir, async () => {})).toEqual(["dev2"]);
  expect(await ended).toEqual([null, "SIGTERM"]);
});
