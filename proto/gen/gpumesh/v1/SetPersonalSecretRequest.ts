// Original file: proto/gpumesh/v1/secrets.proto


/**
 * The fields are those of SetSecretRequest. An older daemon refuses this call, whereas it would ignore a new field there,
 * and give the value to everybody.
 */
export interface SetPersonalSecretRequest {
  'requestId'?: (string);
  'name'?: (string);
  'value'?: (string);
  '_value'?: "value";
}

/**
 * The fields are those of SetSecretRequest. An older daemon refuses this call, whereas it would ignore a new field there,
 * and give the value to everybody.
 */
export interface SetPersonalSecretRequest__Output {
  'requestId': (string);
  'name': (string);
  'value'?: (string);
  '_value'?: "value";
}
