// Original file: proto/gpumesh/v1/data.proto

import type { Long } from '@grpc/proto-loader';

export interface DataSet {
  'name'?: (string);
  'files'?: (number | string | Long);
  /**
   * The size of its files; that of their tar file if it was put without `file_bytes`.
   */
  'bytes'?: (number | string | Long);
  'putBy'?: (string);
  'putAtMs'?: (number | string | Long);
  /**
   * The nodes that keep it. Other nodes have it while they run jobs that read it, and some days longer.
   */
  'nodes'?: (string)[];
  /**
   * The jobs that name it and have not ended.
   */
  'jobs'?: (number | string | Long)[];
  /**
   * Only jobs of this workspace read it; absent if all share it.
   */
  'workspace'?: (string);
  /**
   * The digest of its content, as in the `specJson` of the jobs that read it.
   */
  'version'?: (string);
  '_workspace'?: "workspace";
  '_version'?: "version";
}

export interface DataSet__Output {
  'name': (string);
  'files': (number);
  /**
   * The size of its files; that of their tar file if it was put without `file_bytes`.
   */
  'bytes': (number);
  'putBy': (string);
  'putAtMs': (number);
  /**
   * The nodes that keep it. Other nodes have it while they run jobs that read it, and some days longer.
   */
  'nodes': (string)[];
  /**
   * The jobs that name it and have not ended.
   */
  'jobs': (number)[];
  /**
   * Only jobs of this workspace read it; absent if all share it.
   */
  'workspace'?: (string);
  /**
   * The digest of its content, as in the `specJson` of the jobs that read it.
   */
  'version'?: (string);
  '_workspace'?: "workspace";
  '_version'?: "version";
}
