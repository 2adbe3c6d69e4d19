import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { format } from "oxfmt";
import { repositoryRoot } from "../machine.ts";

const PAGE = join(repositoryRoot, "docs/reference/compatibility.md");

/** Writes one cell of the manual's table, with the first version number in `versionText`. */
export async function recordRow(
  name: string,
  versionText: string,
  text: string,
  column: "ran" | "checkpoints" = "ran",
): Promise<void> {
  const [version] = /\d+(?:\.\d+)+/.exec(versionText) ?? [];
  if (version === undefined) throw new Error(`${name} has no version: ${versionText}`);
  const lines = readFileSync(PAGE, "utf8").trimEnd().split("\n");
  const rows = lines.splice(lines.findLastIndex((line) => line.startsWith("| -")) + 1);
  const old = rows.find((row) => row.split("|")[1]?.trim() === name);
  const [ran = "", checkpoints = ""] = old?.split("|").slice(3) ?? [];
  const cells = Object.values({ name, version, ran, checkpoints, [column]: text });
  const sorted = [...rows.filter((row) => row !== old), `| ${cells.join(" | ")} |`].toSorted((a, b) =>
    a.localeCompare(b, "en"),
  );
  const { code } = await format(PAGE, [...lines, ...sorted].join("\n"));
  writeFileSync(PAGE, code);
}
