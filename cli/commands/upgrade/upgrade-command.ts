import type { Command } from "commander";
import { collect } from "../../../runtime/repeated-options.ts";
import type { Bind } from "../../cli.ts";
import type { UpgradeOptions } from "./upgrade-mesh.ts";

/** `gpumesh mesh upgrade` */
export function addUpgradeCommand(group: Command, bind: Bind): void {
  const command = group
    .command("upgrade")
    .description("upgrade all nodes, one at a time, to the newest version in the mesh, while jobs run")
    .argument("[archive...]", "first put in this one, e.g. gpumesh-VERSION-linux-x64.tar.gz")
    .option("--from <node...>", "put in what this node runs, also if that is older")
    .option(
      "--except <node>",
      "leave this node on its version, so that you can still roll back; may be repeated",
      collect,
    );
  command.addOption(command.createOption("--for-installer").hideHelp());
  bind<UpgradeOptions>(command, async (...typed) => {
    const { upgradeMesh } = await import("./upgrade-mesh.ts");
    return upgradeMesh(...typed);
  });
}
