import type { Command } from "commander";
import { count } from "../../scheduler/explain/demand.ts";
import { note, present, withMesh, type Bind } from "../cli.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { hasNodes } from "./pool/set.ts";

interface SetFlags {
  readonly pool: string;
  readonly user?: string;
  readonly gpus?: string;
  readonly jobs?: string;
}

/** `gpumesh quota set|list` */
export function addQuotaCommands(program: Command, bind: Bind): void {
  const group = program
    .command("quota")
    .description("limit what the jobs of a workspace or a user may hold of a pool");
  const set = group
    .command("set")
    .description("set the limits of a workspace or a user; a limit that you leave out stays as it is")
    .argument("[workspace]", "the workspace's name")
    .option("--user <name>", "instead of a workspace: this user, in all workspaces together")
    .option("--pool <pool>", "the pool", "default")
    .option("--gpus <number>", "GPUs at one time; none removes the limit")
    .option("--jobs <number>", "running jobs at one time; none removes the limit");
  bind<SetFlags>(set, async (cli, options, [workspace = ""]) => {
    const { pool, user = "" } = options;
    if ((workspace === "") === (user === ""))
      throw new CliError("give a workspace or --user NAME", EXIT.usage);
    const limits = { ...limitOf("gpus", options.gpus), ...limitOf("jobs", options.jobs) };
    if (Object.keys(limits).length === 0)
      throw new CliError("give --gpus, --jobs or both: a number, or none for no limit", EXIT.usage);
    return withMesh(cli, options, async (mesh) => {
      await mesh.setQuota({ workspace, ...(user !== "" && { user }), pool, ...limits });
      const quotas = await mesh.quotas();
      const quota = quotas.find(
        (one) => one.workspace === workspace && one.user === user && one.pool === pool,
      );
      const now = `${user || `workspace ${workspace}`} may hold ${describeLimit(quota?.gpus, "GPU")} and ${describeLimit(quota?.jobs, "running job")} in pool ${pool}\n`;
      await present(cli, options, quota ?? { workspace, pool }, () => now);
      hasNodes(cli, pool, await mesh.pools());
      if (user !== "" && user !== mesh.user && !(await mesh.people()).some(({ name }) => name === user))
        note(cli, `warning: ${user} is not among the mesh's users; to check the name: gpumesh user list`);
      return EXIT.ok;
    });
  });

  bind(
    group.command("list").description("all quotas, and how much of each is in use"),
    async (cli, options) =>
      withMesh(cli, options, async (mesh) => {
        const quotas = await mesh.quotas();
        await present(cli, options, { quotas }, () =>
          table(
            ["WORKSPACE", "POOL", "GPUS", "JOBS"],
            quotas.map(({ workspace, user, pool, gpus, jobs, gpusUsed, jobsUsed }) => [
              user === "" ? workspace : `all, for ${user}`,
              pool,
              `${gpusUsed} of ${gpus ?? "any"}`,
              `${jobsUsed} of ${jobs ?? "any"}`,
            ]),
          ),
        );
        return EXIT.ok;
      }),
  );
}

function describeLimit(limit: number | undefined, word: string): string {
  return limit === undefined ? `any number of ${word}s` : count(limit, word);
}

function limitOf(
  name: "gpus" | "jobs",
  text: string | undefined,
): Readonly<Partial<Record<"gpus" | "jobs", number | null>>> {
  if (text === undefined) return {};
  if (text === "none") return { [name]: null };
  if (!/^\d{1,9}$/.test(text))
    throw new CliError(`--${name} ${JSON.stringify(text)}: give a whole number, or none`, EXIT.usage);
  return { [name]: Number(text) };
}
