// Original file: proto/gpumesh/v1/submit.proto


export interface PythonEnvironment {
  /**
   * conda or venv.
   */
  'kind'?: (string);
  /**
   * Its absolute path.
   */
  'prefix'?: (string);
}

export interface PythonEnvironment__Output {
  /**
   * conda or venv.
   */
  'kind': (string);
  /**
   * Its absolute path.
   */
  'prefix': (string);
}
