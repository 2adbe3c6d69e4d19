// Original file: proto/gpumesh/v1/ca-rotation.proto


export interface GetCaRotationRequest {
}

export interface GetCaRotationRequest__Output {
}
