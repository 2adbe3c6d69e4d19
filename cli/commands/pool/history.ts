import type { Command } from "commander";
import { present, withMesh, type Bind } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { facts, table } from "../../output/table.ts";
import { instant } from "../../output/times.ts";
import { beginOf } from "../time-flags.ts";

/** `gpumesh pool history` */
export function addPoolHistoryCommand(group: Command, bind: Bind): void {
  const command = group
    .command("history")
    .description("the pool's machines over time, with evictions and cost")
    .argument("<pool>", "the pool's name")
    .option("--since <time>", "e.g. 7d or 2026-05-01T00:00:00Z", "24h");
  bind<{ readonly since: string }>(command, (cli, options, [pool = ""]) => {
    const sinceMs = beginOf("--since", options.since, Date.now());
    return withMesh(cli, options, async (mesh) => {
      const history = await mesh.poolHistory(pool, { sinceMs });
      const summary = facts([
        ["since", instant(history.fromMs)],
        ["machine-hours", history.machineHours.toFixed(1)],
        ["cost", history.cost?.toFixed(2) ?? "unknown: the pool has no price"],
        ["evictions", String(history.evictions.length)],
      ]);
      const rows = history.counts.map(({ atMs, dedicated, spot }) => [
        instant(atMs),
        `${dedicated}`,
        `${spot}`,
      ]);
      await present(cli, options, history, () => `${summary}\n${table(["FROM", "DEDICATED", "SPOT"], rows)}`);
      return EXIT.ok;
    });
  });
}
