// Original file: proto/gpumesh/v1/checkpoints.proto


export interface ThawAtMarkReply {
}

export interface ThawAtMarkReply__Output {
}
