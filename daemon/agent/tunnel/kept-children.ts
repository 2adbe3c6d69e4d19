import { lstatSync } from "node:fs";
import { readlink } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { quoteWord } from "../../../launch/shell.ts";
import type { ReportedExit } from "../../../model/job/job.ts";
import { stopShell, type CommandSite } from "../remote-shell/run-shell.ts";

const POLL_MS = 100;
const HANG_UP_MS_MAX = 60_000;

/** The place as a command with `keepsChildren` needs it: the command has ended once it has left its exit code (user-command.sh). */
export function keepingChildren(place: CommandSite): Pick<CommandSite, "runRemote" | "waitRemote" | "log"> {
  let isOver = false;
  const leftCode = async (name: string, signal: AbortSignal): Promise<ReportedExit> => {
    for (;;) {
      const code = await readlink(join(place.remoteFolder, `${name}.code`)).catch(() => null);
      isOver = code !== null;
      if (isOver) return { command: name, code: Number(code) || 0, endedBy: "itself", reason: null };
      await sleep(POLL_MS, undefined, { signal });
    }
  };
  return {
    runRemote: (...command) => place.runRemote(...command),
    waitRemote(name, given) {
      const over = new AbortController();
      const signal = AbortSignal.any([given, over.signal]);
      return Promise.race([leftCode(name, signal), place.waitRemote(name, signal)]).finally(() =>
        over.abort(),
      );
    },
    log(name) {
      const log = place.log(name);
      return log && { ...log, ended: log.ended || isOver };
    },
  };
}

/** Whether a command with `keepsChildren` has ended, whatever its children do. */
export function hasLeftCode(place: Pick<CommandSite, "remoteFolder">, name: string): boolean {
  return hasFile(place, `${name}.code`);
}

function hasFile({ remoteFolder }: Pick<CommandSite, "remoteFolder">, file: string): boolean {
  return lstatSync(join(remoteFolder, file), { throwIfNoEntry: false }) !== undefined;
}

/** Ends a user's command. One that keeps its children is only hung up, with its user's rights. */
export async function stopCommand(place: CommandSite, name: string): Promise<void> {
  const base = join(place.remoteFolder, name);
  if (!hasFile(place, `${name}.pid`) || place.log(name)?.ended !== false) return stopShell(place, name);
  if (hasLeftCode(place, name)) return;
  // Nobody may read its output any more, so it must not wait for that.
  const line = `base=${quoteWord(base)}; echo ${Number.MAX_SAFE_INTEGER} 1<>"$base.read"; kill $(cat "$base.pid")`;
  await place.runRemote(`${name}-hup`, line);
  await place.waitRemote(`${name}-hup`, AbortSignal.timeout(HANG_UP_MS_MAX));
}
