// Original file: proto/gpumesh/v1/checkpoints.proto


export interface TreeReply {
}

export interface TreeReply__Output {
}
