// Original file: proto/gpumesh/v1/nodes.proto


/**
 * A port of an adapter for remote direct memory access.
 */
export interface RdmaPort {
  /**
   * As NCCL names it, e.g. `mlx5_0:1`.
   */
  'name'?: (string);
  /**
   * InfiniBand, EFA or RoCE.
   */
  'kind'?: (string);
  /**
   * 0 if the driver does not report it.
   */
  'rateGbps'?: (number | string);
  'up'?: (boolean);
}

/**
 * A port of an adapter for remote direct memory access.
 */
export interface RdmaPort__Output {
  /**
   * As NCCL names it, e.g. `mlx5_0:1`.
   */
  'name': (string);
  /**
   * InfiniBand, EFA or RoCE.
   */
  'kind': (string);
  /**
   * 0 if the driver does not report it.
   */
  'rateGbps': (number);
  'up': (boolean);
}
