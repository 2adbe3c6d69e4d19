// Original file: proto/gpumesh/v1/usage.proto


export interface ListSharesRequest {
}

export interface ListSharesRequest__Output {
}
