// Original file: proto/gpumesh/v1/artifacts.proto


export interface CopyLogsReply {
}

export interface CopyLogsReply__Output {
}
