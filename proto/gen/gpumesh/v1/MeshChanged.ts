// Original file: proto/gpumesh/v1/events.proto


export interface MeshChanged {
}

export interface MeshChanged__Output {
}
