import type { Command } from "commander";
import { present, print, withMesh, type Bind } from "../cli.ts";
import { EXIT } from "../exit-code.ts";
import { csv } from "../output/csv.ts";
import { table } from "../output/table.ts";
import { beginOf } from "./time-flags.ts";

interface UsageFlags {
  readonly by: string;
  readonly since: string;
  readonly csv?: true;
}

/** `gpumesh usage` */
export function addUsageCommand(program: Command, bind: Bind): void {
  const command = program
    .command("usage")
    .description("the GPU-hours that jobs have used, including removed jobs")
    .option("--by <words>", "add up by user, workspace, pool, name, day, week or month", "user,pool,week")
    .option("--since <time>", "only jobs that ended since then, e.g. 30d or 2026-05-01T00:00:00Z", "90d")
    .option("--csv", "print a file for a spreadsheet");
  bind<UsageFlags>(command, (cli, options) => {
    const by = options.by.split(",").map((word) => word.trim());
    const sinceMs = beginOf("--since", options.since, Date.now());
    return withMesh(cli, options, async (mesh) => {
      const lines = await mesh.usage(by, { sinceMs });
      const titles = [...by, "jobs", "succeeded", "gpu-hours", "slot-hours"];
      const rows = lines.map(({ by: values, jobs, succeeded, gpuHours, slotHours }) => [
        ...values,
        ...[jobs, succeeded].map(String),
        ...[gpuHours, slotHours].map((hours) => hours.toFixed(1)),
      ]);
      if (options.csv === true) await print(cli, csv([titles, ...rows]));
      else
        await present(cli, options, { by, lines }, () => {
          const idle = lines.map(({ idleShare }) =>
            idleShare === undefined ? [] : [`${Math.round(idleShare * 100)}%`],
          );
          return table(
            [...titles.map((title) => title.toUpperCase()), ...(idle.flat().length > 0 ? ["IDLE"] : [])],
            rows.map((row, index) => [...row, ...(idle[index] ?? [])]),
          );
        });
      return EXIT.ok;
    });
  });
}
