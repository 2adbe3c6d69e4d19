import type { Command } from "commander";
import { note, present, withMesh, type Bind } from "../cli.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { quoteWord } from "../../launch/shell.ts";
import { replaceRecord } from "./replace-record.ts";

/** `gpumesh fileserver create|list|remove` */
export function addFileServerCommands(program: Command, bind: Bind): void {
  const group = program
    .command("fileserver")
    .description("folders of nodes that jobs on all nodes mount by name");

  const create = group
    .command("create")
    .description("let jobs mount a folder of a node; the folder is made if there is none")
    .argument("<name>", "the name by which job files refer to it")
    .requiredOption("--node <name>", "the node that has the folder")
    .requiredOption("--path <folder>", "the folder, as an absolute path of that node");
  bind<{ readonly node: string; readonly path: string }>(create, async (cli, options, [name = ""]) =>
    withMesh(cli, options, async (mesh) => {
      const { node, path } = options;
      const read = async (): Promise<object | undefined> => {
        const stored = (await mesh.fileServers()).find((one) => one.name === name);
        return stored && { node: stored.node, path: stored.path };
      };
      await replaceRecord(cli, `file server ${name}, whose files stay where they are`, read, () =>
        mesh.setFileServer(name, { node, path }),
      );
      const folder = quoteWord(path);
      let said = "";
      const { exit } = mesh.execOnNode(node, {
        // As /tmp, because the jobs of all users write there.
        commandLine: `test -d ${folder} || { mkdir -p ${folder} && chmod 1777 ${folder}; }`,
        onOutput: async (_, data) => void (said += Buffer.from(data).toString()),
      });
      const { code, reason } = await exit;
      if (code !== 0)
        throw new CliError(`node ${node} cannot make the folder: ${said.trim() || reason}`, EXIT.failed);
      note(cli, `To mount it, add to your job file: volumes: { ${name}: fileserver://${name} }`);
      await present(cli, options, { name, node, path }, () => "");
      return EXIT.ok;
    }),
  );

  bind(group.command("list").description("all file servers"), async (cli, options) =>
    withMesh(cli, options, async (mesh) => {
      const fileServers = await mesh.fileServers();
      const rows = fileServers.map(({ name, node, path, madeBy, madeAtMs }) => [
        name,
        node,
        path,
        madeBy,
        instant(madeAtMs),
      ]);
      const titles = ["NAME", "NODE", "FOLDER", "MADE BY", "MADE AT"];
      await present(cli, options, { fileServers }, (width) => table(titles, rows, width));
      return EXIT.ok;
    }),
  );

  const remove = group.command("remove").description("forget a file server; its files stay on their node");
  bind(remove.argument("<name>", "its name"), async (cli, options, [name = ""]) =>
    withMesh(cli, options, async (mesh) => {
      await mesh.setFileServer(name, null);
      await present(cli, options, { name }, () => "");
      return EXIT.ok;
    }),
  );
}
