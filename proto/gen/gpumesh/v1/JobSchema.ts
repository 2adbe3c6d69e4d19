// Original file: proto/gpumesh/v1/submit.proto


export interface JobSchema {
  /**
   * JSON Schema, draft 2020-12.
   */
  'schemaJson'?: (string);
}

export interface JobSchema__Output {
  /**
   * JSON Schema, draft 2020-12.
   */
  'schemaJson': (string);
}
