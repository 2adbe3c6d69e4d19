import { h, type ComponentChild } from "preact";
import type { Storage__Output as Storage } from "../proto/gen/gpumesh/v1/Storage.ts";
import { call, Refusal } from "./calls.ts";
import { loading } from "./controls.ts";
import { tableSection } from "./table.ts";
import { size } from "./words.ts";

/** The leader reads all jobs for each answer. */
const EVERY_MS = 5_000;
/** A node walks its disk for its answer, so only the fullest are asked, and once. */
const NODES_ASKED_MAX = 16;

/** The space that artifacts take, and those that lack a copy. */
export class StoragePage {
  readonly title = "Storage";
  #storage: Storage | null = null;
  #readAtMs = -Infinity;
  readonly #free = new Map<string, string>();

  async readOn(draw: () => void): Promise<void> {
    if (performance.now() - this.#readAtMs < EVERY_MS) return;
    this.#storage = await call<Storage>("GetStorage");
    this.#readAtMs = performance.now();
    draw();
    const unknown = this.#storage.nodes.slice(0, NODES_ASKED_MAX).filter(({ name }) => !this.#free.has(name));
    await Promise.all(unknown.map(async ({ name }) => this.#free.set(name, await readFreeSpace(name))));
  }

  view(): ComponentChild {
    if (this.#storage === null) return loading();
    const { kinds, users, workspaces, nodes, atRisk, atRiskCount } = this.#storage;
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
      Object.entries({ Kind: kinds, User: users, Workspace: workspaces, Node: nodes }).map(([title, uses]) =>
        tableSection(
          `${title}s`,
          [
            { title, of: ({ name }) => name || "(shared)" },
            { title: "Stored items", of: ({ copies }) => copies, look: "numeric" },
            { title: "Size", of: ({ bytes }) => bytes > 0 && size(bytes), look: "numeric" },
            ...(uses === nodes
              ? [
                  {
                    title: "Free",
                    of: ({ name }: Storage["nodes"][number]) => this.#free.get(name),
                    look: "numeric",
                  } as const,
                ]
              : []),
          ],
          uses,
        ),
      ),
    ];
  }
}

async function readFreeSpace(node: string): Promise<string> {
  try {
    return size((await call<{ freeBytes: number }>("GetLeftovers", { node })).freeBytes);
  } catch (error) {
    if (error instanceof Refusal) return "no answer";
    throw error;
  }
}
