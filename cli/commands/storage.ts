import type { Command } from "commander";
import { describeKinds } from "../../model/text/disk-kinds.ts";
import type { DiskUse__Output } from "../../proto/gen/gpumesh/v1/DiskUse.ts";
import type { Storage__Output } from "../../proto/gen/gpumesh/v1/Storage.ts";
import { formatBytes } from "../../runtime/byte-size.ts";
import { note, present, withMesh, type Bind } from "../cli.ts";
import { EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";

/** `gpumesh mesh storage` */
export function addStorageCommand(group: Command, bind: Bind): void {
  const command = group
    .command("storage")
    .description("what fills the nodes' disks, and the files that lack a copy")
    .option("--node <name>", "only this node's disk");
  bind(command, (cli, options: { readonly node?: string } & Parameters<typeof withMesh>[1]) =>
    withMesh(cli, options, async (mesh) => {
      const storage = await mesh.storage({ measure: true, node: options.node ?? "" });
      const { diskUse, atRisk, atRiskCount } = storage;
      await present(cli, options, storage, (width) =>
        [...(diskUse ? describeDisks(diskUse, width) : []), describeRisks(storage, width)].join("\n"),
      );
      if (diskUse && diskUse.nodesLeftOut > 0)
        note(cli, `${diskUse.nodesLeftOut} more nodes were not asked; for one of them, add --node NAME`);
      if (atRiskCount > atRisk.length) note(cli, `${atRiskCount - atRisk.length} more lack a copy`);
      return EXIT.ok;
    }),
  );
}

type Width = Parameters<typeof table>[2];

function describeDisks(
  { kinds, users, workspaces, jobs, nodes }: DiskUse__Output,
  width: Width,
): readonly string[] {
  const sizes = (share: DiskUse__Output["users"][number] | DiskUse__Output["nodes"][number]): string[] => [
    formatBytes(share.bytes),
    describeKinds(share.kinds, formatBytes),
  ];
  const tables = [
    [
      ["NODE", "FREE", "SIZE", "CONTENTS"],
      nodes.map((node) => {
        const [size = "", contents = ""] = sizes(node);
        const free = node.freeBytes === undefined ? "-" : formatBytes(node.freeBytes);
        return [node.name, free, size, node.note === "" ? contents : `(${node.note}) ${contents}`];
      }),
    ],
    [["KIND", "SIZE"], kinds.map(({ name, bytes }) => [name, formatBytes(bytes)])],
    [["WORKSPACE", "SIZE", "CONTENTS"], workspaces.map((one) => [one.name || "(shared)", ...sizes(one)])],
    [["USER", "SIZE", "CONTENTS"], users.map((one) => [one.name || "(shared)", ...sizes(one)])],
    [
      ["JOB", "NAME", "USER", "SIZE", "CONTENTS"],
      jobs.map((job) => [String(job.jobId), job.name, job.user ?? "", ...sizes(job)]),
    ],
  ] as const;
  return tables.filter(([, rows]) => rows.length > 0).map(([titles, rows]) => table(titles, rows, width));
}

function describeRisks({ atRisk }: Storage__Output, width: Width): string {
  const rows = atRisk.map(({ state, holders, title }) => [state, holders.join(", ") || "-", title]);
  return rows.length === 0 ? "Nothing lacks a copy.\n" : table(["STATE", "HOLDERS", "ARTIFACT"], rows, width);
}
