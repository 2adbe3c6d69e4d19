// Original file: proto/gpumesh/v1/raft.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { RaftBatch as _gpumesh_v1_RaftBatch, RaftBatch__Output as _gpumesh_v1_RaftBatch__Output } from '../../gpumesh/v1/RaftBatch.ts';
import type { RaftReceipt as _gpumesh_v1_RaftReceipt, RaftReceipt__Output as _gpumesh_v1_RaftReceipt__Output } from '../../gpumesh/v1/RaftReceipt.ts';
import type { SnapshotPart as _gpumesh_v1_SnapshotPart, SnapshotPart__Output as _gpumesh_v1_SnapshotPart__Output } from '../../gpumesh/v1/SnapshotPart.ts';
import type { SnapshotReceipt as _gpumesh_v1_SnapshotReceipt, SnapshotReceipt__Output as _gpumesh_v1_SnapshotReceipt__Output } from '../../gpumesh/v1/SnapshotReceipt.ts';

/**
 * Consensus between the voters. A stream has only messages of its sender, whose member number must belong to the name
 * in its certificate. After the hello, a healthy stream gets no answers.
 * 
 * Each stream begins with a hello. A refused sender gets the reason as text, and as one word in the trailing metadata
 * `gpumesh-refusal`. `gpumesh-refused-by: leader` means that a leader refused it.
 */
export interface RaftClient extends grpc.Client {
  Messages(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_RaftBatch, _gpumesh_v1_RaftReceipt__Output>;
  Messages(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_RaftBatch, _gpumesh_v1_RaftReceipt__Output>;
  messages(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_RaftBatch, _gpumesh_v1_RaftReceipt__Output>;
  messages(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_RaftBatch, _gpumesh_v1_RaftReceipt__Output>;
  
  /**
   * Sends one snapshot: a header, then chunks of records. The receiver answers each chunk when it is stored, and only
   * then the next one is sent. The stream ends with OK when the whole snapshot is stored.
   */
  Snapshot(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_SnapshotPart, _gpumesh_v1_SnapshotReceipt__Output>;
  Snapshot(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_SnapshotPart, _gpumesh_v1_SnapshotReceipt__Output>;
  /**
   * Sends one snapshot: a header, then chunks of records. The receiver answers each chunk when it is stored, and only
   * then the next one is sent. The stream ends with OK when the whole snapshot is stored.
   */
  snapshot(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_SnapshotPart, _gpumesh_v1_SnapshotReceipt__Output>;
  snapshot(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_SnapshotPart, _gpumesh_v1_SnapshotReceipt__Output>;
  
}

/**
 * Consensus between the voters. A stream has only messages of its sender, whose member number must belong to the name
 * in its certificate. After the hello, a healthy stream gets no answers.
 * 
 * Each stream begins with a hello. A refused sender gets the reason as text, and as one word in the trailing metadata
 * `gpumesh-refusal`. `gpumesh-refused-by: leader` means that a leader refused it.
 */
export interface RaftHandlers extends grpc.UntypedServiceImplementation {
  Messages: grpc.handleBidiStreamingCall<_gpumesh_v1_RaftBatch__Output, _gpumesh_v1_RaftReceipt>;
  
  /**
   * Sends one snapshot: a header, then chunks of records. The receiver answers each chunk when it is stored, and only
   * then the next one is sent. The stream ends with OK when the whole snapshot is stored.
   */
  Snapshot: grpc.handleBidiStreamingCall<_gpumesh_v1_SnapshotPart__Output, _gpumesh_v1_SnapshotReceipt>;
  
}

export interface RaftDefinition extends grpc.ServiceDefinition {
  Messages: MethodDefinition<_gpumesh_v1_RaftBatch, _gpumesh_v1_RaftReceipt, _gpumesh_v1_RaftBatch__Output, _gpumesh_v1_RaftReceipt__Output>
  Snapshot: MethodDefinition<_gpumesh_v1_SnapshotPart, _gpumesh_v1_SnapshotReceipt, _gpumesh_v1_SnapshotPart__Output, _gpumesh_v1_SnapshotReceipt__Output>
}
