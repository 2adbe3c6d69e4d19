import { hasVersion } from "../../../transfer/file-version.ts";
import { NO_DATA } from "../../../transfer/frames.ts";
import type { FoundFile } from "../results/find-files.ts";
import type { Results } from "../results/made-results.ts";
import { ResultFolders } from "../results/result-file.ts";
import type { Service } from "./grants.ts";

/** Lists and reads the files in a job's folders, and sends no damaged block unless `unchecked`. To be disposed of after its stream. */
export function serveResults(results: Results): Service & AsyncDisposable {
  const folders = new ResultFolders(results);
  async function* listAll(): AsyncGenerator<FoundFile[], undefined> {
    yield* folders.listMissing();
    yield* folders.list();
  }
  const withTrueSize = (file: FoundFile): FoundFile => ({
    ...file,
    size: (folders.manifest.find(file.path, file) ?? file).size,
  });
  const pages = listAll();
  const manifestBlocks = folders.manifest.blocks.values();
  const service: Service = async (request) => {
    if (request.verb === "manifest") return manifestBlocks.next().value ?? NO_DATA;
    if (request.verb === "list") {
      const { value: files } = await pages.next();
      if (files === undefined) return NO_DATA;
      return Buffer.from(JSON.stringify(results.unchecked ? files : files.map(withTrueSize)));
    }
    if (request.verb !== "read") return undefined;
    using file = folders.open(request.path);
    if (results.unchecked) return await file.salvage(request.offset, request.length);
    const data = await file.read(request.offset, request.length);
    if (data === null)
      throw new Error("the file is damaged (to accept it as it is, run touch on it on that node)");
    if (request.version !== undefined && !hasVersion(file.version, request.version))
      throw new Error("the job changed the file during the download");
    return data;
  };
  return Object.assign(service, { [Symbol.asyncDispose]: async () => void (await pages.return(undefined)) });
}
