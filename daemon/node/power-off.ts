import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import { machineNumber } from "../../model/pool/machine.ts";
import { span } from "../../model/text/span.ts";
import type { DaemonConfig } from "../setup/data-folder.ts";

const TICK_MS = 10_000;

interface PowerOffOptions {
  /** A machine with a copy of the mesh's state stays on: a recovery may need it. */
  readonly holdsState: () => boolean;
  readonly powerOff: () => Promise<void>;
  readonly signal: AbortSignal;
  readonly log: Logger;
}

/**
 * Powers a pool's machine off after its time without a leader. Returns the function to call when a leader answers.
 *
 * Witnesses do not count, because orphans would keep each other on. The time is counted in ticks of a monotonic timer,
 * so neither a step of the clock nor a suspension uses it up.
 */
export function powerOffWhenOrphaned(
  { meshId, name, powerOffAfterMs }: Pick<DaemonConfig, "meshId" | "name" | "powerOffAfterMs">,
  { holdsState, powerOff, signal, log }: PowerOffOptions,
): () => void {
  if (powerOffAfterMs === undefined || machineNumber(meshId, name) === null) return () => undefined;
  let ticks = 0;
  const tick = async (): Promise<void> => {
    const silentMs = ticks * TICK_MS;
    ticks += 1;
    if (silentMs < powerOffAfterMs || holdsState()) return;
    log(
      `no leader has answered for ${span(silentMs)}: powering off, as the pool's --power-off-after asks`,
      "warn",
    );
    await powerOff();
  };
  every(TICK_MS, tick, {
    signal,
    onError: (error) => log(`cannot power off: ${errorMessage(error)}`, "error"),
  });
  return () => void (ticks = 0);
}

export async function powerOffMachine(): Promise<void> {
  await promisify(execFile)("poweroff");
}
