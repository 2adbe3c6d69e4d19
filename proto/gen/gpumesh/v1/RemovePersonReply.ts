// Original file: proto/gpumesh/v1/users.proto


export interface RemovePersonReply {
}

export interface RemovePersonReply__Output {
}
