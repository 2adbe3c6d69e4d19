// Original file: proto/gpumesh/v1/job-folders.proto

import type { JobFolderPart as _gpumesh_v1_JobFolderPart, JobFolderPart__Output as _gpumesh_v1_JobFolderPart__Output } from '../../gpumesh/v1/JobFolderPart.ts';
import type { Long } from '@grpc/proto-loader';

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
  /**
   * The listed path of a named mark below the folder. Newer files in a folder of its series are a begun save, and are left out.
   */
  'innerMark'?: (string);
  /**
   * A save below this listed path that is newer than `saved_at_ms` ends the call.
   */
  'unsavedFolder'?: (string);
  'savedAtMs'?: (number | string | Long);
  /**
   * The folder of the results' working directory that the user has named. The reply names the files that its copy lacks.
   */
  'namedFolder'?: (string);
  /**
   * With `named_folder`: the job's `InheritedFiles`, if they join its own.
   */
  'inheritedJson'?: (string);
  '_mark'?: "mark";
  '_innerMark'?: "innerMark";
  '_unsavedFolder'?: "unsavedFolder";
  '_namedFolder'?: "namedFolder";
  '_inheritedJson'?: "inheritedJson";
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
  /**
   * The listed path of a named mark below the folder. Newer files in a folder of its series are a begun save, and are left out.
   */
  'innerMark'?: (string);
  /**
   * A save below this listed path that is newer than `saved_at_ms` ends the call.
   */
  'unsavedFolder'?: (string);
  'savedAtMs': (number);
  /**
   * The folder of the results' working directory that the user has named. The reply names the files that its copy lacks.
   */
  'namedFolder'?: (string);
  /**
   * With `named_folder`: the job's `InheritedFiles`, if they join its own.
   */
  'inheritedJson'?: (string);
  '_mark'?: "mark";
  '_innerMark'?: "innerMark";
  '_unsavedFolder'?: "unsavedFolder";
  '_namedFolder'?: "namedFolder";
  '_inheritedJson'?: "inheritedJson";
}
