// Original file: proto/gpumesh/v1/backups.proto


export interface GetBackupScheduleRequest {
}

export interface GetBackupScheduleRequest__Output {
}
