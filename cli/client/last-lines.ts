import type { Connection } from "./connection.ts";

const BYTES_MAX = 4_096;
const WAIT_MS_MAX = 5_000;

/** The last lines that a command of a job's newest attempt wrote to standard error: up to `count` whole lines. */
export async function readLastLines(
  connection: Connection,
  jobId: number,
  command: string,
  count: number,
): Promise<readonly string[]> {
  const request = { jobId, command, stream: "STDERR", offset: -BYTES_MAX } as const;
  const signal = connection.signalWith(AbortSignal.timeout(WAIT_MS_MAX));
  const pieces: Uint8Array[] = [];
  for await (const { data } of connection.stream((api, options) => api.readLog(request, options), signal))
    pieces.push(data);
  const text = Buffer.concat(pieces);
  // The first line may lack its beginning. Of a progress bar, only the last drawing counts.
  const whole = text.toString().replace(text.length < BYTES_MAX ? /^/ : /^[^\r\n]*[\r\n]?/, "");
  const lines = whole.trimEnd() === "" ? [] : whole.trimEnd().split(/\r*\n/);
  return lines.slice(-count).map((line) => line.slice(line.lastIndexOf("\r") + 1));
}
