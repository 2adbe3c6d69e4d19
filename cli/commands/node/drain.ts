import type { Command } from "commander";
import type { DrainOptions, Mesh, Node } from "../../client/client.ts";
import { note, present, withMesh, type Bind, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { instant } from "../../output/times.ts";
import { visible } from "../../output/visible.ts";
import { endOf } from "../time-flags.ts";

const CLOCK_SKEW_MS = 60_000;

export interface DrainFlags {
  readonly reason?: string;
  readonly deadline?: string;
  readonly move?: boolean;
}

/** `gpumesh node drain|resume|clear` */
export function addDrainCommands(group: Command, bind: Bind): void {
  const drain = group
    .command("drain")
    .description("stop scheduling jobs on nodes; running jobs finish, unless you give --move or --deadline")
    .addHelpText("after", "\nTo keep jobs off single GPUs, see docs/operating/gpus.md#excluding-gpus.")
    .argument("<names...>", "the nodes; all are drained at the same moment");
  bind<DrainFlags>(addDrainFlags(drain), async (cli, options, names) => {
    const asked = drainOptions(options);
    return withMesh(cli, options, async (mesh) => {
      const nodes = await mesh.drain(names, asked);
      const undo = `node resume ${names.join(" ")}`;
      await present(cli, options, { nodes }, () => describeDrained(nodes, options, undo));
      await warnOfCheckpoints(cli, mesh, nodes);
      return EXIT.ok;
    });
  });
  const resume = group
    .command("resume")
    .description("let drained nodes take jobs again")
    .argument("<names...>", "the nodes");
  bind(resume, (cli, options, names) =>
    withMesh(cli, options, async (mesh) => {
      const nodes = await mesh.resume(names, { onRemark: (text) => note(cli, visible(text)) });
      await present(cli, options, { nodes }, () =>
        nodes
          .map(({ name, state }) => visible(`${name} accepts jobs again, and is ${state}`) + "\n")
          .join(""),
      );
      return EXIT.ok;
    }),
  );
  const clear = group
    .command("clear")
    .description("mark nodes as repaired or checked: failed jobs and lost GPUs no longer count against them")
    .argument("<names...>", "the nodes")
    .requiredOption("--reason <text>", "what was done, shown to everybody");
  bind<{ readonly reason: string }>(clear, (cli, options, names) =>
    withMesh(cli, options, async (mesh) => {
      const nodes = await mesh.clear(names, options.reason);
      await present(cli, options, { nodes }, () =>
        nodes.map(({ name, state }) => visible(`${name} is cleared, and ${state}`) + "\n").join(""),
      );
      return EXIT.ok;
    }),
  );
}

/** Names the jobs on these nodes that may lose work when they move. The drain has succeeded, also if this fails. */
export async function warnOfCheckpoints(cli: Cli, mesh: Mesh, nodes: readonly Node[]): Promise<void> {
  const jobs = new Set(nodes.flatMap((node) => node.jobs));
  const storage = jobs.size === 0 ? null : await mesh.storage().catch(() => null);
  for (const { jobId, problem } of storage?.checkpointProblems ?? [])
    if (jobs.has(jobId)) note(cli, `warning: job ${jobId}: ${visible(problem)}`);
}

export function addDrainFlags(command: Command): Command {
  return command
    .option("--reason <text>", "the reason, shown to everybody")
    .option(
      "--deadline <time>",
      "when to start elsewhere the jobs that still run there: 2h (from now), or 2026-12-19T09:00Z",
    )
    .option("--move", "end the jobs there now, and start them elsewhere");
}

export function drainOptions({ reason = "", deadline, move = false }: DrainFlags): DrainOptions {
  if (move && deadline !== undefined)
    throw new CliError(
      "cannot combine --move (requeue jobs now) with --deadline (requeue them later)",
      EXIT.usage,
    );
  if (move) return { reason, deadlineAfterMs: 1 };
  if (deadline === undefined) return { reason };
  const now = Date.now();
  const deadlineAfterMs = endOf("--deadline", deadline, now) - now;
  if (deadlineAfterMs <= 0)
    throw new CliError(`--deadline ${JSON.stringify(deadline)}: give a later time, or --move`, EXIT.usage);
  return { reason, deadlineAfterMs };
}

/** @param undo the command that lets the nodes take jobs again */
export function describeDrained(nodes: readonly Node[], { move = false }: DrainFlags, undo: string): string {
  const lines = nodes.map(({ name, jobs, drain }) => {
    const deadlineMs = drain?.deadlineMs ?? 0;
    // A node that keeps its own drain keeps that deadline too. The leader's clock may be ahead.
    const future =
      deadlineMs === 0
        ? "finishes there"
        : move && deadlineMs < Date.now() + CLOCK_SKEW_MS
          ? "is stopped there"
          : `may finish there until ${instant(deadlineMs)}, and then is stopped`;
    const left = jobs.map((id) => `job ${id} ${future}`).join("; ");
    const waiting = (drain?.waitingJobs ?? []).map(
      (id) => `; job ${id} was to start there, and now needs another node or the end of the drain`,
    );
    return visible(
      `${name} accepts no new jobs; ${left === "" ? "nothing runs there" : left}${waiting.join("")}`,
    );
  });
  return [...lines, visible(`To end the drain: gpumesh ${undo}`)].map((line) => `${line}\n`).join("");
}
