import type { Command } from "commander";
import { present, withMesh, type Bind } from "../../cli.ts";
import type { Job, Mesh, Sweep } from "../../client/client.ts";
import { ownSecrets } from "../submit/own-secrets.ts";
import { noteWarnings } from "../submit/print-faults.ts";
import { parseStorage, withAwsVariables } from "../submit/storage-options.ts";
import { checkOneJob, jobNamed } from "./choice/job-words.ts";
import { awaitExport, exitCodeOfExport } from "./export-status.ts";

/** `gpumesh job export` */
export function addExportCommand(group: Command, bind: Bind): void {
  const command = group
    .command("export")
    .description("add or repair the export of a job, an array or a sweep; waits for the jobs that have ended")
    .argument("<id>", "its number or name")
    .argument("[url]", "a bucket, as for run --export; without it, the present export is tried again")
    .option("-d, --detach", "do not wait");
  bind<{ readonly detach?: true }>(command, async (cli, options, [word, url]) => {
    checkOneJob(word);
    const { toExportFile } = await import("../../../model/job/export.ts");
    const to = url === undefined ? undefined : parseStorage(withAwsVariables(cli, url));
    const secrets = to ? await ownSecrets(cli, toExportFile(to)) : {};
    return withMesh(cli, options, async (mesh) => {
      const id = await jobNamed(mesh, word);
      noteWarnings(cli, await mesh.exportJob(id, to, { secrets }));
      const read = () => readJobOrSweep(mesh, id);
      const begun = await read();
      const subject = options.detach ? begun : await awaitExport(cli, begun, read);
      await present(cli, options, { jobId: id, export: subject.export }, () =>
        subject.export ? `${subject.export.url}\n` : "",
      );
      return exitCodeOfExport(subject);
    });
  });
}

async function readJobOrSweep(mesh: Mesh, id: number): Promise<Job | Sweep> {
  try {
    return await mesh.job(id);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "NOT_FOUND") return mesh.sweep(id);
    throw error;
  }
}
