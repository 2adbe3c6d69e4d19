import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished, type TestContext } from "vitest";
import { checkedLine } from "./fail-fast.ts";

export const NEW_JOB = { failFast: true, detectBash: true, commandShell: "bash" } as const;

/** The `/bin/sh` of each kind of machine, and whether it has bash. */
const MACHINES = {
  "with bash": ["/bin/dash", true],
  "with only dash": ["/bin/dash", false],
  "with only BusyBox": ["/bin/busybox", false],
} as const;

type Machine = keyof typeof MACHINES;
export const ALL_MACHINES = Object.keys(MACHINES) as readonly Machine[];

const PROGRAMS = ["cat", "env", "grep", "head", "tee", "yes", "sleep", "xargs", "kill"];

export function skipWithout(machine: Machine, context: TestContext): void {
  const [shell] = MACHINES[machine];
  context.skip(!existsSync(shell), `${shell} is not installed`);
}

/** Runs a job's command in a real shell, in an empty folder that is also its home. */
export function runLine(
  script: string,
  {
    spec = NEW_JOB,
    machine = "with bash",
    env = {},
  }: {
    readonly spec?: Parameters<typeof checkedLine>[0];
    readonly machine?: Machine;
    readonly env?: NodeJS.ProcessEnv;
  } = {},
): { status: number | null; stdout: string; stderr: string } {
  const home = mkdtempSync(join(tmpdir(), "run-line-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const [shell, hasBash] = MACHINES[machine];
  const bin = join(home, ".bin");
  mkdirSync(bin);
  symlinkSync(shell, join(bin, "sh"));
  for (const name of PROGRAMS) symlinkSync(`/bin/${name}`, join(bin, name));
  // It takes a process id, so that a test ends no other process.
  writeFileSync(join(bin, "pkill"), '#!/bin/sh\nkill "$@"', { mode: 0o755 });
  const line = checkedLine(spec, script).replaceAll("_gpumesh_sh=/bin/sh", `_gpumesh_sh=${bin}/sh`);
  const { status, stdout, stderr } = spawnSync(join(bin, "sh"), ["-c", line], {
    cwd: home,
    env: { HOME: home, PATH: hasBash ? `${bin}:${process.env["PATH"]}` : bin, ...env },
    encoding: "utf8",
  });
  return { status, stdout, stderr };
}
