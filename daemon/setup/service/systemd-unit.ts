import type { ServiceSettings } from "./service.ts";

const MEMORY_PROTECTION = "MemoryLow=512M";

/** A unit's memory is protected only as far as that of its slice is, see MemoryLow= in systemd.resource-control(5). */
export const SLICE_DROP_IN = `# For gpumesh.service.\n[Slice]\n${MEMORY_PROTECTION}\n`;

/**
 * Keeps needrestart from restarting the service after updates of libraries. The form is that of `override_rc` in
 * /etc/needrestart/needrestart.conf (needrestart 3.6).
 */
export const NEEDRESTART_EXCEPTION = "$nrconf{override_rc}{qr(^gpumesh\\.service$)} = 0;\n";

/**
 * The text of the daemon's unit file. The options are described in systemd.service(5), systemd.exec(5), systemd.kill(5)
 * and systemd.resource-control(5). A drop-in with `User=` makes the daemon run as another user.
 */
export function systemdUnit({ program, data, compileCache }: ServiceSettings): string {
  return `[Unit]
Description=gpumesh, the daemon of this machine
Wants=network-online.target
After=network-online.target
# By default systemd gives up after five quick restarts.
StartLimitIntervalSec=0

[Service]
ExecStart=${argument(program)} run --data ${argument(data)}
Environment=${argument(`NODE_COMPILE_CACHE=${compileCache}`)}
Restart=always
# The mesh has refused this node for good. systemctl status shows the reason.
RestartPreventExitStatus=77
# Jobs pause 6 s after their daemon.
RestartSec=1
# A daemon that leads hands over first.
TimeoutStopSec=60
# By default all jobs would end with the daemon.
KillMode=process
# By default a job that is out of memory would end the daemon. When the whole machine is, others go first.
OOMPolicy=continue
OOMScoreAdjust=-900
# A daemon that waits for a CPU or for its own pages misses its lease. Jobs run with normal priority.
Nice=-5
CPUWeight=1000
${MEMORY_PROTECTION}
# The deadlines of jobs are here if the daemon is not root, and must outlive it.
RuntimeDirectory=gpumesh
RuntimeDirectoryPreserve=yes
# Jobs have control groups of their own, with their own limits.
Delegate=yes
TasksMax=infinity
# InfiniBand needs memory that stays in place.
LimitMEMLOCK=infinity

[Install]
WantedBy=multi-user.target
`;
}

/** One argument of a command line, see "Command lines" in systemd.service(5). */
function argument(text: string): string {
  const escaped = text
    .replaceAll("\\", "\\\\")
    .replaceAll('"', '\\"')
    .replaceAll("%", "%%")
    .replaceAll("$", () => "$$");
  return `"${escaped}"`;
}
