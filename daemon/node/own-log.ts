import { copyFileSync, fstatSync, ftruncateSync, statSync } from "node:fs";

const BYTES_MAX = 8 * 1_048_576;
const LOOK_INTERVAL_MS = 60_000;
const STDOUT = 1;

/** Keeps a log that this process writes to its standard output below 8 MiB, now and from now on. See `shortenLog`. */
export function keepLogShort(path: string): void {
  shortenLog(path);
  setInterval(() => shortenLog(path), LOOK_INTERVAL_MS).unref();
}

/**
 * Moves the lines of a long log to `<path>.old`, and replaces older ones there. Does nothing if the output goes elsewhere, for
 * example to the journal. No line is lost: nobody else writes to the file, and this process does only one thing at a time.
 *
 * @param output is open for appending
 */
export function shortenLog(path: string, output = STDOUT, bytesMax = BYTES_MAX): void {
  try {
    const [open, named] = [fstatSync(output), statSync(path)];
    if (open.ino !== named.ino || open.dev !== named.dev || open.size <= bytesMax) return;
    copyFileSync(path, `${path}.old`);
    ftruncateSync(output);
  } catch {
    // There is no such file, or the disk is full. The next try may work.
  }
}
