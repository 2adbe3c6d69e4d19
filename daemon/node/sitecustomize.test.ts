// Needs: python
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { cleanUp, temporaryFolder } from "../agent/testing/agent.fixture.ts";

afterEach(cleanUp);

it("Python dumps its stack on SIGURG, has no extra thread, and still loads its own sitecustomize", (context) => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, "sitecustomize.py"), "print('own')");
  const env = {
    PATH: process.env["PATH"],
    PYTHONPATH: `${import.meta.dirname}:${folder}`,
    GPUMESH_HANG_TEMP: folder,
  };
  const program =
    "import signal, threading; signal.raise_signal(signal.SIGURG); print(threading.active_count())";
  const ran = spawnSync("python3", ["-B", "-c", program], { env, encoding: "utf8" });
  if (ran.error !== undefined) context.skip("this machine has no python3");
  expect(ran).toMatchObject({ status: 0, stdout: "own\n1\n", stderr: "" });
  expect(readFileSync(join(folder, "gpumesh-python-stacks"), "utf8")).toContain('File "<string>", line 1');
});
