import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { lifeOf } from "../../proto/renewal-due.ts";
import { NeedsOwnProcess } from "../cli.ts";
import { CONTEXT_FILES, readContext, REPLACEMENT_FOLDER, type ClientContext } from "../client/context.ts";

const CONTEXTS_MAX = 64;

interface Checked {
  readonly context: ClientContext;
  readonly dueAt: number;
}

/** Saves the check of credentials. The key is the text of their files, so an entry cannot be stale. */
export class ContextCache {
  readonly #byText = new Map<string, Checked>();

  /** Leaves a context that is faulty, being replaced or due for renewal to the command's own process. */
  async read(folder: string): Promise<ClientContext> {
    const checked = await this.#check(folder).catch(() => null);
    if (checked === null || Date.now() >= checked.dueAt) throw new NeedsOwnProcess();
    return checked.context;
  }

  async #check(folder: string): Promise<Checked | null> {
    if (existsSync(join(folder, REPLACEMENT_FOLDER))) return null;
    const readText = (): string =>
      CONTEXT_FILES.map((name) => readFileSync(join(folder, name), "utf8")).join("\0");
    const text = readText();
    const known = this.#byText.get(text);
    if (known !== undefined) return known;
    const context = await readContext(folder);
    const checked = { context, dueAt: lifeOf(context.certificate).dueAt };
    if (this.#byText.size >= CONTEXTS_MAX) this.#byText.clear();
    if (readText() === text) this.#byText.set(text, checked);
    return checked;
  }
}
