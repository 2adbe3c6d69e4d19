import { expect, it } from "vitest";
import { selectFolder } from "./select-folder.ts";

/** Takes entries as `PATH` or `PATH -> TARGET`, and gives them as `PATH = SOURCE` or `PATH -> TARGET`. */
function select(path: string, ...entries: readonly string[]): readonly string[] {
  const listing = new Map(entries.map((one) => [one.replace(/ -> .*/, ""), one.split(" -> ")[1] ?? ""]));
  return selectFolder(listing, path).map((one) =>
    one.link === "" ? `${one.path} = ${one.source}` : `${one.path} -> ${one.link}`,
  );
}

it("takes exactly the named folder", () => {
  const files = ["out/best/a", "out/best/sub/b", "out/best2/c", "other/out/best/d"];
  expect(select("out/best", ...files)).toEqual(["a = out/best/a", "sub/b = out/best/sub/b"]);
  expect(select("best", ...files)).toEqual([]);
  expect(select("", ...files)).toHaveLength(4);
});

it("puts a single file into a folder, under the name by which it was asked for", () => {
  expect(select("last.pt", "last.pt -> steps/9.pt", "steps/9.pt")).toEqual(["last.pt = steps/9.pt"]);
});

it("follows the links on the way to the folder", () => {
  expect(select("out/latest/actor", "out/latest -> 9", "out/9/actor/w")).toEqual(["w = out/9/actor/w"]);
  expect(select("out/latest", "out/latest -> /nfs/9", "out/9/w")).toEqual([]);
});

it("copies what a link leads to outside the folder, and keeps a link that stays inside", () => {
  const files = ["best/w -> ../9/w", "best/all -> ../9", "best/config", "best/sub/c -> ../../best/config"];
  expect(select("best", ...files, "9/w", "9/back -> ../best/config")).toEqual([
    "w = 9/w",
    "all/w = 9/w",
    "all/back -> ../config",
    "config = best/config",
    "sub/c -> ../config",
  ]);
});

it("keeps links that lead to no listed file, or in a circle", () => {
  const links = ["a/base -> /nfs/base", "a/self -> self", "a/up -> ..", "a/b -> ../b"];
  expect(select("a", "a/w", ...links, "b/c -> ../c", "c/b -> ../b")).toEqual([
    "w = a/w",
    "base -> /nfs/base",
    "self -> self",
    "up -> ..",
    "b/c/b -> ../b",
  ]);
  expect(select("a", "a/base -> /nfs/base")).toEqual([]);
});
