import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";

type Attributes = Readonly<Record<string, string | number>>;

/** A tree of one-line files, which is removed after the running test. */
export function makeFileTree(first: Attributes): { root: string; write: (attributes: Attributes) => void } {
  const root = mkdtempSync(join(tmpdir(), "gpumesh-tree-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const write = (attributes: Attributes): void => {
    for (const [path, value] of Object.entries(attributes)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), `${value}\n`);
    }
  };
  write(first);
  return { root, write };
}
