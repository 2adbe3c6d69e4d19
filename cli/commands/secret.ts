import { ReadStream } from "node:tty";
import { Option, type Command } from "commander";
import { readHiddenLine } from "../../runtime/hidden-input.ts";
import { note, present, withMesh, type Bind, type Cli } from "../cli.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { readText } from "./submit/read-job-file.ts";

interface Flags {
  readonly workspace?: string;
  readonly personal?: true;
}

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
    .option("--workspace <name>", "only for the jobs of this workspace")
    .addOption(
      new Option("--personal", "only for your own jobs; a contributor's secret always is").conflicts(
        "workspace",
      ),
    );
  bind<Flags>(set, async (cli, options, [name = ""]) => {
    const value =
      cli.stdin instanceof ReadStream ? await typedValue(cli, name) : await readText(cli.stdin, "stdin");
    // Editors add a byte order mark at the start and a line feed at the end. They are not part of the value.
    const secret = value.replace(/^\uFEFF/, "").replace(/\r?\n$/, "");
    if (secret === "") throw new CliError("no value was given; nothing was changed", EXIT.usage);
    return withMesh(cli, options, async (mesh) => {
      const { workspace = "", personal: isAsked = false } = options;
      const { personal } = await mesh.setSecret(name, secret, { workspace, personal: isAsked });
      if (personal) note(cli, `${name} is your personal secret: only your jobs get it`);
      await present(cli, options, { name, personal }, () => "");
      return EXIT.ok;
    });
  });

  const remove = group
    .command("remove")
    .description("remove a value; jobs that refer to it fail when they start")
    .option("--personal", "remove your personal secret; a contributor always does");
  bind<Flags>(remove.argument("<name>", "the secret's name"), async (cli, options, [name = ""]) =>
    withMesh(cli, options, async (mesh) => {
      const { personal } = await mesh.setSecret(name, null, { personal: options.personal === true });
      await present(cli, options, { name, personal }, () => "");
      return EXIT.ok;
    }),
  );

  bind(
    group.command("list").description("the names of the mesh's secrets and of your own, and who set them"),
    async (cli, options) =>
      withMesh(cli, options, async (mesh) => {
        const secrets = await mesh.secrets();
        const rows = secrets.map(({ name, workspace, setBy, setAtMs, kind }) => [
          name,
          workspace || (kind === "personal" || kind === "provider" ? "-" : "all"),
          setBy,
          instant(setAtMs),
          kind || "shared",
        ]);
        await present(cli, options, { secrets }, () =>
          table(["NAME", "WORKSPACE", "SET BY", "SET AT", "KIND"], rows),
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
