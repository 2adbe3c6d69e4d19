// Original file: proto/gpumesh/v1/job-folders.proto

import type { JobFolderPart as _gpumesh_v1_JobFolderPart, JobFolderPart__Output as _gpumesh_v1_JobFolderPart__Output } from '../../gpumesh/v1/JobFolderPart.ts';

export interface CopyJobFolderRequest {
  'parts'?: (_gpumesh_v1_JobFolderPart)[];
  /**
   * The folder as the parts list it. The first of these at which they have files counts.
   */
  'paths'?: (string)[];
  /**
   * As in GetMaskedValuesReply. Logs are masked, and any other file with a value ends the call.
   */
  'credentials'?: (string)[];
  'others'?: (string)[];
  /**
   * The listed path of a named mark. A newer file outside its folder ends the call.
   */
  'mark'?: (string);
  '_mark'?: "mark";
}

export interface CopyJobFolderRequest__Output {
  'parts': (_gpumesh_v1_JobFolderPart__Output)[];
  /**
   * The folder as the parts list it. The first of these at which they have files counts.
   */
  'paths': (string)[];
  /**
   * As in GetMaskedValuesReply. Logs are masked, and any other file with a value ends the call.
   */
  'credentials': (string)[];
  'others': (string)[];
  /**
   * The listed path of a named mark. A newer file outside its folder ends the call.
   */
  'mark'?: (string);
  '_mark'?: "mark";
}
