// Original file: proto/gpumesh/v1/raft.proto


export interface SnapshotReceipt {
}

export interface SnapshotReceipt__Output {
}
