import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** One place of a mutation: this text, which stands exactly once in the file, becomes the other. */
export interface Edit {
  readonly file: string;
  readonly find: string;
  readonly put: string;
}

/** A classic bug, planted where it would be made. The simulator knows none of them. */
export interface Mutant {
  readonly bug: string;
  readonly what: string;
  readonly edits: readonly Edit[];
  /** The unit tests that must find it, where simulated runs show it rarely or never. */
  readonly unitTests?: string;
  /** If that file is slow, a pattern for the titles of those tests. */
  readonly testNamePattern?: string;
}

/** Makes the edits in a copy of the project. */
export function plant(copy: string, edits: readonly Edit[]): void {
  for (const edit of edits) {
    const path = join(copy, edit.file);
    writeFileSync(path, applyEdit(readFileSync(path, "utf8"), edit));
  }
}

/** The text of the edit's file after the edit. */
export function applyEdit(text: string, { file, find, put }: Edit): string {
  const pieces = text.split(find);
  if (pieces.length !== 2) throw new Error(`${file} should have this text once: ${find}`);
  return pieces.join(put);
}
