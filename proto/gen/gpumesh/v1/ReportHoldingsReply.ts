// Original file: proto/gpumesh/v1/artifacts.proto


export interface ReportHoldingsReply {
}

export interface ReportHoldingsReply__Output {
}
