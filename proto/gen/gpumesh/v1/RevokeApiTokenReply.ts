// Original file: proto/gpumesh/v1/api-tokens.proto


export interface RevokeApiTokenReply {
}

export interface RevokeApiTokenReply__Output {
}
