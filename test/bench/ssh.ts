import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { promisify } from "node:util";
import { TestMesh } from "../harness/test-mesh.ts";
import { repositoryRoot } from "../machine.ts";
import type { BenchResult } from "./bench.ts";

const KEYS = 101;
const COPY_MB = 200;
const ROUNDS = 3;

/** Compares OpenSSH through `gpumesh ssh-config` with `job exec`: the median echo, and the quickest copy each way. */
export async function run(): Promise<BenchResult> {
  const mesh = await TestMesh.start({ daemons: 1 });
  const PATH = `${join(repositoryRoot, "package")}:${process.env["PATH"]}`;
  // `ssh-config` keeps a host key in HOME.
  const env = { ...process.env, PATH, HOME: mesh.dir, GPUMESH_CONTEXT: mesh.contextDir };
  const options = { cwd: mesh.dir, env };
  const seconds = async (line: string): Promise<number> => {
    const begun = performance.now();
    await promisify(execFile)("sh", ["-c", line], options);
    return (performance.now() - begun) / 1_000;
  };
  const speed = async (line: string): Promise<number> => {
    let least = Infinity;
    for (let round = 0; round < ROUNDS; round++) least = Math.min(least, await seconds(line));
    return Math.round(COPY_MB / least);
  };
  const measure = async (remote: string) => {
    const cat = spawn("sh", ["-c", `exec ${remote} cat`], options);
    const times: number[] = [];
    for (let key = 0; key < KEYS; key++) {
      const begun = performance.now();
      cat.stdin.write("x");
      await once(cat.stdout, "data");
      times.push(performance.now() - begun);
    }
    cat.stdin.end();
    await once(cat, "close");
    return {
      echoMs: Number(times.toSorted((a, b) => a - b)[(KEYS - 1) / 2]?.toFixed(1)),
      upMbPerS: await speed(`${remote} 'cat >copy' <data`),
      downMbPerS: await speed(`${remote} cat copy </dev/null | cmp - data`),
    };
  };
  try {
    const id = await mesh.submit({ command: "sleep 3600" });
    await mesh.inState(id, "running");
    await seconds(`gpumesh ssh-config >config && head -c ${COPY_MB}MB /dev/urandom >data`);
    const result = {
      exec: await measure(`gpumesh job exec ${id} --`),
      ssh: await measure(`ssh -F config ${id}.gpumesh`),
    };
    const lines = Object.entries(result).map(
      ([name, one]) => `${name}: echo ${one.echoMs} ms, up ${one.upMbPerS} MB/s, down ${one.downMbPerS} MB/s`,
    );
    return { table: lines.join("\n"), result };
  } finally {
    await mesh.stop();
  }
}
