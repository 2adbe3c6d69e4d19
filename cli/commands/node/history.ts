import type { Command } from "commander";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import { formatIndexes, indexSet } from "../../../model/index-set.ts";
import { note, present, withMesh, type Bind } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { table } from "../../output/table.ts";
import { instant } from "../../output/times.ts";
import { beginOf } from "../time-flags.ts";

/** `gpumesh node history` */
export function addNodeHistoryCommand(group: Command, bind: Bind): void {
  const command = group
    .command("history")
    .description("the jobs that held the node's GPUs, and when")
    .argument("<name>", "the node's name")
    .option("--since <time>", "e.g. 6h or 2026-05-01T00:00:00Z", "24h");
  bind<{ readonly since: string }>(command, (cli, options, [node = ""]) => {
    const sinceMs = beginOf("--since", options.since, Date.now());
    return withMesh(cli, options, async (mesh) => {
      const history = await mesh.gpuHistory([node], { sinceMs });
      const rows = history.allocations.map(({ gpuIndexes, jobId, name, user, fromMs, untilMs }) => [
        formatIndexes(indexSet(gpuIndexes)),
        String(jobId),
        name,
        user,
        instant(fromMs),
        instant(untilMs),
      ]);
      if (rows.length === 0) {
        const known = (await mesh.nodes()).map(({ name }) => name);
        if (!known.includes(node)) throw new CliError(unknownName("node", node, known), EXIT.failed);
      }
      if (history.fromMs > sinceMs) note(cli, `the history reaches back only to ${instant(history.fromMs)}`);
      if (history.hasHiddenJobs) note(cli, "jobs of other workspaces are not shown");
      await present(cli, options, history, () =>
        table(["GPUS", "JOB", "NAME", "USER", "FROM", "UNTIL"], rows),
      );
      return EXIT.ok;
    });
  });
}
