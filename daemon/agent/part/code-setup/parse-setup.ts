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
  /\$\(|\$\{\w+[^\w}]|[`|]|\\\W|\{[^{}\s,]*(?:,|\.\.)|--(?:project|directory)\b|\$\{?(?:PWD|TMPDIR|(?:GPUMESH|AZ_BATCHAI)_(?:ATTEMPT_DIR|WORK|JOB_TEMP|OUTPUT|CHECKPOINT|SHARED)\w*)/;

/** A comment, the end of a command, a redirection, or a word with its quotes. */
const TOKEN = /#.*|(&&?|[;\n])|(\d?>>?&?)|((?:"[^"]*"|'[^']*'|[^\s;&<>()|"'])+)/g;

export interface ParsedSetup {
  /** The first piece whose inputs the text does not show; null if there is none. */
  readonly opaque: string | null;
  /** Each word that may name a file or variable, and each part of one, as in `--file=a.txt` and `.[dev]`. */
  readonly words: readonly string[];
}

export function parseSetup(setup: string): ParsedSetup {
  const text = setup.replaceAll("\\\n", " ").replaceAll(/^[ \t]*#.*/gm, "");
  const commands: string[][] = [[]];
  let redirected: string | undefined;
  for (const [, end, redirection, word] of text.matchAll(TOKEN)) {
    if (end !== undefined) commands.push([]);
    if (word !== undefined && (redirected === undefined || isTargetWatched(redirected, word)))
      commands.at(-1)?.push(word);
    redirected = redirection;
  }
  const words = commands.flat().map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, "$1$2"));
  const compound = words.filter((word) => partsOf(word)[0] !== word);
  return {
    opaque: OPAQUE_SYNTAX.exec(text)?.[0] ?? commands.find(isOpaque)?.join(" ") ?? null,
    words: [...compound.flatMap((word) => [word, word.replace(/^[-\w]+=/, "")]), ...words.flatMap(partsOf)],
  };
}

/**
 * The target of a redirection is no input, but its variables are. So is a file in the home, or one that is replaced outside
 * the working directory: the cache does not bring it back once another job has changed it.
 */
function isTargetWatched(redirection: string, target: string): boolean {
  const isReplacedOutside = !redirection.includes(">>") && /^["']?(?:\/(?!dev\/)|\.\.\/)/.test(target);
  return target.includes("$") || target.startsWith("~") || isReplacedOutside;
}

function partsOf(word: string): readonly string[] {
  return word.match(/[^\s=,;:()<>|&[\]]+/g) ?? [];
}

function isOpaque(command: readonly string[]): boolean {
  const call = `${command.slice(command.findIndex((word) => !/^\w+=/.test(word))).join(" ")} `;
  // setup.sh takes a word from each line, and replaces variables in it.
  const hasOddName = !call.startsWith("echo ") && command.some((word) => /\n|'[^']*\$/.test(word));
  return command.length > 0 && (hasOddName || !TRANSPARENT.some((program) => program.test(call)));
}
