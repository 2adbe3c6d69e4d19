// Original file: proto/gpumesh/v1/events.proto


export interface WatchMeshRequest {
}

export interface WatchMeshRequest__Output {
}
