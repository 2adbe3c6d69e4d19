// Original file: proto/gpumesh/v1/users.proto


export interface ListPeopleRequest {
}

export interface ListPeopleRequest__Output {
}
