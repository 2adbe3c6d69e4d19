// Original file: proto/gpumesh/v1/storage.proto


export interface GetStorageRequest {
}

export interface GetStorageRequest__Output {
}
