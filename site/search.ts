import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { DefaultTheme } from "vitepress";
import { CONTENTS, sourceOf, REPOSITORY } from "./pages.ts";

// VitePress sends the functions of `miniSearch` to the browser as text, so each must be self-contained.

/** VitePress passes all of these to MiniSearch, though its type does not name `fields`. */
const indexOptions = {
  fields: ["title", "titles", "text", "about"],
  extractField,
  tokenize: splitText,
  processTerm: stem,
};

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
    options: indexOptions,
    searchOptions: {
      tokenize: splitQuery,
      boost: { title: 2.5, titles: 1.2, text: 1, about: 2 },
      boostDocument: weighPage,
      prefix: (term, index, terms) => index === terms.length - 1 && term.length > 2,
      fuzzy: (term) => (/^[a-z]{6,}$/.test(term) ? 1 : false),
      weights: { prefix: 0.2, fuzzy: 0.1 },
      // Less weight on a section's length than by default: a rule is often one row of a long table.
      bm25: { k: 1.2, b: 0.4, d: 0.5 },
    },
  },
};

let summaries: ReadonlyMap<string, string> | undefined;

/** Each section also has its page's line of the contents, which is in a user's words. Only the build calls this. */
function extractField(section: Record<string, string>, field: string): string {
  if (field !== "about") return section[field] ?? "";
  summaries ??= readSummaries();
  const page = section["id"]?.replace(/#.*/, "") ?? "";
  return summaries.entries().find(([path]) => page.endsWith(`/${path}.html`))?.[1] ?? "";
}

/** By the page's path, the longest first: its link's text, and what follows a colon behind that. */
function readSummaries(): ReadonlyMap<string, string> {
  const links = readFileSync(join(REPOSITORY, CONTENTS), "utf8").matchAll(
    /\[([^\]]+)\]\(([\w/-]+)\.md\)(?::([^[\n]*))?/g,
  );
  const pairs = Array.from(links, ([, title, path = "", rest = ""]) => [path, `${title} ${rest}`] as const);
  return new Map(pairs.toSorted(([a], [b]) => b.length - a.length));
}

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
  // Everyday words, and the manual's for the same.
  const synonyms: readonly (readonly [RegExp, string])[] = [
    [/\bdata(?=sets?\b)/gi, "data "],
    [/\b(?:api keys?|passwords?|(?:pass|hf|wandb)\b.*\btokens?)\b/gi, "$& secrets"],
    [/\b(?:open|which|required) ports?\b/gi, "$& firewalls"],
    [/\b(?:pending|stuck|not starting|won't start)\b/gi, "waits queued"],
    [/\b(?:kill|abort|scancel)\b/gi, "cancel"],
    [/\b(?:offline|unreachable|dead|died)\b/gi, "lost"],
    [/\b(?:teammates?|colleagues?|pe(?:rson|ople)|accounts?)\b/gi, "user"],
    [/\b(?:spend\w*|bill\w*|budget)\b/gi, "cost usage"],
    [/\b(?:shut ?down|scale down|scale up)\b/gi, "autoscaling"],
    [/\bback up\b/gi, "backup"],
    [/\binstances?\b/gi, "VM"],
    [/\b(?:wall ?time|max(?:imum)? run ?time)\b/gi, "time limit"],
    [/\b(?:alert|notify|e-?mail|slack)\b/gi, "$& notifications"],
    [/\bmaintenance\b/gi, "$& drain"],
    [/\b(?:urgent|jump the queue|bump)\b/gi, "priority"],
    [/\b(?:tail|live|stream)\b(?= (?:the )?(?:logs?|output))/gi, "follow"],
    [/\b(?:head|master|controller) (?:node|machine)\b|(?<=install.*)\bserver\b/gi, "first machine"],
    [/\b(?:free|available) GPUs\b|\bGPUs are (?:free|available)\b/gi, "free GPUs dashboard"],
    [/\bvscode\b/gi, "VS Code"],
    [/\bhog\w*/gi, "quota fair share"],
    [/\b(?:gpu )?(?:box|server)\b(?=.*\bcluster\b)/gi, "node"],
    [/\b(?:oom|137)\b/gi, "out of memory"],
    [/\byaml\b/gi, "$& file"],
    [/\blimit\b.*\bper\b/gi, "$& quota"],
  ];
  const text = synonyms.reduce((all, [word, own]) => all.replaceAll(word, own), query);
  const names = text.match(/(?:--)?[\p{L}\p{N}]+(?:[-_][\p{L}\p{N}]+)*/gu) ?? [];
  return names.flatMap((name) => (/^[^-]+-/.test(name) ? [name, ...name.split("-")] : [name]));
}

/** Drops the words of a question, and makes "preempted" and "preemption" one term. */
function stem(term: string): string | null {
  const word = term.toLowerCase();
  if (
    /^(?:|all|an?|and|are|at|be|by|can|do|does|every|for|from|get|got|happens|how|i|if|in|is|it|its|me|much|my|of|on|one|only|or|own|same|still|that|the|them|there|to|use|was|we|what|when|which|will|with|without)$/.test(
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

/** Guides rank above the reference, and that above the API's types, the internals and the project's history. Pages on one other product rank in between. */
function weighPage(id: string): number {
  if (/\/repository\/(?:CHANGELOG|ARCHITECTURE|CONTRIBUTING)|\/internals\//.test(id)) return 0.25;
  if (/\/reference\/api\.|benchmarks\.html/.test(id)) return 0.4;
  if (/\/repository\/|\/reference\//.test(id)) return 0.5;
  if (/\/(?:from-[\w-]+|glusterfs|azure|aws|gcp)\.html/.test(id)) return 0.7;
  return 1;
}
