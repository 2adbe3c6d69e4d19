import { randomUUID } from "node:crypto";
import type { BackupPiece__Output } from "../../../proto/gen/gpumesh/v1/BackupPiece.ts";
import type { BackupSchedule__Output } from "../../../proto/gen/gpumesh/v1/BackupSchedule.ts";
import { newPassphraseKey } from "../../../runtime/passphrase-key.ts";
import { BrokenCall } from "../broken-call.ts";
import type { Connection } from "../connection.ts";
import { Retrying } from "../retrying.ts";

/** The passphrase never leaves this process. */
export interface BackupCalls {
  /** The content of a file for `gpumesh mesh restore`. */
  backup(passphrase: string): Promise<Uint8Array>;
  /** Has the leader write backups into a folder of its machine; null ends that. */
  scheduleBackups(
    schedule: {
      readonly folder: string;
      readonly everyMs: number;
      readonly keep: number;
      readonly passphrase: string;
    } | null,
  ): Promise<void>;
  backupSchedule(): Promise<BackupSchedule__Output>;
}

export function backupCalls(connection: Connection): BackupCalls {
  return {
    async backup(passphrase) {
      const key = await newPassphraseKey(passphrase);
      const signal = connection.signalWith(undefined);
      const retrying = new Retrying(connection, signal);
      for (;;) {
        const { address } = connection;
        try {
          const stream = connection.stream<BackupPiece__Output>((api) => api.takeBackup({ key }), signal);
          const pieces: Uint8Array[] = [];
          for await (const { data, last } of stream) {
            pieces.push(data);
            if (last) return Buffer.concat(pieces);
          }
          throw new BrokenCall("UNAVAILABLE", "the daemon ended the stream before the backup was complete");
        } catch (error) {
          if (!(error instanceof BrokenCall)) throw error;
          await retrying.after(address, error);
        }
      }
    },
    async scheduleBackups(schedule) {
      const { folder = "", everyMs = 0, keep = 0 } = schedule ?? {};
      const key = schedule && (await newPassphraseKey(schedule.passphrase));
      const request = { requestId: randomUUID(), folder, everyMs, keep, key };
      await connection.unary("setBackupSchedule", request);
    },
    backupSchedule: () => connection.unary("getBackupSchedule", {}),
  };
}
