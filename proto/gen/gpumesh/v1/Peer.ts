// Original file: proto/gpumesh/v1/mesh.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AppendLogsReply as _gpumesh_v1_AppendLogsReply, AppendLogsReply__Output as _gpumesh_v1_AppendLogsReply__Output } from '../../gpumesh/v1/AppendLogsReply.ts';
import type { AppendLogsRequest as _gpumesh_v1_AppendLogsRequest, AppendLogsRequest__Output as _gpumesh_v1_AppendLogsRequest__Output } from '../../gpumesh/v1/AppendLogsRequest.ts';
import type { BucketReply as _gpumesh_v1_BucketReply, BucketReply__Output as _gpumesh_v1_BucketReply__Output } from '../../gpumesh/v1/BucketReply.ts';
import type { BucketRequest as _gpumesh_v1_BucketRequest, BucketRequest__Output as _gpumesh_v1_BucketRequest__Output } from '../../gpumesh/v1/BucketRequest.ts';
import type { CaptureDirectoryReply as _gpumesh_v1_CaptureDirectoryReply, CaptureDirectoryReply__Output as _gpumesh_v1_CaptureDirectoryReply__Output } from '../../gpumesh/v1/CaptureDirectoryReply.ts';
import type { CaptureDirectoryRequest as _gpumesh_v1_CaptureDirectoryRequest, CaptureDirectoryRequest__Output as _gpumesh_v1_CaptureDirectoryRequest__Output } from '../../gpumesh/v1/CaptureDirectoryRequest.ts';
import type { CertifyPortReply as _gpumesh_v1_CertifyPortReply, CertifyPortReply__Output as _gpumesh_v1_CertifyPortReply__Output } from '../../gpumesh/v1/CertifyPortReply.ts';
import type { CertifyPortRequest as _gpumesh_v1_CertifyPortRequest, CertifyPortRequest__Output as _gpumesh_v1_CertifyPortRequest__Output } from '../../gpumesh/v1/CertifyPortRequest.ts';
import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from '../../gpumesh/v1/Content.ts';
import type { ContentPiece as _gpumesh_v1_ContentPiece, ContentPiece__Output as _gpumesh_v1_ContentPiece__Output } from '../../gpumesh/v1/ContentPiece.ts';
import type { ControlOwnJobRequest as _gpumesh_v1_ControlOwnJobRequest, ControlOwnJobRequest__Output as _gpumesh_v1_ControlOwnJobRequest__Output } from '../../gpumesh/v1/ControlOwnJobRequest.ts';
import type { CopyJobFolderReply as _gpumesh_v1_CopyJobFolderReply, CopyJobFolderReply__Output as _gpumesh_v1_CopyJobFolderReply__Output } from '../../gpumesh/v1/CopyJobFolderReply.ts';
import type { CopyJobFolderRequest as _gpumesh_v1_CopyJobFolderRequest, CopyJobFolderRequest__Output as _gpumesh_v1_CopyJobFolderRequest__Output } from '../../gpumesh/v1/CopyJobFolderRequest.ts';
import type { CopyLogsReply as _gpumesh_v1_CopyLogsReply, CopyLogsReply__Output as _gpumesh_v1_CopyLogsReply__Output } from '../../gpumesh/v1/CopyLogsReply.ts';
import type { CopyLogsRequest as _gpumesh_v1_CopyLogsRequest, CopyLogsRequest__Output as _gpumesh_v1_CopyLogsRequest__Output } from '../../gpumesh/v1/CopyLogsRequest.ts';
import type { CopyResultsRequest as _gpumesh_v1_CopyResultsRequest, CopyResultsRequest__Output as _gpumesh_v1_CopyResultsRequest__Output } from '../../gpumesh/v1/CopyResultsRequest.ts';
import type { DecideDeletionReply as _gpumesh_v1_DecideDeletionReply, DecideDeletionReply__Output as _gpumesh_v1_DecideDeletionReply__Output } from '../../gpumesh/v1/DecideDeletionReply.ts';
import type { DecideDeletionRequest as _gpumesh_v1_DecideDeletionRequest, DecideDeletionRequest__Output as _gpumesh_v1_DecideDeletionRequest__Output } from '../../gpumesh/v1/DecideDeletionRequest.ts';
import type { DialReply as _gpumesh_v1_DialReply, DialReply__Output as _gpumesh_v1_DialReply__Output } from '../../gpumesh/v1/DialReply.ts';
import type { DialRequest as _gpumesh_v1_DialRequest, DialRequest__Output as _gpumesh_v1_DialRequest__Output } from '../../gpumesh/v1/DialRequest.ts';
import type { DirectoryObservation as _gpumesh_v1_DirectoryObservation, DirectoryObservation__Output as _gpumesh_v1_DirectoryObservation__Output } from '../../gpumesh/v1/DirectoryObservation.ts';
import type { DirectoryRequest as _gpumesh_v1_DirectoryRequest, DirectoryRequest__Output as _gpumesh_v1_DirectoryRequest__Output } from '../../gpumesh/v1/DirectoryRequest.ts';
import type { DiskContents as _gpumesh_v1_DiskContents, DiskContents__Output as _gpumesh_v1_DiskContents__Output } from '../../gpumesh/v1/DiskContents.ts';
import type { FetchFromHubRequest as _gpumesh_v1_FetchFromHubRequest, FetchFromHubRequest__Output as _gpumesh_v1_FetchFromHubRequest__Output } from '../../gpumesh/v1/FetchFromHubRequest.ts';
import type { FetchResultsRequest as _gpumesh_v1_FetchResultsRequest, FetchResultsRequest__Output as _gpumesh_v1_FetchResultsRequest__Output } from '../../gpumesh/v1/FetchResultsRequest.ts';
import type { FilePiece as _gpumesh_v1_FilePiece, FilePiece__Output as _gpumesh_v1_FilePiece__Output } from '../../gpumesh/v1/FilePiece.ts';
import type { FolderBytes as _gpumesh_v1_FolderBytes, FolderBytes__Output as _gpumesh_v1_FolderBytes__Output } from '../../gpumesh/v1/FolderBytes.ts';
import type { FromAgent as _gpumesh_v1_FromAgent, FromAgent__Output as _gpumesh_v1_FromAgent__Output } from '../../gpumesh/v1/FromAgent.ts';
import type { FromLeader as _gpumesh_v1_FromLeader, FromLeader__Output as _gpumesh_v1_FromLeader__Output } from '../../gpumesh/v1/FromLeader.ts';
import type { GetMaskedValuesReply as _gpumesh_v1_GetMaskedValuesReply, GetMaskedValuesReply__Output as _gpumesh_v1_GetMaskedValuesReply__Output } from '../../gpumesh/v1/GetMaskedValuesReply.ts';
import type { GetMaskedValuesRequest as _gpumesh_v1_GetMaskedValuesRequest, GetMaskedValuesRequest__Output as _gpumesh_v1_GetMaskedValuesRequest__Output } from '../../gpumesh/v1/GetMaskedValuesRequest.ts';
import type { GrantFilesRequest as _gpumesh_v1_GrantFilesRequest, GrantFilesRequest__Output as _gpumesh_v1_GrantFilesRequest__Output } from '../../gpumesh/v1/GrantFilesRequest.ts';
import type { GrantTransferRequest as _gpumesh_v1_GrantTransferRequest, GrantTransferRequest__Output as _gpumesh_v1_GrantTransferRequest__Output } from '../../gpumesh/v1/GrantTransferRequest.ts';
import type { HasContentReply as _gpumesh_v1_HasContentReply, HasContentReply__Output as _gpumesh_v1_HasContentReply__Output } from '../../gpumesh/v1/HasContentReply.ts';
import type { HasContentRequest as _gpumesh_v1_HasContentRequest, HasContentRequest__Output as _gpumesh_v1_HasContentRequest__Output } from '../../gpumesh/v1/HasContentRequest.ts';
import type { HeldCheckpointRequest as _gpumesh_v1_HeldCheckpointRequest, HeldCheckpointRequest__Output as _gpumesh_v1_HeldCheckpointRequest__Output } from '../../gpumesh/v1/HeldCheckpointRequest.ts';
import type { HeldJobsReply as _gpumesh_v1_HeldJobsReply, HeldJobsReply__Output as _gpumesh_v1_HeldJobsReply__Output } from '../../gpumesh/v1/HeldJobsReply.ts';
import type { HeldJobsRequest as _gpumesh_v1_HeldJobsRequest, HeldJobsRequest__Output as _gpumesh_v1_HeldJobsRequest__Output } from '../../gpumesh/v1/HeldJobsRequest.ts';
import type { HeldLogChunk as _gpumesh_v1_HeldLogChunk, HeldLogChunk__Output as _gpumesh_v1_HeldLogChunk__Output } from '../../gpumesh/v1/HeldLogChunk.ts';
import type { HeldUploadRequest as _gpumesh_v1_HeldUploadRequest, HeldUploadRequest__Output as _gpumesh_v1_HeldUploadRequest__Output } from '../../gpumesh/v1/HeldUploadRequest.ts';
import type { HoldAnswer as _gpumesh_v1_HoldAnswer, HoldAnswer__Output as _gpumesh_v1_HoldAnswer__Output } from '../../gpumesh/v1/HoldAnswer.ts';
import type { HoldPing as _gpumesh_v1_HoldPing, HoldPing__Output as _gpumesh_v1_HoldPing__Output } from '../../gpumesh/v1/HoldPing.ts';
import type { HttpPiece as _gpumesh_v1_HttpPiece, HttpPiece__Output as _gpumesh_v1_HttpPiece__Output } from '../../gpumesh/v1/HttpPiece.ts';
import type { HttpRequest as _gpumesh_v1_HttpRequest, HttpRequest__Output as _gpumesh_v1_HttpRequest__Output } from '../../gpumesh/v1/HttpRequest.ts';
import type { HubFiles as _gpumesh_v1_HubFiles, HubFiles__Output as _gpumesh_v1_HubFiles__Output } from '../../gpumesh/v1/HubFiles.ts';
import type { HubNodeReply as _gpumesh_v1_HubNodeReply, HubNodeReply__Output as _gpumesh_v1_HubNodeReply__Output } from '../../gpumesh/v1/HubNodeReply.ts';
import type { HubProgress as _gpumesh_v1_HubProgress, HubProgress__Output as _gpumesh_v1_HubProgress__Output } from '../../gpumesh/v1/HubProgress.ts';
import type { Job as _gpumesh_v1_Job, Job__Output as _gpumesh_v1_Job__Output } from '../../gpumesh/v1/Job.ts';
import type { JobFiles as _gpumesh_v1_JobFiles, JobFiles__Output as _gpumesh_v1_JobFiles__Output } from '../../gpumesh/v1/JobFiles.ts';
import type { JoinReply as _gpumesh_v1_JoinReply, JoinReply__Output as _gpumesh_v1_JoinReply__Output } from '../../gpumesh/v1/JoinReply.ts';
import type { JoinRequest as _gpumesh_v1_JoinRequest, JoinRequest__Output as _gpumesh_v1_JoinRequest__Output } from '../../gpumesh/v1/JoinRequest.ts';
import type { KeepContentReply as _gpumesh_v1_KeepContentReply, KeepContentReply__Output as _gpumesh_v1_KeepContentReply__Output } from '../../gpumesh/v1/KeepContentReply.ts';
import type { KeepContentRequest as _gpumesh_v1_KeepContentRequest, KeepContentRequest__Output as _gpumesh_v1_KeepContentRequest__Output } from '../../gpumesh/v1/KeepContentRequest.ts';
import type { KeepResultsReply as _gpumesh_v1_KeepResultsReply, KeepResultsReply__Output as _gpumesh_v1_KeepResultsReply__Output } from '../../gpumesh/v1/KeepResultsReply.ts';
import type { Leftovers as _gpumesh_v1_Leftovers, Leftovers__Output as _gpumesh_v1_Leftovers__Output } from '../../gpumesh/v1/Leftovers.ts';
import type { LeftoversRequest as _gpumesh_v1_LeftoversRequest, LeftoversRequest__Output as _gpumesh_v1_LeftoversRequest__Output } from '../../gpumesh/v1/LeftoversRequest.ts';
import type { ListAuditReply as _gpumesh_v1_ListAuditReply, ListAuditReply__Output as _gpumesh_v1_ListAuditReply__Output } from '../../gpumesh/v1/ListAuditReply.ts';
import type { ListAuditRequest as _gpumesh_v1_ListAuditRequest, ListAuditRequest__Output as _gpumesh_v1_ListAuditRequest__Output } from '../../gpumesh/v1/ListAuditRequest.ts';
import type { ListExpectedReply as _gpumesh_v1_ListExpectedReply, ListExpectedReply__Output as _gpumesh_v1_ListExpectedReply__Output } from '../../gpumesh/v1/ListExpectedReply.ts';
import type { ListExpectedRequest as _gpumesh_v1_ListExpectedRequest, ListExpectedRequest__Output as _gpumesh_v1_ListExpectedRequest__Output } from '../../gpumesh/v1/ListExpectedRequest.ts';
import type { ListJobFilesRequest as _gpumesh_v1_ListJobFilesRequest, ListJobFilesRequest__Output as _gpumesh_v1_ListJobFilesRequest__Output } from '../../gpumesh/v1/ListJobFilesRequest.ts';
import type { ListKeptFilesRequest as _gpumesh_v1_ListKeptFilesRequest, ListKeptFilesRequest__Output as _gpumesh_v1_ListKeptFilesRequest__Output } from '../../gpumesh/v1/ListKeptFilesRequest.ts';
import type { LocateFilesReply as _gpumesh_v1_LocateFilesReply, LocateFilesReply__Output as _gpumesh_v1_LocateFilesReply__Output } from '../../gpumesh/v1/LocateFilesReply.ts';
import type { LocateFilesRequest as _gpumesh_v1_LocateFilesRequest, LocateFilesRequest__Output as _gpumesh_v1_LocateFilesRequest__Output } from '../../gpumesh/v1/LocateFilesRequest.ts';
import type { LookForFolderReply as _gpumesh_v1_LookForFolderReply, LookForFolderReply__Output as _gpumesh_v1_LookForFolderReply__Output } from '../../gpumesh/v1/LookForFolderReply.ts';
import type { LookForFolderRequest as _gpumesh_v1_LookForFolderRequest, LookForFolderRequest__Output as _gpumesh_v1_LookForFolderRequest__Output } from '../../gpumesh/v1/LookForFolderRequest.ts';
import type { MarkObservation as _gpumesh_v1_MarkObservation, MarkObservation__Output as _gpumesh_v1_MarkObservation__Output } from '../../gpumesh/v1/MarkObservation.ts';
import type { MarkRequest as _gpumesh_v1_MarkRequest, MarkRequest__Output as _gpumesh_v1_MarkRequest__Output } from '../../gpumesh/v1/MarkRequest.ts';
import type { MeasureDiskRequest as _gpumesh_v1_MeasureDiskRequest, MeasureDiskRequest__Output as _gpumesh_v1_MeasureDiskRequest__Output } from '../../gpumesh/v1/MeasureDiskRequest.ts';
import type { PinDirectoryReply as _gpumesh_v1_PinDirectoryReply, PinDirectoryReply__Output as _gpumesh_v1_PinDirectoryReply__Output } from '../../gpumesh/v1/PinDirectoryReply.ts';
import type { PlaceArtifactReply as _gpumesh_v1_PlaceArtifactReply, PlaceArtifactReply__Output as _gpumesh_v1_PlaceArtifactReply__Output } from '../../gpumesh/v1/PlaceArtifactReply.ts';
import type { PlaceArtifactRequest as _gpumesh_v1_PlaceArtifactRequest, PlaceArtifactRequest__Output as _gpumesh_v1_PlaceArtifactRequest__Output } from '../../gpumesh/v1/PlaceArtifactRequest.ts';
import type { PrefetchProgress as _gpumesh_v1_PrefetchProgress, PrefetchProgress__Output as _gpumesh_v1_PrefetchProgress__Output } from '../../gpumesh/v1/PrefetchProgress.ts';
import type { PrefetchRequest as _gpumesh_v1_PrefetchRequest, PrefetchRequest__Output as _gpumesh_v1_PrefetchRequest__Output } from '../../gpumesh/v1/PrefetchRequest.ts';
import type { ProbeReply as _gpumesh_v1_ProbeReply, ProbeReply__Output as _gpumesh_v1_ProbeReply__Output } from '../../gpumesh/v1/ProbeReply.ts';
import type { ProbeRequest as _gpumesh_v1_ProbeRequest, ProbeRequest__Output as _gpumesh_v1_ProbeRequest__Output } from '../../gpumesh/v1/ProbeRequest.ts';
import type { PruneDirectoryRequest as _gpumesh_v1_PruneDirectoryRequest, PruneDirectoryRequest__Output as _gpumesh_v1_PruneDirectoryRequest__Output } from '../../gpumesh/v1/PruneDirectoryRequest.ts';
import type { ReadContentRequest as _gpumesh_v1_ReadContentRequest, ReadContentRequest__Output as _gpumesh_v1_ReadContentRequest__Output } from '../../gpumesh/v1/ReadContentRequest.ts';
import type { ReadHeldLogRequest as _gpumesh_v1_ReadHeldLogRequest, ReadHeldLogRequest__Output as _gpumesh_v1_ReadHeldLogRequest__Output } from '../../gpumesh/v1/ReadHeldLogRequest.ts';
import type { ReadJobFileRequest as _gpumesh_v1_ReadJobFileRequest, ReadJobFileRequest__Output as _gpumesh_v1_ReadJobFileRequest__Output } from '../../gpumesh/v1/ReadJobFileRequest.ts';
import type { ReadJobUploadRequest as _gpumesh_v1_ReadJobUploadRequest, ReadJobUploadRequest__Output as _gpumesh_v1_ReadJobUploadRequest__Output } from '../../gpumesh/v1/ReadJobUploadRequest.ts';
import type { RelayBytes as _gpumesh_v1_RelayBytes, RelayBytes__Output as _gpumesh_v1_RelayBytes__Output } from '../../gpumesh/v1/RelayBytes.ts';
import type { ReportCheckpointReply as _gpumesh_v1_ReportCheckpointReply, ReportCheckpointReply__Output as _gpumesh_v1_ReportCheckpointReply__Output } from '../../gpumesh/v1/ReportCheckpointReply.ts';
import type { ReportCheckpointRequest as _gpumesh_v1_ReportCheckpointRequest, ReportCheckpointRequest__Output as _gpumesh_v1_ReportCheckpointRequest__Output } from '../../gpumesh/v1/ReportCheckpointRequest.ts';
import type { ReportHoldingsReply as _gpumesh_v1_ReportHoldingsReply, ReportHoldingsReply__Output as _gpumesh_v1_ReportHoldingsReply__Output } from '../../gpumesh/v1/ReportHoldingsReply.ts';
import type { ReportHoldingsRequest as _gpumesh_v1_ReportHoldingsRequest, ReportHoldingsRequest__Output as _gpumesh_v1_ReportHoldingsRequest__Output } from '../../gpumesh/v1/ReportHoldingsRequest.ts';
import type { ResetGpusReply as _gpumesh_v1_ResetGpusReply, ResetGpusReply__Output as _gpumesh_v1_ResetGpusReply__Output } from '../../gpumesh/v1/ResetGpusReply.ts';
import type { ResetGpusRequest as _gpumesh_v1_ResetGpusRequest, ResetGpusRequest__Output as _gpumesh_v1_ResetGpusRequest__Output } from '../../gpumesh/v1/ResetGpusRequest.ts';
import type { ShellInput as _gpumesh_v1_ShellInput, ShellInput__Output as _gpumesh_v1_ShellInput__Output } from '../../gpumesh/v1/ShellInput.ts';
import type { ShellOutput as _gpumesh_v1_ShellOutput, ShellOutput__Output as _gpumesh_v1_ShellOutput__Output } from '../../gpumesh/v1/ShellOutput.ts';
import type { SnapshotStatus as _gpumesh_v1_SnapshotStatus, SnapshotStatus__Output as _gpumesh_v1_SnapshotStatus__Output } from '../../gpumesh/v1/SnapshotStatus.ts';
import type { StorageClock as _gpumesh_v1_StorageClock, StorageClock__Output as _gpumesh_v1_StorageClock__Output } from '../../gpumesh/v1/StorageClock.ts';
import type { TestifyRequest as _gpumesh_v1_TestifyRequest, TestifyRequest__Output as _gpumesh_v1_TestifyRequest__Output } from '../../gpumesh/v1/TestifyRequest.ts';
import type { Testimony as _gpumesh_v1_Testimony, Testimony__Output as _gpumesh_v1_Testimony__Output } from '../../gpumesh/v1/Testimony.ts';
import type { ThawAtMarkReply as _gpumesh_v1_ThawAtMarkReply, ThawAtMarkReply__Output as _gpumesh_v1_ThawAtMarkReply__Output } from '../../gpumesh/v1/ThawAtMarkReply.ts';
import type { TransferGrant as _gpumesh_v1_TransferGrant, TransferGrant__Output as _gpumesh_v1_TransferGrant__Output } from '../../gpumesh/v1/TransferGrant.ts';
import type { TransferProgress as _gpumesh_v1_TransferProgress, TransferProgress__Output as _gpumesh_v1_TransferProgress__Output } from '../../gpumesh/v1/TransferProgress.ts';
import type { TreeReply as _gpumesh_v1_TreeReply, TreeReply__Output as _gpumesh_v1_TreeReply__Output } from '../../gpumesh/v1/TreeReply.ts';
import type { TreeRequest as _gpumesh_v1_TreeRequest, TreeRequest__Output as _gpumesh_v1_TreeRequest__Output } from '../../gpumesh/v1/TreeRequest.ts';
import type { TunnelInput as _gpumesh_v1_TunnelInput, TunnelInput__Output as _gpumesh_v1_TunnelInput__Output } from '../../gpumesh/v1/TunnelInput.ts';
import type { TunnelOutput as _gpumesh_v1_TunnelOutput, TunnelOutput__Output as _gpumesh_v1_TunnelOutput__Output } from '../../gpumesh/v1/TunnelOutput.ts';

