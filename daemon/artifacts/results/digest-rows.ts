import { createHash, hash } from "node:crypto";

/** The same for files that have the same lines equally often, in any order, whatever their line ends. */
export async function digestRows(pieces: AsyncIterable<Buffer>): Promise<bigint> {
  let sum = 0n;
  /** Of a line that an earlier piece has begun. */
  let begun: ReturnType<typeof createHash> | undefined;
  const add = (line: string): void => {
    sum += BigInt(`0x${begun?.update(line).digest("hex") ?? hash("sha256", line)}`);
    begun = undefined;
  };
  for await (const piece of pieces) {
    const lines = piece.toString("latin1").replaceAll("\r", "").split("\n");
    const rest = lines.pop();
    for (const line of lines) add(line);
    if (rest) (begun ??= createHash("sha256")).update(rest);
  }
  if (begun !== undefined) add("");
  return sum;
}
