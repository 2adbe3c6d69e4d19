import type { ServiceSettings } from "./service.ts";

/**
 * The text of the daemon's unit file. The options are described in systemd.service(5), systemd.exec(5), systemd.kill(5)
 * and systemd.resource-control(5). A drop-in with `User=` makes the daemon run as another user.
 */
export function systemdUnit({ program, data, compileCache }: ServiceSettings): string {
  return `[Unit]
Description=gpumesh, the daemon of this machine
Wants=network-online.target
After=network-online.target
# GPUs are ready only after these. A unit that the machine lacks is ignored.
After=nvidia-persistenced.service nvidia-fabricmanager.service
# By default systemd gives up after five quick restarts.
StartLimitIntervalSec=0

[Service]
ExecStart=${argument(program)} run --data ${argument(data)}
Environment=${argument(`NODE_COMPILE_CACHE=${compileCache}`)}
Restart=always
# The mesh has refused this node for good. systemctl status shows the reason.
RestartPreventExitStatus=77
# Jobs end 6 s after their daemon.
RestartSec=1
# A daemon that leads hands over first.
TimeoutStopSec=60
# By default all jobs would end with the daemon.
KillMode=process
# By default a job that is out of memory would end the daemon. When the whole machine is, others go first.
OOMPolicy=continue
OOMScoreAdjust=-900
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
