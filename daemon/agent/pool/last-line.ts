const LENGTH_MAX = 200;

/** The last line of an output, cut if it is long. It mostly says why a command has failed. */
export function lastLineOf(text: string): string {
  const line =
    text
      .trimEnd()
      .split(/[\r\n]/)
      .at(-1) ?? "";
  if (line === "") return "it printed nothing";
  return line.length > LENGTH_MAX ? `${line.slice(0, LENGTH_MAX)}…` : line;
}
