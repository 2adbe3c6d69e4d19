import { h, type ComponentChild } from "preact";
import { describeKinds } from "../model/text/disk-kinds.ts";
import type { DiskShare__Output as DiskShare } from "../proto/gen/gpumesh/v1/DiskShare.ts";
import type { DiskUse__Output as DiskUse } from "../proto/gen/gpumesh/v1/DiskUse.ts";
import type { Storage__Output as Storage } from "../proto/gen/gpumesh/v1/Storage.ts";
import { call } from "./calls.ts";
import { loading } from "./controls.ts";
import { linkTo, userLink, withLinks } from "./links.ts";
import { param, withParams } from "./route.ts";
import { tableSection, type Column } from "./table.ts";
import { size } from "./words.ts";

/** For each answer, the leader reads all jobs and the nodes walk their disks. */
const EVERY_MS = 10_000;

type Sized = Pick<DiskShare, "bytes" | "kinds">;

const SIZE: Column<Pick<Sized, "bytes">> = { title: "Size", of: ({ bytes }) => size(bytes), look: "numeric" };
const CONTENTS: Column<Sized> = {
  title: "Contents",
  of: ({ kinds }) => describeKinds(kinds, size),
  look: "reason",
};

/** The files that fill the disks, and those that lack a copy. */
export class StoragePage {
  readonly title = "Storage";
  #read: { readonly storage: Storage; readonly node: string; readonly atMs: number } | null = null;

  async readOn(): Promise<void> {
    const node = param("node");
    if (this.#read?.node === node && performance.now() - this.#read.atMs < EVERY_MS) return;
    const storage = await call<Storage>("GetStorage", { measure: true, node });
    this.#read = { storage, node, atMs: performance.now() };
  }

  view(): ComponentChild {
    if (this.#read?.node !== param("node")) return loading();
    const { node, storage } = this.#read;
    const { diskUse, atRisk, atRiskCount } = storage;
    const risks = tableSection(
      "At risk",
      [
        { title: "Artifact", of: ({ title }) => withLinks(title), look: "name" },
        { title: "State", of: ({ state }) => state },
        { title: "Holders", of: ({ holders }) => holders.join(", "), look: "fact" },
      ],
      atRisk,
    );
    return [
      h("h1", { tabIndex: -1 }, this.title),
      risks ?? quiet("Nothing lacks a copy."),
      atRiskCount > atRisk.length && quiet(`${atRiskCount - atRisk.length} more lack a copy.`),
      node !== "" &&
        quiet(
          "Only the disk of ",
          linkTo("node", node),
          ". ",
          h("a", { href: withParams({ node: "" }) }, "All nodes"),
        ),
      diskUse && diskTables(diskUse),
    ];
  }
}

function diskTables({ nodes, nodesLeftOut, kinds, jobs, users, workspaces }: DiskUse): ComponentChild {
  return [
    tableSection(
      "Nodes",
      [
        { title: "Node", of: ({ name }) => h("a", { href: withParams({ node: name }) }, name) },
        { title: "Free", of: ({ freeBytes }) => freeBytes !== undefined && size(freeBytes), look: "numeric" },
        SIZE,
        { ...CONTENTS, of: (node) => [node.note !== "" && `(${node.note}) `, CONTENTS.of(node)] },
      ],
      nodes,
    ),
    nodesLeftOut > 0 && quiet(`${nodesLeftOut} more nodes were not asked.`),
    tableSection(
      "Largest jobs",
      [
        { title: "Job", of: ({ jobId = 0, name }) => linkTo("job", jobId, `${jobId} ${name}`), look: "name" },
        { title: "User", of: ({ user }) => userLink(user) },
        SIZE,
        CONTENTS,
      ],
      jobs,
    ),
    tableSection(
      "Users",
      [{ title: "User", of: ({ name }) => userLink(name) || "(shared)" }, SIZE, CONTENTS],
      users,
    ),
    tableSection(
      "Workspaces",
      [{ title: "Workspace", of: ({ name }) => name || "(shared)" }, SIZE, CONTENTS],
      workspaces,
    ),
    tableSection("Kinds", [{ title: "Kind", of: ({ name }) => name }, SIZE], kinds),
  ];
}

function quiet(...children: readonly ComponentChild[]): ComponentChild {
  return h("p", { class: "quiet" }, ...children);
}
