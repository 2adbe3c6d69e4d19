/** Programs that read the network, the project's manifests and the files that their arguments name, but nothing else. */
const TRANSPARENT = [
  /^(?:python[\d.]* -m |uv )?pip[\d.]* install /,
  /^(?:uv sync|poetry install|git clone|apt(?:-get)? (?:update|install)) /,
  /^(?:conda|mamba|micromamba) (?:env )?(?:create|install|update) /,
  /^(?::|true|set|echo|printf|date|sleep|cat|cp|mkdir|touch|chmod|curl|wget|tar|unzip) /,
];

/**
 * Syntax that computes a name or hides a failure, options that change the folder, and variables with a path that ends
 * with the job.
 */
const OPAQUE_SYNTAX =
  /\$\(|\$\{\w+[^\w}]|[`|]|\\ |--(?:project|directory)\b|\$\{?(?:PWD|TMPDIR|(?:GPUMESH|AZ_BATCHAI)_(?:ATTEMPT_DIR|WORK|JOB_TEMP|OUTPUT|CHECKPOINT|SHARED)\w*)/;

/** The first piece of a setup whose inputs its text does not show; null if there is none. */
export function findOpaquePiece(setup: string): string | null {
  const text = setup.replaceAll("\\\n", " ").replaceAll(/^[ \t]*#.*/gm, "");
  const commands = text.split(/&&|[;\n]|&\s/).map((command) => command.trim().replaceAll(/\s+/g, " "));
  return OPAQUE_SYNTAX.exec(text)?.[0] ?? commands.find((one) => one !== "" && !isTransparent(one)) ?? null;
}

function isTransparent(command: string): boolean {
  const call = `${command} `.replace(/^(?:\w+=(?:"[^"]*"|'[^']*'|[^\s"']*) )+/, "");
  // setup.sh splits words at every space, so it would miss such a file.
  const hasSpacedName = call.match(/"[^"]*"|'[^']*'/g)?.some((word) => word.includes(" ")) === true;
  return TRANSPARENT.some((program) => program.test(call)) && (!hasSpacedName || call.startsWith("echo "));
}
