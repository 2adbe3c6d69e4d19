import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Cli } from "../cli.ts";
import { runCli } from "../program.ts";
import { runInAgent, suitsAgent } from "./front.ts";
import { serveCommands } from "./server.ts";

/** As `runCli`, through a front, a socket and an agent in this process. */
export async function runThroughAgent(cli: Cli, argv: readonly string[]): Promise<number> {
  if (!suitsAgent(cli, argv)) return runCli(cli, argv);
  const folder = mkdtempSync(join(tmpdir(), "gm-"));
  const address = { socketPath: join(folder, "socket"), identity: "test" };
  const stop = await serveCommands(address, () => false);
  const outcome = await runInAgent(cli, argv, address);
  stop();
  rmSync(folder, { recursive: true });
  if (outcome.kind === "exit") return outcome.code;
  if (outcome.kind === "handOver") return runCli({ ...cli, shownNotes: new Set(outcome.shownNotes) }, argv);
  throw new Error(`the agent is ${outcome.kind}`);
}
