// Original file: proto/gpumesh/v1/users.proto


export interface RemovePersonRequest {
  'requestId'?: (string);
  'name'?: (string);
}

export interface RemovePersonRequest__Output {
  'requestId': (string);
  'name': (string);
}
