import { mkdtempDisposableSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { build } from "rolldown";
import { applyEdit, type Edit } from "../../sim/mutants/mutant.ts";

/** The exports of these files of a checkout, as they are with the edits. The checkout stays unchanged. */
export async function loadSources<Exports>(
  checkout: string,
  files: readonly string[],
  edits: readonly Edit[],
): Promise<Exports> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "gm-sources-"));
  const [input, file] = ["\0entry", join(scratch.path, "bundle.mjs")];
  const entry = files.map((path) => `export * from ${JSON.stringify(join(checkout, path))};`).join("\n");
  const bundled = new Set<string>();
  const transform = (code: string, id: string): string => {
    const path = relative(checkout, id);
    bundled.add(path);
    return edits.filter((edit) => edit.file === path).reduce(applyEdit, code);
  };
  await build({
    input,
    platform: "node",
    plugins: [
      {
        name: "edited-sources",
        resolveId: (id) => (id === input ? id : null),
        load: (id) => (id === input ? entry : null),
        transform,
      },
    ],
    output: { file },
  });
  const missed = edits.find((edit) => !bundled.has(edit.file));
  if (missed !== undefined) throw new Error(`${missed.file} is not imported by ${files.join(" or ")}`);
  // Vitest would transform the bundle before an import.
  return createRequire(file)(file) as Exports;
}
