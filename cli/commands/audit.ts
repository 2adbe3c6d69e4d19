import type { Command } from "commander";
import { note, present, withMesh, type Bind } from "../cli.ts";
import { EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { beginOf } from "./time-flags.ts";
import { LINE_LIMIT_OPTION, parseLineLimit } from "./line-limit.ts";

interface AuditFlags {
  readonly user?: string;
  readonly since?: string;
  readonly limit: string;
}

/** `gpumesh audit` */
export function addAuditCommand(program: Command, bind: Bind): void {
  const command = program
    .command("audit")
    .description("show the audit log of changes and refused calls, the newest last")
    .option("--user <name>", "only this user or token")
    .option("--since <time>", "only from this time on, e.g. 2h, 7d or 2026-05-01")
    .option(...LINE_LIMIT_OPTION);
  bind<AuditFlags>(command, (cli, options) => {
    const { user = "", since } = options;
    const limit = parseLineLimit(cli, options.limit);
    const sinceMs = since === undefined ? 0 : beginOf("--since", since, Date.now());
    return withMesh(cli, options, async (mesh) => {
      const { entries, silentNodes } = await mesh.audit({ user, sinceMs, limit });
      const rows = entries.map(({ atMs, user: who, from, call, subject, refusal }) => [
        instant(atMs),
        who,
        from.replace(/:\d+$/, ""),
        call,
        subject,
        refusal === "" ? "done" : `refused: ${refusal}`,
      ]);
      await present(cli, options, { entries, silentNodes }, () =>
        table(["TIME", "WHO", "FROM", "WHAT", "ON", "RESULT"], rows),
      );
      if (silentNodes.length > 0)
        note(cli, `These nodes do not answer, so their entries are missing: ${silentNodes.join(", ")}`);
      return EXIT.ok;
    });
  });
}
