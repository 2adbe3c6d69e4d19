import { resolve, join } from "node:path";
import type { Command } from "commander";
import { note, present, withMesh, type Bind } from "../cli.ts";
import { EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { spanOf } from "./time-flags.ts";
import { roleOf, ROLES, WORKSPACE } from "./user.ts";

interface TokenFlags {
  readonly role?: string;
  readonly workspace?: string;
  readonly expires: string;
  readonly link?: true;
}

/** `gpumesh api-token create|list|revoke` */
export function addApiTokenCommands(program: Command, bind: Bind): void {
  const group = program.command("api-token").description("tokens for scripts that call the mesh over HTTPS");

  const create = group
    .command("create")
    .description("make a token that acts as you; only this command ever shows it")
    .argument("<name>", "the token's name: small letters, digits and -")
    .option(
      "--role <role>",
      `at most yours. From an owner, this makes a service token, whose jobs go by its own name. ${ROLES}`,
    )
    .option("--workspace <name>", WORKSPACE)
    .option("--expires <duration>", "how long the token is valid, e.g. 12h; at most 366d", "90d")
    .option("--link", "print a link that logs one browser in to the dashboard, once and within a day");
  bind<TokenFlags>(create, async (cli, options, [name = ""]) => {
    const validMs = spanOf("--expires", options.expires);
    const { role = "" } = roleOf(options);
    const { workspace = "" } = options;
    return withMesh(cli, options, async (mesh, folder) => {
      const asLink = options.link === true;
      const { url, token, kept } = await mesh.createApiToken(name, {
        role,
        workspace,
        validMs,
        asLink,
        ...(role === "" && { personal: true }),
      });
      if (asLink) {
        const link = `${url}/#link=${token}`;
        await present(cli, options, { link }, () => `${link}\n`);
        return EXIT.ok;
      }
      const made = { url, token, caFile: join(resolve(folder), "ca.pem") };
      await present(cli, options, made, () => `${token}\n`);
      if (options.output === "table")
        note(
          cli,
          `Valid until ${instant(kept?.expiresAtMs ?? 0)}. To use the token, call ${url} with the CA file ${made.caFile} and the header Authorization: Bearer TOKEN`,
        );
      return EXIT.ok;
    });
  });

  const print = group
    .command("print")
    .description("print a token for your login, valid for at least 30 days; Python's connect() uses it");
  bind(print, (cli, options) =>
    withMesh(cli, options, async (mesh, folder) => {
      const { url, token } = await mesh.createApiToken("", { role: "", personal: true });
      await present(
        cli,
        options,
        { url, token, caFile: join(resolve(folder), "ca.pem") },
        () => `${token}\n`,
      );
      return EXIT.ok;
    }),
  );

  bind(group.command("list").description("your valid tokens; for owners, all"), async (cli, options) =>
    withMesh(cli, options, async (mesh) => {
      const tokens = await mesh.apiTokens();
      const rows = tokens.map(({ name, role, workspace, expiresAtMs, madeBy }) => [
        name,
        role,
        workspace || "all",
        instant(expiresAtMs),
        madeBy,
      ]);
      await present(cli, options, { tokens }, () =>
        table(["NAME", "ROLE", "WORKSPACE", "EXPIRES", "MADE BY"], rows),
      );
      return EXIT.ok;
    }),
  );

  const revoke = group
    .command("revoke")
    .description("end a token at once; its jobs go on")
    .argument("<name>", "the token's name");
  bind(revoke, async (cli, options, [name = ""]) =>
    withMesh(cli, options, async (mesh) => {
      await mesh.revokeApiToken(name);
      await present(cli, options, { name }, () => `${name} is no longer valid\n`);
      return EXIT.ok;
    }),
  );
}
