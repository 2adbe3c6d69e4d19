import { errorMessage } from "../../../runtime/errors.ts";
import type { WantedCode } from "../part/job-storage.ts";
import { READY, type Readiness } from "../part/hooks/hook.ts";
import type { BlobStore } from "../../artifacts/chunks/blob-store.ts";
import { unpackCode } from "./unpack-code.ts";

/** Gets the job's uploaded code, and unpacks it for the job's user. */
export async function bringCode(
  contents: BlobStore,
  { code, gang, folder, user, onBytes }: WantedCode,
  signal: AbortSignal,
): Promise<Readiness> {
  let chunks: AsyncIterable<Buffer>;
  try {
    chunks = await contents.bringUpload(code, gang, signal, onBytes);
  } catch (error) {
    return {
      kind: "refused",
      reason: `the job's code cannot be fetched: ${errorMessage(error)}`,
      outage: "code",
    };
  }
  try {
    await unpackCode(chunks, folder, user, signal);
    return READY;
  } catch (error) {
    return { kind: "refused", reason: `the job's code cannot be unpacked: ${errorMessage(error)}` };
  }
}
