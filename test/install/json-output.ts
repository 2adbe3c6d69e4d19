/** Parses the output of a command on a clean machine. That includes stderr, where the CLI says when a call takes long. */
export function parseJsonOutput(output: string): unknown {
  return JSON.parse(output.replaceAll(/Still waiting for the mesh.*\n/g, ""));
}
