import { spawn } from "node:child_process";
import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { AGENT_ARGUMENT, type AgentAddress } from "./address.ts";
import type { NoAgent } from "./front.ts";

/** So many commands within this time start an agent. */
export const BURST = { commands: 3, ms: 5_000 };
const RECENT_COMMANDS_MAX = 32;
/** After this time, a start counts as failed. */
const START_MS_MAX = 60_000;

/** This file exists while an agent starts, so that commands that run at once start only one. */
export function startLockPath({ socketPath }: AgentAddress): string {
  return `${socketPath}.starting`;
}

/** Counts a command that found no agent, and starts one for later commands if they come in quick succession. */
export function startAgentIfBusy(address: AgentAddress, { kind }: NoAgent): void {
  try {
    if (kind === "unresponsive") rmSync(address.socketPath, { force: true });
    if (countCommand(address) < BURST.commands) return;
    const lock = startLockPath(address);
    const held = statSync(lock, { throwIfNoEntry: false });
    if (held !== undefined && Math.abs(Date.now() - held.mtimeMs) > START_MS_MAX) rmSync(lock);
    writeFileSync(lock, "", { flag: "wx" });
    const words = [...process.execArgv, process.argv[1] ?? "", AGENT_ARGUMENT];
    spawn(process.execPath, words, { cwd: "/", detached: true, stdio: "ignore" })
      .on("error", () => undefined)
      .unref();
  } catch {
    // Another command holds the lock, or the disk is full. Commands work without an agent.
  }
}

/** Returns the number of recent commands for this address. A count that is lost in a race only delays the start. */
function countCommand({ socketPath }: AgentAddress): number {
  const [file, name, now] = [join(dirname(socketPath), "recent"), basename(socketPath), Date.now()];
  const recent = [...readFileSync(file, { encoding: "utf8", flag: "a+" }).split("\n"), `${now} ${name}`]
    .filter((line) => Math.abs(now - Number.parseInt(line, 10)) <= BURST.ms)
    .slice(-RECENT_COMMANDS_MAX);
  writeFileSync(file, recent.join("\n"));
  return recent.filter((line) => line.endsWith(` ${name}`)).length;
}
