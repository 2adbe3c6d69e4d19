import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AGENT_ARGUMENT } from "../cli/agent/address.ts";
import { endLeftBehind, processesWith } from "./runner/left-behind.ts";

/** Allows CLI agents, which tests and benchmarks otherwise switch off, and ends them. */
export class AgentFolder {
  readonly path = mkdtempSync(join(tmpdir(), "gm-"));
  readonly sockets = join(this.path, `gpumesh-agent-${process.geteuid?.()}`);
  readonly environment = { GPUMESH_AGENT: "", XDG_RUNTIME_DIR: this.path };
  readonly #mark = `XDG_RUNTIME_DIR=${this.path}`;

  pids(): readonly number[] {
    return processesWith(this.#mark).flatMap(({ pid, command }) =>
      command.endsWith(AGENT_ARGUMENT) ? pid : [],
    );
  }

  async remove(): Promise<void> {
    rmSync(this.path, { recursive: true });
    await endLeftBehind(this.#mark);
  }
}
