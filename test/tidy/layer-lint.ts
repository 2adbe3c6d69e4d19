import { posix } from "node:path";
import { PURE_RUNTIME, type Layer } from "./layers.ts";

/** The part of the import rules that an editor can show: patterns for oxlint's no-restricted-imports in one layer. */
export type ImportPattern = { readonly regex: string; readonly message: string };

/**
 * One pattern for each layer that `layer` may not import.
 *
 * oxlint sees only the text of an import, and not the file that it leads to. Files deeper in the layer need more steps
 * up, so a pattern accepts any number of additional steps. An import of a folder above the layer, as from raft/consensus to
 * raft, looks the same as a step within the layer. Only test/tidy.test.ts can find those.
 */
export function importPatterns(layer: Layer, table: readonly Layer[]): readonly ImportPattern[] {
  return table
    .filter(({ name }) => name !== layer.name && !layer.mayImport.includes(name))
    // The pattern of a folder would also match a layer inside it that is allowed.
    .filter(({ name }) => !layer.mayImport.some((allowed) => allowed.startsWith(`${name}/`)))
    .flatMap(({ name }) => {
      const [, up = "", down = ""] = /^((?:\.\.\/)*)(.*)$/.exec(posix.relative(folderOf(layer), name)) ?? [];
      if (down === "" || down === "..") return [];
      const steps = up.length / "../".length;
      const start = steps === 0 ? "\\./" : `(?:\\.\\./){${steps},}`;
      const message = `${layer.name} may not import ${name}; test/tidy/layers.ts says what it may.`;
      return [{ regex: `^${start}${down.replaceAll(".", "\\.")}[./]`, message }];
    });
}

/** The files of `layer`, as globs for an override. */
export function filesOf({ name }: Layer): string[] {
  // daemon/main.js is the program's entry, and no part of the folder of that name.
  const globs = [`${name}/**`, name === "daemon/main" ? `${name}.ts` : `${name}.{js,ts}`, `${name}.*.ts`];
  // A glob without a slash would match in every folder.
  return name.includes("/") || FILE_LAYERS.has(name) ? globs : [`${name}/**`];
}

/** A layer that is a single file belongs to its parent folder. */
function folderOf({ name }: Layer): string {
  return FILE_LAYERS.has(name) ? posix.dirname(name) : name;
}

const FILE_LAYERS = new Set([
  "scheduler/cycle",
  "daemon/main",
  "daemon/executor/fork-server/main",
  "daemon/workers/worker-main",
  "daemon/checkpoints/snapshots/lane-main",
  ...PURE_RUNTIME,
  "oxlint.config",
  "vitest.config",
]);
