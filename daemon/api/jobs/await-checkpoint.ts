import { status } from "@grpc/grpc-js";
import { formatJobNumber } from "../../../model/job/advised-commands.ts";
import { takesSnapshots } from "../../../model/job/declared-saves.ts";
import { isLive, isTerminal, type JobRecord } from "../../../model/job/job.ts";
import type { Principal } from "../../../model/users/principal.ts";
import type { AwaitCheckpointReply } from "../../../proto/gen/gpumesh/v1/AwaitCheckpointReply.ts";
import type { AwaitCheckpointRequest__Output } from "../../../proto/gen/gpumesh/v1/AwaitCheckpointRequest.ts";
import { HOLD_MS, isHeld, listSaves, nameSave } from "../../../state/numbered-saves.ts";
import { CallError } from "../../mesh/call-error.ts";
import type { Store } from "../../state-store/store.ts";
import { freshStore, settled, type ApiContext } from "../api-context.ts";
import { listRetained, loadSourceJob } from "../data/locate-job-folder.ts";

/** A client gives a call 5 s. */
const WAIT_MS_MAX = 2_000;
/** A caller that goes on waiting adds an entry to the log this often. */
const RENEW_MS = HOLD_MS / 2;

/** Names the job's next declared save, and has the job keep it and the later ones. Without one, it answers after a short wait. */
export async function awaitCheckpoint(
  context: ApiContext,
  request: AwaitCheckpointRequest__Output,
  user: Principal,
): Promise<AwaitCheckpointReply> {
  const store = await freshStore(context);
  const job = await loadSourceJob(store, request.jobId);
  checkHasSaves(job);
  const after = request.after ?? job.declaredSaves ?? 0;
  // A reader submits no job, and so needs nobody's disk space.
  if (user.role !== "reader") await hold(store, job, after + 1, context.now());
  await awaitSaveOrEnd(store, job, after);
  const later = await loadSourceJob(store, job.id);
  const [save] = listSaves(listRetained(store.view(), later, context.now()), after + 1);
  if (save === undefined) return { after, ...(isTerminal(later.state) && { endedAs: later.state.kind }) };
  return { after, number: save.saveNumber ?? 0, source: nameSave(later, save) };
}

function checkHasSaves(job: JobRecord): void {
  if (takesSnapshots(job.spec)) return;
  const name = formatJobNumber(job);
  throw new CallError(
    status.FAILED_PRECONDITION,
    job.spec.checkpoint === undefined
      ? `job ${name} was submitted without --checkpoint; to wait for its end: gpumesh job wait ${name}`
      : `job ${name} saves on shared storage, where other jobs can read ${job.spec.checkpoint.path}; to follow its marks: gpumesh events --job ${name} --follow`,
  );
}

/** A job that has ended replaces no checkpoint, so the refusal of its hold is no fault. A task that waits in its array gets it later. */
async function hold(store: Store, job: JobRecord, from: number, at: number): Promise<void> {
  if (isTerminal(job.state) || !store.view().jobs.has(job.id)) return;
  if (isHeld(job.saveHolds, { from, until: at + HOLD_MS + WAIT_MS_MAX })) return;
  const change = { kind: "hold", from, until: at + HOLD_MS + RENEW_MS } as const;
  await settled(store.propose({ kind: "noteCheckpoint", at, job: job.id, change }));
}

async function awaitSaveOrEnd(store: Store, { id }: JobRecord, after: number): Promise<void> {
  const over = Promise.withResolvers<void>();
  const look = (): void => {
    const job = store.view().job(id);
    if (!isLive(job) || listSaves(job.steps ?? [], after + 1).length > 0) over.resolve();
  };
  using stack = new DisposableStack();
  stack.defer(store.watch(look));
  stack.use(setTimeout(over.resolve, WAIT_MS_MAX));
  look();
  await over.promise;
}
