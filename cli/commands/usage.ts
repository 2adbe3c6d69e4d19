import type { Command } from "commander";
import { listUsageColumns } from "../../model/text/usage-columns.ts";
import { note, present, print, withMesh, type Bind } from "../cli.ts";
import { EXIT } from "../exit-code.ts";
import { csv } from "../output/csv.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { beginOf } from "./time-flags.ts";

interface UsageFlags {
  readonly by: string;
  readonly since: string;
  readonly csv?: true;
}

const SINCE_DEFAULT = "90d";
const DAY_MS = 86_400_000;

/** `gpumesh usage` */
export function addUsageCommand(program: Command, bind: Bind): void {
  const command = program
    .command("usage")
    .description("the GPU-hours that jobs have used, including removed jobs")
    .option("--by <words>", "add up by user, workspace, pool, name, day, week or month", "user,pool,week")
    .option(
      "--since <time>",
      "only jobs that ended on that day (UTC) or later, e.g. 30d or 2026-05-01",
      SINCE_DEFAULT,
    )
    .option("--csv", "print a file for a spreadsheet");
  bind<UsageFlags>(command, (cli, options) => {
    const by = options.by.split(",").map((word) => word.trim());
    const sinceMs = beginOf("--since", options.since, Date.now());
    return withMesh(cli, options, async (mesh) => {
      const lines = await mesh.usage(by, { sinceMs });
      const midnightMs = sinceMs - (sinceMs % DAY_MS);
      if (midnightMs !== sinceMs && options.since !== SINCE_DEFAULT)
        note(
          cli,
          `usage is kept by whole days, so this counts the jobs that ended since ${instant(midnightMs)}`,
        );
      const titles = [...by, "jobs", "succeeded", "gpu-hours", "slot-hours"];
      const rows = lines.map(({ by: values, jobs, succeeded, gpuHours, slotHours }) => [
        ...values,
        ...[jobs, succeeded].map(String),
        ...[gpuHours, slotHours].map((hours) => hours.toFixed(1)),
      ]);
      if (options.csv === true) await print(cli, csv([titles, ...rows]));
      else
        await present(cli, options, { by, lines }, () => {
          const known = listUsageColumns(lines);
          return table(
            [...titles, ...known.map(([title]) => title)].map((title) => title.toUpperCase()),
            lines.map((line, index) => [...(rows[index] ?? []), ...known.map(([, cell]) => cell(line))]),
          );
        });
      if (
        options.output === "table" &&
        !options.csv &&
        lines.every((line) => line.idleMachineHours === undefined)
      )
        for (const {
          by: [pool],
          idleMachineHours: hours,
          idleMachineCost: cost,
        } of await mesh.usage(["pool"], { sinceMs }))
          if (hours)
            note(
              cli,
              `Machines of pool ${pool} were also idle for ${hours.toFixed(1)} hours${cost ? `, which cost ${cost.toFixed(2)}` : ""}.`,
            );
      return EXIT.ok;
    });
  });
}
