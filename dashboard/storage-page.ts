import { h, type ComponentChild } from "preact";
import type { Storage__Output as Storage } from "../proto/gen/gpumesh/v1/Storage.ts";
import { call } from "./calls.ts";
import { loading } from "./controls.ts";
import { tableSection } from "./table.ts";
import { size } from "./words.ts";

/** The leader reads all jobs for each answer. */
const EVERY_MS = 5_000;

/** The space that artifacts take, and those that lack a copy. */
export class StoragePage {
  readonly title = "Storage";
  #storage: Storage | null = null;
  #readAtMs = -Infinity;

  async readOn(): Promise<void> {
    if (performance.now() - this.#readAtMs < EVERY_MS) return;
    this.#storage = await call<Storage>("GetStorage");
    this.#readAtMs = performance.now();
  }

  view(): ComponentChild {
    if (this.#storage === null) return loading();
    const { kinds, workspaces, nodes, atRisk, atRiskCount } = this.#storage;
    const risks = tableSection(
      "At risk",
      [
        { title: "Artifact", of: ({ title }) => title, look: "name" },
        { title: "State", of: ({ state }) => state },
        { title: "Holders", of: ({ holders }) => holders.join(", "), look: "fact" },
      ],
      atRisk,
    );
    return [
      h("h1", { tabIndex: -1 }, this.title),
      risks ?? h("p", { class: "quiet" }, "Nothing lacks a copy."),
      atRiskCount > atRisk.length &&
        h("p", { class: "quiet" }, `${atRiskCount - atRisk.length} more lack a copy.`),
      Object.entries({ Kind: kinds, Workspace: workspaces, Node: nodes }).map(([title, uses]) =>
        tableSection(
          `${title}s`,
          [
            { title, of: ({ name }) => name || "(shared)" },
            { title: "Copies", of: ({ copies }) => copies, look: "numeric" },
            { title: "Size", of: ({ bytes }) => bytes > 0 && size(bytes), look: "numeric" },
          ],
          uses,
        ),
      ),
    ];
  }
}
