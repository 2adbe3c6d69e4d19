// Original file: proto/gpumesh/v1/jobs.proto


export interface ChangeJobReply {
}

export interface ChangeJobReply__Output {
}
