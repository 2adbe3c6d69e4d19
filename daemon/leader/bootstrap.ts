import type { Logger } from "../../runtime/logger.ts";
import type { AddJoinToken, InitialiseMesh } from "../../model/command.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Store } from "../state-store/store.ts";

const RETRY_DELAY_MS = 500;

export interface BootstrapOptions {
  readonly store: Store;
  /** The first commands of a mesh, in order; empty on every daemon except the bootstrap node. */
  readonly commands: readonly (InitialiseMesh | AddJoinToken)[];
  readonly log: Logger;
}

/**
 * Proposes the first commands of a mesh, except those that an earlier run has committed. Tries again until all are
 * committed. Returns the stop function.
 */
export function startBootstrap({ store, commands, log }: BootstrapOptions): () => void {
  let stopped = false;
  let retry: NodeJS.Timeout | undefined;
  const found = async (): Promise<void> => {
    for (const command of commands) {
      if (stopped || isDone(store.view(), command)) continue;
      const result = await store.propose(command);
      if (result.kind === "refused") log(`${command.kind} was refused: ${result.reason}`, "warn");
    }
  };
  const run = (): void => {
    found().catch((error: unknown) => {
      if (stopped) return;
      log(`the mesh is not created yet; trying again: ${String(error)}`, "warn");
      retry = setTimeout(run, RETRY_DELAY_MS);
    });
  };
  run();
  return () => {
    stopped = true;
    clearTimeout(retry);
  };
}

function isDone(view: StateView, command: InitialiseMesh | AddJoinToken): boolean {
  return command.kind === "initialiseMesh" ? view.mesh !== null : view.tokens.has(command.id);
}
