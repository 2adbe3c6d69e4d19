// Original file: proto/gpumesh/v1/certificates.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { InstallCertificateReply as _gpumesh_v1_InstallCertificateReply, InstallCertificateReply__Output as _gpumesh_v1_InstallCertificateReply__Output } from '../../gpumesh/v1/InstallCertificateReply.ts';
import type { InstallCertificateRequest as _gpumesh_v1_InstallCertificateRequest, InstallCertificateRequest__Output as _gpumesh_v1_InstallCertificateRequest__Output } from '../../gpumesh/v1/InstallCertificateRequest.ts';
import type { ShowCertificateReply as _gpumesh_v1_ShowCertificateReply, ShowCertificateReply__Output as _gpumesh_v1_ShowCertificateReply__Output } from '../../gpumesh/v1/ShowCertificateReply.ts';
import type { ShowCertificateRequest as _gpumesh_v1_ShowCertificateRequest, ShowCertificateRequest__Output as _gpumesh_v1_ShowCertificateRequest__Output } from '../../gpumesh/v1/ShowCertificateRequest.ts';

/**
 * The leader calls this on each node during a rotation of the CA key. Only daemons may call it.
 */
export interface NodeCertificateClient extends grpc.Client {
  /**
   * Answers once the certificate is on disk and in use. Safe to repeat.
   */
  Install(argument: _gpumesh_v1_InstallCertificateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_InstallCertificateReply__Output>): grpc.ClientUnaryCall;
  Install(argument: _gpumesh_v1_InstallCertificateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_InstallCertificateReply__Output>): grpc.ClientUnaryCall;
  Install(argument: _gpumesh_v1_InstallCertificateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_InstallCertificateReply__Output>): grpc.ClientUnaryCall;
  Install(argument: _gpumesh_v1_InstallCertificateRequest, callback: grpc.requestCallback<_gpumesh_v1_InstallCertificateReply__Output>): grpc.ClientUnaryCall;
  /**
   * Answers once the certificate is on disk and in use. Safe to repeat.
   */
  install(argument: _gpumesh_v1_InstallCertificateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_InstallCertificateReply__Output>): grpc.ClientUnaryCall;
  install(argument: _gpumesh_v1_InstallCertificateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_InstallCertificateReply__Output>): grpc.ClientUnaryCall;
  install(argument: _gpumesh_v1_InstallCertificateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_InstallCertificateReply__Output>): grpc.ClientUnaryCall;
  install(argument: _gpumesh_v1_InstallCertificateRequest, callback: grpc.requestCallback<_gpumesh_v1_InstallCertificateReply__Output>): grpc.ClientUnaryCall;
  
  Show(argument: _gpumesh_v1_ShowCertificateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ShowCertificateReply__Output>): grpc.ClientUnaryCall;
  Show(argument: _gpumesh_v1_ShowCertificateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ShowCertificateReply__Output>): grpc.ClientUnaryCall;
  Show(argument: _gpumesh_v1_ShowCertificateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ShowCertificateReply__Output>): grpc.ClientUnaryCall;
  Show(argument: _gpumesh_v1_ShowCertificateRequest, callback: grpc.requestCallback<_gpumesh_v1_ShowCertificateReply__Output>): grpc.ClientUnaryCall;
  show(argument: _gpumesh_v1_ShowCertificateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ShowCertificateReply__Output>): grpc.ClientUnaryCall;
  show(argument: _gpumesh_v1_ShowCertificateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ShowCertificateReply__Output>): grpc.ClientUnaryCall;
  show(argument: _gpumesh_v1_ShowCertificateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ShowCertificateReply__Output>): grpc.ClientUnaryCall;
  show(argument: _gpumesh_v1_ShowCertificateRequest, callback: grpc.requestCallback<_gpumesh_v1_ShowCertificateReply__Output>): grpc.ClientUnaryCall;
  
}

/**
 * The leader calls this on each node during a rotation of the CA key. Only daemons may call it.
 */
export interface NodeCertificateHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Answers once the certificate is on disk and in use. Safe to repeat.
   */
  Install: grpc.handleUnaryCall<_gpumesh_v1_InstallCertificateRequest__Output, _gpumesh_v1_InstallCertificateReply>;
  
  Show: grpc.handleUnaryCall<_gpumesh_v1_ShowCertificateRequest__Output, _gpumesh_v1_ShowCertificateReply>;
  
}

export interface NodeCertificateDefinition extends grpc.ServiceDefinition {
  Install: MethodDefinition<_gpumesh_v1_InstallCertificateRequest, _gpumesh_v1_InstallCertificateReply, _gpumesh_v1_InstallCertificateRequest__Output, _gpumesh_v1_InstallCertificateReply__Output>
  Show: MethodDefinition<_gpumesh_v1_ShowCertificateRequest, _gpumesh_v1_ShowCertificateReply, _gpumesh_v1_ShowCertificateRequest__Output, _gpumesh_v1_ShowCertificateReply__Output>
}
