// Original file: proto/gpumesh/v1/pools.proto


/**
 * One way for a pool to get machines. An absent field is as in the pool's plan.
 */
export interface PoolChoice {
  'size'?: (string);
  'gpus'?: (number);
  'gpuName'?: (string);
  'cpus'?: (number);
  'memoryMib'?: (number);
  'pricePerHour'?: (number | string);
  'spotPricePerHour'?: (number | string);
  /**
   * For the provider, such as region, zone or reservation.
   */
  'options'?: ({[key: string]: string});
  /**
   * Only in replies, as the next.
   */
  'name'?: (string);
  /**
   * The provider's last refusal; empty for none.
   */
  'trouble'?: (string);
  '_size'?: "size";
  '_gpus'?: "gpus";
  '_gpuName'?: "gpuName";
  '_cpus'?: "cpus";
  '_memoryMib'?: "memoryMib";
  '_pricePerHour'?: "pricePerHour";
  '_spotPricePerHour'?: "spotPricePerHour";
}

/**
 * One way for a pool to get machines. An absent field is as in the pool's plan.
 */
export interface PoolChoice__Output {
  'size'?: (string);
  'gpus'?: (number);
  'gpuName'?: (string);
  'cpus'?: (number);
  'memoryMib'?: (number);
  'pricePerHour'?: (number);
  'spotPricePerHour'?: (number);
  /**
   * For the provider, such as region, zone or reservation.
   */
  'options': ({[key: string]: string});
  /**
   * Only in replies, as the next.
   */
  'name': (string);
  /**
   * The provider's last refusal; empty for none.
   */
  'trouble': (string);
  '_size'?: "size";
  '_gpus'?: "gpus";
  '_gpuName'?: "gpuName";
  '_cpus'?: "cpus";
  '_memoryMib'?: "memoryMib";
  '_pricePerHour'?: "pricePerHour";
  '_spotPricePerHour'?: "spotPricePerHour";
}
