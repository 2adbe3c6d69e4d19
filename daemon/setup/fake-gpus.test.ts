import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { DataFolder } from "./data-folder.ts";
import { useFakeGpus, writeFakeGpus } from "./fake-gpus.ts";

it("a daemon does not inherit the fake GPUs of the one that started it", () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-fake-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const leader = new DataFolder(join(dir, "dev1"));
  const env = { PATH: "/opt/bin:/bin" };
  writeFakeGpus(leader, 2);
  useFakeGpus(leader, env);
  expect(env.PATH).toBe(`${leader.path}/fake-gpus:/opt/bin:/bin`);
  useFakeGpus(new DataFolder(join(dir, "machines/cloud-1")), env);
  expect(env.PATH).toBe("/opt/bin:/bin");
});
