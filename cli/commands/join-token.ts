import type { Command } from "commander";
import type { KeptJoinToken__Output } from "../../proto/gen/gpumesh/v1/KeptJoinToken.ts";
import { note, present, withMesh, type Bind } from "../cli.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { spanOf } from "./time-flags.ts";
import { wholeNumber } from "./whole-number.ts";

interface TokenOptions {
  readonly expires?: string;
  readonly pool?: string;
  readonly spot?: boolean;
  readonly uses?: string;
  readonly name?: string;
}

const VALID_MAX_MS = 7 * 24 * 3_600_000;

/** `gpumesh join-token [list|revoke]` */
export function addJoinTokenCommand(program: Command, bind: Bind): void {
  const command = program
    .command("join-token")
    .description("make a token with which other machines can join the mesh")
    .option("--expires <duration>", "how long the token is valid, e.g. 30m, 12h; at most 7d (default: 1h)")
    .option("--uses <number>", "how many machines may join with it (default: any number)")
    .option("--pool <pool>", "the pool of these machines, unless they name their own")
    .option("--spot", "these machines are spot VMs")
    .option("--name <node>", "the only node that may join with it");
  bind<TokenOptions>(command, async (cli, options) => {
    const { pool, spot, name: node } = options;
    const uses = usesOf(options.uses);
    const validMs = validOf(options);
    return withMesh(cli, options, async (mesh) => {
      const token = await mesh.createJoinToken({
        validMs,
        ...(pool === undefined ? {} : { pool }),
        ...(spot === undefined ? {} : { spot }),
        ...(uses === undefined ? {} : { uses }),
        ...(node === undefined ? {} : { node }),
      });
      await present(cli, options, token, () => `${token.token}\n`);
      if (options.output === "table") {
        const machine = uses === undefined || uses === 1 ? "the new machine" : `up to ${uses} new machines`;
        note(cli, `Valid until ${instant(token.expiresAtMs)}. Run this on ${machine}:\n`);
        const name = node === undefined ? "" : ` --name ${node}`;
        const line = token.joinLine || `gpumesh join ${token.token} --advertise THAT-MACHINE`;
        note(cli, `  ${line}${name}`);
      }
      return EXIT.ok;
    });
  });

  bind(command.command("list").description("the tokens that still admit machines"), async (cli, options) =>
    withMesh(cli, options, async (mesh) => {
      const tokens = await mesh.joinTokens();
      const titles = ["ID", "EXPIRES", "JOINED", "POOL", "SPOT", "NODE", "MADE BY"];
      await present(cli, options, { tokens }, () => table(titles, tokens.map(row)));
      return EXIT.ok;
    }),
  );

  const revoke = command
    .command("revoke")
    .description("end a token at once; machines that have joined with it stay");
  bind(
    revoke.argument("<id>", "its id from the list, or the token itself"),
    async (cli, options, [word = ""]) => {
      // gpumesh1/ADDRESS/DIGEST/ID/SECRET
      const id = word.split("/")[3] ?? word;
      return withMesh(cli, options, async (mesh) => {
        await mesh.revokeJoinToken(id);
        await present(cli, options, { id }, () => "");
        return EXIT.ok;
      });
    },
  );
}

function row({
  id,
  expiresAtMs,
  pool,
  spot,
  uses,
  node,
  used,
  madeBy,
}: KeptJoinToken__Output): readonly string[] {
  const joined = uses === 0 ? String(used) : `${used} of ${uses}`;
  return [id, instant(expiresAtMs), joined, pool || "default", spot ? "yes" : "", node, madeBy];
}

function usesOf(text: string | undefined): number | undefined {
  const uses = wholeNumber("--uses", text);
  if (uses === 0)
    throw new CliError(`--uses 0: give 1 or more, or leave out --uses for unlimited uses`, EXIT.usage);
  return uses;
}

function validOf({ expires = "1h" }: TokenOptions): number {
  const validMs = spanOf("--expires", expires);
  if (validMs > 0 && validMs <= VALID_MAX_MS) return validMs;
  throw new CliError(
    `--expires ${JSON.stringify(expires)}: give a time of at most 7d, such as 1h`,
    EXIT.usage,
  );
}
