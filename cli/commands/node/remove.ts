import type { Command } from "commander";
import { note, present, withMesh, type Bind } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { EXIT } from "../../exit-code.ts";
import { visible } from "../../output/visible.ts";

/** `gpumesh node remove` */
export function addRemoveCommand(group: Command, bind: Bind): void {
  const command = group
    .command("remove")
    .description("remove a node from the mesh for good; its jobs and stored files move to other nodes")
    .argument("<node>", "the node's name")
    .option(
      "--now",
      "refuse the node at once, without time for its jobs to save their work or for its files to move",
    );
  bind<{ readonly now?: true }>(command, async (cli, options, [node = ""]) =>
    withMesh(cli, options, async (mesh) => {
      const removed = await mesh.removeNode(node, {
        atOnce: options.now === true,
        onProgress: (doing) => note(cli, `${doing} ...`),
      });
      await present(cli, options, { node, ...removed }, () => farewell(node, removed));
      return EXIT.ok;
    }),
  );
}

function farewell(node: string, { holdsKey, lost, pool }: Awaited<ReturnType<Mesh["removeNode"]>>): string {
  return [
    `${node} is removed: every daemon refuses it, and a new machine may join under its name.`,
    ...lost.map((title) => `Lost with it: ${visible(title)}.`),
    ...(holdsKey
      ? [
          `The node's disk holds the mesh's CA key. Wipe the disk: anyone who reads the key can join and see all secrets.`,
          "If you cannot wipe the disk, replace the key: gpumesh mesh rotate-ca",
        ]
      : []),
    pool
      ? `Pool ${pool} deletes its own machines, and orders new ones as needed. To see them: gpumesh pool show ${pool}`
      : `To uninstall gpumesh, run on that machine: sudo sh /opt/gpumesh/current/install.sh uninstall --purge`,
    "",
  ].join("\n");
}
