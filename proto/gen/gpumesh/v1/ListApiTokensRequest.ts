// Original file: proto/gpumesh/v1/api-tokens.proto


export interface ListApiTokensRequest {
}

export interface ListApiTokensRequest__Output {
}
