import { errorMessage } from "../../runtime/errors.ts";
import { LocalFiles } from "./local-files.ts";
import { findMountLocation, readMounts } from "./mount-location.ts";
import { perform, type Answer, type Request } from "./protocol.ts";

/*
 * The program of a FileChild. It serves requests on the file system that its argument names, and uses no other file system.
 * It ends with the daemon.
 */

const mount = process.argv[2] ?? "/";
const files = new LocalFiles();

process.on("disconnect", () => process.exit());
process.on("message", (request: Request) => {
  void answer(request).then((told) => process.send?.(told));
});

async function answer({ id, method, words }: Request): Promise<Answer> {
  try {
    const [path, ...rest] = words;
    // A request with a file number has no path to resolve: the file is already open.
    if (typeof path !== "string") return { id, value: await perform(files, { method, words }) };
    const place = findMountLocation(path, readMounts(), (other) => other === mount);
    if (place.mount !== mount) return { id, moved: place.path };
    return { id, value: await perform(files, { method, words: [place.path, ...rest] }) };
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : undefined;
    return { id, error: { message: errorMessage(error), code } };
  }
}
