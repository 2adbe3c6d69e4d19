import { FROZEN, RETIRED_WORDS } from "./retired-words.ts";
import { isGenerated, type Complaint, type SourceFile } from "./source-file.ts";

/** These quote retired words on purpose or as names of the wire, or others wrote them. */
const EXEMPT_FILES =
  /^(CHANGELOG\.md|LICENSE|package\/licences\/.*|docs\/reference\/api\.md|package-lock\.json|test\/tidy\/(retired-words|words\.test)\.ts)$/;

const frozen = new RegExp(FROZEN.map(({ source }) => source).join("|"), "g");
const anyRetired = new RegExp(`\\b(${RETIRED_WORDS.map(({ words }) => words).join("|")})\\b`, "g");

/** The compound names of the wire and of the client's types. They cannot change. */
export function publicNames(files: readonly SourceFile[]): ReadonlySet<string> {
  const names = files.filter(({ path }) => isGenerated(path)).flatMap(({ text }) => text.match(/\w+/g) ?? []);
  return new Set([...new Set(names)].map(splitNames).filter((name) => name.includes(" ")));
}

/** Every retired word in the path and the text of a file. */
export function wordComplaints(
  { path, text }: SourceFile,
  allowed: ReadonlySet<string>,
): readonly Complaint[] {
  if (isGenerated(path) || EXEMPT_FILES.test(path)) return [];
  return [path, ...text.split("\n")].flatMap((content, line) =>
    retiredWordsIn(content, allowed).map((word) => ({
      path,
      ...(line > 0 && { line }),
      what: `"${word}" is retired`,
      remedy: `Say ${RETIRED_WORDS.find(({ words }) => new RegExp(`^(${words})$`).test(word))?.use}`,
    })),
  );
}

function retiredWordsIn(line: string, allowed: ReadonlySet<string>): readonly string[] {
  if (splitNames(line).search(anyRetired) < 0) return [];
  const rest = line
    .replace(frozen, "*")
    .replace(/\w+/g, (name) => (allowed.has(splitNames(name)) ? "*" : name));
  return [...new Set(splitNames(rest).match(anyRetired))];
}

function splitNames(text: string): string {
  return text
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .replace(/[_-]/g, " ")
    .toLowerCase();
}
