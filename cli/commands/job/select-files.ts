import { posix } from "node:path";
import type { JobFile } from "../../client/client.ts";
import { nameMatcher } from "../../../model/text/pattern.ts";
import { followLinks } from "../../../transfer/follow-links.ts";

type NameTest = (name: string) => boolean;

type Listed = Pick<JobFile, "node" | "path" | "link"> & {
  /** The task that wrote it, if the job has several. */
  readonly jobId?: number;
};

/**
 * The files that a word names, in the order of the list. A word is a whole path, its end, or a folder on the way, and may
 * hold `*` and `?`. It may lead through links. Each link comes with what it leads to, so the selection can be read by itself.
 *
 * @param isWholePath the word must begin the path
 */
export function selectFiles<File extends Listed>(
  files: readonly File[],
  word: string,
  isWholePath = false,
): readonly File[] {
  const names = word.replace(/^\.?\/|\/$/g, "").split("/");
  const patterns = names.map(nameMatcher);
  const selected = new Set<File>();
  for (const ofJob of Map.groupBy(files, ({ jobId }) => jobId).values())
    for (const file of new ResultTree(ofJob).select(patterns, isWholePath)) selected.add(file);
  return files.filter((file) => selected.has(file));
}

/** The numbers of the path's names that are used up wherever the patterns match names that follow each other. */
function findEnds(path: string, patterns: readonly NameTest[], isWholePath: boolean): readonly number[] {
  const names = path.split("/");
  const starts = isWholePath ? [0] : [...names.keys()];
  return starts
    .filter(
      (start) =>
        start + patterns.length <= names.length &&
        patterns.every((test, nth) => test(names[start + nth] ?? "")),
    )
    .map((start) => start + patterns.length);
}

/** The files of one job. A link leads to the files of all nodes, because each may have a shard in its folder. */
class ResultTree<File extends Listed> {
  readonly #files: readonly File[];
  /** By node and path. */
  readonly #links: ReadonlyMap<string, File>;
  readonly #selected = new Set<File>();

  constructor(files: readonly File[]) {
    this.#files = files;
    this.#links = new Map(
      files.filter(({ link }) => link !== "").map((one) => [`${one.node}/${one.path}`, one]),
    );
  }

  select(names: readonly NameTest[], isWholePath: boolean): ReadonlySet<File> {
    let found = this.#match(names, isWholePath);
    const followed = new Set<File>();
    while (found.length > 0) {
      const targets = new Set<string>();
      for (const file of found) {
        this.#selected.add(file);
        if (file.link === "" || followed.has(file)) continue;
        followed.add(file);
        const { target, way } = this.#resolve(file);
        for (const link of way) this.#selected.add(link);
        if (target !== null) targets.add(target);
      }
      const isWanted = (path: string): boolean =>
        targets.has(path) || (path.includes("/") && isWanted(posix.dirname(path)));
      found = targets.size === 0 ? [] : this.#files.filter(({ path }) => isWanted(path));
    }
    return this.#selected;
  }

  /** The entries at or below a path of patterns. Selects the links on the way to them. */
  #match(names: readonly NameTest[], isWholePath: boolean): readonly File[] {
    const found = [this.#files.filter(({ path }) => findEnds(path, names, isWholePath).length > 0)];
    for (let count = 1; count < names.length; count++) {
      const isFolder = ({ path }: File): boolean =>
        findEnds(path, names.slice(0, count), isWholePath).includes(path.split("/").length);
      for (const link of this.#links.values().filter(isFolder)) {
        const { target, way } = this.#resolve(link);
        const literal = target?.split("/").map((own) => (name: string) => name === own);
        const behind = literal ? this.#match([...literal, ...names.slice(count)], true) : [];
        if (behind.length > 0) for (const one of way) this.#selected.add(one);
        found.push([...behind]);
      }
    }
    return found.flat();
  }

  /** As `followLinks`, with the links on the way. */
  #resolve({ node, path }: File): { readonly target: string | null; readonly way: readonly File[] } {
    const way: File[] = [];
    const target = followLinks(path, (at) => {
      const link = this.#links.get(`${node}/${at}`);
      if (link !== undefined) way.push(link);
      return link?.link;
    });
    return { target, way };
  }
}
