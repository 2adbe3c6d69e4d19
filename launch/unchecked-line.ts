import { TOKEN } from "./fail-fast.ts";

/** `$(...)`, `$((...))`, and the values of an array. */
const PARENTHESES = /[$=]\((?:[^()]|\([^()]*\))*\)/g;
/** A statement continues on the next line after `&&`, `||` and `|`. */
const STATEMENT = /;;|[^\s;](?:(?:&&|\|)\s*|[^\n;])*/g;
/** A script as the one argument of a shell, as `command: [bash, -c, SCRIPT]` gives it. */
const INNER_SCRIPT = /^(?:\S*\/)?(?:ba)?sh -l?c '((?:[^']|'\\'')*)'$/;

/** A keyword, a function's head or a pattern of `case`, after which a command may follow. */
const OPENER = /^(?:(?:then|do|else)(?!\S)|[({]|(?:function )?[\w-]+ ?\(\)\s*\{?|[^\s()]+\))\s*/;
const CHOOSES_ERREXIT = /^(?:set\s(?:.*\s)?(?:[-+][a-z]*e|errexit)|trap\s.*\bERR\b)/;
const FAILS_ANYWAY = /^exit [1-9]\d*$/;
/** After these, the earlier command was the last of its branch or function, or its exit code is passed on. */
const ENDS_BRANCH = /^(?:;;|\}|(?:else|elif)\b|(?:exit|return)(?:$| [^0]))/;
const CLOSER = /^(?:(?:fi|esac)\b|\))/;
/** Conditions, and commands whose failure is no concern. */
const HARMLESS =
  /^(?:if|elif|while|until|for|case|done|\}|echo|printf|export|unset|local|set|trap|umask|exec|exit|return|break|continue|sleep|date|hostname|pwd|true|:)(?!\S)|^(?:wait|\w+=[^\s`]*)$/;

/**
 * The number of the first line whose failure a shell script would pass over; null for none. It guesses, and prefers
 * silence: a script with `set -e` or `set +e` has chosen, and so has a line with `a; b`.
 */
export function findUncheckedLine(script: string): number | null {
  if (!script.includes("\n")) return null;
  const inner = INNER_SCRIPT.exec(script)?.[1];
  if (inner !== undefined) return findUncheckedLine(inner.replaceAll(String.raw`'\''`, "'"));
  const code = maskText(script);
  const statements = [...code.matchAll(STATEMENT)];
  if (FAILS_ANYWAY.test(statements.at(-1)?.[0] ?? "")) return null;
  let unchecked: { readonly start: number; readonly end: number } | null = null;
  for (const { 0: statement, index: start } of statements) {
    const end = start + statement.length;
    const command = statement.replace(OPENER, "").trim();
    if (CLOSER.test(command)) {
      if (isHandled(command)) unchecked = null;
      continue;
    }
    if (unchecked !== null) {
      const isOnNewLine = code.slice(unchecked.end, start).includes("\n");
      const readsExitCode = /\$\?|PIPESTATUS/.test(script.slice(start, end));
      if (isOnNewLine && !readsExitCode && !ENDS_BRANCH.test(statement.trim()))
        return script.slice(0, unchecked.start).split("\n").length;
    }
    if (CHOOSES_ERREXIT.test(command)) return null;
    unchecked = mayFail(command) ? { start, end } : null;
  }
  return null;
}

/** Whether the command has a fallback, runs in the background, or only opens a group. */
function isHandled(command: string): boolean {
  return /\|\||[&({]$/.test(command);
}

function mayFail(command: string): boolean {
  if (command === "" || command === ";;" || isHandled(command)) return false;
  if (/\|\s*while\s|^(?:if|elif|while|until)\s/.test(command)) return false;
  return command.split(/&&|\|/).some((part) => !HARMLESS.test(part.trim()));
}

/** Blanks out comments and continuations. Quoted text becomes `_`, and a command substitution backticks. Offsets stay. */
function maskText(script: string): string {
  const unquoted = script.replaceAll(TOKEN, (token) => {
    if (token.startsWith("#") && token !== "#") return " ".repeat(token.length);
    if (token === "\\\n") return "  ";
    if (token.length === 1) return token;
    const restOfLine = /^<<.*\|\|/.test(token) ? "||" : "";
    return restOfLine.padEnd(token.length, "_");
  });
  return unquoted
    .replaceAll(/(?<!\S)#/g, " ")
    .replaceAll(PARENTHESES, (text) =>
      text.charAt(0).padEnd(text.length, /^\$\([^(]/.test(text) ? "`" : "_"),
    );
}
