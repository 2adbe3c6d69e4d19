// Original file: proto/gpumesh/v1/overview.proto


export interface ConfigureMeshReply {
}

export interface ConfigureMeshReply__Output {
}
