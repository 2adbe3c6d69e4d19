import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { expect, it } from "vitest";
import { findProcesses } from "./find-processes.ts";

it("finds a process by a folder whose name is not ASCII", async ({ onTestFinished }) => {
  const folder = `/srv/données/${randomUUID()}`;
  const child = spawn("sh", ["-c", "read -r _", folder]);
  onTestFinished(() => void child.kill());
  await expect.poll(() => findProcesses(`${folder}\0`)).toEqual([child.pid]);
  expect(findProcesses(`${folder}/`)).toEqual([]);
});
