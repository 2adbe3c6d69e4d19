import type { Command } from "commander";
import type { StorageUse__Output } from "../../proto/gen/gpumesh/v1/StorageUse.ts";
import { formatBytes } from "../../runtime/byte-size.ts";
import { note, present, withMesh, type Bind } from "../cli.ts";
import { EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";

/** `gpumesh mesh storage` */
export function addStorageCommand(group: Command, bind: Bind): void {
  const command = group
    .command("storage")
    .description("the space that stored files take, and those that lack a copy");
  bind(command, (cli, options) =>
    withMesh(cli, options, async (mesh) => {
      const storage = await mesh.storage();
      const { kinds, workspaces, nodes, atRisk, atRiskCount } = storage;
      await present(cli, options, storage, (width) => {
        const uses = (title: string, rows: readonly StorageUse__Output[]): string =>
          table(
            [title, "COPIES", "SIZE"],
            rows.map(({ name, copies, bytes }) => [
              name || "(shared)",
              String(copies),
              bytes === 0 ? "-" : formatBytes(bytes),
            ]),
            width,
          );
        const risks = atRisk.map(({ state, holders, title }) => [state, holders.join(", ") || "-", title]);
        const last =
          risks.length === 0
            ? "Nothing lacks a copy.\n"
            : table(["STATE", "HOLDERS", "ARTIFACT"], risks, width);
        return [
          uses("KIND", kinds),
          uses("WORKSPACE", workspaces),
          uses("USER", storage.users),
          uses("NODE", nodes),
          last,
        ].join("\n");
      });
      if (atRiskCount > atRisk.length) note(cli, `${atRiskCount - atRisk.length} more lack a copy`);
      return EXIT.ok;
    }),
  );
}
