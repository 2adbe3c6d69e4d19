import { nameMatcher } from "../text/pattern.ts";

/** The most files that a job may take from one repository. The hub advises against larger ones. */
export const HUB_FILES_MAX = 100_000;

export interface HubFile {
  readonly path: string;
  readonly size: number;
  /** In hexadecimal: the SHA-256 of a large file, or git's SHA-1 of a small one. */
  readonly checksum: string;
}

export interface HubPatterns {
  readonly include?: readonly string[] | undefined;
  readonly exclude?: readonly string[] | undefined;
}

/** As in `hf download`, `*` also stands for slashes, and a folder stands for all files below it. */
export function chooseFiles({ include = [], exclude = [] }: HubPatterns): (path: string) => boolean {
  const [isIncluded, isExcluded] = [matchAny(include), matchAny(exclude)];
  return (path) => (include.length === 0 || isIncluded(path)) && !isExcluded(path);
}

function matchAny(patterns: readonly string[]): (path: string) => boolean {
  const matchers = patterns
    .flatMap((pattern) => (pattern.endsWith("/") ? [`${pattern}*`] : [pattern, `${pattern}/*`]))
    .map((pattern) => nameMatcher(flatten(pattern)));
  return (path) => matchers.some((matches) => matches(flatten(path)));
}

function flatten(path: string): string {
  return path.replaceAll("/", "\0");
}
