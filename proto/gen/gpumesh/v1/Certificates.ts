// Original file: proto/gpumesh/v1/certificates.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { LogInReply as _gpumesh_v1_LogInReply, LogInReply__Output as _gpumesh_v1_LogInReply__Output } from '../../gpumesh/v1/LogInReply.ts';
import type { LogInRequest as _gpumesh_v1_LogInRequest, LogInRequest__Output as _gpumesh_v1_LogInRequest__Output } from '../../gpumesh/v1/LogInRequest.ts';
import type { RenewCertificateReply as _gpumesh_v1_RenewCertificateReply, RenewCertificateReply__Output as _gpumesh_v1_RenewCertificateReply__Output } from '../../gpumesh/v1/RenewCertificateReply.ts';
import type { RenewCertificateRequest as _gpumesh_v1_RenewCertificateRequest, RenewCertificateRequest__Output as _gpumesh_v1_RenewCertificateRequest__Output } from '../../gpumesh/v1/RenewCertificateRequest.ts';

/**
 * Offered to members of the mesh, and under the TLS server name `join.gpumesh` to callers without a valid certificate.
 */
export interface CertificatesClient extends grpc.Client {
  /**
   * Exchanges a user's token for that user's certificate. Safe to repeat with the same request_id.
   */
  LogIn(argument: _gpumesh_v1_LogInRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LogInReply__Output>): grpc.ClientUnaryCall;
  LogIn(argument: _gpumesh_v1_LogInRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_LogInReply__Output>): grpc.ClientUnaryCall;
  LogIn(argument: _gpumesh_v1_LogInRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LogInReply__Output>): grpc.ClientUnaryCall;
  LogIn(argument: _gpumesh_v1_LogInRequest, callback: grpc.requestCallback<_gpumesh_v1_LogInReply__Output>): grpc.ClientUnaryCall;
  /**
   * Exchanges a user's token for that user's certificate. Safe to repeat with the same request_id.
   */
  logIn(argument: _gpumesh_v1_LogInRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LogInReply__Output>): grpc.ClientUnaryCall;
  logIn(argument: _gpumesh_v1_LogInRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_LogInReply__Output>): grpc.ClientUnaryCall;
  logIn(argument: _gpumesh_v1_LogInRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LogInReply__Output>): grpc.ClientUnaryCall;
  logIn(argument: _gpumesh_v1_LogInRequest, callback: grpc.requestCallback<_gpumesh_v1_LogInReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Gives a certificate of this mesh a new life: same key, same name, same role. So the answer is worth nothing to anybody
   * without the key. A daemon may also renew a certificate that has ended; a client may not. Safe to repeat.
   */
  Renew(argument: _gpumesh_v1_RenewCertificateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RenewCertificateReply__Output>): grpc.ClientUnaryCall;
  Renew(argument: _gpumesh_v1_RenewCertificateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RenewCertificateReply__Output>): grpc.ClientUnaryCall;
  Renew(argument: _gpumesh_v1_RenewCertificateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RenewCertificateReply__Output>): grpc.ClientUnaryCall;
  Renew(argument: _gpumesh_v1_RenewCertificateRequest, callback: grpc.requestCallback<_gpumesh_v1_RenewCertificateReply__Output>): grpc.ClientUnaryCall;
  /**
   * Gives a certificate of this mesh a new life: same key, same name, same role. So the answer is worth nothing to anybody
   * without the key. A daemon may also renew a certificate that has ended; a client may not. Safe to repeat.
   */
  renew(argument: _gpumesh_v1_RenewCertificateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RenewCertificateReply__Output>): grpc.ClientUnaryCall;
  renew(argument: _gpumesh_v1_RenewCertificateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RenewCertificateReply__Output>): grpc.ClientUnaryCall;
  renew(argument: _gpumesh_v1_RenewCertificateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RenewCertificateReply__Output>): grpc.ClientUnaryCall;
  renew(argument: _gpumesh_v1_RenewCertificateRequest, callback: grpc.requestCallback<_gpumesh_v1_RenewCertificateReply__Output>): grpc.ClientUnaryCall;
  
}

/**
 * Offered to members of the mesh, and under the TLS server name `join.gpumesh` to callers without a valid certificate.
 */
export interface CertificatesHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Exchanges a user's token for that user's certificate. Safe to repeat with the same request_id.
   */
  LogIn: grpc.handleUnaryCall<_gpumesh_v1_LogInRequest__Output, _gpumesh_v1_LogInReply>;
  
  /**
   * Gives a certificate of this mesh a new life: same key, same name, same role. So the answer is worth nothing to anybody
   * without the key. A daemon may also renew a certificate that has ended; a client may not. Safe to repeat.
   */
  Renew: grpc.handleUnaryCall<_gpumesh_v1_RenewCertificateRequest__Output, _gpumesh_v1_RenewCertificateReply>;
  
}

export interface CertificatesDefinition extends grpc.ServiceDefinition {
  LogIn: MethodDefinition<_gpumesh_v1_LogInRequest, _gpumesh_v1_LogInReply, _gpumesh_v1_LogInRequest__Output, _gpumesh_v1_LogInReply__Output>
  Renew: MethodDefinition<_gpumesh_v1_RenewCertificateRequest, _gpumesh_v1_RenewCertificateReply, _gpumesh_v1_RenewCertificateRequest__Output, _gpumesh_v1_RenewCertificateReply__Output>
}
