// Original file: proto/gpumesh/v1/overview.proto


export interface GetMeshRequest {
}

export interface GetMeshRequest__Output {
}
