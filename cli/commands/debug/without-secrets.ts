/** Texts that may hold a secret, whoever has written them into a log. The groups `before` and `after` stay. */
const SUSPECTS: readonly RegExp[] = [
  /-----BEGIN [^-]+-----[\s\S]*?(?:-----END [^-]+-----|$)/g,
  // Join tokens, tokens for users and programs.
  /\bgpumesh\w*\/[\w/:.=+-]+/g,
  /(?<before>\b(?:Bearer|Basic)\s+)[^\s"',]+/gi,
  /(?<before>\w:\/\/)[^\s/@"]+(?<after>@)/g,
  // The query of a URL may be a signature.
  /(?<before>\w:\/\/[^\s"'?]+\?)[^\s"']+/g,
  /(?<before>[\w-]*(?:passw(?:or)?d|secret|token|credential|api_?key|private_?key|access_?key)[\w-]*["']?\s*[=:]\s*["']?)[^\s"',;]+/gi,
];

/** The text, where `[left out]` stands for everything that looks like a secret. */
export function withoutSecrets(text: string): string {
  let shown = text;
  for (const suspect of SUSPECTS)
    shown = shown.replace(suspect, (...parts: unknown[]) => {
      const groups = parts.at(-1);
      const { before = "", after = "" } = (typeof groups === "object" ? groups : {}) as {
        readonly before?: string;
        readonly after?: string;
      };
      return `${before}[left out]${after}`;
    });
  return shown;
}
