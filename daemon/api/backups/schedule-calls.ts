import { status } from "@grpc/grpc-js";
import type { BackupSchedule } from "../../../proto/gen/gpumesh/v1/BackupSchedule.ts";
import type { SetBackupScheduleReply } from "../../../proto/gen/gpumesh/v1/SetBackupScheduleReply.ts";
import type { SetBackupScheduleRequest__Output } from "../../../proto/gen/gpumesh/v1/SetBackupScheduleRequest.ts";
import type { SetBackupSchedule } from "../../../model/backup.ts";
import { checkRequestId, freshStore, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { parseBackupKey } from "./take-backup.ts";

const EVERY_MS_MIN = 60_000;
const FOLDER_LENGTH_MAX = 1_024;

export async function setBackupSchedule(
  context: ApiContext,
  request: SetBackupScheduleRequest__Output,
): Promise<SetBackupScheduleReply> {
  const { requestId } = request;
  checkRequestId(requestId);
  const schedule = parseSchedule(request);
  await resultOf(
    storeOf(context).propose({ kind: "setBackupSchedule", at: context.now(), requestId, schedule }),
  );
  return {};
}

export async function getBackupSchedule(context: ApiContext): Promise<BackupSchedule> {
  const schedule = (await freshStore(context)).view().mesh?.backups;
  if (schedule === undefined) return {};
  const { folder, everyMs, keep, written, failure } = schedule;
  return {
    folder,
    everyMs,
    keep,
    writtenAtMs: written?.at ?? 0,
    writtenOn: written?.node ?? "",
    failure: failure?.message ?? "",
  };
}

function parseSchedule({
  folder,
  everyMs,
  keep,
  key,
}: SetBackupScheduleRequest__Output): SetBackupSchedule["schedule"] {
  if (folder === "") return null;
  const invalid = (why: string): CallError => new CallError(status.INVALID_ARGUMENT, why);
  if (!folder.startsWith("/") || folder.length > FOLDER_LENGTH_MAX)
    throw invalid(
      `the backup folder must be an absolute path on the voter nodes, at most ${FOLDER_LENGTH_MAX} characters long`,
    );
  if (everyMs < EVERY_MS_MIN) throw invalid("the time between backups must be at least 1 minute");
  if (keep < 1) throw invalid("keep at least 1 backup");
  return { folder, everyMs, keep, key: parseBackupKey(key) };
}
