import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { cliProgram } from "../../package/programs.fixture.ts";

export interface Dashboard {
  readonly link: string;
  stop(): void;
}

/** Runs this checkout's `gpumesh dashboard`. */
export async function startDashboard(contextDir: string): Promise<Dashboard> {
  const env = { ...process.env, GPUMESH_AGENT: "off", GPUMESH_CONTEXT: contextDir };
  const child = spawn(process.execPath, [cliProgram, "dashboard"], {
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  for await (const link of createInterface(child.stdout)) return { link, stop: () => void child.kill() };
  throw new Error("gpumesh dashboard ended without a link");
}
