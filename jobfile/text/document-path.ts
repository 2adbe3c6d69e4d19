/** The names and list indexes that lead to a value. */
export type Path = readonly PropertyKey[];

/** `properties.inputDirectories[1].id`; names too long for a property are cut. */
export function pathText(path: Path): string {
  return path.reduce<string>((text, key) => {
    if (typeof key === "number") return `${text}[${key}]`;
    const name = String(key).slice(0, NAME_LENGTH_MAX);
    return text === "" ? name : `${text}.${name}`;
  }, "");
}

/** `line 2, column 5` of a character, by its index. */
export function placeIn(text: string, index: number): string {
  const before = text.slice(0, index).split("\n");
  return `line ${before.length}, column ${(before.at(-1) ?? "").length + 1}`;
}

const NAME_LENGTH_MAX = 100;
