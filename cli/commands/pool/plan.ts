import { describePrice } from "../../../model/text/prices.ts";
import type { Command } from "commander";
import type { PlanPoolReply__Output } from "../../../proto/gen/gpumesh/v1/PlanPoolReply.ts";
import { note, present, withMesh, type Bind } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { table } from "../../output/table.ts";
import { instant } from "../../output/times.ts";
import { visible } from "../../output/visible.ts";
import {
  addDrainFlags,
  describeDrained,
  drainOptions,
  warnOfCheckpoints,
  type DrainFlags,
} from "../node/drain.ts";
import { ARRAY_HELP } from "../submit/option-table.ts";
import { FILE_HELP, readJobFile } from "../submit/read-job-file.ts";
import { printFaults } from "../submit/print-faults.ts";
import { withCallerSecrets } from "../submit/own-secrets.ts";

/** `gpumesh pool plan|drain|resume` */
export function addPlanCommands(group: Command, bind: Bind): void {
  const named = (name: string, description: string): Command =>
    group.command(name).description(description).argument("<pool>", "the pool's name");

  const plan = named("plan", "which machines the mesh would make and delete now, and why; changes nothing")
    .option("-f, --file <file>", `as if this job were queued too; ${FILE_HELP}`)
    .option("--array <indexes>", ARRAY_HELP);
  bind<{ readonly file?: string; readonly array?: string }>(plan, async (cli, options, [pool = ""]) => {
    const { file, array } = options;
    const jobFile = file === undefined ? null : await readJobFile(cli, file);
    return withMesh(cli, options, async (mesh) => {
      const job = jobFile === null ? null : await withCallerSecrets(cli, mesh, jobFile);
      const scalingPlan = await mesh.planPool(
        pool,
        job === null ? undefined : { ...job, ...(array === undefined ? {} : { array }) },
      );
      if (scalingPlan.faults.length > 0) return printFaults(cli, options, { faults: scalingPlan.faults });
      await present(cli, options, scalingPlan, (width) => describeScalingPlan(pool, scalingPlan, width));
      return EXIT.ok;
    });
  });

  const drain = named("drain", "stop new jobs and machines in a pool, and delete its idle machines");
  bind<DrainFlags>(addDrainFlags(drain), async (cli, options, [pool = ""]) => {
    const asked = drainOptions(options);
    return withMesh(cli, options, async (mesh) => {
      const nodes = await mesh.drainPool(pool, { ...asked, onRemark: (text) => note(cli, visible(text)) });
      await present(cli, options, { nodes }, () => describeDrained(nodes, options, `pool resume ${pool}`));
      await warnOfCheckpoints(cli, mesh, nodes);
      return EXIT.ok;
    });
  });

  bind(
    named("resume", "resume a pool after a drain or after failed machines"),
    async (cli, options, [pool = ""]) =>
      withMesh(cli, options, async (mesh) => {
        const nodes = await mesh.resumePool(pool, { onRemark: (text) => note(cli, visible(text)) });
        const drained = nodes.filter((node) => node.drain !== null).length;
        const outcome =
          drained === 0
            ? "takes jobs again"
            : `is resumed; still drained: ${drained} of its ${nodes.length} nodes`;
        await present(cli, options, { nodes }, () => visible(`pool ${pool} ${outcome}`) + "\n");
        return EXIT.ok;
      }),
  );
}

function describeScalingPlan(pool: string, scalingPlan: PlanPoolReply__Output, width: number): string {
  const { machines, trouble, unserved, costPerHour } = scalingPlan;
  const rows = machines.map(({ name, spot, action, atMs, reason }) => [
    atMs === 0 ? action : `${action} at ${instant(atMs)}`,
    name,
    spot ? "spot" : "dedicated",
    reason,
  ]);
  const ordered = machines.filter(({ action }) => action === "order").length;
  const going = machines.filter(({ action, atMs }) => action === "delete" && atMs === 0).length;
  const price = costPerHour === undefined ? "" : `, for ${describePrice(costPerHour)}`;
  const lines = [
    `pool ${pool} has ${counted(machines.length - ordered)}, and would have ${machines.length - going}${price}`,
    ...(trouble === "" ? [] : [trouble]),
    ...unserved.map((id) =>
      id === 0
        ? "this job gets no machine: to see what it waits for, run gpumesh job plan with its file"
        : `job ${id} gets no machine. To see why: gpumesh job why ${id}`,
    ),
  ];
  const list = rows.length === 0 ? "" : table(["ACTION", "MACHINE", "KIND", "WHY"], rows, width);
  return `${list}${lines.map((line) => `${visible(line)}\n`).join("")}`;
}

const counted = (number: number): string => `${number} machine${number === 1 ? "" : "s"}`;
