// Original file: proto/gpumesh/v1/submit.proto


export interface GetJobSchemaRequest {
}

export interface GetJobSchemaRequest__Output {
}
