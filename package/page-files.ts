import { existsSync, readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";

const folder = join(import.meta.dirname, "../dashboard");
/** The page shares modules of these folders with the daemon. A checkout serves them beside its own, so their names must differ. */
const SHARED = ["metrics", "job", "text", "data", "command-line", "."].map((name) => `../model/${name}`);

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".ts": "text/javascript; charset=utf-8",
};

/** The page uses only itself, and no other page can show it or learn its address. */
export const PAGE_HEADERS = {
  "cache-control": "no-store",
  "content-security-policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
};

/** The browser's module of each library. */
const LIBRARIES: Readonly<Record<string, string>> = {
  "preact.js": "preact",
  "uplot.js": "uplot/dist/uPlot.esm.js",
};

/** unbash has no single module, so each of its modules is served with this before its name. */
const UNBASH = "unbash-";

const known = new Map<string, PageFile>();

export interface PageFile {
  readonly type: string;
  readonly content: string;
}

/**
 * A file of the page, or null if it has none of this name. `npm run package` makes one page.js of all modules. In a
 * checkout the browser gets the modules one by one, without their types.
 */
export function pageFile(asked: string): PageFile | null {
  const name = asked || "index.html";
  const file = known.get(name) ?? read(name);
  if (file !== null) known.set(name, file);
  return file;
}

function read(name: string): PageFile | null {
  const type = /^[a-z][a-z-]*\.[a-z]+$/.test(name) ? TYPES[extname(name)] : undefined;
  if (type === undefined) return null;
  if (existsSync(join(folder, name)) && !name.endsWith(".ts"))
    return { type, content: readFileSync(join(folder, name), "utf8") };
  const library = LIBRARIES[name];
  if (library !== undefined)
    return { type, content: readFileSync(fileURLToPath(import.meta.resolve(library)), "utf8") };
  if (name.startsWith(UNBASH) && existsSync(join(folder, "page.ts"))) return readUnbash(name, type);
  const source = [".", ...SHARED]
    .map((from) => join(folder, from, name.replace(/\.js$/, ".ts")))
    .find((path) => existsSync(path));
  return source === undefined ? null : { type, content: forBrowsers(readFileSync(source, "utf8")) };
}

function readUnbash(name: string, type: string): PageFile | null {
  const file = new URL(`./${name.slice(UNBASH.length)}`, import.meta.resolve("unbash"));
  if (!existsSync(file)) return null;
  return { type, content: readFileSync(file, "utf8").replaceAll('from "./', `from "./${UNBASH}`) };
}

function forBrowsers(source: string): string {
  // Each call would print that the function is new.
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => undefined;
  try {
    return stripTypeScriptTypes(source)
      .replaceAll(/from "(preact|uplot)"/g, 'from "./$1.js"')
      .replaceAll('from "unbash"', `from "./${UNBASH}parser.js"`)
      .replaceAll(/from "\.\.[^"]*\//g, 'from "./');
  } finally {
    process.emitWarning = emitWarning;
  }
}
