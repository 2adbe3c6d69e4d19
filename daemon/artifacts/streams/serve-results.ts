import { NO_DATA } from "../../../transfer/frames.ts";
import type { Results } from "../results/made-results.ts";
import { ResultFolders } from "../results/result-file.ts";
import type { Service } from "./grants.ts";

/** Lists and reads the files in a job's folders, and sends no damaged block. To be disposed of when its stream has closed. */
export function serveResults(results: Results): Service & AsyncDisposable {
  const folders = new ResultFolders(results);
  const pages = folders.list();
  const manifestBlocks = folders.manifest.blocks.values();
  const service: Service = async (request) => {
    if (request.verb === "manifest") return manifestBlocks.next().value ?? NO_DATA;
    if (request.verb === "list") {
      const { value: files } = await pages.next();
      return files === undefined ? NO_DATA : Buffer.from(JSON.stringify(files));
    }
    if (request.verb !== "read") return undefined;
    using file = folders.open(request.path);
    const data = await file.read(request.offset, request.length);
    if (data === null)
      throw new Error("the file is damaged (to accept it as it is, run touch on it on that node)");
    return data;
  };
  return Object.assign(service, { [Symbol.asyncDispose]: async () => void (await pages.return(undefined)) });
}
