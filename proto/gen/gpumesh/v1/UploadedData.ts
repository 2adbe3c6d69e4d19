// Original file: proto/gpumesh/v1/submit.proto

import type { DataFolder as _gpumesh_v1_DataFolder, DataFolder__Output as _gpumesh_v1_DataFolder__Output } from '../../gpumesh/v1/DataFolder.ts';

export interface UploadedData {
  'folders'?: (_gpumesh_v1_DataFolder)[];
}

export interface UploadedData__Output {
  'folders': (_gpumesh_v1_DataFolder__Output)[];
}
