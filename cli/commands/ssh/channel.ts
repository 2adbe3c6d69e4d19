import { addAbortListener } from "node:events";
import type { Writable } from "node:stream";
import { quoteWord } from "../../../launch/shell.ts";
import type { CommandOptions, UserCommand } from "../../client/user-command.ts";

export type Exec = (options: CommandOptions) => UserCommand;

/** A line that runs this source with the job's Python, or fails with `otherwise`. */
export function pythonLine(source: string, otherwise: string): string {
  return `python=$(command -v python3 || command -v python) || { echo ${quoteWord(otherwise)} >&2; exit 127; }
exec "$python" -I -c ${quoteWord(source)}`;
}

/** Passes a command's output on, as fast as it is taken. ssh2 never finishes a write to a closed channel. */
export function outputTo(
  streams: Readonly<Record<"stdout" | "stderr", Writable>>,
  closed: AbortSignal,
): CommandOptions["onOutput"] {
  return (stream, data) =>
    new Promise((resolve) => {
      const listener = addAbortListener(closed, () => resolve());
      streams[stream].write(data, () => resolve(listener[Symbol.dispose]()));
    });
}
