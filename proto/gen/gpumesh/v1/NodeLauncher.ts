// Original file: proto/gpumesh/v1/tunnels.proto


export interface NodeLauncher {
  /**
   * 0 for one process for each GPU.
   */
  'processesPerNode'?: (number);
}

export interface NodeLauncher__Output {
  /**
   * 0 for one process for each GPU.
   */
  'processesPerNode': (number);
}