export interface PeerClient extends grpc.Client {
  /**
   * Forwards a join request to the leader.
   */
  Admit(argument: _gpumesh_v1_JoinRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_JoinReply__Output>): grpc.ClientUnaryCall;
  Admit(argument: _gpumesh_v1_JoinRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_JoinReply__Output>): grpc.ClientUnaryCall;
  Admit(argument: _gpumesh_v1_JoinRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_JoinReply__Output>): grpc.ClientUnaryCall;
  Admit(argument: _gpumesh_v1_JoinRequest, callback: grpc.requestCallback<_gpumesh_v1_JoinReply__Output>): grpc.ClientUnaryCall;
  /**
   * Forwards a join request to the leader.
   */
  admit(argument: _gpumesh_v1_JoinRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_JoinReply__Output>): grpc.ClientUnaryCall;
  admit(argument: _gpumesh_v1_JoinRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_JoinReply__Output>): grpc.ClientUnaryCall;
  admit(argument: _gpumesh_v1_JoinRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_JoinReply__Output>): grpc.ClientUnaryCall;
  admit(argument: _gpumesh_v1_JoinRequest, callback: grpc.requestCallback<_gpumesh_v1_JoinReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Forwards a request of the HTTPS port to the leader, which knows the tokens.
   */
  AnswerHttp(argument: _gpumesh_v1_HttpRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HttpPiece__Output>;
  AnswerHttp(argument: _gpumesh_v1_HttpRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HttpPiece__Output>;
  /**
   * Forwards a request of the HTTPS port to the leader, which knows the tokens.
   */
  answerHttp(argument: _gpumesh_v1_HttpRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HttpPiece__Output>;
  answerHttp(argument: _gpumesh_v1_HttpRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HttpPiece__Output>;
  
  AppendLogs(argument: _gpumesh_v1_AppendLogsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_AppendLogsReply__Output>): grpc.ClientUnaryCall;
  AppendLogs(argument: _gpumesh_v1_AppendLogsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_AppendLogsReply__Output>): grpc.ClientUnaryCall;
  AppendLogs(argument: _gpumesh_v1_AppendLogsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_AppendLogsReply__Output>): grpc.ClientUnaryCall;
  AppendLogs(argument: _gpumesh_v1_AppendLogsRequest, callback: grpc.requestCallback<_gpumesh_v1_AppendLogsReply__Output>): grpc.ClientUnaryCall;
  appendLogs(argument: _gpumesh_v1_AppendLogsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_AppendLogsReply__Output>): grpc.ClientUnaryCall;
  appendLogs(argument: _gpumesh_v1_AppendLogsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_AppendLogsReply__Output>): grpc.ClientUnaryCall;
  appendLogs(argument: _gpumesh_v1_AppendLogsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_AppendLogsReply__Output>): grpc.ClientUnaryCall;
  appendLogs(argument: _gpumesh_v1_AppendLogsRequest, callback: grpc.requestCallback<_gpumesh_v1_AppendLogsReply__Output>): grpc.ClientUnaryCall;
  
  CaptureDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaptureDirectoryReply__Output>): grpc.ClientUnaryCall;
  CaptureDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CaptureDirectoryReply__Output>): grpc.ClientUnaryCall;
  CaptureDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaptureDirectoryReply__Output>): grpc.ClientUnaryCall;
  CaptureDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, callback: grpc.requestCallback<_gpumesh_v1_CaptureDirectoryReply__Output>): grpc.ClientUnaryCall;
  captureDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaptureDirectoryReply__Output>): grpc.ClientUnaryCall;
  captureDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CaptureDirectoryReply__Output>): grpc.ClientUnaryCall;
  captureDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaptureDirectoryReply__Output>): grpc.ClientUnaryCall;
  captureDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, callback: grpc.requestCallback<_gpumesh_v1_CaptureDirectoryReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Signs the certificate of the caller's HTTPS port.
   */
  CertifyPort(argument: _gpumesh_v1_CertifyPortRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CertifyPortReply__Output>): grpc.ClientUnaryCall;
  CertifyPort(argument: _gpumesh_v1_CertifyPortRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CertifyPortReply__Output>): grpc.ClientUnaryCall;
  CertifyPort(argument: _gpumesh_v1_CertifyPortRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CertifyPortReply__Output>): grpc.ClientUnaryCall;
  CertifyPort(argument: _gpumesh_v1_CertifyPortRequest, callback: grpc.requestCallback<_gpumesh_v1_CertifyPortReply__Output>): grpc.ClientUnaryCall;
  /**
   * Signs the certificate of the caller's HTTPS port.
   */
  certifyPort(argument: _gpumesh_v1_CertifyPortRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CertifyPortReply__Output>): grpc.ClientUnaryCall;
  certifyPort(argument: _gpumesh_v1_CertifyPortRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CertifyPortReply__Output>): grpc.ClientUnaryCall;
  certifyPort(argument: _gpumesh_v1_CertifyPortRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CertifyPortReply__Output>): grpc.ClientUnaryCall;
  certifyPort(argument: _gpumesh_v1_CertifyPortRequest, callback: grpc.requestCallback<_gpumesh_v1_CertifyPortReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Removes what ended jobs have left on this node.
   */
  ClearJobs(argument: _gpumesh_v1_HeldJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HeldJobsReply__Output>): grpc.ClientUnaryCall;
  ClearJobs(argument: _gpumesh_v1_HeldJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_HeldJobsReply__Output>): grpc.ClientUnaryCall;
  ClearJobs(argument: _gpumesh_v1_HeldJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HeldJobsReply__Output>): grpc.ClientUnaryCall;
  ClearJobs(argument: _gpumesh_v1_HeldJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_HeldJobsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Removes what ended jobs have left on this node.
   */
  clearJobs(argument: _gpumesh_v1_HeldJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HeldJobsReply__Output>): grpc.ClientUnaryCall;
  clearJobs(argument: _gpumesh_v1_HeldJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_HeldJobsReply__Output>): grpc.ClientUnaryCall;
  clearJobs(argument: _gpumesh_v1_HeldJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HeldJobsReply__Output>): grpc.ClientUnaryCall;
  clearJobs(argument: _gpumesh_v1_HeldJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_HeldJobsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * To the leader, from a node of the job's present attempt. It acts as the job's submitter. Safe to repeat.
   */
  ControlOwnJob(argument: _gpumesh_v1_ControlOwnJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  ControlOwnJob(argument: _gpumesh_v1_ControlOwnJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  ControlOwnJob(argument: _gpumesh_v1_ControlOwnJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  ControlOwnJob(argument: _gpumesh_v1_ControlOwnJobRequest, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  /**
   * To the leader, from a node of the job's present attempt. It acts as the job's submitter. Safe to repeat.
   */
  controlOwnJob(argument: _gpumesh_v1_ControlOwnJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  controlOwnJob(argument: _gpumesh_v1_ControlOwnJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  controlOwnJob(argument: _gpumesh_v1_ControlOwnJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  controlOwnJob(argument: _gpumesh_v1_ControlOwnJobRequest, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  
  /**
   * The called node stores a folder of a job as a tree, and has it replicated. INVALID_ARGUMENT says that no node could.
   */
  CopyJobFolder(argument: _gpumesh_v1_CopyJobFolderRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_CopyJobFolderReply__Output>;
  CopyJobFolder(argument: _gpumesh_v1_CopyJobFolderRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_CopyJobFolderReply__Output>;
  /**
   * The called node stores a folder of a job as a tree, and has it replicated. INVALID_ARGUMENT says that no node could.
   */
  copyJobFolder(argument: _gpumesh_v1_CopyJobFolderRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_CopyJobFolderReply__Output>;
  copyJobFolder(argument: _gpumesh_v1_CopyJobFolderRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_CopyJobFolderReply__Output>;
  
  /**
   * The same for all logs of one node, with AppendLogs.
   */
  CopyLogs(argument: _gpumesh_v1_CopyLogsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CopyLogsReply__Output>): grpc.ClientUnaryCall;
  CopyLogs(argument: _gpumesh_v1_CopyLogsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CopyLogsReply__Output>): grpc.ClientUnaryCall;
  CopyLogs(argument: _gpumesh_v1_CopyLogsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CopyLogsReply__Output>): grpc.ClientUnaryCall;
  CopyLogs(argument: _gpumesh_v1_CopyLogsRequest, callback: grpc.requestCallback<_gpumesh_v1_CopyLogsReply__Output>): grpc.ClientUnaryCall;
  /**
   * The same for all logs of one node, with AppendLogs.
   */
  copyLogs(argument: _gpumesh_v1_CopyLogsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CopyLogsReply__Output>): grpc.ClientUnaryCall;
  copyLogs(argument: _gpumesh_v1_CopyLogsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CopyLogsReply__Output>): grpc.ClientUnaryCall;
  copyLogs(argument: _gpumesh_v1_CopyLogsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CopyLogsReply__Output>): grpc.ClientUnaryCall;
  copyLogs(argument: _gpumesh_v1_CopyLogsRequest, callback: grpc.requestCallback<_gpumesh_v1_CopyLogsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * The leader has such a node send all folders to another one, with FetchResults.
   */
  CopyResults(argument: _gpumesh_v1_CopyResultsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_KeepResultsReply__Output>): grpc.ClientUnaryCall;
  CopyResults(argument: _gpumesh_v1_CopyResultsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_KeepResultsReply__Output>): grpc.ClientUnaryCall;
  CopyResults(argument: _gpumesh_v1_CopyResultsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_KeepResultsReply__Output>): grpc.ClientUnaryCall;
  CopyResults(argument: _gpumesh_v1_CopyResultsRequest, callback: grpc.requestCallback<_gpumesh_v1_KeepResultsReply__Output>): grpc.ClientUnaryCall;
  /**
   * The leader has such a node send all folders to another one, with FetchResults.
   */
  copyResults(argument: _gpumesh_v1_CopyResultsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_KeepResultsReply__Output>): grpc.ClientUnaryCall;
  copyResults(argument: _gpumesh_v1_CopyResultsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_KeepResultsReply__Output>): grpc.ClientUnaryCall;
  copyResults(argument: _gpumesh_v1_CopyResultsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_KeepResultsReply__Output>): grpc.ClientUnaryCall;
  copyResults(argument: _gpumesh_v1_CopyResultsRequest, callback: grpc.requestCallback<_gpumesh_v1_KeepResultsReply__Output>): grpc.ClientUnaryCall;
  
  CountLeftovers(argument: _gpumesh_v1_LeftoversRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  CountLeftovers(argument: _gpumesh_v1_LeftoversRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  CountLeftovers(argument: _gpumesh_v1_LeftoversRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  CountLeftovers(argument: _gpumesh_v1_LeftoversRequest, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  countLeftovers(argument: _gpumesh_v1_LeftoversRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  countLeftovers(argument: _gpumesh_v1_LeftoversRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  countLeftovers(argument: _gpumesh_v1_LeftoversRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  countLeftovers(argument: _gpumesh_v1_LeftoversRequest, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  
  /**
   * A node asks the leader which of its files it may delete.
   */
  DecideDeletion(argument: _gpumesh_v1_DecideDeletionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DecideDeletionReply__Output>): grpc.ClientUnaryCall;
  DecideDeletion(argument: _gpumesh_v1_DecideDeletionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_DecideDeletionReply__Output>): grpc.ClientUnaryCall;
  DecideDeletion(argument: _gpumesh_v1_DecideDeletionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DecideDeletionReply__Output>): grpc.ClientUnaryCall;
  DecideDeletion(argument: _gpumesh_v1_DecideDeletionRequest, callback: grpc.requestCallback<_gpumesh_v1_DecideDeletionReply__Output>): grpc.ClientUnaryCall;
  /**
   * A node asks the leader which of its files it may delete.
   */
  decideDeletion(argument: _gpumesh_v1_DecideDeletionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DecideDeletionReply__Output>): grpc.ClientUnaryCall;
  decideDeletion(argument: _gpumesh_v1_DecideDeletionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_DecideDeletionReply__Output>): grpc.ClientUnaryCall;
  decideDeletion(argument: _gpumesh_v1_DecideDeletionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DecideDeletionReply__Output>): grpc.ClientUnaryCall;
  decideDeletion(argument: _gpumesh_v1_DecideDeletionRequest, callback: grpc.requestCallback<_gpumesh_v1_DecideDeletionReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Has the called daemon connect to other daemons' ports.
   */
  Dial(argument: _gpumesh_v1_DialRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DialReply__Output>): grpc.ClientUnaryCall;
  Dial(argument: _gpumesh_v1_DialRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_DialReply__Output>): grpc.ClientUnaryCall;
  Dial(argument: _gpumesh_v1_DialRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DialReply__Output>): grpc.ClientUnaryCall;
  Dial(argument: _gpumesh_v1_DialRequest, callback: grpc.requestCallback<_gpumesh_v1_DialReply__Output>): grpc.ClientUnaryCall;
  /**
   * Has the called daemon connect to other daemons' ports.
   */
  dial(argument: _gpumesh_v1_DialRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DialReply__Output>): grpc.ClientUnaryCall;
  dial(argument: _gpumesh_v1_DialRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_DialReply__Output>): grpc.ClientUnaryCall;
  dial(argument: _gpumesh_v1_DialRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DialReply__Output>): grpc.ClientUnaryCall;
  dial(argument: _gpumesh_v1_DialRequest, callback: grpc.requestCallback<_gpumesh_v1_DialReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * A second call goes on where the first has ended.
   */
  FetchFromHub(argument: _gpumesh_v1_FetchFromHubRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HubProgress__Output>;
  FetchFromHub(argument: _gpumesh_v1_FetchFromHubRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HubProgress__Output>;
  /**
   * A second call goes on where the first has ended.
   */
  fetchFromHub(argument: _gpumesh_v1_FetchFromHubRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HubProgress__Output>;
  fetchFromHub(argument: _gpumesh_v1_FetchFromHubRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HubProgress__Output>;
  
  /**
   * Says how well the called node could download these files.
   */
  FetchHubStatus(argument: _gpumesh_v1_HubFiles, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HubNodeReply__Output>): grpc.ClientUnaryCall;
  FetchHubStatus(argument: _gpumesh_v1_HubFiles, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_HubNodeReply__Output>): grpc.ClientUnaryCall;
  FetchHubStatus(argument: _gpumesh_v1_HubFiles, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HubNodeReply__Output>): grpc.ClientUnaryCall;
  FetchHubStatus(argument: _gpumesh_v1_HubFiles, callback: grpc.requestCallback<_gpumesh_v1_HubNodeReply__Output>): grpc.ClientUnaryCall;
  /**
   * Says how well the called node could download these files.
   */
  fetchHubStatus(argument: _gpumesh_v1_HubFiles, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HubNodeReply__Output>): grpc.ClientUnaryCall;
  fetchHubStatus(argument: _gpumesh_v1_HubFiles, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_HubNodeReply__Output>): grpc.ClientUnaryCall;
  fetchHubStatus(argument: _gpumesh_v1_HubFiles, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HubNodeReply__Output>): grpc.ClientUnaryCall;
  fetchHubStatus(argument: _gpumesh_v1_HubFiles, callback: grpc.requestCallback<_gpumesh_v1_HubNodeReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * The called node copies them from the caller. DATA_LOSS says that a file cannot be read.
   */
  FetchResults(argument: _gpumesh_v1_FetchResultsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferProgress__Output>;
  FetchResults(argument: _gpumesh_v1_FetchResultsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferProgress__Output>;
  /**
   * The called node copies them from the caller. DATA_LOSS says that a file cannot be read.
   */
  fetchResults(argument: _gpumesh_v1_FetchResultsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferProgress__Output>;
  fetchResults(argument: _gpumesh_v1_FetchResultsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferProgress__Output>;
  
  /**
   * From the leader, before it stops a job at a mark. The ranks stay frozen until SIGTERM, a thaw, or for a minute.
   */
  FreezeAtMark(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_MarkObservation__Output>): grpc.ClientUnaryCall;
  FreezeAtMark(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_MarkObservation__Output>): grpc.ClientUnaryCall;
  FreezeAtMark(argument: _gpumesh_v1_MarkRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_MarkObservation__Output>): grpc.ClientUnaryCall;
  FreezeAtMark(argument: _gpumesh_v1_MarkRequest, callback: grpc.requestCallback<_gpumesh_v1_MarkObservation__Output>): grpc.ClientUnaryCall;
  /**
   * From the leader, before it stops a job at a mark. The ranks stay frozen until SIGTERM, a thaw, or for a minute.
   */
  freezeAtMark(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_MarkObservation__Output>): grpc.ClientUnaryCall;
  freezeAtMark(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_MarkObservation__Output>): grpc.ClientUnaryCall;
  freezeAtMark(argument: _gpumesh_v1_MarkRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_MarkObservation__Output>): grpc.ClientUnaryCall;
  freezeAtMark(argument: _gpumesh_v1_MarkRequest, callback: grpc.requestCallback<_gpumesh_v1_MarkObservation__Output>): grpc.ClientUnaryCall;
  
  /**
   * Asks the leader for the values that this daemon must mask in a job's output before another user gets it.
   */
  GetMaskedValues(argument: _gpumesh_v1_GetMaskedValuesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetMaskedValuesReply__Output>): grpc.ClientUnaryCall;
  GetMaskedValues(argument: _gpumesh_v1_GetMaskedValuesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_GetMaskedValuesReply__Output>): grpc.ClientUnaryCall;
  GetMaskedValues(argument: _gpumesh_v1_GetMaskedValuesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetMaskedValuesReply__Output>): grpc.ClientUnaryCall;
  GetMaskedValues(argument: _gpumesh_v1_GetMaskedValuesRequest, callback: grpc.requestCallback<_gpumesh_v1_GetMaskedValuesReply__Output>): grpc.ClientUnaryCall;
  /**
   * Asks the leader for the values that this daemon must mask in a job's output before another user gets it.
   */
  getMaskedValues(argument: _gpumesh_v1_GetMaskedValuesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetMaskedValuesReply__Output>): grpc.ClientUnaryCall;
  getMaskedValues(argument: _gpumesh_v1_GetMaskedValuesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_GetMaskedValuesReply__Output>): grpc.ClientUnaryCall;
  getMaskedValues(argument: _gpumesh_v1_GetMaskedValuesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetMaskedValuesReply__Output>): grpc.ClientUnaryCall;
  getMaskedValues(argument: _gpumesh_v1_GetMaskedValuesRequest, callback: grpc.requestCallback<_gpumesh_v1_GetMaskedValuesReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * A node whose ranks have ended asks the first one.
   */
  GetSnapshotStatus(argument: _gpumesh_v1_DirectoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SnapshotStatus__Output>): grpc.ClientUnaryCall;
  GetSnapshotStatus(argument: _gpumesh_v1_DirectoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SnapshotStatus__Output>): grpc.ClientUnaryCall;
  GetSnapshotStatus(argument: _gpumesh_v1_DirectoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SnapshotStatus__Output>): grpc.ClientUnaryCall;
  GetSnapshotStatus(argument: _gpumesh_v1_DirectoryRequest, callback: grpc.requestCallback<_gpumesh_v1_SnapshotStatus__Output>): grpc.ClientUnaryCall;
  /**
   * A node whose ranks have ended asks the first one.
   */
  getSnapshotStatus(argument: _gpumesh_v1_DirectoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SnapshotStatus__Output>): grpc.ClientUnaryCall;
  getSnapshotStatus(argument: _gpumesh_v1_DirectoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SnapshotStatus__Output>): grpc.ClientUnaryCall;
  getSnapshotStatus(argument: _gpumesh_v1_DirectoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SnapshotStatus__Output>): grpc.ClientUnaryCall;
  getSnapshotStatus(argument: _gpumesh_v1_DirectoryRequest, callback: grpc.requestCallback<_gpumesh_v1_SnapshotStatus__Output>): grpc.ClientUnaryCall;
  
  /**
   * One grant to read a job's files, from the node that wrote them or from one with a copy.
   */
  GrantFiles(argument: _gpumesh_v1_GrantFilesRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferGrant__Output>;
  GrantFiles(argument: _gpumesh_v1_GrantFilesRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferGrant__Output>;
  /**
   * One grant to read a job's files, from the node that wrote them or from one with a copy.
   */
  grantFiles(argument: _gpumesh_v1_GrantFilesRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferGrant__Output>;
  grantFiles(argument: _gpumesh_v1_GrantFilesRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferGrant__Output>;
  
  GrantTransfer(argument: _gpumesh_v1_GrantTransferRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TransferGrant__Output>): grpc.ClientUnaryCall;
  GrantTransfer(argument: _gpumesh_v1_GrantTransferRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TransferGrant__Output>): grpc.ClientUnaryCall;
  GrantTransfer(argument: _gpumesh_v1_GrantTransferRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TransferGrant__Output>): grpc.ClientUnaryCall;
  GrantTransfer(argument: _gpumesh_v1_GrantTransferRequest, callback: grpc.requestCallback<_gpumesh_v1_TransferGrant__Output>): grpc.ClientUnaryCall;
  grantTransfer(argument: _gpumesh_v1_GrantTransferRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TransferGrant__Output>): grpc.ClientUnaryCall;
  grantTransfer(argument: _gpumesh_v1_GrantTransferRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TransferGrant__Output>): grpc.ClientUnaryCall;
  grantTransfer(argument: _gpumesh_v1_GrantTransferRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TransferGrant__Output>): grpc.ClientUnaryCall;
  grantTransfer(argument: _gpumesh_v1_GrantTransferRequest, callback: grpc.requestCallback<_gpumesh_v1_TransferGrant__Output>): grpc.ClientUnaryCall;
  
  HasContent(argument: _gpumesh_v1_HasContentRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HasContentReply__Output>): grpc.ClientUnaryCall;
  HasContent(argument: _gpumesh_v1_HasContentRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_HasContentReply__Output>): grpc.ClientUnaryCall;
  HasContent(argument: _gpumesh_v1_HasContentRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HasContentReply__Output>): grpc.ClientUnaryCall;
  HasContent(argument: _gpumesh_v1_HasContentRequest, callback: grpc.requestCallback<_gpumesh_v1_HasContentReply__Output>): grpc.ClientUnaryCall;
  hasContent(argument: _gpumesh_v1_HasContentRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HasContentReply__Output>): grpc.ClientUnaryCall;
  hasContent(argument: _gpumesh_v1_HasContentRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_HasContentReply__Output>): grpc.ClientUnaryCall;
  hasContent(argument: _gpumesh_v1_HasContentRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_HasContentReply__Output>): grpc.ClientUnaryCall;
  hasContent(argument: _gpumesh_v1_HasContentRequest, callback: grpc.requestCallback<_gpumesh_v1_HasContentReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * A node pings a witness at most once a second. Each answer extends the lease of its ranks, counted from the ping.
   */
  Hold(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_HoldPing, _gpumesh_v1_HoldAnswer__Output>;
  Hold(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_HoldPing, _gpumesh_v1_HoldAnswer__Output>;
  /**
   * A node pings a witness at most once a second. Each answer extends the lease of its ranks, counted from the ping.
   */
  hold(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_HoldPing, _gpumesh_v1_HoldAnswer__Output>;
  hold(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_HoldPing, _gpumesh_v1_HoldAnswer__Output>;
  
  KeepContent(argument: _gpumesh_v1_KeepContentRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_KeepContentReply__Output>): grpc.ClientUnaryCall;
  KeepContent(argument: _gpumesh_v1_KeepContentRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_KeepContentReply__Output>): grpc.ClientUnaryCall;
  KeepContent(argument: _gpumesh_v1_KeepContentRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_KeepContentReply__Output>): grpc.ClientUnaryCall;
  KeepContent(argument: _gpumesh_v1_KeepContentRequest, callback: grpc.requestCallback<_gpumesh_v1_KeepContentReply__Output>): grpc.ClientUnaryCall;
  keepContent(argument: _gpumesh_v1_KeepContentRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_KeepContentReply__Output>): grpc.ClientUnaryCall;
  keepContent(argument: _gpumesh_v1_KeepContentRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_KeepContentReply__Output>): grpc.ClientUnaryCall;
  keepContent(argument: _gpumesh_v1_KeepContentRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_KeepContentReply__Output>): grpc.ClientUnaryCall;
  keepContent(argument: _gpumesh_v1_KeepContentRequest, callback: grpc.requestCallback<_gpumesh_v1_KeepContentReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Answers once the called node has the whole tree on its disk.
   */
  KeepTree(argument: _gpumesh_v1_TreeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  KeepTree(argument: _gpumesh_v1_TreeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  KeepTree(argument: _gpumesh_v1_TreeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  KeepTree(argument: _gpumesh_v1_TreeRequest, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  /**
   * Answers once the called node has the whole tree on its disk.
   */
  keepTree(argument: _gpumesh_v1_TreeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  keepTree(argument: _gpumesh_v1_TreeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  keepTree(argument: _gpumesh_v1_TreeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  keepTree(argument: _gpumesh_v1_TreeRequest, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * A node asks the leader what it should have, looks at its disk, and reports the differences.
   */
  ListExpected(argument: _gpumesh_v1_ListExpectedRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListExpectedReply__Output>): grpc.ClientUnaryCall;
  ListExpected(argument: _gpumesh_v1_ListExpectedRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListExpectedReply__Output>): grpc.ClientUnaryCall;
  ListExpected(argument: _gpumesh_v1_ListExpectedRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListExpectedReply__Output>): grpc.ClientUnaryCall;
  ListExpected(argument: _gpumesh_v1_ListExpectedRequest, callback: grpc.requestCallback<_gpumesh_v1_ListExpectedReply__Output>): grpc.ClientUnaryCall;
  /**
   * A node asks the leader what it should have, looks at its disk, and reports the differences.
   */
  listExpected(argument: _gpumesh_v1_ListExpectedRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListExpectedReply__Output>): grpc.ClientUnaryCall;
  listExpected(argument: _gpumesh_v1_ListExpectedRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListExpectedReply__Output>): grpc.ClientUnaryCall;
  listExpected(argument: _gpumesh_v1_ListExpectedRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListExpectedReply__Output>): grpc.ClientUnaryCall;
  listExpected(argument: _gpumesh_v1_ListExpectedRequest, callback: grpc.requestCallback<_gpumesh_v1_ListExpectedReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * As in Api, of the called daemon alone.
   */
  ListHeldAudit(argument: _gpumesh_v1_ListAuditRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  ListHeldAudit(argument: _gpumesh_v1_ListAuditRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  ListHeldAudit(argument: _gpumesh_v1_ListAuditRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  ListHeldAudit(argument: _gpumesh_v1_ListAuditRequest, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  /**
   * As in Api, of the called daemon alone.
   */
  listHeldAudit(argument: _gpumesh_v1_ListAuditRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  listHeldAudit(argument: _gpumesh_v1_ListAuditRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  listHeldAudit(argument: _gpumesh_v1_ListAuditRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  listHeldAudit(argument: _gpumesh_v1_ListAuditRequest, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * The files of a checkpoint that this node holds. It keeps the checkpoint while these calls go on.
   */
  ListHeldCheckpoint(argument: _gpumesh_v1_HeldCheckpointRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  ListHeldCheckpoint(argument: _gpumesh_v1_HeldCheckpointRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  /**
   * The files of a checkpoint that this node holds. It keeps the checkpoint while these calls go on.
   */
  listHeldCheckpoint(argument: _gpumesh_v1_HeldCheckpointRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  listHeldCheckpoint(argument: _gpumesh_v1_HeldCheckpointRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  
  /**
   * As in Api, but to the node that has the files, and with the attempt set.
   */
  ListHeldFiles(argument: _gpumesh_v1_ListJobFilesRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  ListHeldFiles(argument: _gpumesh_v1_ListJobFilesRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  /**
   * As in Api, but to the node that has the files, and with the attempt set.
   */
  listHeldFiles(argument: _gpumesh_v1_ListJobFilesRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  listHeldFiles(argument: _gpumesh_v1_ListJobFilesRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  
  /**
   * As ListHeldFiles and ReadHeldFile, for copies of what a job has written on another node.
   */
  ListKeptFiles(argument: _gpumesh_v1_ListKeptFilesRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  ListKeptFiles(argument: _gpumesh_v1_ListKeptFilesRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  /**
   * As ListHeldFiles and ReadHeldFile, for copies of what a job has written on another node.
   */
  listKeptFiles(argument: _gpumesh_v1_ListKeptFilesRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  listKeptFiles(argument: _gpumesh_v1_ListKeptFilesRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  
  /**
   * Asks the leader which nodes hold a job's checkpoints and the copies of its results.
   */
  LocateFiles(argument: _gpumesh_v1_LocateFilesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LocateFilesReply__Output>): grpc.ClientUnaryCall;
  LocateFiles(argument: _gpumesh_v1_LocateFilesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_LocateFilesReply__Output>): grpc.ClientUnaryCall;
  LocateFiles(argument: _gpumesh_v1_LocateFilesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LocateFilesReply__Output>): grpc.ClientUnaryCall;
  LocateFiles(argument: _gpumesh_v1_LocateFilesRequest, callback: grpc.requestCallback<_gpumesh_v1_LocateFilesReply__Output>): grpc.ClientUnaryCall;
  /**
   * Asks the leader which nodes hold a job's checkpoints and the copies of its results.
   */
  locateFiles(argument: _gpumesh_v1_LocateFilesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LocateFilesReply__Output>): grpc.ClientUnaryCall;
  locateFiles(argument: _gpumesh_v1_LocateFilesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_LocateFilesReply__Output>): grpc.ClientUnaryCall;
  locateFiles(argument: _gpumesh_v1_LocateFilesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LocateFilesReply__Output>): grpc.ClientUnaryCall;
  locateFiles(argument: _gpumesh_v1_LocateFilesRequest, callback: grpc.requestCallback<_gpumesh_v1_LocateFilesReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Asks the leader which nodes hold an upload of a job.
   */
  LocateUpload(argument: _gpumesh_v1_ReadJobUploadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Content__Output>): grpc.ClientUnaryCall;
  LocateUpload(argument: _gpumesh_v1_ReadJobUploadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Content__Output>): grpc.ClientUnaryCall;
  LocateUpload(argument: _gpumesh_v1_ReadJobUploadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Content__Output>): grpc.ClientUnaryCall;
  LocateUpload(argument: _gpumesh_v1_ReadJobUploadRequest, callback: grpc.requestCallback<_gpumesh_v1_Content__Output>): grpc.ClientUnaryCall;
  /**
   * Asks the leader which nodes hold an upload of a job.
   */
  locateUpload(argument: _gpumesh_v1_ReadJobUploadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Content__Output>): grpc.ClientUnaryCall;
  locateUpload(argument: _gpumesh_v1_ReadJobUploadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Content__Output>): grpc.ClientUnaryCall;
  locateUpload(argument: _gpumesh_v1_ReadJobUploadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Content__Output>): grpc.ClientUnaryCall;
  locateUpload(argument: _gpumesh_v1_ReadJobUploadRequest, callback: grpc.requestCallback<_gpumesh_v1_Content__Output>): grpc.ClientUnaryCall;
  
  /**
   * Whether the user may enter a folder of this node.
   */
  LookForFolder(argument: _gpumesh_v1_LookForFolderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LookForFolderReply__Output>): grpc.ClientUnaryCall;
  LookForFolder(argument: _gpumesh_v1_LookForFolderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_LookForFolderReply__Output>): grpc.ClientUnaryCall;
  LookForFolder(argument: _gpumesh_v1_LookForFolderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LookForFolderReply__Output>): grpc.ClientUnaryCall;
  LookForFolder(argument: _gpumesh_v1_LookForFolderRequest, callback: grpc.requestCallback<_gpumesh_v1_LookForFolderReply__Output>): grpc.ClientUnaryCall;
  /**
   * Whether the user may enter a folder of this node.
   */
  lookForFolder(argument: _gpumesh_v1_LookForFolderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LookForFolderReply__Output>): grpc.ClientUnaryCall;
  lookForFolder(argument: _gpumesh_v1_LookForFolderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_LookForFolderReply__Output>): grpc.ClientUnaryCall;
  lookForFolder(argument: _gpumesh_v1_LookForFolderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_LookForFolderReply__Output>): grpc.ClientUnaryCall;
  lookForFolder(argument: _gpumesh_v1_LookForFolderRequest, callback: grpc.requestCallback<_gpumesh_v1_LookForFolderReply__Output>): grpc.ClientUnaryCall;
  
  MeasureDisk(argument: _gpumesh_v1_MeasureDiskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DiskContents__Output>): grpc.ClientUnaryCall;
  MeasureDisk(argument: _gpumesh_v1_MeasureDiskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_DiskContents__Output>): grpc.ClientUnaryCall;
  MeasureDisk(argument: _gpumesh_v1_MeasureDiskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DiskContents__Output>): grpc.ClientUnaryCall;
  MeasureDisk(argument: _gpumesh_v1_MeasureDiskRequest, callback: grpc.requestCallback<_gpumesh_v1_DiskContents__Output>): grpc.ClientUnaryCall;
  measureDisk(argument: _gpumesh_v1_MeasureDiskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DiskContents__Output>): grpc.ClientUnaryCall;
  measureDisk(argument: _gpumesh_v1_MeasureDiskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_DiskContents__Output>): grpc.ClientUnaryCall;
  measureDisk(argument: _gpumesh_v1_MeasureDiskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DiskContents__Output>): grpc.ClientUnaryCall;
  measureDisk(argument: _gpumesh_v1_MeasureDiskRequest, callback: grpc.requestCallback<_gpumesh_v1_DiskContents__Output>): grpc.ClientUnaryCall;
  
  ObserveDirectory(argument: _gpumesh_v1_DirectoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DirectoryObservation__Output>): grpc.ClientUnaryCall;
  ObserveDirectory(argument: _gpumesh_v1_DirectoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_DirectoryObservation__Output>): grpc.ClientUnaryCall;
  ObserveDirectory(argument: _gpumesh_v1_DirectoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DirectoryObservation__Output>): grpc.ClientUnaryCall;
  ObserveDirectory(argument: _gpumesh_v1_DirectoryRequest, callback: grpc.requestCallback<_gpumesh_v1_DirectoryObservation__Output>): grpc.ClientUnaryCall;
  observeDirectory(argument: _gpumesh_v1_DirectoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DirectoryObservation__Output>): grpc.ClientUnaryCall;
  observeDirectory(argument: _gpumesh_v1_DirectoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_DirectoryObservation__Output>): grpc.ClientUnaryCall;
  observeDirectory(argument: _gpumesh_v1_DirectoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DirectoryObservation__Output>): grpc.ClientUnaryCall;
  observeDirectory(argument: _gpumesh_v1_DirectoryRequest, callback: grpc.requestCallback<_gpumesh_v1_DirectoryObservation__Output>): grpc.ClientUnaryCall;
  
  /**
   * The first node of a gang makes these three calls to the others.
   */
  PinDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PinDirectoryReply__Output>): grpc.ClientUnaryCall;
  PinDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_PinDirectoryReply__Output>): grpc.ClientUnaryCall;
  PinDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PinDirectoryReply__Output>): grpc.ClientUnaryCall;
  PinDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, callback: grpc.requestCallback<_gpumesh_v1_PinDirectoryReply__Output>): grpc.ClientUnaryCall;
  /**
   * The first node of a gang makes these three calls to the others.
   */
  pinDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PinDirectoryReply__Output>): grpc.ClientUnaryCall;
  pinDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_PinDirectoryReply__Output>): grpc.ClientUnaryCall;
  pinDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PinDirectoryReply__Output>): grpc.ClientUnaryCall;
  pinDirectory(argument: _gpumesh_v1_CaptureDirectoryRequest, callback: grpc.requestCallback<_gpumesh_v1_PinDirectoryReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Asks the leader where a copy should go.
   */
  PlaceArtifact(argument: _gpumesh_v1_PlaceArtifactRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlaceArtifactReply__Output>): grpc.ClientUnaryCall;
  PlaceArtifact(argument: _gpumesh_v1_PlaceArtifactRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_PlaceArtifactReply__Output>): grpc.ClientUnaryCall;
  PlaceArtifact(argument: _gpumesh_v1_PlaceArtifactRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlaceArtifactReply__Output>): grpc.ClientUnaryCall;
  PlaceArtifact(argument: _gpumesh_v1_PlaceArtifactRequest, callback: grpc.requestCallback<_gpumesh_v1_PlaceArtifactReply__Output>): grpc.ClientUnaryCall;
  /**
   * Asks the leader where a copy should go.
   */
  placeArtifact(argument: _gpumesh_v1_PlaceArtifactRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlaceArtifactReply__Output>): grpc.ClientUnaryCall;
  placeArtifact(argument: _gpumesh_v1_PlaceArtifactRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_PlaceArtifactReply__Output>): grpc.ClientUnaryCall;
  placeArtifact(argument: _gpumesh_v1_PlaceArtifactRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlaceArtifactReply__Output>): grpc.ClientUnaryCall;
  placeArtifact(argument: _gpumesh_v1_PlaceArtifactRequest, callback: grpc.requestCallback<_gpumesh_v1_PlaceArtifactReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Ends once the called node has it. UNAVAILABLE means that it has yielded to other transfers.
   */
  Prefetch(argument: _gpumesh_v1_PrefetchRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_PrefetchProgress__Output>;
  Prefetch(argument: _gpumesh_v1_PrefetchRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_PrefetchProgress__Output>;
  /**
   * Ends once the called node has it. UNAVAILABLE means that it has yielded to other transfers.
   */
  prefetch(argument: _gpumesh_v1_PrefetchRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_PrefetchProgress__Output>;
  prefetch(argument: _gpumesh_v1_PrefetchRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_PrefetchProgress__Output>;
  
  /**
   * Finds out which nodes of a gang can reach each other. During the call, this node listens for the others, and calls
   * the addresses in the requests.
   */
  Probe(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_ProbeRequest, _gpumesh_v1_ProbeReply__Output>;
  Probe(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_ProbeRequest, _gpumesh_v1_ProbeReply__Output>;
  /**
   * Finds out which nodes of a gang can reach each other. During the call, this node listens for the others, and calls
   * the addresses in the requests.
   */
  probe(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_ProbeRequest, _gpumesh_v1_ProbeReply__Output>;
  probe(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_ProbeRequest, _gpumesh_v1_ProbeReply__Output>;
  
  /**
   * Deletes this node's parts of saves that another node of the gang has deleted.
   */
  PruneDirectory(argument: _gpumesh_v1_PruneDirectoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  PruneDirectory(argument: _gpumesh_v1_PruneDirectoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  PruneDirectory(argument: _gpumesh_v1_PruneDirectoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  PruneDirectory(argument: _gpumesh_v1_PruneDirectoryRequest, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  /**
   * Deletes this node's parts of saves that another node of the gang has deleted.
   */
  pruneDirectory(argument: _gpumesh_v1_PruneDirectoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  pruneDirectory(argument: _gpumesh_v1_PruneDirectoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  pruneDirectory(argument: _gpumesh_v1_PruneDirectoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  pruneDirectory(argument: _gpumesh_v1_PruneDirectoryRequest, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * The chunks of a folder that travels with jobs.
   */
  ReadContent(argument: _gpumesh_v1_ReadContentRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_ContentPiece__Output>;
  ReadContent(argument: _gpumesh_v1_ReadContentRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_ContentPiece__Output>;
  /**
   * The chunks of a folder that travels with jobs.
   */
  readContent(argument: _gpumesh_v1_ReadContentRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_ContentPiece__Output>;
  readContent(argument: _gpumesh_v1_ReadContentRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_ContentPiece__Output>;
  
  ReadHeldCheckpoint(argument: _gpumesh_v1_HeldCheckpointRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  ReadHeldCheckpoint(argument: _gpumesh_v1_HeldCheckpointRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  readHeldCheckpoint(argument: _gpumesh_v1_HeldCheckpointRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  readHeldCheckpoint(argument: _gpumesh_v1_HeldCheckpointRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  
  ReadHeldFile(argument: _gpumesh_v1_ReadJobFileRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  ReadHeldFile(argument: _gpumesh_v1_ReadJobFileRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  readHeldFile(argument: _gpumesh_v1_ReadJobFileRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  readHeldFile(argument: _gpumesh_v1_ReadJobFileRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  
  /**
   * Reads a log from the daemon that has it on its disk.
   */
  ReadHeldLog(argument: _gpumesh_v1_ReadHeldLogRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HeldLogChunk__Output>;
  ReadHeldLog(argument: _gpumesh_v1_ReadHeldLogRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HeldLogChunk__Output>;
  /**
   * Reads a log from the daemon that has it on its disk.
   */
  readHeldLog(argument: _gpumesh_v1_ReadHeldLogRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HeldLogChunk__Output>;
  readHeldLog(argument: _gpumesh_v1_ReadHeldLogRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_HeldLogChunk__Output>;
  
  /**
   * An upload that this node holds, as a tar file.
   */
  ReadHeldUpload(argument: _gpumesh_v1_HeldUploadRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  ReadHeldUpload(argument: _gpumesh_v1_HeldUploadRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  /**
   * An upload that this node holds, as a tar file.
   */
  readHeldUpload(argument: _gpumesh_v1_HeldUploadRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  readHeldUpload(argument: _gpumesh_v1_HeldUploadRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  
  ReadKeptFile(argument: _gpumesh_v1_ReadJobFileRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  ReadKeptFile(argument: _gpumesh_v1_ReadJobFileRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  readKeptFile(argument: _gpumesh_v1_ReadJobFileRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  readKeptFile(argument: _gpumesh_v1_ReadJobFileRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  
  ReadStorageClock(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_StorageClock__Output>): grpc.ClientUnaryCall;
  ReadStorageClock(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_StorageClock__Output>): grpc.ClientUnaryCall;
  ReadStorageClock(argument: _gpumesh_v1_MarkRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_StorageClock__Output>): grpc.ClientUnaryCall;
  ReadStorageClock(argument: _gpumesh_v1_MarkRequest, callback: grpc.requestCallback<_gpumesh_v1_StorageClock__Output>): grpc.ClientUnaryCall;
  readStorageClock(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_StorageClock__Output>): grpc.ClientUnaryCall;
  readStorageClock(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_StorageClock__Output>): grpc.ClientUnaryCall;
  readStorageClock(argument: _gpumesh_v1_MarkRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_StorageClock__Output>): grpc.ClientUnaryCall;
  readStorageClock(argument: _gpumesh_v1_MarkRequest, callback: grpc.requestCallback<_gpumesh_v1_StorageClock__Output>): grpc.ClientUnaryCall;
  
  /**
   * Carries bytes to and from the port of another member, for a daemon that cannot reach it directly. The bytes are TLS
   * between these two.
   */
  Relay(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_RelayBytes, _gpumesh_v1_RelayBytes__Output>;
  Relay(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_RelayBytes, _gpumesh_v1_RelayBytes__Output>;
  /**
   * Carries bytes to and from the port of another member, for a daemon that cannot reach it directly. The bytes are TLS
   * between these two.
   */
  relay(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_RelayBytes, _gpumesh_v1_RelayBytes__Output>;
  relay(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_RelayBytes, _gpumesh_v1_RelayBytes__Output>;
  
  /**
   * The called node deletes the tree, unless the leader says that it is needed there.
   */
  ReleaseTree(argument: _gpumesh_v1_TreeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  ReleaseTree(argument: _gpumesh_v1_TreeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  ReleaseTree(argument: _gpumesh_v1_TreeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  ReleaseTree(argument: _gpumesh_v1_TreeRequest, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  /**
   * The called node deletes the tree, unless the leader says that it is needed there.
   */
  releaseTree(argument: _gpumesh_v1_TreeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  releaseTree(argument: _gpumesh_v1_TreeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  releaseTree(argument: _gpumesh_v1_TreeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  releaseTree(argument: _gpumesh_v1_TreeRequest, callback: grpc.requestCallback<_gpumesh_v1_TreeReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * To the leader.
   */
  ReportCheckpoint(argument: _gpumesh_v1_ReportCheckpointRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ReportCheckpointReply__Output>): grpc.ClientUnaryCall;
  ReportCheckpoint(argument: _gpumesh_v1_ReportCheckpointRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ReportCheckpointReply__Output>): grpc.ClientUnaryCall;
  ReportCheckpoint(argument: _gpumesh_v1_ReportCheckpointRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ReportCheckpointReply__Output>): grpc.ClientUnaryCall;
  ReportCheckpoint(argument: _gpumesh_v1_ReportCheckpointRequest, callback: grpc.requestCallback<_gpumesh_v1_ReportCheckpointReply__Output>): grpc.ClientUnaryCall;
  /**
   * To the leader.
   */
  reportCheckpoint(argument: _gpumesh_v1_ReportCheckpointRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ReportCheckpointReply__Output>): grpc.ClientUnaryCall;
  reportCheckpoint(argument: _gpumesh_v1_ReportCheckpointRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ReportCheckpointReply__Output>): grpc.ClientUnaryCall;
  reportCheckpoint(argument: _gpumesh_v1_ReportCheckpointRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ReportCheckpointReply__Output>): grpc.ClientUnaryCall;
  reportCheckpoint(argument: _gpumesh_v1_ReportCheckpointRequest, callback: grpc.requestCallback<_gpumesh_v1_ReportCheckpointReply__Output>): grpc.ClientUnaryCall;
  
  ReportHoldings(argument: _gpumesh_v1_ReportHoldingsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ReportHoldingsReply__Output>): grpc.ClientUnaryCall;
  ReportHoldings(argument: _gpumesh_v1_ReportHoldingsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ReportHoldingsReply__Output>): grpc.ClientUnaryCall;
  ReportHoldings(argument: _gpumesh_v1_ReportHoldingsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ReportHoldingsReply__Output>): grpc.ClientUnaryCall;
  ReportHoldings(argument: _gpumesh_v1_ReportHoldingsRequest, callback: grpc.requestCallback<_gpumesh_v1_ReportHoldingsReply__Output>): grpc.ClientUnaryCall;
  reportHoldings(argument: _gpumesh_v1_ReportHoldingsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ReportHoldingsReply__Output>): grpc.ClientUnaryCall;
  reportHoldings(argument: _gpumesh_v1_ReportHoldingsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ReportHoldingsReply__Output>): grpc.ClientUnaryCall;
  reportHoldings(argument: _gpumesh_v1_ReportHoldingsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ReportHoldingsReply__Output>): grpc.ClientUnaryCall;
  reportHoldings(argument: _gpumesh_v1_ReportHoldingsRequest, callback: grpc.requestCallback<_gpumesh_v1_ReportHoldingsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * ResetGpus of the API, on the node that it names.
   */
  ResetOwnGpus(argument: _gpumesh_v1_ResetGpusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  ResetOwnGpus(argument: _gpumesh_v1_ResetGpusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  ResetOwnGpus(argument: _gpumesh_v1_ResetGpusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  ResetOwnGpus(argument: _gpumesh_v1_ResetGpusRequest, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  /**
   * ResetGpus of the API, on the node that it names.
   */
  resetOwnGpus(argument: _gpumesh_v1_ResetGpusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  resetOwnGpus(argument: _gpumesh_v1_ResetGpusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  resetOwnGpus(argument: _gpumesh_v1_ResetGpusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  resetOwnGpus(argument: _gpumesh_v1_ResetGpusRequest, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * A daemon's permanent stream to the leader. It registers, renews its lease, gets orders and sends reports.
   */
  Session(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_FromAgent, _gpumesh_v1_FromLeader__Output>;
  Session(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_FromAgent, _gpumesh_v1_FromLeader__Output>;
  /**
   * A daemon's permanent stream to the leader. It registers, renews its lease, gets orders and sends reports.
   */
  session(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_FromAgent, _gpumesh_v1_FromLeader__Output>;
  session(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_FromAgent, _gpumesh_v1_FromLeader__Output>;
  
  /**
   * A folder of the called node, for a job on the caller's.
   */
  ShareFolder(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_FolderBytes, _gpumesh_v1_FolderBytes__Output>;
  ShareFolder(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_FolderBytes, _gpumesh_v1_FolderBytes__Output>;
  /**
   * A folder of the called node, for a job on the caller's.
   */
  shareFolder(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_FolderBytes, _gpumesh_v1_FolderBytes__Output>;
  shareFolder(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_FolderBytes, _gpumesh_v1_FolderBytes__Output>;
  
  /**
   * Runs a command on another node of the same attempt, for gpumesh-rsh.
   */
  Shell(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_ShellInput, _gpumesh_v1_ShellOutput__Output>;
  Shell(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_ShellInput, _gpumesh_v1_ShellOutput__Output>;
  /**
   * Runs a command on another node of the same attempt, for gpumesh-rsh.
   */
  shell(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_ShellInput, _gpumesh_v1_ShellOutput__Output>;
  shell(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_ShellInput, _gpumesh_v1_ShellOutput__Output>;
  
  /**
   * A leader asks a witness how long ago it last answered a ping of each of these nodes.
   */
  Testify(argument: _gpumesh_v1_TestifyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Testimony__Output>): grpc.ClientUnaryCall;
  Testify(argument: _gpumesh_v1_TestifyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Testimony__Output>): grpc.ClientUnaryCall;
  Testify(argument: _gpumesh_v1_TestifyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Testimony__Output>): grpc.ClientUnaryCall;
  Testify(argument: _gpumesh_v1_TestifyRequest, callback: grpc.requestCallback<_gpumesh_v1_Testimony__Output>): grpc.ClientUnaryCall;
  /**
   * A leader asks a witness how long ago it last answered a ping of each of these nodes.
   */
  testify(argument: _gpumesh_v1_TestifyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Testimony__Output>): grpc.ClientUnaryCall;
  testify(argument: _gpumesh_v1_TestifyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Testimony__Output>): grpc.ClientUnaryCall;
  testify(argument: _gpumesh_v1_TestifyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Testimony__Output>): grpc.ClientUnaryCall;
  testify(argument: _gpumesh_v1_TestifyRequest, callback: grpc.requestCallback<_gpumesh_v1_Testimony__Output>): grpc.ClientUnaryCall;
  
  ThawAtMark(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ThawAtMarkReply__Output>): grpc.ClientUnaryCall;
  ThawAtMark(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ThawAtMarkReply__Output>): grpc.ClientUnaryCall;
  ThawAtMark(argument: _gpumesh_v1_MarkRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ThawAtMarkReply__Output>): grpc.ClientUnaryCall;
  ThawAtMark(argument: _gpumesh_v1_MarkRequest, callback: grpc.requestCallback<_gpumesh_v1_ThawAtMarkReply__Output>): grpc.ClientUnaryCall;
  thawAtMark(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ThawAtMarkReply__Output>): grpc.ClientUnaryCall;
  thawAtMark(argument: _gpumesh_v1_MarkRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ThawAtMarkReply__Output>): grpc.ClientUnaryCall;
  thawAtMark(argument: _gpumesh_v1_MarkRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ThawAtMarkReply__Output>): grpc.ClientUnaryCall;
  thawAtMark(argument: _gpumesh_v1_MarkRequest, callback: grpc.requestCallback<_gpumesh_v1_ThawAtMarkReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * As in Api, but to the daemon of the rank's node, and with the attempt set. The caller names the user.
   */
  Tunnel(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelOutput__Output>;
  Tunnel(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelOutput__Output>;
  /**
   * As in Api, but to the daemon of the rank's node, and with the attempt set. The caller names the user.
   */
  tunnel(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelOutput__Output>;
  tunnel(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelOutput__Output>;
  
  /**
   * Copies files of a job to a bucket, or finds a checkpoint there. It takes as long as that does.
   */
  WorkOnBucket(argument: _gpumesh_v1_BucketRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_BucketReply__Output>): grpc.ClientUnaryCall;
  WorkOnBucket(argument: _gpumesh_v1_BucketRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_BucketReply__Output>): grpc.ClientUnaryCall;
  WorkOnBucket(argument: _gpumesh_v1_BucketRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_BucketReply__Output>): grpc.ClientUnaryCall;
  WorkOnBucket(argument: _gpumesh_v1_BucketRequest, callback: grpc.requestCallback<_gpumesh_v1_BucketReply__Output>): grpc.ClientUnaryCall;
  /**
   * Copies files of a job to a bucket, or finds a checkpoint there. It takes as long as that does.
   */
  workOnBucket(argument: _gpumesh_v1_BucketRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_BucketReply__Output>): grpc.ClientUnaryCall;
  workOnBucket(argument: _gpumesh_v1_BucketRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_BucketReply__Output>): grpc.ClientUnaryCall;
  workOnBucket(argument: _gpumesh_v1_BucketRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_BucketReply__Output>): grpc.ClientUnaryCall;
  workOnBucket(argument: _gpumesh_v1_BucketRequest, callback: grpc.requestCallback<_gpumesh_v1_BucketReply__Output>): grpc.ClientUnaryCall;
  
}

export interface PeerHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Forwards a join request to the leader.
   */
  Admit: grpc.handleUnaryCall<_gpumesh_v1_JoinRequest__Output, _gpumesh_v1_JoinReply>;
  
  /**
   * Forwards a request of the HTTPS port to the leader, which knows the tokens.
   */
  AnswerHttp: grpc.handleServerStreamingCall<_gpumesh_v1_HttpRequest__Output, _gpumesh_v1_HttpPiece>;
  
  AppendLogs: grpc.handleUnaryCall<_gpumesh_v1_AppendLogsRequest__Output, _gpumesh_v1_AppendLogsReply>;
  
  CaptureDirectory: grpc.handleUnaryCall<_gpumesh_v1_CaptureDirectoryRequest__Output, _gpumesh_v1_CaptureDirectoryReply>;
  
  /**
   * Signs the certificate of the caller's HTTPS port.
   */
  CertifyPort: grpc.handleUnaryCall<_gpumesh_v1_CertifyPortRequest__Output, _gpumesh_v1_CertifyPortReply>;
  
  /**
   * Removes what ended jobs have left on this node.
   */
  ClearJobs: grpc.handleUnaryCall<_gpumesh_v1_HeldJobsRequest__Output, _gpumesh_v1_HeldJobsReply>;
  
  /**
   * To the leader, from a node of the job's present attempt. It acts as the job's submitter. Safe to repeat.
   */
  ControlOwnJob: grpc.handleUnaryCall<_gpumesh_v1_ControlOwnJobRequest__Output, _gpumesh_v1_Job>;
  
  /**
   * The called node stores a folder of a job as a tree, and has it replicated. INVALID_ARGUMENT says that no node could.
   */
  CopyJobFolder: grpc.handleServerStreamingCall<_gpumesh_v1_CopyJobFolderRequest__Output, _gpumesh_v1_CopyJobFolderReply>;
  
  /**
   * The same for all logs of one node, with AppendLogs.
   */
  CopyLogs: grpc.handleUnaryCall<_gpumesh_v1_CopyLogsRequest__Output, _gpumesh_v1_CopyLogsReply>;
  
  /**
   * The leader has such a node send all folders to another one, with FetchResults.
   */
  CopyResults: grpc.handleUnaryCall<_gpumesh_v1_CopyResultsRequest__Output, _gpumesh_v1_KeepResultsReply>;
  
  CountLeftovers: grpc.handleUnaryCall<_gpumesh_v1_LeftoversRequest__Output, _gpumesh_v1_Leftovers>;
  
  /**
   * A node asks the leader which of its files it may delete.
   */
  DecideDeletion: grpc.handleUnaryCall<_gpumesh_v1_DecideDeletionRequest__Output, _gpumesh_v1_DecideDeletionReply>;
  
  /**
   * Has the called daemon connect to other daemons' ports.
   */
  Dial: grpc.handleUnaryCall<_gpumesh_v1_DialRequest__Output, _gpumesh_v1_DialReply>;
  
  /**
   * A second call goes on where the first has ended.
   */
  FetchFromHub: grpc.handleServerStreamingCall<_gpumesh_v1_FetchFromHubRequest__Output, _gpumesh_v1_HubProgress>;
  
  /**
   * Says how well the called node could download these files.
   */
  FetchHubStatus: grpc.handleUnaryCall<_gpumesh_v1_HubFiles__Output, _gpumesh_v1_HubNodeReply>;
  
  /**
   * The called node copies them from the caller. DATA_LOSS says that a file cannot be read.
   */
  FetchResults: grpc.handleServerStreamingCall<_gpumesh_v1_FetchResultsRequest__Output, _gpumesh_v1_TransferProgress>;
  
  /**
   * From the leader, before it stops a job at a mark. The ranks stay frozen until SIGTERM, a thaw, or for a minute.
   */
  FreezeAtMark: grpc.handleUnaryCall<_gpumesh_v1_MarkRequest__Output, _gpumesh_v1_MarkObservation>;
  
  /**
   * Asks the leader for the values that this daemon must mask in a job's output before another user gets it.
   */
  GetMaskedValues: grpc.handleUnaryCall<_gpumesh_v1_GetMaskedValuesRequest__Output, _gpumesh_v1_GetMaskedValuesReply>;
  
  /**
   * A node whose ranks have ended asks the first one.
   */
  GetSnapshotStatus: grpc.handleUnaryCall<_gpumesh_v1_DirectoryRequest__Output, _gpumesh_v1_SnapshotStatus>;
  
  /**
   * One grant to read a job's files, from the node that wrote them or from one with a copy.
   */
  GrantFiles: grpc.handleServerStreamingCall<_gpumesh_v1_GrantFilesRequest__Output, _gpumesh_v1_TransferGrant>;
  
  GrantTransfer: grpc.handleUnaryCall<_gpumesh_v1_GrantTransferRequest__Output, _gpumesh_v1_TransferGrant>;
  
  HasContent: grpc.handleUnaryCall<_gpumesh_v1_HasContentRequest__Output, _gpumesh_v1_HasContentReply>;
  
  /**
   * A node pings a witness at most once a second. Each answer extends the lease of its ranks, counted from the ping.
   */
  Hold: grpc.handleBidiStreamingCall<_gpumesh_v1_HoldPing__Output, _gpumesh_v1_HoldAnswer>;
  
  KeepContent: grpc.handleUnaryCall<_gpumesh_v1_KeepContentRequest__Output, _gpumesh_v1_KeepContentReply>;
  
  /**
   * Answers once the called node has the whole tree on its disk.
   */
  KeepTree: grpc.handleUnaryCall<_gpumesh_v1_TreeRequest__Output, _gpumesh_v1_TreeReply>;
  
  /**
   * A node asks the leader what it should have, looks at its disk, and reports the differences.
   */
  ListExpected: grpc.handleUnaryCall<_gpumesh_v1_ListExpectedRequest__Output, _gpumesh_v1_ListExpectedReply>;
  
  /**
   * As in Api, of the called daemon alone.
   */
  ListHeldAudit: grpc.handleUnaryCall<_gpumesh_v1_ListAuditRequest__Output, _gpumesh_v1_ListAuditReply>;
  
  /**
   * The files of a checkpoint that this node holds. It keeps the checkpoint while these calls go on.
   */
  ListHeldCheckpoint: grpc.handleServerStreamingCall<_gpumesh_v1_HeldCheckpointRequest__Output, _gpumesh_v1_JobFiles>;
  
  /**
   * As in Api, but to the node that has the files, and with the attempt set.
   */
  ListHeldFiles: grpc.handleServerStreamingCall<_gpumesh_v1_ListJobFilesRequest__Output, _gpumesh_v1_JobFiles>;
  
  /**
   * As ListHeldFiles and ReadHeldFile, for copies of what a job has written on another node.
   */
  ListKeptFiles: grpc.handleServerStreamingCall<_gpumesh_v1_ListKeptFilesRequest__Output, _gpumesh_v1_JobFiles>;
  
  /**
   * Asks the leader which nodes hold a job's checkpoints and the copies of its results.
   */
  LocateFiles: grpc.handleUnaryCall<_gpumesh_v1_LocateFilesRequest__Output, _gpumesh_v1_LocateFilesReply>;
  
  /**
   * Asks the leader which nodes hold an upload of a job.
   */
  LocateUpload: grpc.handleUnaryCall<_gpumesh_v1_ReadJobUploadRequest__Output, _gpumesh_v1_Content>;
  
  /**
   * Whether the user may enter a folder of this node.
   */
  LookForFolder: grpc.handleUnaryCall<_gpumesh_v1_LookForFolderRequest__Output, _gpumesh_v1_LookForFolderReply>;
  
  MeasureDisk: grpc.handleUnaryCall<_gpumesh_v1_MeasureDiskRequest__Output, _gpumesh_v1_DiskContents>;
  
  ObserveDirectory: grpc.handleUnaryCall<_gpumesh_v1_DirectoryRequest__Output, _gpumesh_v1_DirectoryObservation>;
  
  /**
   * The first node of a gang makes these three calls to the others.
   */
  PinDirectory: grpc.handleUnaryCall<_gpumesh_v1_CaptureDirectoryRequest__Output, _gpumesh_v1_PinDirectoryReply>;
  
  /**
   * Asks the leader where a copy should go.
   */
  PlaceArtifact: grpc.handleUnaryCall<_gpumesh_v1_PlaceArtifactRequest__Output, _gpumesh_v1_PlaceArtifactReply>;
  
  /**
   * Ends once the called node has it. UNAVAILABLE means that it has yielded to other transfers.
   */
  Prefetch: grpc.handleServerStreamingCall<_gpumesh_v1_PrefetchRequest__Output, _gpumesh_v1_PrefetchProgress>;
  
  /**
   * Finds out which nodes of a gang can reach each other. During the call, this node listens for the others, and calls
   * the addresses in the requests.
   */
  Probe: grpc.handleBidiStreamingCall<_gpumesh_v1_ProbeRequest__Output, _gpumesh_v1_ProbeReply>;
  
  /**
   * Deletes this node's parts of saves that another node of the gang has deleted.
   */
  PruneDirectory: grpc.handleUnaryCall<_gpumesh_v1_PruneDirectoryRequest__Output, _gpumesh_v1_TreeReply>;
  
  /**
   * The chunks of a folder that travels with jobs.
   */
  ReadContent: grpc.handleServerStreamingCall<_gpumesh_v1_ReadContentRequest__Output, _gpumesh_v1_ContentPiece>;
  
  ReadHeldCheckpoint: grpc.handleServerStreamingCall<_gpumesh_v1_HeldCheckpointRequest__Output, _gpumesh_v1_FilePiece>;
  
  ReadHeldFile: grpc.handleServerStreamingCall<_gpumesh_v1_ReadJobFileRequest__Output, _gpumesh_v1_FilePiece>;
  
  /**
   * Reads a log from the daemon that has it on its disk.
   */
  ReadHeldLog: grpc.handleServerStreamingCall<_gpumesh_v1_ReadHeldLogRequest__Output, _gpumesh_v1_HeldLogChunk>;
  
  /**
   * An upload that this node holds, as a tar file.
   */
  ReadHeldUpload: grpc.handleServerStreamingCall<_gpumesh_v1_HeldUploadRequest__Output, _gpumesh_v1_FilePiece>;
  
  ReadKeptFile: grpc.handleServerStreamingCall<_gpumesh_v1_ReadJobFileRequest__Output, _gpumesh_v1_FilePiece>;
  
  ReadStorageClock: grpc.handleUnaryCall<_gpumesh_v1_MarkRequest__Output, _gpumesh_v1_StorageClock>;
  
  /**
   * Carries bytes to and from the port of another member, for a daemon that cannot reach it directly. The bytes are TLS
   * between these two.
   */
  Relay: grpc.handleBidiStreamingCall<_gpumesh_v1_RelayBytes__Output, _gpumesh_v1_RelayBytes>;
  
  /**
   * The called node deletes the tree, unless the leader says that it is needed there.
   */
  ReleaseTree: grpc.handleUnaryCall<_gpumesh_v1_TreeRequest__Output, _gpumesh_v1_TreeReply>;
  
  /**
   * To the leader.
   */
  ReportCheckpoint: grpc.handleUnaryCall<_gpumesh_v1_ReportCheckpointRequest__Output, _gpumesh_v1_ReportCheckpointReply>;
  
  ReportHoldings: grpc.handleUnaryCall<_gpumesh_v1_ReportHoldingsRequest__Output, _gpumesh_v1_ReportHoldingsReply>;
  
  /**
   * ResetGpus of the API, on the node that it names.
   */
  ResetOwnGpus: grpc.handleUnaryCall<_gpumesh_v1_ResetGpusRequest__Output, _gpumesh_v1_ResetGpusReply>;
  
  /**
   * A daemon's permanent stream to the leader. It registers, renews its lease, gets orders and sends reports.
   */
  Session: grpc.handleBidiStreamingCall<_gpumesh_v1_FromAgent__Output, _gpumesh_v1_FromLeader>;
  
  /**
   * A folder of the called node, for a job on the caller's.
   */
  ShareFolder: grpc.handleBidiStreamingCall<_gpumesh_v1_FolderBytes__Output, _gpumesh_v1_FolderBytes>;
  
  /**
   * Runs a command on another node of the same attempt, for gpumesh-rsh.
   */
  Shell: grpc.handleBidiStreamingCall<_gpumesh_v1_ShellInput__Output, _gpumesh_v1_ShellOutput>;
  
  /**
   * A leader asks a witness how long ago it last answered a ping of each of these nodes.
   */
  Testify: grpc.handleUnaryCall<_gpumesh_v1_TestifyRequest__Output, _gpumesh_v1_Testimony>;
  
  ThawAtMark: grpc.handleUnaryCall<_gpumesh_v1_MarkRequest__Output, _gpumesh_v1_ThawAtMarkReply>;
  
  /**
   * As in Api, but to the daemon of the rank's node, and with the attempt set. The caller names the user.
   */
  Tunnel: grpc.handleBidiStreamingCall<_gpumesh_v1_TunnelInput__Output, _gpumesh_v1_TunnelOutput>;
  
  /**
   * Copies files of a job to a bucket, or finds a checkpoint there. It takes as long as that does.
   */
  WorkOnBucket: grpc.handleUnaryCall<_gpumesh_v1_BucketRequest__Output, _gpumesh_v1_BucketReply>;
  
}

export interface PeerDefinition extends grpc.ServiceDefinition {
  Admit: MethodDefinition<_gpumesh_v1_JoinRequest, _gpumesh_v1_JoinReply, _gpumesh_v1_JoinRequest__Output, _gpumesh_v1_JoinReply__Output>
  AnswerHttp: MethodDefinition<_gpumesh_v1_HttpRequest, _gpumesh_v1_HttpPiece, _gpumesh_v1_HttpRequest__Output, _gpumesh_v1_HttpPiece__Output>
  AppendLogs: MethodDefinition<_gpumesh_v1_AppendLogsRequest, _gpumesh_v1_AppendLogsReply, _gpumesh_v1_AppendLogsRequest__Output, _gpumesh_v1_AppendLogsReply__Output>
  CaptureDirectory: MethodDefinition<_gpumesh_v1_CaptureDirectoryRequest, _gpumesh_v1_CaptureDirectoryReply, _gpumesh_v1_CaptureDirectoryRequest__Output, _gpumesh_v1_CaptureDirectoryReply__Output>
  CertifyPort: MethodDefinition<_gpumesh_v1_CertifyPortRequest, _gpumesh_v1_CertifyPortReply, _gpumesh_v1_CertifyPortRequest__Output, _gpumesh_v1_CertifyPortReply__Output>
  ClearJobs: MethodDefinition<_gpumesh_v1_HeldJobsRequest, _gpumesh_v1_HeldJobsReply, _gpumesh_v1_HeldJobsRequest__Output, _gpumesh_v1_HeldJobsReply__Output>
  ControlOwnJob: MethodDefinition<_gpumesh_v1_ControlOwnJobRequest, _gpumesh_v1_Job, _gpumesh_v1_ControlOwnJobRequest__Output, _gpumesh_v1_Job__Output>
  CopyJobFolder: MethodDefinition<_gpumesh_v1_CopyJobFolderRequest, _gpumesh_v1_CopyJobFolderReply, _gpumesh_v1_CopyJobFolderRequest__Output, _gpumesh_v1_CopyJobFolderReply__Output>
  CopyLogs: MethodDefinition<_gpumesh_v1_CopyLogsRequest, _gpumesh_v1_CopyLogsReply, _gpumesh_v1_CopyLogsRequest__Output, _gpumesh_v1_CopyLogsReply__Output>
  CopyResults: MethodDefinition<_gpumesh_v1_CopyResultsRequest, _gpumesh_v1_KeepResultsReply, _gpumesh_v1_CopyResultsRequest__Output, _gpumesh_v1_KeepResultsReply__Output>
  CountLeftovers: MethodDefinition<_gpumesh_v1_LeftoversRequest, _gpumesh_v1_Leftovers, _gpumesh_v1_LeftoversRequest__Output, _gpumesh_v1_Leftovers__Output>
  DecideDeletion: MethodDefinition<_gpumesh_v1_DecideDeletionRequest, _gpumesh_v1_DecideDeletionReply, _gpumesh_v1_DecideDeletionRequest__Output, _gpumesh_v1_DecideDeletionReply__Output>
  Dial: MethodDefinition<_gpumesh_v1_DialRequest, _gpumesh_v1_DialReply, _gpumesh_v1_DialRequest__Output, _gpumesh_v1_DialReply__Output>
  FetchFromHub: MethodDefinition<_gpumesh_v1_FetchFromHubRequest, _gpumesh_v1_HubProgress, _gpumesh_v1_FetchFromHubRequest__Output, _gpumesh_v1_HubProgress__Output>
  FetchHubStatus: MethodDefinition<_gpumesh_v1_HubFiles, _gpumesh_v1_HubNodeReply, _gpumesh_v1_HubFiles__Output, _gpumesh_v1_HubNodeReply__Output>
  FetchResults: MethodDefinition<_gpumesh_v1_FetchResultsRequest, _gpumesh_v1_TransferProgress, _gpumesh_v1_FetchResultsRequest__Output, _gpumesh_v1_TransferProgress__Output>
  FreezeAtMark: MethodDefinition<_gpumesh_v1_MarkRequest, _gpumesh_v1_MarkObservation, _gpumesh_v1_MarkRequest__Output, _gpumesh_v1_MarkObservation__Output>
  GetMaskedValues: MethodDefinition<_gpumesh_v1_GetMaskedValuesRequest, _gpumesh_v1_GetMaskedValuesReply, _gpumesh_v1_GetMaskedValuesRequest__Output, _gpumesh_v1_GetMaskedValuesReply__Output>
  GetSnapshotStatus: MethodDefinition<_gpumesh_v1_DirectoryRequest, _gpumesh_v1_SnapshotStatus, _gpumesh_v1_DirectoryRequest__Output, _gpumesh_v1_SnapshotStatus__Output>
  GrantFiles: MethodDefinition<_gpumesh_v1_GrantFilesRequest, _gpumesh_v1_TransferGrant, _gpumesh_v1_GrantFilesRequest__Output, _gpumesh_v1_TransferGrant__Output>
  GrantTransfer: MethodDefinition<_gpumesh_v1_GrantTransferRequest, _gpumesh_v1_TransferGrant, _gpumesh_v1_GrantTransferRequest__Output, _gpumesh_v1_TransferGrant__Output>
  HasContent: MethodDefinition<_gpumesh_v1_HasContentRequest, _gpumesh_v1_HasContentReply, _gpumesh_v1_HasContentRequest__Output, _gpumesh_v1_HasContentReply__Output>
  Hold: MethodDefinition<_gpumesh_v1_HoldPing, _gpumesh_v1_HoldAnswer, _gpumesh_v1_HoldPing__Output, _gpumesh_v1_HoldAnswer__Output>
  KeepContent: MethodDefinition<_gpumesh_v1_KeepContentRequest, _gpumesh_v1_KeepContentReply, _gpumesh_v1_KeepContentRequest__Output, _gpumesh_v1_KeepContentReply__Output>
  KeepTree: MethodDefinition<_gpumesh_v1_TreeRequest, _gpumesh_v1_TreeReply, _gpumesh_v1_TreeRequest__Output, _gpumesh_v1_TreeReply__Output>
  ListExpected: MethodDefinition<_gpumesh_v1_ListExpectedRequest, _gpumesh_v1_ListExpectedReply, _gpumesh_v1_ListExpectedRequest__Output, _gpumesh_v1_ListExpectedReply__Output>
  ListHeldAudit: MethodDefinition<_gpumesh_v1_ListAuditRequest, _gpumesh_v1_ListAuditReply, _gpumesh_v1_ListAuditRequest__Output, _gpumesh_v1_ListAuditReply__Output>
  ListHeldCheckpoint: MethodDefinition<_gpumesh_v1_HeldCheckpointRequest, _gpumesh_v1_JobFiles, _gpumesh_v1_HeldCheckpointRequest__Output, _gpumesh_v1_JobFiles__Output>
  ListHeldFiles: MethodDefinition<_gpumesh_v1_ListJobFilesRequest, _gpumesh_v1_JobFiles, _gpumesh_v1_ListJobFilesRequest__Output, _gpumesh_v1_JobFiles__Output>
  ListKeptFiles: MethodDefinition<_gpumesh_v1_ListKeptFilesRequest, _gpumesh_v1_JobFiles, _gpumesh_v1_ListKeptFilesRequest__Output, _gpumesh_v1_JobFiles__Output>
  LocateFiles: MethodDefinition<_gpumesh_v1_LocateFilesRequest, _gpumesh_v1_LocateFilesReply, _gpumesh_v1_LocateFilesRequest__Output, _gpumesh_v1_LocateFilesReply__Output>
  LocateUpload: MethodDefinition<_gpumesh_v1_ReadJobUploadRequest, _gpumesh_v1_Content, _gpumesh_v1_ReadJobUploadRequest__Output, _gpumesh_v1_Content__Output>
  LookForFolder: MethodDefinition<_gpumesh_v1_LookForFolderRequest, _gpumesh_v1_LookForFolderReply, _gpumesh_v1_LookForFolderRequest__Output, _gpumesh_v1_LookForFolderReply__Output>
  MeasureDisk: MethodDefinition<_gpumesh_v1_MeasureDiskRequest, _gpumesh_v1_DiskContents, _gpumesh_v1_MeasureDiskRequest__Output, _gpumesh_v1_DiskContents__Output>
  ObserveDirectory: MethodDefinition<_gpumesh_v1_DirectoryRequest, _gpumesh_v1_DirectoryObservation, _gpumesh_v1_DirectoryRequest__Output, _gpumesh_v1_DirectoryObservation__Output>
  PinDirectory: MethodDefinition<_gpumesh_v1_CaptureDirectoryRequest, _gpumesh_v1_PinDirectoryReply, _gpumesh_v1_CaptureDirectoryRequest__Output, _gpumesh_v1_PinDirectoryReply__Output>
  PlaceArtifact: MethodDefinition<_gpumesh_v1_PlaceArtifactRequest, _gpumesh_v1_PlaceArtifactReply, _gpumesh_v1_PlaceArtifactRequest__Output, _gpumesh_v1_PlaceArtifactReply__Output>
  Prefetch: MethodDefinition<_gpumesh_v1_PrefetchRequest, _gpumesh_v1_PrefetchProgress, _gpumesh_v1_PrefetchRequest__Output, _gpumesh_v1_PrefetchProgress__Output>
  Probe: MethodDefinition<_gpumesh_v1_ProbeRequest, _gpumesh_v1_ProbeReply, _gpumesh_v1_ProbeRequest__Output, _gpumesh_v1_ProbeReply__Output>
  PruneDirectory: MethodDefinition<_gpumesh_v1_PruneDirectoryRequest, _gpumesh_v1_TreeReply, _gpumesh_v1_PruneDirectoryRequest__Output, _gpumesh_v1_TreeReply__Output>
  ReadContent: MethodDefinition<_gpumesh_v1_ReadContentRequest, _gpumesh_v1_ContentPiece, _gpumesh_v1_ReadContentRequest__Output, _gpumesh_v1_ContentPiece__Output>
  ReadHeldCheckpoint: MethodDefinition<_gpumesh_v1_HeldCheckpointRequest, _gpumesh_v1_FilePiece, _gpumesh_v1_HeldCheckpointRequest__Output, _gpumesh_v1_FilePiece__Output>
  ReadHeldFile: MethodDefinition<_gpumesh_v1_ReadJobFileRequest, _gpumesh_v1_FilePiece, _gpumesh_v1_ReadJobFileRequest__Output, _gpumesh_v1_FilePiece__Output>
  ReadHeldLog: MethodDefinition<_gpumesh_v1_ReadHeldLogRequest, _gpumesh_v1_HeldLogChunk, _gpumesh_v1_ReadHeldLogRequest__Output, _gpumesh_v1_HeldLogChunk__Output>
  ReadHeldUpload: MethodDefinition<_gpumesh_v1_HeldUploadRequest, _gpumesh_v1_FilePiece, _gpumesh_v1_HeldUploadRequest__Output, _gpumesh_v1_FilePiece__Output>
  ReadKeptFile: MethodDefinition<_gpumesh_v1_ReadJobFileRequest, _gpumesh_v1_FilePiece, _gpumesh_v1_ReadJobFileRequest__Output, _gpumesh_v1_FilePiece__Output>
  ReadStorageClock: MethodDefinition<_gpumesh_v1_MarkRequest, _gpumesh_v1_StorageClock, _gpumesh_v1_MarkRequest__Output, _gpumesh_v1_StorageClock__Output>
  Relay: MethodDefinition<_gpumesh_v1_RelayBytes, _gpumesh_v1_RelayBytes, _gpumesh_v1_RelayBytes__Output, _gpumesh_v1_RelayBytes__Output>
  ReleaseTree: MethodDefinition<_gpumesh_v1_TreeRequest, _gpumesh_v1_TreeReply, _gpumesh_v1_TreeRequest__Output, _gpumesh_v1_TreeReply__Output>
  ReportCheckpoint: MethodDefinition<_gpumesh_v1_ReportCheckpointRequest, _gpumesh_v1_ReportCheckpointReply, _gpumesh_v1_ReportCheckpointRequest__Output, _gpumesh_v1_ReportCheckpointReply__Output>
  ReportHoldings: MethodDefinition<_gpumesh_v1_ReportHoldingsRequest, _gpumesh_v1_ReportHoldingsReply, _gpumesh_v1_ReportHoldingsRequest__Output, _gpumesh_v1_ReportHoldingsReply__Output>
  ResetOwnGpus: MethodDefinition<_gpumesh_v1_ResetGpusRequest, _gpumesh_v1_ResetGpusReply, _gpumesh_v1_ResetGpusRequest__Output, _gpumesh_v1_ResetGpusReply__Output>
  Session: MethodDefinition<_gpumesh_v1_FromAgent, _gpumesh_v1_FromLeader, _gpumesh_v1_FromAgent__Output, _gpumesh_v1_FromLeader__Output>
  ShareFolder: MethodDefinition<_gpumesh_v1_FolderBytes, _gpumesh_v1_FolderBytes, _gpumesh_v1_FolderBytes__Output, _gpumesh_v1_FolderBytes__Output>
  Shell: MethodDefinition<_gpumesh_v1_ShellInput, _gpumesh_v1_ShellOutput, _gpumesh_v1_ShellInput__Output, _gpumesh_v1_ShellOutput__Output>
  Testify: MethodDefinition<_gpumesh_v1_TestifyRequest, _gpumesh_v1_Testimony, _gpumesh_v1_TestifyRequest__Output, _gpumesh_v1_Testimony__Output>
  ThawAtMark: MethodDefinition<_gpumesh_v1_MarkRequest, _gpumesh_v1_ThawAtMarkReply, _gpumesh_v1_MarkRequest__Output, _gpumesh_v1_ThawAtMarkReply__Output>
  Tunnel: MethodDefinition<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelOutput, _gpumesh_v1_TunnelInput__Output, _gpumesh_v1_TunnelOutput__Output>
  WorkOnBucket: MethodDefinition<_gpumesh_v1_BucketRequest, _gpumesh_v1_BucketReply, _gpumesh_v1_BucketRequest__Output, _gpumesh_v1_BucketReply__Output>
}
