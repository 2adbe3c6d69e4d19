// Original file: proto/gpumesh/v1/checkpoints.proto


export interface NoteCheckpointReply {
}

export interface NoteCheckpointReply__Output {
}
