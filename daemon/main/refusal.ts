import { LogError } from "../raft/log/raft-log.ts";

/** The mesh takes this daemon back only after an operator has acted, so it must not be started again by itself. */
export class NodeRefused extends Error {}

/**
 * The exit code then. The service leaves such a daemon down: see `RestartPreventExitStatus` in
 * `setup/service/systemd-unit.ts`, and `supervise.sh`.
 */
export const EXIT_REFUSED = 77;

export function isRefusal(error: unknown): boolean {
  return error instanceof NodeRefused || (error instanceof LogError && error.code === "refused");
}
