import type { DefaultTheme } from "vitepress";
import { CONTENTS, sourceOf } from "./pages.ts";

// VitePress sends the functions of `miniSearch` to the browser as text, so each must be self-contained.

/** The search's index has one entry for each section, with its tables and code. The browser searches it. */
export const searchOptions: DefaultTheme.LocalSearchOptions = {
  detailedView: true,
  _render(text, env, markdown) {
    const html = markdown.render(text, env);
    const source = sourceOf(env);
    // The contents only repeat the titles of other pages.
    if (!source?.endsWith(".md") || source === CONTENTS) return "";
    // The name of a block's language would be joined to its first word.
    return html.replaceAll(/<span class="lang">[^<]*/g, "<span>");
  },
  miniSearch: {
    options: { tokenize: splitText, processTerm: stem },
    searchOptions: {
      tokenize: splitQuery,
      boost: { title: 2.5, titles: 1.2, text: 1 },
      boostDocument: weighPage,
      prefix: (term, index, terms) => index === terms.length - 1 && term.length > 2,
      fuzzy: (term) => (/^[a-z]{6,}$/.test(term) ? 1 : false),
      weights: { prefix: 0.2, fuzzy: 0.1 },
      // Less weight on a section's length than by default: a rule is often one row of a long table.
      bm25: { k: 1.2, b: 0.4, d: 0.5 },
    },
  },
};

/** Indexes `--env-file`, `stopGrace` and `NCCL_DEBUG` whole, and by their words. */
function splitText(text: string): string[] {
  const names = text.replaceAll(/&#?\w+;/g, " ").match(/(?:--)?[\p{L}\p{N}]+(?:[-_][\p{L}\p{N}]+)*/gu) ?? [];
  return names.flatMap((name) => {
    const words = name.split(/[-_]+|(?<=[a-z]{2})(?=[A-Z][a-z])/);
    return words.length > 1 ? [name, ...words] : [name];
  });
}

/** Searches for an option or a variable as it is typed. Other words with hyphens also match by their parts. */
function splitQuery(query: string): string[] {
  // The manual writes it as two words.
  const names =
    query.replaceAll(/\bdata(?=sets?\b)/gi, "data ").match(/(?:--)?[\p{L}\p{N}]+(?:[-_][\p{L}\p{N}]+)*/gu) ??
    [];
  return names.flatMap((name) => (/^[^-]+-/.test(name) ? [name, ...name.split("-")] : [name]));
}

/** Drops the words of a question, and makes "preempted" and "preemption" one term. */
function stem(term: string): string | null {
  const word = term.toLowerCase();
  if (
    /^(?:|an?|and|are|at|be|by|can|do|does|for|happens|how|i|if|in|is|it|its|my|of|on|or|that|the|to|was|what|when|which|will|with)$/.test(
      word,
    )
  )
    return null;
  if (!/^[a-z]{4,}$/.test(word)) return word;
  return word
    .replace(/(?<=..)ie[sd]$/, "y")
    .replace(/(?<![si]|at[u])s$/, "")
    .replace(/(?<=...)(?:ing|ed)$|(?<=...[pct]t|..[ae]t)ion$/, "")
    .replace(/(?<=...)e$|(?<=..([lnpt]))\1$/, "");
}

/** Guides and the reference rank above the API's types, the internals and the project's history. */
function weighPage(id: string): number {
  if (/\/repository\/(?:CHANGELOG|ARCHITECTURE|CONTRIBUTING)|\/internals\//.test(id)) return 0.25;
  if (/\/reference\/api\.|benchmarks\.html/.test(id)) return 0.4;
  if (/\/repository\/|\/from-[\w-]+\.html/.test(id)) return 0.7;
  return 1;
}
