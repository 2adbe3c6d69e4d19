import { status, type ServerWritableStream } from "@grpc/grpc-js";
import type { MeshChanged } from "../../../proto/gen/gpumesh/v1/MeshChanged.ts";
import type { WatchMeshRequest__Output } from "../../../proto/gen/gpumesh/v1/WatchMeshRequest.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";

const PAUSE_MS = 100;

/** Says that the state has changed, until this daemon no longer leads. Nothing piles up for a slow reader. */
export async function watchMesh(
  context: Pick<ApiContext, "store">,
  call: ServerWritableStream<WatchMeshRequest__Output, MeshChanged>,
): Promise<void> {
  const store = await freshStore(context);
  let toldVersion = -1;
  let pause: NodeJS.Timeout | undefined;
  const tell = (): void => {
    pause = undefined;
    const { version } = store.view();
    if (version === toldVersion) return;
    toldVersion = version;
    if (!call.writableNeedDrain) call.write({});
    pause = setTimeout(tell, PAUSE_MS);
  };
  const deposed = (): void => {
    stop();
    call.emit("error", new CallError(status.UNAVAILABLE, "the leader changed; try again"));
  };
  const unwatch = store.watch(() => (pause === undefined ? tell() : undefined));
  const unfollow = store.onLeadership(({ leads }) => (leads ? undefined : deposed()));
  const stop = (): void => {
    unwatch();
    unfollow();
    clearTimeout(pause);
  };
  call.on("cancelled", stop);
  if (call.cancelled) stop();
  else if (store.leadership().leads) tell();
  else deposed();
}
