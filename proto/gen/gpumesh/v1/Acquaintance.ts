// Original file: proto/gpumesh/v1/peer-discovery.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { Introduction as _gpumesh_v1_Introduction, Introduction__Output as _gpumesh_v1_Introduction__Output } from '../../gpumesh/v1/Introduction.ts';

export interface AcquaintanceClient extends grpc.Client {
  /**
   * Two daemons tell each other where they are now. Who they are is in their certificates. Users may call it too, to name
   * addresses at which the daemon should look for others.
   */
  Meet(argument: _gpumesh_v1_Introduction, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Introduction__Output>): grpc.ClientUnaryCall;
  Meet(argument: _gpumesh_v1_Introduction, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Introduction__Output>): grpc.ClientUnaryCall;
  Meet(argument: _gpumesh_v1_Introduction, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Introduction__Output>): grpc.ClientUnaryCall;
  Meet(argument: _gpumesh_v1_Introduction, callback: grpc.requestCallback<_gpumesh_v1_Introduction__Output>): grpc.ClientUnaryCall;
  /**
   * Two daemons tell each other where they are now. Who they are is in their certificates. Users may call it too, to name
   * addresses at which the daemon should look for others.
   */
  meet(argument: _gpumesh_v1_Introduction, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Introduction__Output>): grpc.ClientUnaryCall;
  meet(argument: _gpumesh_v1_Introduction, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Introduction__Output>): grpc.ClientUnaryCall;
  meet(argument: _gpumesh_v1_Introduction, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Introduction__Output>): grpc.ClientUnaryCall;
  meet(argument: _gpumesh_v1_Introduction, callback: grpc.requestCallback<_gpumesh_v1_Introduction__Output>): grpc.ClientUnaryCall;
  
}

export interface AcquaintanceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Two daemons tell each other where they are now. Who they are is in their certificates. Users may call it too, to name
   * addresses at which the daemon should look for others.
   */
  Meet: grpc.handleUnaryCall<_gpumesh_v1_Introduction__Output, _gpumesh_v1_Introduction>;
  
}

export interface AcquaintanceDefinition extends grpc.ServiceDefinition {
  Meet: MethodDefinition<_gpumesh_v1_Introduction, _gpumesh_v1_Introduction, _gpumesh_v1_Introduction__Output, _gpumesh_v1_Introduction__Output>
}
