import { randomUUID } from "node:crypto";
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { Option, type Command } from "commander";
import { note, present, withMesh, type Bind, type Cli } from "../cli.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { formatBytes } from "../../runtime/byte-size.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { NAME_PATTERN, NAME_ALLOWED } from "../../model/text/resource-name.ts";
import { FOLLOW_LINKS_HELP } from "./submit/common-options.ts";
import { PLACEHOLDER } from "./submit/pending-upload.ts";
import { defined } from "../../model/defined.ts";
import { formatJobSource, JOB_SCHEME, parseJobSource } from "../../model/data/job-source.ts";
import type { Mesh } from "../client/client.ts";

const JOBS_SHOWN = 4;

interface PutFlags {
  readonly followLinks?: true;
  readonly workspace?: string;
  readonly fromJob?: string;
}

/** Stores the data set, and resolves with its content. */
type Store = (mesh: Mesh) => Promise<object>;

/** `gpumesh data put|list|remove` */
export function addDataCommands(program: Command, bind: Bind): void {
  const group = program
    .command("data")
    .description("data sets: folders that the mesh keeps, and puts on each node whose jobs read them");

  const put = group
    .command("put")
    .description("store a folder, or a new version of it; only what has changed is sent")
    .argument("<name>", "the name by which job files refer to it")
    .argument(
      "<folder>",
      "a folder of this machine, whose .gpumeshignore says what to leave out, or of a job",
    )
    .option(
      "--workspace <name>",
      "only jobs of this workspace may read it (default: yours, if your role is for one)",
    )
    .option("--follow-links", FOLLOW_LINKS_HELP)
    .addOption(
      new Option(
        "--from-job <job>",
        "take the folder from this job's results, or from its newest marked checkpoint while it runs",
      ).conflicts("followLinks"),
    );
  bind<PutFlags>(put, async (cli, options, [name = "", folder = ""]) => {
    const { workspace, fromJob } = options;
    const invalid = [name, workspace].find((one) => one !== undefined && !NAME_PATTERN.test(one));
    if (invalid !== undefined)
      throw new CliError(`${JSON.stringify(invalid)} is not a valid name: give ${NAME_ALLOWED}`, EXIT.usage);
    const store =
      fromJob === undefined ? planUpload(cli, name, folder, options) : planCopy(cli, name, folder, options);
    return withMesh(cli, options, async (mesh) => {
      const content = await store(mesh);
      note(cli, `To read it, add to your job file: data: [{ name: ${name}, path: /data }]`);
      await present(cli, options, { name, ...content }, () => "");
      return EXIT.ok;
    });
  });

  bind(
    group.command("list").description("all data sets, and the jobs that read them"),
    async (cli, options) =>
      withMesh(cli, options, async (mesh) => {
        const dataSets = await mesh.dataSets();
        const hasWorkspaces = dataSets.some(({ workspace }) => workspace !== undefined);
        const rows = dataSets.map(
          ({ name, workspace = "(all)", files, bytes, putBy, putAtMs, nodes, jobs }) => [
            name,
            ...(hasWorkspaces ? [workspace] : []),
            String(files),
            formatBytes(bytes),
            putBy,
            instant(putAtMs),
            nodes.join(", "),
            jobs.length > JOBS_SHOWN ? `${jobs.length} jobs` : jobs.join(", "),
          ],
        );
        const titles = [
          "NAME",
          ...(hasWorkspaces ? ["WORKSPACE"] : []),
          "FILES",
          "SIZE",
          "PUT BY",
          "PUT AT",
          "KEPT ON",
          "JOBS",
        ];
        await present(cli, options, { dataSets }, (width) => table(titles, rows, width));
        return EXIT.ok;
      }),
  );

  const remove = group
    .command("remove")
    .description("remove a data set; refused while jobs read it")
    .option("--workspace <name>", "the workspace that it belongs to");
  bind<{ readonly workspace?: string }>(
    remove.argument("<name>", "its name"),
    async (cli, options, [name = ""]) =>
      withMesh(cli, options, async (mesh) => {
        await mesh.setDataSet(name, null, { workspace: options.workspace });
        await present(cli, options, { name }, () => "");
        return EXIT.ok;
      }),
  );
}

function planUpload(cli: Cli, name: string, given: string, { workspace, followLinks }: PutFlags): Store {
  const folder = resolve(given);
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new CliError(`${folder} is not a folder on this machine`, EXIT.usage);
  return async (mesh) => {
    const { listWithProgress, storeTree } = await import("./submit/code/store-folder.ts");
    await mesh.dryRun({
      setDataSet: { requestId: randomUUID(), name, content: PLACEHOLDER, ...defined({ workspace }) },
    });
    const listing = listWithProgress(cli, folder, { isDataSet: true, followLinks: followLinks === true });
    if (listing.files.every(({ type }) => type === "directory"))
      throw new CliError(`${folder} has no files; nothing was changed`, EXIT.failed);
    const { content, fileCount, amount, sent } = await storeTree(cli, mesh, folder, listing);
    await mesh.setDataSet(name, content, { files: fileCount, fileBytes: listing.bytes, workspace });
    note(cli, `${name} has ${amount}: ${sent ?? "nothing had changed"}`);
    return content;
  };
}

function planCopy(cli: Cli, name: string, folder: string, { workspace, fromJob = "" }: PutFlags): Store {
  const source = fromJob.includes("/") ? undefined : parseJobSource(JOB_SCHEME + fromJob);
  if (source === undefined)
    throw new CliError(
      `--from-job ${JSON.stringify(fromJob)}: give a job's number or name, such as 12, or 12@save3 for its third marked save`,
      EXIT.usage,
    );
  return async (mesh) => {
    const from = formatJobSource({ ...source, folder });
    const {
      content,
      files,
      source: pinned,
      warning,
    } = await mesh.putDataSetFromJob(name, from, { workspace });
    note(
      cli,
      `${name} has ${files} ${files === 1 ? "file" : "files"}, ${formatBytes(content?.bytes ?? 0)}: copied from ${pinned}`,
    );
    if (warning) note(cli, `warning: ${warning}`);
    return content ?? {};
  };
}
