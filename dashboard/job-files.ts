import { h, type ComponentChild } from "preact";
import { foldText } from "../model/text/search.ts";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { JobFile__Output as JobFile } from "../proto/gen/gpumesh/v1/JobFile.ts";
import type { JobFiles__Output as Listing } from "../proto/gen/gpumesh/v1/JobFiles.ts";
import { ago } from "./amounts.ts";
import { bytesOf, messagesOf, streamMessages } from "./calls.ts";
import { filterBox } from "./controls.ts";
import { attemptMenu, chooseSource } from "./job-log.ts";
import { linkTo } from "./links.ts";
import { param } from "./route.ts";
import { table, type Column } from "./table.ts";
import { count, size } from "./words.ts";

type NodeFile = JobFile & { readonly node: string };

interface Piece {
  readonly data: string;
  readonly size: number;
}

const ROWS_MAX = 200;
const RESULTS_MAX = 3;
/** Each listing walks the job's folders on its nodes. */
const EVERY_MS = 10_000;
const BY_NAME = new Intl.Collator("en", { numeric: true });
const WRITTEN_BY_MESH = /^(?:logs|usage)\//;

/** The files that a job has written on its nodes, its results first. */
export class JobFiles {
  readonly #jobId: number;
  readonly #changed: () => void;
  #listings: readonly Listing[] = [];
  /** Of the listings, and so of the downloads. */
  #attempt = 0;
  #readAtMs = -Infinity;
  /** The progress of each download, by node and path. */
  readonly #downloads = new Map<string, string>();
  /** Why the last download of a file has failed, by node and path. */
  readonly #troubles = new Map<string, string>();

  constructor(jobId: number, changed: () => void) {
    this.#jobId = jobId;
    this.#changed = changed;
  }

  async readOn(job: Job): Promise<void> {
    const { attempt } = chooseSource(job);
    if (attempt === this.#attempt && performance.now() - this.#readAtMs < EVERY_MS) return;
    this.#listings = await messagesOf("ListJobFiles", { jobId: this.#jobId, attempt, withInPlace: true });
    this.#attempt = attempt;
    this.#readAtMs = performance.now();
  }

  view(job: Job): ComponentChild {
    const filter = foldText(param("path"));
    const files = this.#files()
      .filter(({ path }) => foldText(path).includes(filter))
      .toSorted(
        (a, b) =>
          Number(WRITTEN_BY_MESH.test(a.path)) - Number(WRITTEN_BY_MESH.test(b.path)) ||
          BY_NAME.compare(`${a.path} ${a.node}`, `${b.path} ${b.node}`),
      );
    const columns: readonly Column<NodeFile>[] = [
      { title: "Path", of: ({ path, link }) => h("code", null, path, link && ` → ${link}`), look: "name" },
      { title: "Node", of: ({ node }) => linkTo("node", node), look: "fact" },
      { title: "Size", of: (file) => size(file.size), look: "numeric" },
      { title: "Modified", of: ({ changedAtMs }) => ago(changedAtMs), look: "fact" },
      { title: "Action", of: (file) => file.link === "" && this.#downloadButton(file) },
    ];
    const faults = this.#listings.map(({ node, fault }) => fault && `${node}: ${fault}`);
    const reboots = this.#listings.map(
      ({ node, mayBeTruncated }) =>
        mayBeTruncated &&
        `${node} rebooted during the attempt, so its newest files may be truncated or missing.`,
    );
    const inPlace = this.#listings.find((listing) => listing.inPlace !== "")?.inPlace;
    const shown = `${files.length > ROWS_MAX ? `${ROWS_MAX} of ` : ""}${count(files.length, "file")}`;
    return [
      h(
        "div",
        { class: "job-tools" },
        attemptMenu(job),
        filterBox("path", "Filter files"),
        h("span", { class: "quiet" }, shown),
      ),
      [...faults, ...reboots, ...this.#troubles.values()]
        .filter(Boolean)
        .map((line) => h("p", { role: "alert" }, line)),
      files.length > 0 && table(columns, files.slice(0, ROWS_MAX), { keyOf }),
      inPlace &&
        h(
          "p",
          { class: "quiet" },
          "The job's other files are in its working directory, ",
          h("code", null, inPlace),
        ),
    ];
  }

  /** The few files that the job wrote last, and a link to all. */
  resultsView(): ComponentChild {
    const rows = this.#files()
      .filter(({ path, link }) => link === "" && !WRITTEN_BY_MESH.test(path))
      .toSorted((a, b) => b.changedAtMs - a.changedAtMs)
      .slice(0, RESULTS_MAX)
      .map((file) =>
        h(
          "div",
          { class: "list-tools", key: keyOf(file) },
          this.#downloadButton(file),
          h("code", null, file.path),
          h("span", { class: "quiet" }, size(file.size)),
        ),
      );
    const troubles = Array.from(this.#troubles.values(), (line) => h("p", { role: "alert" }, line));
    return [rows, troubles, h("a", { href: `#/job/${this.#jobId}?tab=files` }, "All files")];
  }

  #files(): readonly NodeFile[] {
    return this.#listings.flatMap(({ node, files }) => files.map((file) => ({ ...file, node })));
  }

  #downloadButton(file: NodeFile): ComponentChild {
    const key = keyOf(file);
    const progress = this.#downloads.get(key);
    if (progress !== undefined) return h("button", { disabled: true }, progress);
    const onClick = (): void => {
      this.#troubles.delete(key);
      // The node sends nothing before a save of the file is over.
      this.#downloads.set(key, "Waiting…");
      this.#changed();
      this.#download(file, key)
        .catch((error: unknown) =>
          this.#troubles.set(key, error instanceof Error ? error.message : String(error)),
        )
        .finally(() => {
          this.#downloads.delete(key);
          this.#changed();
        });
    };
    return h("button", { onClick, "aria-label": `Download ${file.path}` }, "Download");
  }

  async #download({ node, path }: NodeFile, key: string): Promise<void> {
    const request = { jobId: this.#jobId, attempt: this.#attempt, node, path };
    // Browsers move blobs to the disk when they take too much memory.
    const pieces: Blob[] = [];
    let bytes = 0;
    for await (const { data, size: total } of streamMessages<Piece>("ReadJobFile", request)) {
      const piece = new Blob([bytesOf(data)]);
      pieces.push(piece);
      bytes += piece.size;
      const percent = `${Math.floor((100 * bytes) / Math.max(bytes, total))}%`;
      if (percent === this.#downloads.get(key)) continue;
      this.#downloads.set(key, percent);
      this.#changed();
    }
    // Without a type, Chromium adds .txt to a name that has no ending.
    const content = URL.createObjectURL(new Blob(pieces, { type: "application/octet-stream" }));
    const link = document.createElement("a");
    link.href = content;
    link.download = path.split("/").at(-1) ?? "file";
    link.click();
    URL.revokeObjectURL(content);
  }
}

function keyOf({ node, path }: NodeFile): string {
  return `${node}/${path}`;
}
