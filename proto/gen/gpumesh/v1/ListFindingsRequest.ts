// Original file: proto/gpumesh/v1/overview.proto


export interface ListFindingsRequest {
}

export interface ListFindingsRequest__Output {
}
