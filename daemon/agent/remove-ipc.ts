import { existsSync } from "node:fs";
import { runCommand } from "../../runtime/run-command.ts";
import type { NodeFault } from "../../model/node/node.ts";
import { systemPath } from "../executor/processes/system-programs.ts";
import { findUser } from "../executor/run-as.ts";

/** logind spares system users, and nobody never logs in (systemd's UIDS-GIDS.md). */
const SYSTEM_UID_MAX = 999;
const NOBODY = 65_534;
const LOGIND = ["org.freedesktop.login1", "/org/freedesktop/login1", "org.freedesktop.login1.Manager"];

/**
 * Warns if systemd-logind would delete a job's shared memory when its user logs out of the node (RemoveIPC= in
 * logind.conf(5)). NCCL and PyTorch's data loaders then fail with errors that do not name the cause.
 */
export class RemoveIpcWatch {
  readonly #onChange: () => void;
  #warning: { readonly uid: number; readonly fault: NodeFault } | null = null;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  faults(): readonly NodeFault[] {
    return this.#warning === null ? [] : [this.#warning.fault];
  }

  /** To be called for each job that uses the node's /dev/shm. A warning stays until a check finds it cured. */
  async check(uid: number): Promise<void> {
    if (this.#warning !== null && (await describeRisk(this.#warning.uid)) !== null) return;
    const reason = await describeRisk(uid);
    if (reason === null && this.#warning === null) return;
    this.#warning =
      reason === null
        ? null
        : { uid, fault: { kind: "remove-ipc", reason, since: Date.now(), stopsJobs: false } };
    this.#onChange();
  }
}

async function describeRisk(uid: number): Promise<string | null> {
  if (uid <= SYSTEM_UID_MAX || uid === NOBODY || !existsSync("/run/systemd/seats")) return null;
  const name = findUser(String(uid))?.name;
  if (name === undefined || existsSync(`/var/lib/systemd/linger/${name}`)) return null;
  const options = { timeoutMs: 5_000, env: { PATH: systemPath } };
  const answer = await runCommand("busctl", ["get-property", ...LOGIND, "RemoveIPC"], options);
  return answer.kind === "exited" && answer.stdout.trim() === "b true"
    ? `jobs of ${name} lose their shared memory when ${name} logs out of this node: set RemoveIPC=no in /etc/systemd/logind.conf, then run systemctl restart systemd-logind`
    : null;
}
