// Original file: proto/gpumesh/v1/gpu-resets.proto


export interface ResetGpusRequest {
  /**
   * As in SubmitJobRequest. The node remembers it until its daemon restarts.
   */
  'requestId'?: (string);
  'node'?: (string);
  /**
   * At most 64 indexes, UUIDs or PCI bus ids. Empty for all GPUs of the node.
   */
  'gpus'?: (string)[];
  /**
   * on or off: also switches MIG mode. Empty keeps it.
   */
  'mig'?: (string);
}

export interface ResetGpusRequest__Output {
  /**
   * As in SubmitJobRequest. The node remembers it until its daemon restarts.
   */
  'requestId': (string);
  'node': (string);
  /**
   * At most 64 indexes, UUIDs or PCI bus ids. Empty for all GPUs of the node.
   */
  'gpus': (string)[];
  /**
   * on or off: also switches MIG mode. Empty keeps it.
   */
  'mig': (string);
}
