import type { Command as Verb } from "commander";
import type { Command } from "../../../model/command.ts";
import { note, present, type Bind } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { facts } from "../../output/table.ts";
import { visible } from "../../output/visible.ts";
import { readInput } from "./input.ts";

/** The table names at most this many entries of each kind; the JSON has all. */
const NAMED_MAX = 10;

/** `gpumesh simulate replay` */
export function addReplayVerb(group: Verb, bind: Bind): void {
  const replay = group
    .command("replay")
    .description("whether the scheduler decides again as in a recorded run of a mesh")
    .argument("<file>", "what gpumesh mesh record has written");
  bind(replay, async (cli, options, [file = ""]) => {
    const { findFrozenRelease, isFrozen } = await import("../../../migration/frozen.ts");
    const { readRun } = await import("../../../scheduler/simulate/run/recorded-run.ts");
    const { replayRun } = await import("../../../scheduler/simulate/run/replay-run.ts");
    const run = await readInput(file, readRun);
    if (run.length === 0)
      throw new CliError(`${file} is empty: write it with gpumesh mesh record`, EXIT.usage);
    const first = run.map(({ command }) => command).find((command) => command.kind === "registerNode");
    if (first !== undefined && isFrozen(first.facts))
      throw new CliError(
        `${file} is the run of a mesh that began with gpumesh ${visible(first.facts.version)}, whose rules this version lacks: replay it with gpumesh ${findFrozenRelease(first.facts)}`,
        EXIT.usage,
      );
    const changed = run.flatMap(({ index, command, isIntact }) =>
      isIntact ? [] : [{ index, kind: command.kind }],
    );
    const { jobs, decisions, others } = await readInput(file, () => replayRun(run));
    const result = { entries: run.length, jobs, decisions, changed, others };
    await present(cli, options, result, (width) =>
      facts(
        [
          ["entries", String(run.length)],
          ["jobs", String(jobs)],
          ["decisions", `${decisions - others.length} of ${decisions} are the same`],
        ],
        width,
      ),
    );
    const complaints = [
      changed.map(
        ({ index, kind }) => `entry ${index} (${kind}) or the one before it was changed after the recording`,
      ),
      others.map(
        ({ index, recorded, now }) =>
          `entry ${index}: the recording has ${brief(recorded)}; the replay gives ${now === null ? "nothing" : brief(now)}`,
      ),
    ];
    for (const lines of complaints) {
      for (const line of lines.slice(0, NAMED_MAX)) note(cli, visible(line));
      if (lines.length > NAMED_MAX)
        note(cli, `and ${lines.length - NAMED_MAX} more; to see all, add --output json`);
    }
    return complaints.flat().length === 0 ? EXIT.ok : EXIT.failed;
  });
}

function brief(command: Command): string {
  const job = "job" in command ? ` of job ${command.job}` : "";
  if (command.kind !== "placeGang") return `${command.kind}${job}`;
  const parts = command.parts.map(({ node, gpus }) => `${node} (GPUs: ${gpus.join(", ") || "none"})`);
  return `${command.kind}${job} on ${parts.join(" and ")}`;
}
