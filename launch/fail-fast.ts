/** A here-document, a quoted text, an escape, a comment, or any other character. */
export const TOKEN =
  /<<-? *["'\\]?([A-Za-z_]\w*)[^]*?(?:\n\t*\1(?=\n)|$)|'[^']*'|"(?:\\[^]|[^"\\])*"|\\[^]|(?<!\S)#.*|[^]/g;
const CONDITION = /^(?:if|elif|while|until|test|\[\[?|!|command -v|which|grep)\s/;
const OPEN_END = /(?:[({&]|;;|\s(?:then|do|else|in))$/;

/**
 * Makes a shell script end at its first failed line. `set -e` alone goes on after `a && b` when `a` fails (POSIX, "set"),
 * so a check follows each such line, unless `a` is a condition.
 */
export function failFast(script: string): string {
  let line = "";
  let last = "";
  const checked = script.replaceAll(TOKEN, (token) => {
    if (token !== "\n") {
      if (token.startsWith("#")) return token;
      line += token.length === 1 ? token : "_";
      if (token.trim() !== "") last = last.slice(-1) + token;
      return token;
    }
    if (last === "&&" || last.endsWith("|")) return token;
    const code = line.trim();
    line = "";
    return code.includes("&&") && !CONDITION.test(code) && !OPEN_END.test(code) ? "\n(exit $?)\n" : token;
  });
  return `set -e; ${checked}`;
}
