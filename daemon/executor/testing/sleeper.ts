import { spawn, type ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import { HANG_MS } from "../../../runtime/testing/hang.ts";

/**
 * Starts a process that sleeps, and returns once /proc shows its environment. The event `spawn` can come before that:
 * the kernel lets the parent go on in `begin_new_exec`, and notes the environment later, in `create_elf_tables`.
 */
export function sleeperWith(variables: Readonly<Record<string, string>>): ChildProcess {
  const env = { PATH: "/usr/bin:/bin", ...variables };
  const child = spawn("sleep", ["600"], { env, detached: true, stdio: "ignore" });
  const deadline = performance.now() + HANG_MS;
  while (readFileSync(`/proc/${child.pid}/environ`).length === 0)
    if (performance.now() > deadline) throw new Error(`process ${child.pid} shows no environment`);
  return child;
}
