import { statSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ProjectData } from "../../../../model/data/project-data.ts";
import { note, requireOwnProcess, type Cli } from "../../../cli.ts";
import type { Mesh, SubmitOptions } from "../../../client/client.ts";
import { PendingUpload } from "../pending-upload.ts";

/** The pending uploads of the project's data folders and files, for one job. Each says what it does. */
export async function prepareData(
  cli: Cli,
  mesh: Mesh,
  project: string,
  data: readonly ProjectData[],
  followLinks: boolean,
): Promise<Pick<SubmitOptions, "uploadedData">> {
  const paths = data.filter(({ upload }) => upload).map(({ path }) => path);
  if (paths.length === 0) return {};
  requireOwnProcess(cli);
  const { listOneFile } = await import("./files-of-folder.ts");
  const { listWithProgress, storeTree } = await import("./store-folder.ts");
  const folders = [];
  for (const path of paths) {
    const source = join(project, path);
    const isFile = statSync(source).isFile();
    const folder = isFile ? dirname(source) : source;
    const upload = new PendingUpload(() => {
      const listing = isFile
        ? listOneFile(source)
        : listWithProgress(cli, folder, { isDataSet: true, isInProject: true, followLinks });
      return async () => {
        // Uploaded data is kept as long as uploaded code, until a job refers to it.
        const { content, amount, sent } = await storeTree(cli, mesh, folder, listing, { isCode: true });
        note(cli, `the job reads ${path} as a data set (${amount}): ${sent ?? "the mesh has it already"}`);
        return content;
      };
    });
    folders.push({ path, content: upload, isFile });
  }
  return { uploadedData: { folders } };
}
