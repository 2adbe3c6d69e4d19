import type { Lease } from "../agent/link/lease.ts";
import { bootClockMs } from "../executor/boot-clock.ts";
import { ProcessExecutor } from "../executor/process-executor.ts";
import { openChannel } from "../mesh/tls/channels.ts";
import { Holds } from "../mesh/witness/holds.ts";
import { Peers } from "../mesh/peers.ts";
import { readDaemonCredentials } from "../security/credentials-store.ts";
import type { DataFolder } from "../setup/data-folder.ts";
import { processesOf } from "./processes-of.ts";

/**
 * Keeps the jobs running that an earlier daemon of this node has left. Their lease has only a few seconds left, and
 * on a busy machine the rest of the daemon takes longer to load. So this function runs first and loads little. It
 * resumes no job whose deadline has passed.
 *
 * Resolves when the witnesses have extended the lease, or cannot. It must wait for that, because the process reads no
 * answers while modules load. Returns a function that ends the holding, for when the agent takes over.
 */
export async function holdOn(folder: DataFolder, lease: Lease): Promise<() => void> {
  const nothing = (): void => undefined;
  const [config, directory] = [folder.readConfig(), folder.readDirectory()];
  if (config === null || directory === null) return nothing;
  const executor = new ProcessExecutor(processesOf(folder, config));
  const { leaseMs } = directory.witnesses();
  const nowMs = bootClockMs();
  // A deadline beyond the longest lease does not come from a lease. Such ranks are never fenced.
  const isLeased = (atMs: number | null): atMs is number =>
    atMs !== null && atMs > nowMs && atMs <= nowMs + leaseMs;
  const running = (await executor.list()).filter(({ deadlineMs }) => isLeased(deadlineMs));
  const credentials = running.length === 0 ? null : await readDaemonCredentials(folder.identity);
  if (credentials?.kind !== "found") return nothing;

  for (const { deadlineMs } of running) lease.resume(deadlineMs ?? 0);
  const identity = credentials.credentials;
  const peers = new Peers(directory, ({ name, address }) =>
    openChannel({ address, peerName: name, identity }),
  );
  const onHeld = (sinceMs: number): void => {
    // Once a leader has accepted the daemon, only newer witnesses may count. The agent asks those.
    if (lease.session !== null || lease.hold(sinceMs, leaseMs, bootClockMs()) === null) return;
    // If extending a deadline fails here, the agent extends it later or gives the part up.
    for (const { part } of running) executor.setDeadline(part, lease.deadlineMs()).catch(nothing);
  };
  const holds = new Holds({ self: config.name, peers, directory, bootClockMs, onHeld });
  holds.start();
  await holds.outcome();
  return () => {
    holds.stop();
    peers.stop();
  };
}
