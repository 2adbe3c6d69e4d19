import { h, type ComponentChild } from "preact";
import { bytesOf, messagesOf } from "./calls.ts";
import { size } from "./words.ts";

interface FileList {
  readonly node: string;
  readonly files: readonly { readonly path: string; readonly size: number; readonly link: string }[];
  readonly fault: string;
}

/** A file comes through the memory of the browser. */
const BYTES_MAX = 50_000_000;

/** What a job has written on its nodes. Nodes are asked only when the user wants to see it. */
export class JobFiles {
  readonly #jobId: number;
  readonly #changed: () => void;
  #lists: readonly FileList[] = [];
  #trouble = "";

  constructor(jobId: number, changed: () => void) {
    this.#jobId = jobId;
    this.#changed = changed;
  }

  view(): ComponentChild {
    const list = (): void =>
      this.#do(async () => {
        this.#lists = await messagesOf("ListJobFiles", { jobId: this.#jobId });
      });
    const rows = this.#lists.flatMap(({ node, files }) =>
      files.map((file) =>
        h(
          "tr",
          { key: `${node}/${file.path}` },
          h("td", null, node),
          h("td", { class: "name" }, file.path),
          h("td", null, size(file.size)),
          h("td", null, file.link === "" && this.#saveButton(node, file.path, file.size)),
        ),
      ),
    );
    const faults = this.#lists
      .filter(({ fault }) => fault !== "")
      .map(({ node, fault }) => `${node}: ${fault}`);
    return h(
      "section",
      null,
      h("h2", null, "Files"),
      h("button", { onClick: list }, this.#lists.length === 0 ? "Show files" : "Refresh"),
      [...faults, this.#trouble].filter(Boolean).map((line) => h("p", { role: "alert" }, line)),
      h("div", { class: "wide" }, h("table", null, h("tbody", null, rows))),
    );
  }

  #saveButton(node: string, path: string, bytes: number): ComponentChild {
    if (bytes > BYTES_MAX) return h("code", null, `gpumesh job files get ${this.#jobId}`);
    const save = (): void => this.#do(() => this.#save(node, path));
    return h("button", { onClick: save, "aria-label": `Save ${path}` }, "Save");
  }

  async #save(node: string, path: string): Promise<void> {
    const request = { jobId: this.#jobId, node, path };
    const pieces = await messagesOf<{ readonly data: string }>("ReadJobFile", request);
    const content = URL.createObjectURL(new Blob(pieces.map(({ data }) => bytesOf(data))));
    const link = document.createElement("a");
    link.href = content;
    link.download = path.split("/").at(-1) ?? "file";
    link.click();
    URL.revokeObjectURL(content);
  }

  #do(work: () => Promise<void>): void {
    this.#trouble = "";
    work()
      .catch((error: unknown) => (this.#trouble = error instanceof Error ? error.message : String(error)))
      .finally(this.#changed);
  }
}
