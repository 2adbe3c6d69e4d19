// Original file: proto/gpumesh/v1/pools.proto


export interface PoolFileChange {
  /**
   * The names that lead to the setting, such as limits and time. A health check stands under its name.
   */
  'path'?: (string)[];
  /**
   * Its values as JSON; absent for a setting that was added, or removed.
   */
  'beforeJson'?: (string);
  'afterJson'?: (string);
  '_beforeJson'?: "beforeJson";
  '_afterJson'?: "afterJson";
}

export interface PoolFileChange__Output {
  /**
   * The names that lead to the setting, such as limits and time. A health check stands under its name.
   */
  'path': (string)[];
  /**
   * Its values as JSON; absent for a setting that was added, or removed.
   */
  'beforeJson'?: (string);
  'afterJson'?: (string);
  '_beforeJson'?: "beforeJson";
  '_afterJson'?: "afterJson";
}
