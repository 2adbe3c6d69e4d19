import { ReadStream } from "node:tty";
import type { Command } from "commander";
import { readHiddenLine } from "../../runtime/hidden-input.ts";
import { note, present, withMesh, type Bind, type Cli } from "../cli.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { readText } from "./submit/read-job-file.ts";

/** `gpumesh secret set|list|remove` */
export function addSecretCommands(program: Command, bind: Bind): void {
  const group = program
    .command("secret")
    .description("values that jobs and set-up tasks refer to by name; gpumesh shows them to nobody");

  const set = group
    .command("set")
    .description("store a value, from stdin or as you type it; jobs get it from their next attempt on");
  set
    .argument("<name>", "the name by which jobs refer to it")
    .option("--workspace <name>", "only for this workspace and for users with a role in all of them");
  bind<{ readonly workspace?: string }>(set, async (cli, options, [name = ""]) => {
    const value =
      cli.stdin instanceof ReadStream ? await typedValue(cli, name) : await readText(cli.stdin, "stdin");
    // Editors add a byte order mark at the start and a line feed at the end. They are not part of the value.
    const secret = value.replace(/^\uFEFF/, "").replace(/\r?\n$/, "");
    if (secret === "") throw new CliError("no value was given; nothing was changed", EXIT.usage);
    return withMesh(cli, options, async (mesh) => {
      await mesh.setSecret(name, secret, { workspace: options.workspace ?? "" });
      await present(cli, options, { name }, () => "");
      return EXIT.ok;
    });
  });

  const remove = group
    .command("remove")
    .description("remove a value; jobs that refer to it fail when they start");
  bind(remove.argument("<name>", "the secret's name"), async (cli, options, [name = ""]) =>
    withMesh(cli, options, async (mesh) => {
      await mesh.setSecret(name, null);
      await present(cli, options, { name }, () => "");
      return EXIT.ok;
    }),
  );

  bind(
    group.command("list").description("the names of all secrets, and who set them"),
    async (cli, options) =>
      withMesh(cli, options, async (mesh) => {
        const secrets = await mesh.secrets();
        const rows = secrets.map(({ name, workspace, setBy, setAtMs }) => [
          name,
          workspace || "all",
          setBy,
          instant(setAtMs),
        ]);
        await present(cli, options, { secrets }, () =>
          table(["NAME", "WORKSPACE", "SET BY", "SET AT"], rows),
        );
        return EXIT.ok;
      }),
  );
}

/** Reads a value from the terminal without showing it. */
function typedValue(cli: Cli, name: string): Promise<string> {
  note(cli, `Type or paste the value of ${name}, then press Enter. It is not shown:`);
  return readHiddenLine(cli.stdin);
}
