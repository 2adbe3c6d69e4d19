import { setTimeout } from "node:timers/promises";
import { print, requireOwnProcess, type Cli } from "../cli.ts";

/** How long a picture stays. */
const PICTURE_MS = 2_000;

/** Control sequences of xterm: another screen without a cursor, and back to the first one. */
const ENTER = "\x1b[?1049h\x1b[?25l";
const LEAVE = "\x1b[?25h\x1b[?1049l";
const TOP = "\x1b[H";
const END_OF_LINE = "\x1b[K";
const REST_OF_SCREEN = "\x1b[J";

/**
 * Draws a picture again and again until Ctrl-C, and then shows what the terminal had before. Where the output is no
 * terminal, it prints one picture.
 */
export async function live(
  cli: Pick<Cli, "stdout" | "onInterrupt" | "agent">,
  draw: (columns: number, rows: number) => Promise<string>,
): Promise<void> {
  requireOwnProcess(cli);
  const screen = cli.stdout as { readonly columns?: number; readonly rows?: number };
  if (!screen.rows) {
    await print(cli, await draw(Infinity, Infinity));
    return;
  }
  const left = new AbortController();
  const { signal } = left;
  const interrupted = new Promise<null>((resolve) => signal.addEventListener("abort", () => resolve(null)));
  const release = cli.onInterrupt(() => left.abort());
  await print(cli, ENTER);
  try {
    while (!signal.aborted) {
      const { columns = 80, rows = 24 } = screen;
      const picture = await Promise.race([draw(columns, rows), interrupted]);
      if (picture === null) break;
      const lines = picture.trimEnd().split("\n").slice(0, rows);
      await print(cli, `${TOP}${lines.join(`${END_OF_LINE}\r\n`)}${END_OF_LINE}${REST_OF_SCREEN}`);
      await Promise.race([setTimeout(PICTURE_MS, null, { signal }).catch(() => null), interrupted]);
    }
  } finally {
    release();
    await print(cli, LEAVE);
  }
}
