// Original file: proto/gpumesh/v1/results.proto


export interface LocateFilesReply {
  /**
   * `FileLocations` of daemon/api/jobs/locate-files.ts.
   */
  'locationsJson'?: (string);
}

export interface LocateFilesReply__Output {
  /**
   * `FileLocations` of daemon/api/jobs/locate-files.ts.
   */
  'locationsJson': (string);
}
