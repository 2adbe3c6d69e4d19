// Original file: proto/gpumesh/v1/jobs.proto


export interface CancelJobReply {
}

export interface CancelJobReply__Output {
}
