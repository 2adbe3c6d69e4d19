/**
 * Replaces the comments of a JSON document by spaces, so that everything else keeps its place. A text that would not
 * be JSON without its comments is returned unchanged: in YAML, `//` is text.
 */
export function withoutJsonComments(text: string): string {
  if (!/^\s*[/{]/.test(text) || !text.includes("/")) return text;
  const pieces: string[] = [];
  let end = 0;
  for (const [piece, comment] of text.matchAll(TOKEN)) {
    pieces.push(comment === undefined ? piece : piece.replaceAll(/[^\r\n]/g, " "));
    end += piece.length;
  }
  return end === text.length ? pieces.join("") : text;
}

/**
 * Each token begins where the one before it ends. Names may stand without quotes, as in JSON5. Every text matches in
 * only one way; otherwise an open quote could make the search take for ever.
 */
const TOKEN =
  /(\/\/[^\r\n]*|\/\*[\s\S]*?\*\/)|[\s{}[\]:,]+|"[^"\\]*(?:\\[\s\S][^"\\]*)*"|'[^']*'|[A-Za-z_$][\w$]*(?=\s*:\s)|-?\d[-+.\deE]*|true|false|null/gy;
