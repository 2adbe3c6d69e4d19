// Original file: proto/gpumesh/v1/backups.proto


export interface SetBackupScheduleReply {
}

export interface SetBackupScheduleReply__Output {
}
