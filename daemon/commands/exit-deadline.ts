import { spawn } from "node:child_process";
import { systemPath } from "../executor/processes/system-programs.ts";

/** Its input ends with the daemon, so it never signals a later owner of the pid. 124 is `timeout`'s code for a timeout. */
const WATCHDOG = `timeout "$1" cat
[ $? = 124 ] || exit
kill -KILL "$2"
echo "the daemon did not exit within $1 s, and was killed"`;

let isSet = false;

/**
 * Kills this process unless it exits in time. Another process keeps the deadline, because no timer fires while the event
 * loop is blocked, or while Node waits for its threads at exit (nodejs/node#54918). The first deadline counts.
 */
export function setExitDeadline(seconds: number): void {
  if (isSet) return;
  isSet = true;
  spawn("/bin/sh", ["-c", WATCHDOG, "exit-deadline", String(seconds), String(process.pid)], {
    stdio: ["pipe", "inherit", "ignore"],
    env: { PATH: systemPath },
    detached: true,
  })
    // A machine that has no process to spare must not keep the daemon from stopping.
    .on("error", () => undefined)
    .unref();
}
