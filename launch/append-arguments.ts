/** A comment, an operator between commands, a word, or any other character. `2>&1` and `$(a | b)` are words. */
const TOKEN =
  /#.*|(?<operator>[;&|()\n])|\\\n|(?<word>(?:[<>]&|\$\((?:[^()]|\([^()]*\))*\)|\\[^]|'[^']*'|"(?:\\[^]|[^"\\])*"|`[^`]*`|[^\s;&|()'"`\\])+)|[^]/g;

/** Commands that stand around the user's program, and words that close a compound command. */
const BYSTANDERS: ReadonlySet<string> = new Set(
  "tee cat grep sed awk head tail ts echo printf date ls cp mv rm rsync tar touch sleep sync wait exit true : fi done esac }".split(
    " ",
  ),
);

/**
 * Appends shell words to the last program of a shell line. In `python train.py | tee log; echo done`, that is Python.
 * The text of a here-document, and all after it, stays as it is.
 */
export function appendArguments(line: string, words: string): string {
  const commands: { name: string | null; end: number }[] = [];
  let command: (typeof commands)[number] | null = null;
  let hasHereDocument = false;
  for (const { groups: { operator, word } = {}, index } of line.matchAll(TOKEN)) {
    if (operator === "\n" && hasHereDocument) break;
    if (operator !== undefined) command = null;
    if (word === undefined) continue;
    if (command === null) commands.push((command = { name: null, end: 0 }));
    // Assignments, redirections and keywords may come before a command's name.
    if (!/^(?:\w+=|\d*[<>]|(?:if|then|else|do|\{)$)/.test(word)) command.name ??= word;
    else if (/[<>]$/.test(word)) command.name ??= ":";
    command.end = index + word.length;
    hasHereDocument ||= /^<<(?!<)/.test(word);
  }
  const program = commands.findLast(({ name }) => name !== null && !BYSTANDERS.has(name)) ?? commands[0];
  const end = program?.end ?? line.length;
  return `${line.slice(0, end)} ${words}${line.slice(end)}`;
}
