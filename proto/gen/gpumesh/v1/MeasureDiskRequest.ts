// Original file: proto/gpumesh/v1/storage.proto


export interface MeasureDiskRequest {
}

export interface MeasureDiskRequest__Output {
}
