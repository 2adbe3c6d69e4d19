// Original file: proto/gpumesh/v1/probes.proto


/**
 * An RDMA port whose link is up.
 */
export interface RdmaLink {
  /**
   * E.g. `mlx5_0:1`.
   */
  'name'?: (string);
  /**
   * Whether `kind` is InfiniBand.
   */
  'infiniBand'?: (boolean);
  /**
   * The index of its RoCE address, the value for NCCL_IB_GID_INDEX; 0 if it has none.
   */
  'gidIndex'?: (number);
  /**
   * InfiniBand, EFA or RoCE; `none` if it reaches no other node.
   */
  'kind'?: (string);
  /**
   * 0 if unknown.
   */
  'rateGbps'?: (number | string);
  /**
   * Its InfiniBand partition keys; empty if unknown.
   */
  'partitionKeys'?: (number)[];
  /**
   * The IPv4 address at `gid_index`. Empty if it has none.
   */
  'address'?: (string);
}

/**
 * An RDMA port whose link is up.
 */
export interface RdmaLink__Output {
  /**
   * E.g. `mlx5_0:1`.
   */
  'name': (string);
  /**
   * Whether `kind` is InfiniBand.
   */
  'infiniBand': (boolean);
  /**
   * The index of its RoCE address, the value for NCCL_IB_GID_INDEX; 0 if it has none.
   */
  'gidIndex': (number);
  /**
   * InfiniBand, EFA or RoCE; `none` if it reaches no other node.
   */
  'kind': (string);
  /**
   * 0 if unknown.
   */
  'rateGbps': (number);
  /**
   * Its InfiniBand partition keys; empty if unknown.
   */
  'partitionKeys': (number)[];
  /**
   * The IPv4 address at `gid_index`. Empty if it has none.
   */
  'address': (string);
}
