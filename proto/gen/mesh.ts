import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { AcquaintanceClient as _gpumesh_v1_AcquaintanceClient, AcquaintanceDefinition as _gpumesh_v1_AcquaintanceDefinition } from './gpumesh/v1/Acquaintance.ts';
import type { AppendLogsReply as _gpumesh_v1_AppendLogsReply, AppendLogsReply__Output as _gpumesh_v1_AppendLogsReply__Output } from './gpumesh/v1/AppendLogsReply.ts';
import type { AppendLogsRequest as _gpumesh_v1_AppendLogsRequest, AppendLogsRequest__Output as _gpumesh_v1_AppendLogsRequest__Output } from './gpumesh/v1/AppendLogsRequest.ts';
import type { ArrayMember as _gpumesh_v1_ArrayMember, ArrayMember__Output as _gpumesh_v1_ArrayMember__Output } from './gpumesh/v1/ArrayMember.ts';
import type { ArtifactAtRisk as _gpumesh_v1_ArtifactAtRisk, ArtifactAtRisk__Output as _gpumesh_v1_ArtifactAtRisk__Output } from './gpumesh/v1/ArtifactAtRisk.ts';
import type { Attempt as _gpumesh_v1_Attempt, Attempt__Output as _gpumesh_v1_Attempt__Output } from './gpumesh/v1/Attempt.ts';
import type { AttemptNetwork as _gpumesh_v1_AttemptNetwork, AttemptNetwork__Output as _gpumesh_v1_AttemptNetwork__Output } from './gpumesh/v1/AttemptNetwork.ts';
import type { AttemptPart as _gpumesh_v1_AttemptPart, AttemptPart__Output as _gpumesh_v1_AttemptPart__Output } from './gpumesh/v1/AttemptPart.ts';
import type { AuditEntry as _gpumesh_v1_AuditEntry, AuditEntry__Output as _gpumesh_v1_AuditEntry__Output } from './gpumesh/v1/AuditEntry.ts';
import type { AwaitCheckpointReply as _gpumesh_v1_AwaitCheckpointReply, AwaitCheckpointReply__Output as _gpumesh_v1_AwaitCheckpointReply__Output } from './gpumesh/v1/AwaitCheckpointReply.ts';
import type { AwaitCheckpointRequest as _gpumesh_v1_AwaitCheckpointRequest, AwaitCheckpointRequest__Output as _gpumesh_v1_AwaitCheckpointRequest__Output } from './gpumesh/v1/AwaitCheckpointRequest.ts';
import type { BucketReply as _gpumesh_v1_BucketReply, BucketReply__Output as _gpumesh_v1_BucketReply__Output } from './gpumesh/v1/BucketReply.ts';
import type { BucketRequest as _gpumesh_v1_BucketRequest, BucketRequest__Output as _gpumesh_v1_BucketRequest__Output } from './gpumesh/v1/BucketRequest.ts';
import type { CancelJobReply as _gpumesh_v1_CancelJobReply, CancelJobReply__Output as _gpumesh_v1_CancelJobReply__Output } from './gpumesh/v1/CancelJobReply.ts';
import type { CancelJobRequest as _gpumesh_v1_CancelJobRequest, CancelJobRequest__Output as _gpumesh_v1_CancelJobRequest__Output } from './gpumesh/v1/CancelJobRequest.ts';
import type { CancelPlan as _gpumesh_v1_CancelPlan, CancelPlan__Output as _gpumesh_v1_CancelPlan__Output } from './gpumesh/v1/CancelPlan.ts';
import type { CaptureDirectoryReply as _gpumesh_v1_CaptureDirectoryReply, CaptureDirectoryReply__Output as _gpumesh_v1_CaptureDirectoryReply__Output } from './gpumesh/v1/CaptureDirectoryReply.ts';
import type { CaptureDirectoryRequest as _gpumesh_v1_CaptureDirectoryRequest, CaptureDirectoryRequest__Output as _gpumesh_v1_CaptureDirectoryRequest__Output } from './gpumesh/v1/CaptureDirectoryRequest.ts';
import type { CertificatesClient as _gpumesh_v1_CertificatesClient, CertificatesDefinition as _gpumesh_v1_CertificatesDefinition } from './gpumesh/v1/Certificates.ts';
import type { CertifyPortReply as _gpumesh_v1_CertifyPortReply, CertifyPortReply__Output as _gpumesh_v1_CertifyPortReply__Output } from './gpumesh/v1/CertifyPortReply.ts';
import type { CertifyPortRequest as _gpumesh_v1_CertifyPortRequest, CertifyPortRequest__Output as _gpumesh_v1_CertifyPortRequest__Output } from './gpumesh/v1/CertifyPortRequest.ts';
import type { ChangeJobReply as _gpumesh_v1_ChangeJobReply, ChangeJobReply__Output as _gpumesh_v1_ChangeJobReply__Output } from './gpumesh/v1/ChangeJobReply.ts';
import type { ChangeJobRequest as _gpumesh_v1_ChangeJobRequest, ChangeJobRequest__Output as _gpumesh_v1_ChangeJobRequest__Output } from './gpumesh/v1/ChangeJobRequest.ts';
import type { ChangeSweepRequest as _gpumesh_v1_ChangeSweepRequest, ChangeSweepRequest__Output as _gpumesh_v1_ChangeSweepRequest__Output } from './gpumesh/v1/ChangeSweepRequest.ts';
import type { CheckpointProblem as _gpumesh_v1_CheckpointProblem, CheckpointProblem__Output as _gpumesh_v1_CheckpointProblem__Output } from './gpumesh/v1/CheckpointProblem.ts';
import type { CheckpointStatus as _gpumesh_v1_CheckpointStatus, CheckpointStatus__Output as _gpumesh_v1_CheckpointStatus__Output } from './gpumesh/v1/CheckpointStatus.ts';
import type { ClearNodesRequest as _gpumesh_v1_ClearNodesRequest, ClearNodesRequest__Output as _gpumesh_v1_ClearNodesRequest__Output } from './gpumesh/v1/ClearNodesRequest.ts';
import type { Clearing as _gpumesh_v1_Clearing, Clearing__Output as _gpumesh_v1_Clearing__Output } from './gpumesh/v1/Clearing.ts';
import type { CommandEnd as _gpumesh_v1_CommandEnd, CommandEnd__Output as _gpumesh_v1_CommandEnd__Output } from './gpumesh/v1/CommandEnd.ts';
import type { CommandInput as _gpumesh_v1_CommandInput, CommandInput__Output as _gpumesh_v1_CommandInput__Output } from './gpumesh/v1/CommandInput.ts';
import type { CommandStop as _gpumesh_v1_CommandStop, CommandStop__Output as _gpumesh_v1_CommandStop__Output } from './gpumesh/v1/CommandStop.ts';
import type { ConfirmDeadReply as _gpumesh_v1_ConfirmDeadReply, ConfirmDeadReply__Output as _gpumesh_v1_ConfirmDeadReply__Output } from './gpumesh/v1/ConfirmDeadReply.ts';
import type { ConfirmDeadRequest as _gpumesh_v1_ConfirmDeadRequest, ConfirmDeadRequest__Output as _gpumesh_v1_ConfirmDeadRequest__Output } from './gpumesh/v1/ConfirmDeadRequest.ts';
import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from './gpumesh/v1/Content.ts';
import type { ContentPiece as _gpumesh_v1_ContentPiece, ContentPiece__Output as _gpumesh_v1_ContentPiece__Output } from './gpumesh/v1/ContentPiece.ts';
import type { ControlOwnJobRequest as _gpumesh_v1_ControlOwnJobRequest, ControlOwnJobRequest__Output as _gpumesh_v1_ControlOwnJobRequest__Output } from './gpumesh/v1/ControlOwnJobRequest.ts';
import type { CopyJobFolderReply as _gpumesh_v1_CopyJobFolderReply, CopyJobFolderReply__Output as _gpumesh_v1_CopyJobFolderReply__Output } from './gpumesh/v1/CopyJobFolderReply.ts';
import type { CopyJobFolderRequest as _gpumesh_v1_CopyJobFolderRequest, CopyJobFolderRequest__Output as _gpumesh_v1_CopyJobFolderRequest__Output } from './gpumesh/v1/CopyJobFolderRequest.ts';
import type { CopyLogsReply as _gpumesh_v1_CopyLogsReply, CopyLogsReply__Output as _gpumesh_v1_CopyLogsReply__Output } from './gpumesh/v1/CopyLogsReply.ts';
import type { CopyLogsRequest as _gpumesh_v1_CopyLogsRequest, CopyLogsRequest__Output as _gpumesh_v1_CopyLogsRequest__Output } from './gpumesh/v1/CopyLogsRequest.ts';
import type { CopyResultsRequest as _gpumesh_v1_CopyResultsRequest, CopyResultsRequest__Output as _gpumesh_v1_CopyResultsRequest__Output } from './gpumesh/v1/CopyResultsRequest.ts';
import type { CreateSweepRequest as _gpumesh_v1_CreateSweepRequest, CreateSweepRequest__Output as _gpumesh_v1_CreateSweepRequest__Output } from './gpumesh/v1/CreateSweepRequest.ts';
import type { DataFolder as _gpumesh_v1_DataFolder, DataFolder__Output as _gpumesh_v1_DataFolder__Output } from './gpumesh/v1/DataFolder.ts';
import type { DecideDeletionReply as _gpumesh_v1_DecideDeletionReply, DecideDeletionReply__Output as _gpumesh_v1_DecideDeletionReply__Output } from './gpumesh/v1/DecideDeletionReply.ts';
import type { DecideDeletionRequest as _gpumesh_v1_DecideDeletionRequest, DecideDeletionRequest__Output as _gpumesh_v1_DecideDeletionRequest__Output } from './gpumesh/v1/DecideDeletionRequest.ts';
import type { DeletionCandidate as _gpumesh_v1_DeletionCandidate, DeletionCandidate__Output as _gpumesh_v1_DeletionCandidate__Output } from './gpumesh/v1/DeletionCandidate.ts';
import type { DeletionVerdict as _gpumesh_v1_DeletionVerdict, DeletionVerdict__Output as _gpumesh_v1_DeletionVerdict__Output } from './gpumesh/v1/DeletionVerdict.ts';
import type { DialReply as _gpumesh_v1_DialReply, DialReply__Output as _gpumesh_v1_DialReply__Output } from './gpumesh/v1/DialReply.ts';
import type { DialRequest as _gpumesh_v1_DialRequest, DialRequest__Output as _gpumesh_v1_DialRequest__Output } from './gpumesh/v1/DialRequest.ts';
import type { Directory as _gpumesh_v1_Directory, Directory__Output as _gpumesh_v1_Directory__Output } from './gpumesh/v1/Directory.ts';
import type { DirectoryEntry as _gpumesh_v1_DirectoryEntry, DirectoryEntry__Output as _gpumesh_v1_DirectoryEntry__Output } from './gpumesh/v1/DirectoryEntry.ts';
import type { DirectoryObservation as _gpumesh_v1_DirectoryObservation, DirectoryObservation__Output as _gpumesh_v1_DirectoryObservation__Output } from './gpumesh/v1/DirectoryObservation.ts';
import type { DirectoryRequest as _gpumesh_v1_DirectoryRequest, DirectoryRequest__Output as _gpumesh_v1_DirectoryRequest__Output } from './gpumesh/v1/DirectoryRequest.ts';
import type { DiskContents as _gpumesh_v1_DiskContents, DiskContents__Output as _gpumesh_v1_DiskContents__Output } from './gpumesh/v1/DiskContents.ts';
import type { DiskItem as _gpumesh_v1_DiskItem, DiskItem__Output as _gpumesh_v1_DiskItem__Output } from './gpumesh/v1/DiskItem.ts';
import type { DiskShare as _gpumesh_v1_DiskShare, DiskShare__Output as _gpumesh_v1_DiskShare__Output } from './gpumesh/v1/DiskShare.ts';
import type { DiskUse as _gpumesh_v1_DiskUse, DiskUse__Output as _gpumesh_v1_DiskUse__Output } from './gpumesh/v1/DiskUse.ts';
import type { Drain as _gpumesh_v1_Drain, Drain__Output as _gpumesh_v1_Drain__Output } from './gpumesh/v1/Drain.ts';
import type { DrainNodesRequest as _gpumesh_v1_DrainNodesRequest, DrainNodesRequest__Output as _gpumesh_v1_DrainNodesRequest__Output } from './gpumesh/v1/DrainNodesRequest.ts';
import type { EarlyStopping as _gpumesh_v1_EarlyStopping, EarlyStopping__Output as _gpumesh_v1_EarlyStopping__Output } from './gpumesh/v1/EarlyStopping.ts';
import type { EnvironmentFolder as _gpumesh_v1_EnvironmentFolder, EnvironmentFolder__Output as _gpumesh_v1_EnvironmentFolder__Output } from './gpumesh/v1/EnvironmentFolder.ts';
import type { ExpectedArtifact as _gpumesh_v1_ExpectedArtifact, ExpectedArtifact__Output as _gpumesh_v1_ExpectedArtifact__Output } from './gpumesh/v1/ExpectedArtifact.ts';
import type { Explanation as _gpumesh_v1_Explanation, Explanation__Output as _gpumesh_v1_Explanation__Output } from './gpumesh/v1/Explanation.ts';
import type { ExportJobReply as _gpumesh_v1_ExportJobReply, ExportJobReply__Output as _gpumesh_v1_ExportJobReply__Output } from './gpumesh/v1/ExportJobReply.ts';
import type { ExportJobRequest as _gpumesh_v1_ExportJobRequest, ExportJobRequest__Output as _gpumesh_v1_ExportJobRequest__Output } from './gpumesh/v1/ExportJobRequest.ts';
import type { ExportStatus as _gpumesh_v1_ExportStatus, ExportStatus__Output as _gpumesh_v1_ExportStatus__Output } from './gpumesh/v1/ExportStatus.ts';
import type { Fault as _gpumesh_v1_Fault, Fault__Output as _gpumesh_v1_Fault__Output } from './gpumesh/v1/Fault.ts';
import type { Fence as _gpumesh_v1_Fence, Fence__Output as _gpumesh_v1_Fence__Output } from './gpumesh/v1/Fence.ts';
import type { FetchFromHubRequest as _gpumesh_v1_FetchFromHubRequest, FetchFromHubRequest__Output as _gpumesh_v1_FetchFromHubRequest__Output } from './gpumesh/v1/FetchFromHubRequest.ts';
import type { FetchResultsRequest as _gpumesh_v1_FetchResultsRequest, FetchResultsRequest__Output as _gpumesh_v1_FetchResultsRequest__Output } from './gpumesh/v1/FetchResultsRequest.ts';
import type { FilePiece as _gpumesh_v1_FilePiece, FilePiece__Output as _gpumesh_v1_FilePiece__Output } from './gpumesh/v1/FilePiece.ts';
import type { FindEndedJobsReply as _gpumesh_v1_FindEndedJobsReply, FindEndedJobsReply__Output as _gpumesh_v1_FindEndedJobsReply__Output } from './gpumesh/v1/FindEndedJobsReply.ts';
import type { FindEndedJobsRequest as _gpumesh_v1_FindEndedJobsRequest, FindEndedJobsRequest__Output as _gpumesh_v1_FindEndedJobsRequest__Output } from './gpumesh/v1/FindEndedJobsRequest.ts';
import type { FindFolderReply as _gpumesh_v1_FindFolderReply, FindFolderReply__Output as _gpumesh_v1_FindFolderReply__Output } from './gpumesh/v1/FindFolderReply.ts';
import type { FindFolderRequest as _gpumesh_v1_FindFolderRequest, FindFolderRequest__Output as _gpumesh_v1_FindFolderRequest__Output } from './gpumesh/v1/FindFolderRequest.ts';
import type { FolderBytes as _gpumesh_v1_FolderBytes, FolderBytes__Output as _gpumesh_v1_FolderBytes__Output } from './gpumesh/v1/FolderBytes.ts';
import type { FromAgent as _gpumesh_v1_FromAgent, FromAgent__Output as _gpumesh_v1_FromAgent__Output } from './gpumesh/v1/FromAgent.ts';
import type { FromLeader as _gpumesh_v1_FromLeader, FromLeader__Output as _gpumesh_v1_FromLeader__Output } from './gpumesh/v1/FromLeader.ts';
import type { GetJobRequest as _gpumesh_v1_GetJobRequest, GetJobRequest__Output as _gpumesh_v1_GetJobRequest__Output } from './gpumesh/v1/GetJobRequest.ts';
import type { GetJobSchemaRequest as _gpumesh_v1_GetJobSchemaRequest, GetJobSchemaRequest__Output as _gpumesh_v1_GetJobSchemaRequest__Output } from './gpumesh/v1/GetJobSchemaRequest.ts';
import type { GetMaskedValuesReply as _gpumesh_v1_GetMaskedValuesReply, GetMaskedValuesReply__Output as _gpumesh_v1_GetMaskedValuesReply__Output } from './gpumesh/v1/GetMaskedValuesReply.ts';
import type { GetMaskedValuesRequest as _gpumesh_v1_GetMaskedValuesRequest, GetMaskedValuesRequest__Output as _gpumesh_v1_GetMaskedValuesRequest__Output } from './gpumesh/v1/GetMaskedValuesRequest.ts';
import type { GetStorageRequest as _gpumesh_v1_GetStorageRequest, GetStorageRequest__Output as _gpumesh_v1_GetStorageRequest__Output } from './gpumesh/v1/GetStorageRequest.ts';
import type { GetSweepRequest as _gpumesh_v1_GetSweepRequest, GetSweepRequest__Output as _gpumesh_v1_GetSweepRequest__Output } from './gpumesh/v1/GetSweepRequest.ts';
import type { GitCommit as _gpumesh_v1_GitCommit, GitCommit__Output as _gpumesh_v1_GitCommit__Output } from './gpumesh/v1/GitCommit.ts';
import type { Goodput as _gpumesh_v1_Goodput, Goodput__Output as _gpumesh_v1_Goodput__Output } from './gpumesh/v1/Goodput.ts';
import type { Gpu as _gpumesh_v1_Gpu, Gpu__Output as _gpumesh_v1_Gpu__Output } from './gpumesh/v1/Gpu.ts';
import type { GpuReading as _gpumesh_v1_GpuReading, GpuReading__Output as _gpumesh_v1_GpuReading__Output } from './gpumesh/v1/GpuReading.ts';
import type { GrantFilesRequest as _gpumesh_v1_GrantFilesRequest, GrantFilesRequest__Output as _gpumesh_v1_GrantFilesRequest__Output } from './gpumesh/v1/GrantFilesRequest.ts';
import type { GrantTransferRequest as _gpumesh_v1_GrantTransferRequest, GrantTransferRequest__Output as _gpumesh_v1_GrantTransferRequest__Output } from './gpumesh/v1/GrantTransferRequest.ts';
import type { HasContentReply as _gpumesh_v1_HasContentReply, HasContentReply__Output as _gpumesh_v1_HasContentReply__Output } from './gpumesh/v1/HasContentReply.ts';
import type { HasContentRequest as _gpumesh_v1_HasContentRequest, HasContentRequest__Output as _gpumesh_v1_HasContentRequest__Output } from './gpumesh/v1/HasContentRequest.ts';
import type { HeldAttempts as _gpumesh_v1_HeldAttempts, HeldAttempts__Output as _gpumesh_v1_HeldAttempts__Output } from './gpumesh/v1/HeldAttempts.ts';
import type { HeldCheckpointRequest as _gpumesh_v1_HeldCheckpointRequest, HeldCheckpointRequest__Output as _gpumesh_v1_HeldCheckpointRequest__Output } from './gpumesh/v1/HeldCheckpointRequest.ts';
import type { HeldJobsReply as _gpumesh_v1_HeldJobsReply, HeldJobsReply__Output as _gpumesh_v1_HeldJobsReply__Output } from './gpumesh/v1/HeldJobsReply.ts';
import type { HeldJobsRequest as _gpumesh_v1_HeldJobsRequest, HeldJobsRequest__Output as _gpumesh_v1_HeldJobsRequest__Output } from './gpumesh/v1/HeldJobsRequest.ts';
import type { HeldLogChunk as _gpumesh_v1_HeldLogChunk, HeldLogChunk__Output as _gpumesh_v1_HeldLogChunk__Output } from './gpumesh/v1/HeldLogChunk.ts';
import type { HeldShare as _gpumesh_v1_HeldShare, HeldShare__Output as _gpumesh_v1_HeldShare__Output } from './gpumesh/v1/HeldShare.ts';
import type { HeldUploadRequest as _gpumesh_v1_HeldUploadRequest, HeldUploadRequest__Output as _gpumesh_v1_HeldUploadRequest__Output } from './gpumesh/v1/HeldUploadRequest.ts';
import type { Hello as _gpumesh_v1_Hello, Hello__Output as _gpumesh_v1_Hello__Output } from './gpumesh/v1/Hello.ts';
import type { HoldAnswer as _gpumesh_v1_HoldAnswer, HoldAnswer__Output as _gpumesh_v1_HoldAnswer__Output } from './gpumesh/v1/HoldAnswer.ts';
import type { HoldPing as _gpumesh_v1_HoldPing, HoldPing__Output as _gpumesh_v1_HoldPing__Output } from './gpumesh/v1/HoldPing.ts';
import type { HttpPiece as _gpumesh_v1_HttpPiece, HttpPiece__Output as _gpumesh_v1_HttpPiece__Output } from './gpumesh/v1/HttpPiece.ts';
import type { HttpRequest as _gpumesh_v1_HttpRequest, HttpRequest__Output as _gpumesh_v1_HttpRequest__Output } from './gpumesh/v1/HttpRequest.ts';
import type { HubFiles as _gpumesh_v1_HubFiles, HubFiles__Output as _gpumesh_v1_HubFiles__Output } from './gpumesh/v1/HubFiles.ts';
import type { HubNodeReply as _gpumesh_v1_HubNodeReply, HubNodeReply__Output as _gpumesh_v1_HubNodeReply__Output } from './gpumesh/v1/HubNodeReply.ts';
import type { HubProgress as _gpumesh_v1_HubProgress, HubProgress__Output as _gpumesh_v1_HubProgress__Output } from './gpumesh/v1/HubProgress.ts';
import type { IdleTimes as _gpumesh_v1_IdleTimes, IdleTimes__Output as _gpumesh_v1_IdleTimes__Output } from './gpumesh/v1/IdleTimes.ts';
import type { IndexRun as _gpumesh_v1_IndexRun, IndexRun__Output as _gpumesh_v1_IndexRun__Output } from './gpumesh/v1/IndexRun.ts';
import type { InstallCertificateReply as _gpumesh_v1_InstallCertificateReply, InstallCertificateReply__Output as _gpumesh_v1_InstallCertificateReply__Output } from './gpumesh/v1/InstallCertificateReply.ts';
import type { InstallCertificateRequest as _gpumesh_v1_InstallCertificateRequest, InstallCertificateRequest__Output as _gpumesh_v1_InstallCertificateRequest__Output } from './gpumesh/v1/InstallCertificateRequest.ts';
import type { Interface as _gpumesh_v1_Interface, Interface__Output as _gpumesh_v1_Interface__Output } from './gpumesh/v1/Interface.ts';
import type { Introduction as _gpumesh_v1_Introduction, Introduction__Output as _gpumesh_v1_Introduction__Output } from './gpumesh/v1/Introduction.ts';
import type { Invocation as _gpumesh_v1_Invocation, Invocation__Output as _gpumesh_v1_Invocation__Output } from './gpumesh/v1/Invocation.ts';
import type { IssueToUserReply as _gpumesh_v1_IssueToUserReply, IssueToUserReply__Output as _gpumesh_v1_IssueToUserReply__Output } from './gpumesh/v1/IssueToUserReply.ts';
import type { IssueToUserRequest as _gpumesh_v1_IssueToUserRequest, IssueToUserRequest__Output as _gpumesh_v1_IssueToUserRequest__Output } from './gpumesh/v1/IssueToUserRequest.ts';
import type { ItemProgress as _gpumesh_v1_ItemProgress, ItemProgress__Output as _gpumesh_v1_ItemProgress__Output } from './gpumesh/v1/ItemProgress.ts';
import type { Items as _gpumesh_v1_Items, Items__Output as _gpumesh_v1_Items__Output } from './gpumesh/v1/Items.ts';
import type { Job as _gpumesh_v1_Job, Job__Output as _gpumesh_v1_Job__Output } from './gpumesh/v1/Job.ts';
import type { JobArray as _gpumesh_v1_JobArray, JobArray__Output as _gpumesh_v1_JobArray__Output } from './gpumesh/v1/JobArray.ts';
import type { JobChange as _gpumesh_v1_JobChange, JobChange__Output as _gpumesh_v1_JobChange__Output } from './gpumesh/v1/JobChange.ts';
import type { JobComponent as _gpumesh_v1_JobComponent, JobComponent__Output as _gpumesh_v1_JobComponent__Output } from './gpumesh/v1/JobComponent.ts';
import type { JobFile as _gpumesh_v1_JobFile, JobFile__Output as _gpumesh_v1_JobFile__Output } from './gpumesh/v1/JobFile.ts';
import type { JobFiles as _gpumesh_v1_JobFiles, JobFiles__Output as _gpumesh_v1_JobFiles__Output } from './gpumesh/v1/JobFiles.ts';
import type { JobFilter as _gpumesh_v1_JobFilter, JobFilter__Output as _gpumesh_v1_JobFilter__Output } from './gpumesh/v1/JobFilter.ts';
import type { JobFolderPart as _gpumesh_v1_JobFolderPart, JobFolderPart__Output as _gpumesh_v1_JobFolderPart__Output } from './gpumesh/v1/JobFolderPart.ts';
import type { JobPause as _gpumesh_v1_JobPause, JobPause__Output as _gpumesh_v1_JobPause__Output } from './gpumesh/v1/JobPause.ts';
import type { JobSchema as _gpumesh_v1_JobSchema, JobSchema__Output as _gpumesh_v1_JobSchema__Output } from './gpumesh/v1/JobSchema.ts';
import type { JobServer as _gpumesh_v1_JobServer, JobServer__Output as _gpumesh_v1_JobServer__Output } from './gpumesh/v1/JobServer.ts';
import type { JobSidecar as _gpumesh_v1_JobSidecar, JobSidecar__Output as _gpumesh_v1_JobSidecar__Output } from './gpumesh/v1/JobSidecar.ts';
import type { JobVariable as _gpumesh_v1_JobVariable, JobVariable__Output as _gpumesh_v1_JobVariable__Output } from './gpumesh/v1/JobVariable.ts';
import type { JoinClient as _gpumesh_v1_JoinClient, JoinDefinition as _gpumesh_v1_JoinDefinition } from './gpumesh/v1/Join.ts';
import type { JoinReply as _gpumesh_v1_JoinReply, JoinReply__Output as _gpumesh_v1_JoinReply__Output } from './gpumesh/v1/JoinReply.ts';
import type { JoinRequest as _gpumesh_v1_JoinRequest, JoinRequest__Output as _gpumesh_v1_JoinRequest__Output } from './gpumesh/v1/JoinRequest.ts';
import type { KeepContentReply as _gpumesh_v1_KeepContentReply, KeepContentReply__Output as _gpumesh_v1_KeepContentReply__Output } from './gpumesh/v1/KeepContentReply.ts';
import type { KeepContentRequest as _gpumesh_v1_KeepContentRequest, KeepContentRequest__Output as _gpumesh_v1_KeepContentRequest__Output } from './gpumesh/v1/KeepContentRequest.ts';
import type { KeepResultsReply as _gpumesh_v1_KeepResultsReply, KeepResultsReply__Output as _gpumesh_v1_KeepResultsReply__Output } from './gpumesh/v1/KeepResultsReply.ts';
import type { KeptSecret as _gpumesh_v1_KeptSecret, KeptSecret__Output as _gpumesh_v1_KeptSecret__Output } from './gpumesh/v1/KeptSecret.ts';
import type { KeptUpload as _gpumesh_v1_KeptUpload, KeptUpload__Output as _gpumesh_v1_KeptUpload__Output } from './gpumesh/v1/KeptUpload.ts';
import type { KnownMembers as _gpumesh_v1_KnownMembers, KnownMembers__Output as _gpumesh_v1_KnownMembers__Output } from './gpumesh/v1/KnownMembers.ts';
import type { LeftBehind as _gpumesh_v1_LeftBehind, LeftBehind__Output as _gpumesh_v1_LeftBehind__Output } from './gpumesh/v1/LeftBehind.ts';
import type { LeftOutFiles as _gpumesh_v1_LeftOutFiles, LeftOutFiles__Output as _gpumesh_v1_LeftOutFiles__Output } from './gpumesh/v1/LeftOutFiles.ts';
import type { Leftovers as _gpumesh_v1_Leftovers, Leftovers__Output as _gpumesh_v1_Leftovers__Output } from './gpumesh/v1/Leftovers.ts';
import type { LeftoversRequest as _gpumesh_v1_LeftoversRequest, LeftoversRequest__Output as _gpumesh_v1_LeftoversRequest__Output } from './gpumesh/v1/LeftoversRequest.ts';
import type { ListAuditReply as _gpumesh_v1_ListAuditReply, ListAuditReply__Output as _gpumesh_v1_ListAuditReply__Output } from './gpumesh/v1/ListAuditReply.ts';
import type { ListAuditRequest as _gpumesh_v1_ListAuditRequest, ListAuditRequest__Output as _gpumesh_v1_ListAuditRequest__Output } from './gpumesh/v1/ListAuditRequest.ts';
import type { ListExpectedReply as _gpumesh_v1_ListExpectedReply, ListExpectedReply__Output as _gpumesh_v1_ListExpectedReply__Output } from './gpumesh/v1/ListExpectedReply.ts';
import type { ListExpectedRequest as _gpumesh_v1_ListExpectedRequest, ListExpectedRequest__Output as _gpumesh_v1_ListExpectedRequest__Output } from './gpumesh/v1/ListExpectedRequest.ts';
import type { ListJobFilesRequest as _gpumesh_v1_ListJobFilesRequest, ListJobFilesRequest__Output as _gpumesh_v1_ListJobFilesRequest__Output } from './gpumesh/v1/ListJobFilesRequest.ts';
import type { ListJobsReply as _gpumesh_v1_ListJobsReply, ListJobsReply__Output as _gpumesh_v1_ListJobsReply__Output } from './gpumesh/v1/ListJobsReply.ts';
import type { ListJobsRequest as _gpumesh_v1_ListJobsRequest, ListJobsRequest__Output as _gpumesh_v1_ListJobsRequest__Output } from './gpumesh/v1/ListJobsRequest.ts';
import type { ListKeptFilesRequest as _gpumesh_v1_ListKeptFilesRequest, ListKeptFilesRequest__Output as _gpumesh_v1_ListKeptFilesRequest__Output } from './gpumesh/v1/ListKeptFilesRequest.ts';
import type { ListNodesReply as _gpumesh_v1_ListNodesReply, ListNodesReply__Output as _gpumesh_v1_ListNodesReply__Output } from './gpumesh/v1/ListNodesReply.ts';
import type { ListNodesRequest as _gpumesh_v1_ListNodesRequest, ListNodesRequest__Output as _gpumesh_v1_ListNodesRequest__Output } from './gpumesh/v1/ListNodesRequest.ts';
import type { ListSecretsReply as _gpumesh_v1_ListSecretsReply, ListSecretsReply__Output as _gpumesh_v1_ListSecretsReply__Output } from './gpumesh/v1/ListSecretsReply.ts';
import type { ListSecretsRequest as _gpumesh_v1_ListSecretsRequest, ListSecretsRequest__Output as _gpumesh_v1_ListSecretsRequest__Output } from './gpumesh/v1/ListSecretsRequest.ts';
import type { ListSweepsReply as _gpumesh_v1_ListSweepsReply, ListSweepsReply__Output as _gpumesh_v1_ListSweepsReply__Output } from './gpumesh/v1/ListSweepsReply.ts';
import type { ListSweepsRequest as _gpumesh_v1_ListSweepsRequest, ListSweepsRequest__Output as _gpumesh_v1_ListSweepsRequest__Output } from './gpumesh/v1/ListSweepsRequest.ts';
import type { LocateFilesReply as _gpumesh_v1_LocateFilesReply, LocateFilesReply__Output as _gpumesh_v1_LocateFilesReply__Output } from './gpumesh/v1/LocateFilesReply.ts';
import type { LocateFilesRequest as _gpumesh_v1_LocateFilesRequest, LocateFilesRequest__Output as _gpumesh_v1_LocateFilesRequest__Output } from './gpumesh/v1/LocateFilesRequest.ts';
import type { LogChunk as _gpumesh_v1_LogChunk, LogChunk__Output as _gpumesh_v1_LogChunk__Output } from './gpumesh/v1/LogChunk.ts';
import type { LogInReply as _gpumesh_v1_LogInReply, LogInReply__Output as _gpumesh_v1_LogInReply__Output } from './gpumesh/v1/LogInReply.ts';
import type { LogInRequest as _gpumesh_v1_LogInRequest, LogInRequest__Output as _gpumesh_v1_LogInRequest__Output } from './gpumesh/v1/LogInRequest.ts';
import type { LogRange as _gpumesh_v1_LogRange, LogRange__Output as _gpumesh_v1_LogRange__Output } from './gpumesh/v1/LogRange.ts';
import type { LookForFolderReply as _gpumesh_v1_LookForFolderReply, LookForFolderReply__Output as _gpumesh_v1_LookForFolderReply__Output } from './gpumesh/v1/LookForFolderReply.ts';
import type { LookForFolderRequest as _gpumesh_v1_LookForFolderRequest, LookForFolderRequest__Output as _gpumesh_v1_LookForFolderRequest__Output } from './gpumesh/v1/LookForFolderRequest.ts';
import type { MarkObservation as _gpumesh_v1_MarkObservation, MarkObservation__Output as _gpumesh_v1_MarkObservation__Output } from './gpumesh/v1/MarkObservation.ts';
import type { MarkRequest as _gpumesh_v1_MarkRequest, MarkRequest__Output as _gpumesh_v1_MarkRequest__Output } from './gpumesh/v1/MarkRequest.ts';
import type { MeasureDiskRequest as _gpumesh_v1_MeasureDiskRequest, MeasureDiskRequest__Output as _gpumesh_v1_MeasureDiskRequest__Output } from './gpumesh/v1/MeasureDiskRequest.ts';
import type { MemberChanges as _gpumesh_v1_MemberChanges, MemberChanges__Output as _gpumesh_v1_MemberChanges__Output } from './gpumesh/v1/MemberChanges.ts';
import type { MixedInFiles as _gpumesh_v1_MixedInFiles, MixedInFiles__Output as _gpumesh_v1_MixedInFiles__Output } from './gpumesh/v1/MixedInFiles.ts';
import type { MoveNodeRequest as _gpumesh_v1_MoveNodeRequest, MoveNodeRequest__Output as _gpumesh_v1_MoveNodeRequest__Output } from './gpumesh/v1/MoveNodeRequest.ts';
import type { NamedMarkCheck as _gpumesh_v1_NamedMarkCheck, NamedMarkCheck__Output as _gpumesh_v1_NamedMarkCheck__Output } from './gpumesh/v1/NamedMarkCheck.ts';
import type { NamedMarkObservation as _gpumesh_v1_NamedMarkObservation, NamedMarkObservation__Output as _gpumesh_v1_NamedMarkObservation__Output } from './gpumesh/v1/NamedMarkObservation.ts';
import type { NetworkCut as _gpumesh_v1_NetworkCut, NetworkCut__Output as _gpumesh_v1_NetworkCut__Output } from './gpumesh/v1/NetworkCut.ts';
import type { Node as _gpumesh_v1_Node, Node__Output as _gpumesh_v1_Node__Output } from './gpumesh/v1/Node.ts';
import type { NodeCertificateClient as _gpumesh_v1_NodeCertificateClient, NodeCertificateDefinition as _gpumesh_v1_NodeCertificateDefinition } from './gpumesh/v1/NodeCertificate.ts';
import type { NodeDisk as _gpumesh_v1_NodeDisk, NodeDisk__Output as _gpumesh_v1_NodeDisk__Output } from './gpumesh/v1/NodeDisk.ts';
import type { NodeLauncher as _gpumesh_v1_NodeLauncher, NodeLauncher__Output as _gpumesh_v1_NodeLauncher__Output } from './gpumesh/v1/NodeLauncher.ts';
import type { NodeWait as _gpumesh_v1_NodeWait, NodeWait__Output as _gpumesh_v1_NodeWait__Output } from './gpumesh/v1/NodeWait.ts';
import type { NotLeader as _gpumesh_v1_NotLeader, NotLeader__Output as _gpumesh_v1_NotLeader__Output } from './gpumesh/v1/NotLeader.ts';
import type { NoteCheckpointReply as _gpumesh_v1_NoteCheckpointReply, NoteCheckpointReply__Output as _gpumesh_v1_NoteCheckpointReply__Output } from './gpumesh/v1/NoteCheckpointReply.ts';
import type { NoteCheckpointRequest as _gpumesh_v1_NoteCheckpointRequest, NoteCheckpointRequest__Output as _gpumesh_v1_NoteCheckpointRequest__Output } from './gpumesh/v1/NoteCheckpointRequest.ts';
import type { ParseFileRequest as _gpumesh_v1_ParseFileRequest, ParseFileRequest__Output as _gpumesh_v1_ParseFileRequest__Output } from './gpumesh/v1/ParseFileRequest.ts';
import type { ParsedFile as _gpumesh_v1_ParsedFile, ParsedFile__Output as _gpumesh_v1_ParsedFile__Output } from './gpumesh/v1/ParsedFile.ts';
import type { PartActivity as _gpumesh_v1_PartActivity, PartActivity__Output as _gpumesh_v1_PartActivity__Output } from './gpumesh/v1/PartActivity.ts';
import type { PartStatus as _gpumesh_v1_PartStatus, PartStatus__Output as _gpumesh_v1_PartStatus__Output } from './gpumesh/v1/PartStatus.ts';
import type { PeerClient as _gpumesh_v1_PeerClient, PeerDefinition as _gpumesh_v1_PeerDefinition } from './gpumesh/v1/Peer.ts';
import type { PeopleOfMesh as _gpumesh_v1_PeopleOfMesh, PeopleOfMesh__Output as _gpumesh_v1_PeopleOfMesh__Output } from './gpumesh/v1/PeopleOfMesh.ts';
import type { PersonOfMesh as _gpumesh_v1_PersonOfMesh, PersonOfMesh__Output as _gpumesh_v1_PersonOfMesh__Output } from './gpumesh/v1/PersonOfMesh.ts';
import type { PinDirectoryReply as _gpumesh_v1_PinDirectoryReply, PinDirectoryReply__Output as _gpumesh_v1_PinDirectoryReply__Output } from './gpumesh/v1/PinDirectoryReply.ts';
import type { PlaceArtifactReply as _gpumesh_v1_PlaceArtifactReply, PlaceArtifactReply__Output as _gpumesh_v1_PlaceArtifactReply__Output } from './gpumesh/v1/PlaceArtifactReply.ts';
import type { PlaceArtifactRequest as _gpumesh_v1_PlaceArtifactRequest, PlaceArtifactRequest__Output as _gpumesh_v1_PlaceArtifactRequest__Output } from './gpumesh/v1/PlaceArtifactRequest.ts';
import type { PoolOrder as _gpumesh_v1_PoolOrder, PoolOrder__Output as _gpumesh_v1_PoolOrder__Output } from './gpumesh/v1/PoolOrder.ts';
import type { PrefetchProgress as _gpumesh_v1_PrefetchProgress, PrefetchProgress__Output as _gpumesh_v1_PrefetchProgress__Output } from './gpumesh/v1/PrefetchProgress.ts';
import type { PrefetchRequest as _gpumesh_v1_PrefetchRequest, PrefetchRequest__Output as _gpumesh_v1_PrefetchRequest__Output } from './gpumesh/v1/PrefetchRequest.ts';
import type { PrefetchedFolder as _gpumesh_v1_PrefetchedFolder, PrefetchedFolder__Output as _gpumesh_v1_PrefetchedFolder__Output } from './gpumesh/v1/PrefetchedFolder.ts';
import type { PrefetchedImage as _gpumesh_v1_PrefetchedImage, PrefetchedImage__Output as _gpumesh_v1_PrefetchedImage__Output } from './gpumesh/v1/PrefetchedImage.ts';
import type { PrefetchedTree as _gpumesh_v1_PrefetchedTree, PrefetchedTree__Output as _gpumesh_v1_PrefetchedTree__Output } from './gpumesh/v1/PrefetchedTree.ts';
import type { PrepareOrder as _gpumesh_v1_PrepareOrder, PrepareOrder__Output as _gpumesh_v1_PrepareOrder__Output } from './gpumesh/v1/PrepareOrder.ts';
import type { ProbeCall as _gpumesh_v1_ProbeCall, ProbeCall__Output as _gpumesh_v1_ProbeCall__Output } from './gpumesh/v1/ProbeCall.ts';
import type { ProbeListener as _gpumesh_v1_ProbeListener, ProbeListener__Output as _gpumesh_v1_ProbeListener__Output } from './gpumesh/v1/ProbeListener.ts';
import type { ProbeReply as _gpumesh_v1_ProbeReply, ProbeReply__Output as _gpumesh_v1_ProbeReply__Output } from './gpumesh/v1/ProbeReply.ts';
import type { ProbeRequest as _gpumesh_v1_ProbeRequest, ProbeRequest__Output as _gpumesh_v1_ProbeRequest__Output } from './gpumesh/v1/ProbeRequest.ts';
import type { PruneDirectoryRequest as _gpumesh_v1_PruneDirectoryRequest, PruneDirectoryRequest__Output as _gpumesh_v1_PruneDirectoryRequest__Output } from './gpumesh/v1/PruneDirectoryRequest.ts';
import type { PutContentInput as _gpumesh_v1_PutContentInput, PutContentInput__Output as _gpumesh_v1_PutContentInput__Output } from './gpumesh/v1/PutContentInput.ts';
import type { PutContentOutput as _gpumesh_v1_PutContentOutput, PutContentOutput__Output as _gpumesh_v1_PutContentOutput__Output } from './gpumesh/v1/PutContentOutput.ts';
import type { PutTreeOutput as _gpumesh_v1_PutTreeOutput, PutTreeOutput__Output as _gpumesh_v1_PutTreeOutput__Output } from './gpumesh/v1/PutTreeOutput.ts';
import type { PutTreeRequest as _gpumesh_v1_PutTreeRequest, PutTreeRequest__Output as _gpumesh_v1_PutTreeRequest__Output } from './gpumesh/v1/PutTreeRequest.ts';
import type { PythonEnvironment as _gpumesh_v1_PythonEnvironment, PythonEnvironment__Output as _gpumesh_v1_PythonEnvironment__Output } from './gpumesh/v1/PythonEnvironment.ts';
import type { RaftClient as _gpumesh_v1_RaftClient, RaftDefinition as _gpumesh_v1_RaftDefinition } from './gpumesh/v1/Raft.ts';
import type { RaftBatch as _gpumesh_v1_RaftBatch, RaftBatch__Output as _gpumesh_v1_RaftBatch__Output } from './gpumesh/v1/RaftBatch.ts';
import type { RaftEntry as _gpumesh_v1_RaftEntry, RaftEntry__Output as _gpumesh_v1_RaftEntry__Output } from './gpumesh/v1/RaftEntry.ts';
import type { RaftHello as _gpumesh_v1_RaftHello, RaftHello__Output as _gpumesh_v1_RaftHello__Output } from './gpumesh/v1/RaftHello.ts';
import type { RaftMessage as _gpumesh_v1_RaftMessage, RaftMessage__Output as _gpumesh_v1_RaftMessage__Output } from './gpumesh/v1/RaftMessage.ts';
import type { RaftOpening as _gpumesh_v1_RaftOpening, RaftOpening__Output as _gpumesh_v1_RaftOpening__Output } from './gpumesh/v1/RaftOpening.ts';
import type { RaftReceipt as _gpumesh_v1_RaftReceipt, RaftReceipt__Output as _gpumesh_v1_RaftReceipt__Output } from './gpumesh/v1/RaftReceipt.ts';
import type { RaftSnapshot as _gpumesh_v1_RaftSnapshot, RaftSnapshot__Output as _gpumesh_v1_RaftSnapshot__Output } from './gpumesh/v1/RaftSnapshot.ts';
import type { RankedTrial as _gpumesh_v1_RankedTrial, RankedTrial__Output as _gpumesh_v1_RankedTrial__Output } from './gpumesh/v1/RankedTrial.ts';
import type { RdmaLink as _gpumesh_v1_RdmaLink, RdmaLink__Output as _gpumesh_v1_RdmaLink__Output } from './gpumesh/v1/RdmaLink.ts';
import type { RdmaPort as _gpumesh_v1_RdmaPort, RdmaPort__Output as _gpumesh_v1_RdmaPort__Output } from './gpumesh/v1/RdmaPort.ts';
import type { ReadContentRequest as _gpumesh_v1_ReadContentRequest, ReadContentRequest__Output as _gpumesh_v1_ReadContentRequest__Output } from './gpumesh/v1/ReadContentRequest.ts';
import type { ReadHeldLogRequest as _gpumesh_v1_ReadHeldLogRequest, ReadHeldLogRequest__Output as _gpumesh_v1_ReadHeldLogRequest__Output } from './gpumesh/v1/ReadHeldLogRequest.ts';
import type { ReadJobFileRequest as _gpumesh_v1_ReadJobFileRequest, ReadJobFileRequest__Output as _gpumesh_v1_ReadJobFileRequest__Output } from './gpumesh/v1/ReadJobFileRequest.ts';
import type { ReadJobUploadRequest as _gpumesh_v1_ReadJobUploadRequest, ReadJobUploadRequest__Output as _gpumesh_v1_ReadJobUploadRequest__Output } from './gpumesh/v1/ReadJobUploadRequest.ts';
import type { ReadLogRequest as _gpumesh_v1_ReadLogRequest, ReadLogRequest__Output as _gpumesh_v1_ReadLogRequest__Output } from './gpumesh/v1/ReadLogRequest.ts';
import type { RelayBytes as _gpumesh_v1_RelayBytes, RelayBytes__Output as _gpumesh_v1_RelayBytes__Output } from './gpumesh/v1/RelayBytes.ts';
import type { ReleaseNodesRequest as _gpumesh_v1_ReleaseNodesRequest, ReleaseNodesRequest__Output as _gpumesh_v1_ReleaseNodesRequest__Output } from './gpumesh/v1/ReleaseNodesRequest.ts';
import type { RemoveJobsReply as _gpumesh_v1_RemoveJobsReply, RemoveJobsReply__Output as _gpumesh_v1_RemoveJobsReply__Output } from './gpumesh/v1/RemoveJobsReply.ts';
import type { RemoveJobsRequest as _gpumesh_v1_RemoveJobsRequest, RemoveJobsRequest__Output as _gpumesh_v1_RemoveJobsRequest__Output } from './gpumesh/v1/RemoveJobsRequest.ts';
import type { RemovedNodes as _gpumesh_v1_RemovedNodes, RemovedNodes__Output as _gpumesh_v1_RemovedNodes__Output } from './gpumesh/v1/RemovedNodes.ts';
import type { RenewCertificateReply as _gpumesh_v1_RenewCertificateReply, RenewCertificateReply__Output as _gpumesh_v1_RenewCertificateReply__Output } from './gpumesh/v1/RenewCertificateReply.ts';
import type { RenewCertificateRequest as _gpumesh_v1_RenewCertificateRequest, RenewCertificateRequest__Output as _gpumesh_v1_RenewCertificateRequest__Output } from './gpumesh/v1/RenewCertificateRequest.ts';
import type { Renewal as _gpumesh_v1_Renewal, Renewal__Output as _gpumesh_v1_Renewal__Output } from './gpumesh/v1/Renewal.ts';
import type { RenewalAccepted as _gpumesh_v1_RenewalAccepted, RenewalAccepted__Output as _gpumesh_v1_RenewalAccepted__Output } from './gpumesh/v1/RenewalAccepted.ts';
import type { ReportCheckpointReply as _gpumesh_v1_ReportCheckpointReply, ReportCheckpointReply__Output as _gpumesh_v1_ReportCheckpointReply__Output } from './gpumesh/v1/ReportCheckpointReply.ts';
import type { ReportCheckpointRequest as _gpumesh_v1_ReportCheckpointRequest, ReportCheckpointRequest__Output as _gpumesh_v1_ReportCheckpointRequest__Output } from './gpumesh/v1/ReportCheckpointRequest.ts';
import type { ReportHoldingsReply as _gpumesh_v1_ReportHoldingsReply, ReportHoldingsReply__Output as _gpumesh_v1_ReportHoldingsReply__Output } from './gpumesh/v1/ReportHoldingsReply.ts';
import type { ReportHoldingsRequest as _gpumesh_v1_ReportHoldingsRequest, ReportHoldingsRequest__Output as _gpumesh_v1_ReportHoldingsRequest__Output } from './gpumesh/v1/ReportHoldingsRequest.ts';
import type { ReportSettled as _gpumesh_v1_ReportSettled, ReportSettled__Output as _gpumesh_v1_ReportSettled__Output } from './gpumesh/v1/ReportSettled.ts';
import type { RerunJobRequest as _gpumesh_v1_RerunJobRequest, RerunJobRequest__Output as _gpumesh_v1_RerunJobRequest__Output } from './gpumesh/v1/RerunJobRequest.ts';
import type { Reservation as _gpumesh_v1_Reservation, Reservation__Output as _gpumesh_v1_Reservation__Output } from './gpumesh/v1/Reservation.ts';
import type { ReserveNodesRequest as _gpumesh_v1_ReserveNodesRequest, ReserveNodesRequest__Output as _gpumesh_v1_ReserveNodesRequest__Output } from './gpumesh/v1/ReserveNodesRequest.ts';
import type { ResetGpusReply as _gpumesh_v1_ResetGpusReply, ResetGpusReply__Output as _gpumesh_v1_ResetGpusReply__Output } from './gpumesh/v1/ResetGpusReply.ts';
import type { ResetGpusRequest as _gpumesh_v1_ResetGpusRequest, ResetGpusRequest__Output as _gpumesh_v1_ResetGpusRequest__Output } from './gpumesh/v1/ResetGpusRequest.ts';
import type { ResubmitJobRequest as _gpumesh_v1_ResubmitJobRequest, ResubmitJobRequest__Output as _gpumesh_v1_ResubmitJobRequest__Output } from './gpumesh/v1/ResubmitJobRequest.ts';
import type { ResumeJobRequest as _gpumesh_v1_ResumeJobRequest, ResumeJobRequest__Output as _gpumesh_v1_ResumeJobRequest__Output } from './gpumesh/v1/ResumeJobRequest.ts';
import type { ResumeNodesRequest as _gpumesh_v1_ResumeNodesRequest, ResumeNodesRequest__Output as _gpumesh_v1_ResumeNodesRequest__Output } from './gpumesh/v1/ResumeNodesRequest.ts';
import type { SaveObservation as _gpumesh_v1_SaveObservation, SaveObservation__Output as _gpumesh_v1_SaveObservation__Output } from './gpumesh/v1/SaveObservation.ts';
import type { Secrets as _gpumesh_v1_Secrets, Secrets__Output as _gpumesh_v1_Secrets__Output } from './gpumesh/v1/Secrets.ts';
import type { SetPersonalSecretRequest as _gpumesh_v1_SetPersonalSecretRequest, SetPersonalSecretRequest__Output as _gpumesh_v1_SetPersonalSecretRequest__Output } from './gpumesh/v1/SetPersonalSecretRequest.ts';
import type { SetSecretReply as _gpumesh_v1_SetSecretReply, SetSecretReply__Output as _gpumesh_v1_SetSecretReply__Output } from './gpumesh/v1/SetSecretReply.ts';
import type { SetSecretRequest as _gpumesh_v1_SetSecretRequest, SetSecretRequest__Output as _gpumesh_v1_SetSecretRequest__Output } from './gpumesh/v1/SetSecretRequest.ts';
import type { SettledJobsReply as _gpumesh_v1_SettledJobsReply, SettledJobsReply__Output as _gpumesh_v1_SettledJobsReply__Output } from './gpumesh/v1/SettledJobsReply.ts';
import type { SettledJobsRequest as _gpumesh_v1_SettledJobsRequest, SettledJobsRequest__Output as _gpumesh_v1_SettledJobsRequest__Output } from './gpumesh/v1/SettledJobsRequest.ts';
import type { SharedFolder as _gpumesh_v1_SharedFolder, SharedFolder__Output as _gpumesh_v1_SharedFolder__Output } from './gpumesh/v1/SharedFolder.ts';
import type { ShellExit as _gpumesh_v1_ShellExit, ShellExit__Output as _gpumesh_v1_ShellExit__Output } from './gpumesh/v1/ShellExit.ts';
import type { ShellInput as _gpumesh_v1_ShellInput, ShellInput__Output as _gpumesh_v1_ShellInput__Output } from './gpumesh/v1/ShellInput.ts';
import type { ShellOpen as _gpumesh_v1_ShellOpen, ShellOpen__Output as _gpumesh_v1_ShellOpen__Output } from './gpumesh/v1/ShellOpen.ts';
import type { ShellOutput as _gpumesh_v1_ShellOutput, ShellOutput__Output as _gpumesh_v1_ShellOutput__Output } from './gpumesh/v1/ShellOutput.ts';
import type { ShellStop as _gpumesh_v1_ShellStop, ShellStop__Output as _gpumesh_v1_ShellStop__Output } from './gpumesh/v1/ShellStop.ts';
import type { ShowCertificateReply as _gpumesh_v1_ShowCertificateReply, ShowCertificateReply__Output as _gpumesh_v1_ShowCertificateReply__Output } from './gpumesh/v1/ShowCertificateReply.ts';
import type { ShowCertificateRequest as _gpumesh_v1_ShowCertificateRequest, ShowCertificateRequest__Output as _gpumesh_v1_ShowCertificateRequest__Output } from './gpumesh/v1/ShowCertificateRequest.ts';
import type { SnapshotChunk as _gpumesh_v1_SnapshotChunk, SnapshotChunk__Output as _gpumesh_v1_SnapshotChunk__Output } from './gpumesh/v1/SnapshotChunk.ts';
import type { SnapshotHeader as _gpumesh_v1_SnapshotHeader, SnapshotHeader__Output as _gpumesh_v1_SnapshotHeader__Output } from './gpumesh/v1/SnapshotHeader.ts';
import type { SnapshotPart as _gpumesh_v1_SnapshotPart, SnapshotPart__Output as _gpumesh_v1_SnapshotPart__Output } from './gpumesh/v1/SnapshotPart.ts';
import type { SnapshotReceipt as _gpumesh_v1_SnapshotReceipt, SnapshotReceipt__Output as _gpumesh_v1_SnapshotReceipt__Output } from './gpumesh/v1/SnapshotReceipt.ts';
import type { SnapshotStatus as _gpumesh_v1_SnapshotStatus, SnapshotStatus__Output as _gpumesh_v1_SnapshotStatus__Output } from './gpumesh/v1/SnapshotStatus.ts';
import type { StartOrder as _gpumesh_v1_StartOrder, StartOrder__Output as _gpumesh_v1_StartOrder__Output } from './gpumesh/v1/StartOrder.ts';
import type { StartTimes as _gpumesh_v1_StartTimes, StartTimes__Output as _gpumesh_v1_StartTimes__Output } from './gpumesh/v1/StartTimes.ts';
import type { StateRecord as _gpumesh_v1_StateRecord, StateRecord__Output as _gpumesh_v1_StateRecord__Output } from './gpumesh/v1/StateRecord.ts';
import type { StopOrder as _gpumesh_v1_StopOrder, StopOrder__Output as _gpumesh_v1_StopOrder__Output } from './gpumesh/v1/StopOrder.ts';
import type { Storage as _gpumesh_v1_Storage, Storage__Output as _gpumesh_v1_Storage__Output } from './gpumesh/v1/Storage.ts';
import type { StorageClock as _gpumesh_v1_StorageClock, StorageClock__Output as _gpumesh_v1_StorageClock__Output } from './gpumesh/v1/StorageClock.ts';
import type { StorageUse as _gpumesh_v1_StorageUse, StorageUse__Output as _gpumesh_v1_StorageUse__Output } from './gpumesh/v1/StorageUse.ts';
import type { SubmitJobReply as _gpumesh_v1_SubmitJobReply, SubmitJobReply__Output as _gpumesh_v1_SubmitJobReply__Output } from './gpumesh/v1/SubmitJobReply.ts';
import type { SubmitJobRequest as _gpumesh_v1_SubmitJobRequest, SubmitJobRequest__Output as _gpumesh_v1_SubmitJobRequest__Output } from './gpumesh/v1/SubmitJobRequest.ts';
import type { SubmitJobsReply as _gpumesh_v1_SubmitJobsReply, SubmitJobsReply__Output as _gpumesh_v1_SubmitJobsReply__Output } from './gpumesh/v1/SubmitJobsReply.ts';
import type { SubmitJobsRequest as _gpumesh_v1_SubmitJobsRequest, SubmitJobsRequest__Output as _gpumesh_v1_SubmitJobsRequest__Output } from './gpumesh/v1/SubmitJobsRequest.ts';
import type { Sweep as _gpumesh_v1_Sweep, Sweep__Output as _gpumesh_v1_Sweep__Output } from './gpumesh/v1/Sweep.ts';
import type { SweepMetric as _gpumesh_v1_SweepMetric, SweepMetric__Output as _gpumesh_v1_SweepMetric__Output } from './gpumesh/v1/SweepMetric.ts';
import type { TaskIndexes as _gpumesh_v1_TaskIndexes, TaskIndexes__Output as _gpumesh_v1_TaskIndexes__Output } from './gpumesh/v1/TaskIndexes.ts';
import type { Terminal as _gpumesh_v1_Terminal, Terminal__Output as _gpumesh_v1_Terminal__Output } from './gpumesh/v1/Terminal.ts';
import type { TestifyRequest as _gpumesh_v1_TestifyRequest, TestifyRequest__Output as _gpumesh_v1_TestifyRequest__Output } from './gpumesh/v1/TestifyRequest.ts';
import type { Testimony as _gpumesh_v1_Testimony, Testimony__Output as _gpumesh_v1_Testimony__Output } from './gpumesh/v1/Testimony.ts';
import type { ThawAtMarkReply as _gpumesh_v1_ThawAtMarkReply, ThawAtMarkReply__Output as _gpumesh_v1_ThawAtMarkReply__Output } from './gpumesh/v1/ThawAtMarkReply.ts';
import type { TransferGrant as _gpumesh_v1_TransferGrant, TransferGrant__Output as _gpumesh_v1_TransferGrant__Output } from './gpumesh/v1/TransferGrant.ts';
import type { TransferProgress as _gpumesh_v1_TransferProgress, TransferProgress__Output as _gpumesh_v1_TransferProgress__Output } from './gpumesh/v1/TransferProgress.ts';
import type { TreeReply as _gpumesh_v1_TreeReply, TreeReply__Output as _gpumesh_v1_TreeReply__Output } from './gpumesh/v1/TreeReply.ts';
import type { TreeRequest as _gpumesh_v1_TreeRequest, TreeRequest__Output as _gpumesh_v1_TreeRequest__Output } from './gpumesh/v1/TreeRequest.ts';
import type { Trial as _gpumesh_v1_Trial, Trial__Output as _gpumesh_v1_Trial__Output } from './gpumesh/v1/Trial.ts';
import type { TunnelInput as _gpumesh_v1_TunnelInput, TunnelInput__Output as _gpumesh_v1_TunnelInput__Output } from './gpumesh/v1/TunnelInput.ts';
import type { TunnelOpen as _gpumesh_v1_TunnelOpen, TunnelOpen__Output as _gpumesh_v1_TunnelOpen__Output } from './gpumesh/v1/TunnelOpen.ts';
import type { TunnelOpened as _gpumesh_v1_TunnelOpened, TunnelOpened__Output as _gpumesh_v1_TunnelOpened__Output } from './gpumesh/v1/TunnelOpened.ts';
import type { TunnelOutput as _gpumesh_v1_TunnelOutput, TunnelOutput__Output as _gpumesh_v1_TunnelOutput__Output } from './gpumesh/v1/TunnelOutput.ts';
import type { UnixAccount as _gpumesh_v1_UnixAccount, UnixAccount__Output as _gpumesh_v1_UnixAccount__Output } from './gpumesh/v1/UnixAccount.ts';
import type { UploadedData as _gpumesh_v1_UploadedData, UploadedData__Output as _gpumesh_v1_UploadedData__Output } from './gpumesh/v1/UploadedData.ts';
import type { UploadedEnvironment as _gpumesh_v1_UploadedEnvironment, UploadedEnvironment__Output as _gpumesh_v1_UploadedEnvironment__Output } from './gpumesh/v1/UploadedEnvironment.ts';
import type { UsedContentsReply as _gpumesh_v1_UsedContentsReply, UsedContentsReply__Output as _gpumesh_v1_UsedContentsReply__Output } from './gpumesh/v1/UsedContentsReply.ts';
import type { UsedContentsRequest as _gpumesh_v1_UsedContentsRequest, UsedContentsRequest__Output as _gpumesh_v1_UsedContentsRequest__Output } from './gpumesh/v1/UsedContentsRequest.ts';
import type { UserCertificatesClient as _gpumesh_v1_UserCertificatesClient, UserCertificatesDefinition as _gpumesh_v1_UserCertificatesDefinition } from './gpumesh/v1/UserCertificates.ts';
import type { UserCommand as _gpumesh_v1_UserCommand, UserCommand__Output as _gpumesh_v1_UserCommand__Output } from './gpumesh/v1/UserCommand.ts';
import type { VariableChanges as _gpumesh_v1_VariableChanges, VariableChanges__Output as _gpumesh_v1_VariableChanges__Output } from './gpumesh/v1/VariableChanges.ts';
import type { VolumeSupport as _gpumesh_v1_VolumeSupport, VolumeSupport__Output as _gpumesh_v1_VolumeSupport__Output } from './gpumesh/v1/VolumeSupport.ts';
import type { Wait as _gpumesh_v1_Wait, Wait__Output as _gpumesh_v1_Wait__Output } from './gpumesh/v1/Wait.ts';
import type { Welcome as _gpumesh_v1_Welcome, Welcome__Output as _gpumesh_v1_Welcome__Output } from './gpumesh/v1/Welcome.ts';
import type { WitnessSet as _gpumesh_v1_WitnessSet, WitnessSet__Output as _gpumesh_v1_WitnessSet__Output } from './gpumesh/v1/WitnessSet.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  gpumesh: {
    v1: {
      Acquaintance: SubtypeConstructor<typeof grpc.Client, _gpumesh_v1_AcquaintanceClient> & { service: _gpumesh_v1_AcquaintanceDefinition }
      AppendLogsReply: MessageTypeDefinition<_gpumesh_v1_AppendLogsReply, _gpumesh_v1_AppendLogsReply__Output>
      AppendLogsRequest: MessageTypeDefinition<_gpumesh_v1_AppendLogsRequest, _gpumesh_v1_AppendLogsRequest__Output>
      ArrayMember: MessageTypeDefinition<_gpumesh_v1_ArrayMember, _gpumesh_v1_ArrayMember__Output>
      ArtifactAtRisk: MessageTypeDefinition<_gpumesh_v1_ArtifactAtRisk, _gpumesh_v1_ArtifactAtRisk__Output>
      Attempt: MessageTypeDefinition<_gpumesh_v1_Attempt, _gpumesh_v1_Attempt__Output>
      AttemptNetwork: MessageTypeDefinition<_gpumesh_v1_AttemptNetwork, _gpumesh_v1_AttemptNetwork__Output>
      AttemptPart: MessageTypeDefinition<_gpumesh_v1_AttemptPart, _gpumesh_v1_AttemptPart__Output>
      AuditEntry: MessageTypeDefinition<_gpumesh_v1_AuditEntry, _gpumesh_v1_AuditEntry__Output>
      AwaitCheckpointReply: MessageTypeDefinition<_gpumesh_v1_AwaitCheckpointReply, _gpumesh_v1_AwaitCheckpointReply__Output>
      AwaitCheckpointRequest: MessageTypeDefinition<_gpumesh_v1_AwaitCheckpointRequest, _gpumesh_v1_AwaitCheckpointRequest__Output>
      BucketReply: MessageTypeDefinition<_gpumesh_v1_BucketReply, _gpumesh_v1_BucketReply__Output>
      BucketRequest: MessageTypeDefinition<_gpumesh_v1_BucketRequest, _gpumesh_v1_BucketRequest__Output>
      CancelJobReply: MessageTypeDefinition<_gpumesh_v1_CancelJobReply, _gpumesh_v1_CancelJobReply__Output>
      CancelJobRequest: MessageTypeDefinition<_gpumesh_v1_CancelJobRequest, _gpumesh_v1_CancelJobRequest__Output>
      CancelPlan: MessageTypeDefinition<_gpumesh_v1_CancelPlan, _gpumesh_v1_CancelPlan__Output>
      CaptureDirectoryReply: MessageTypeDefinition<_gpumesh_v1_CaptureDirectoryReply, _gpumesh_v1_CaptureDirectoryReply__Output>
      CaptureDirectoryRequest: MessageTypeDefinition<_gpumesh_v1_CaptureDirectoryRequest, _gpumesh_v1_CaptureDirectoryRequest__Output>
      /**
       * Offered to members of the mesh, and under the TLS server name `join.gpumesh` to callers without a valid certificate.
       */
      Certificates: SubtypeConstructor<typeof grpc.Client, _gpumesh_v1_CertificatesClient> & { service: _gpumesh_v1_CertificatesDefinition }
      CertifyPortReply: MessageTypeDefinition<_gpumesh_v1_CertifyPortReply, _gpumesh_v1_CertifyPortReply__Output>
      CertifyPortRequest: MessageTypeDefinition<_gpumesh_v1_CertifyPortRequest, _gpumesh_v1_CertifyPortRequest__Output>
      ChangeJobReply: MessageTypeDefinition<_gpumesh_v1_ChangeJobReply, _gpumesh_v1_ChangeJobReply__Output>
      ChangeJobRequest: MessageTypeDefinition<_gpumesh_v1_ChangeJobRequest, _gpumesh_v1_ChangeJobRequest__Output>
      ChangeSweepRequest: MessageTypeDefinition<_gpumesh_v1_ChangeSweepRequest, _gpumesh_v1_ChangeSweepRequest__Output>
      CheckpointProblem: MessageTypeDefinition<_gpumesh_v1_CheckpointProblem, _gpumesh_v1_CheckpointProblem__Output>
      CheckpointStatus: MessageTypeDefinition<_gpumesh_v1_CheckpointStatus, _gpumesh_v1_CheckpointStatus__Output>
      ClearNodesRequest: MessageTypeDefinition<_gpumesh_v1_ClearNodesRequest, _gpumesh_v1_ClearNodesRequest__Output>
      Clearing: MessageTypeDefinition<_gpumesh_v1_Clearing, _gpumesh_v1_Clearing__Output>
      CommandEnd: MessageTypeDefinition<_gpumesh_v1_CommandEnd, _gpumesh_v1_CommandEnd__Output>
      CommandInput: MessageTypeDefinition<_gpumesh_v1_CommandInput, _gpumesh_v1_CommandInput__Output>
      CommandStop: MessageTypeDefinition<_gpumesh_v1_CommandStop, _gpumesh_v1_CommandStop__Output>
      ConfirmDeadReply: MessageTypeDefinition<_gpumesh_v1_ConfirmDeadReply, _gpumesh_v1_ConfirmDeadReply__Output>
      ConfirmDeadRequest: MessageTypeDefinition<_gpumesh_v1_ConfirmDeadRequest, _gpumesh_v1_ConfirmDeadRequest__Output>
      Content: MessageTypeDefinition<_gpumesh_v1_Content, _gpumesh_v1_Content__Output>
      ContentPiece: MessageTypeDefinition<_gpumesh_v1_ContentPiece, _gpumesh_v1_ContentPiece__Output>
      ControlOwnJobRequest: MessageTypeDefinition<_gpumesh_v1_ControlOwnJobRequest, _gpumesh_v1_ControlOwnJobRequest__Output>
      CopyJobFolderReply: MessageTypeDefinition<_gpumesh_v1_CopyJobFolderReply, _gpumesh_v1_CopyJobFolderReply__Output>
      CopyJobFolderRequest: MessageTypeDefinition<_gpumesh_v1_CopyJobFolderRequest, _gpumesh_v1_CopyJobFolderRequest__Output>
      CopyLogsReply: MessageTypeDefinition<_gpumesh_v1_CopyLogsReply, _gpumesh_v1_CopyLogsReply__Output>
      CopyLogsRequest: MessageTypeDefinition<_gpumesh_v1_CopyLogsRequest, _gpumesh_v1_CopyLogsRequest__Output>
      CopyResultsRequest: MessageTypeDefinition<_gpumesh_v1_CopyResultsRequest, _gpumesh_v1_CopyResultsRequest__Output>
      CreateSweepRequest: MessageTypeDefinition<_gpumesh_v1_CreateSweepRequest, _gpumesh_v1_CreateSweepRequest__Output>
      DataFolder: MessageTypeDefinition<_gpumesh_v1_DataFolder, _gpumesh_v1_DataFolder__Output>
      DecideDeletionReply: MessageTypeDefinition<_gpumesh_v1_DecideDeletionReply, _gpumesh_v1_DecideDeletionReply__Output>
      DecideDeletionRequest: MessageTypeDefinition<_gpumesh_v1_DecideDeletionRequest, _gpumesh_v1_DecideDeletionRequest__Output>
      DeletionCandidate: MessageTypeDefinition<_gpumesh_v1_DeletionCandidate, _gpumesh_v1_DeletionCandidate__Output>
      DeletionVerdict: MessageTypeDefinition<_gpumesh_v1_DeletionVerdict, _gpumesh_v1_DeletionVerdict__Output>
      DialReply: MessageTypeDefinition<_gpumesh_v1_DialReply, _gpumesh_v1_DialReply__Output>
      DialRequest: MessageTypeDefinition<_gpumesh_v1_DialRequest, _gpumesh_v1_DialRequest__Output>
      Directory: MessageTypeDefinition<_gpumesh_v1_Directory, _gpumesh_v1_Directory__Output>
      DirectoryEntry: MessageTypeDefinition<_gpumesh_v1_DirectoryEntry, _gpumesh_v1_DirectoryEntry__Output>
      DirectoryObservation: MessageTypeDefinition<_gpumesh_v1_DirectoryObservation, _gpumesh_v1_DirectoryObservation__Output>
      DirectoryRequest: MessageTypeDefinition<_gpumesh_v1_DirectoryRequest, _gpumesh_v1_DirectoryRequest__Output>
      DiskContents: MessageTypeDefinition<_gpumesh_v1_DiskContents, _gpumesh_v1_DiskContents__Output>
      DiskItem: MessageTypeDefinition<_gpumesh_v1_DiskItem, _gpumesh_v1_DiskItem__Output>
      DiskShare: MessageTypeDefinition<_gpumesh_v1_DiskShare, _gpumesh_v1_DiskShare__Output>
      DiskUse: MessageTypeDefinition<_gpumesh_v1_DiskUse, _gpumesh_v1_DiskUse__Output>
      Drain: MessageTypeDefinition<_gpumesh_v1_Drain, _gpumesh_v1_Drain__Output>
      DrainNodesRequest: MessageTypeDefinition<_gpumesh_v1_DrainNodesRequest, _gpumesh_v1_DrainNodesRequest__Output>
      EarlyStopping: MessageTypeDefinition<_gpumesh_v1_EarlyStopping, _gpumesh_v1_EarlyStopping__Output>
      EnvironmentFolder: MessageTypeDefinition<_gpumesh_v1_EnvironmentFolder, _gpumesh_v1_EnvironmentFolder__Output>
      ExpectedArtifact: MessageTypeDefinition<_gpumesh_v1_ExpectedArtifact, _gpumesh_v1_ExpectedArtifact__Output>
      Explanation: MessageTypeDefinition<_gpumesh_v1_Explanation, _gpumesh_v1_Explanation__Output>
      ExportJobReply: MessageTypeDefinition<_gpumesh_v1_ExportJobReply, _gpumesh_v1_ExportJobReply__Output>
      ExportJobRequest: MessageTypeDefinition<_gpumesh_v1_ExportJobRequest, _gpumesh_v1_ExportJobRequest__Output>
      ExportStatus: MessageTypeDefinition<_gpumesh_v1_ExportStatus, _gpumesh_v1_ExportStatus__Output>
      Fault: MessageTypeDefinition<_gpumesh_v1_Fault, _gpumesh_v1_Fault__Output>
      Fence: MessageTypeDefinition<_gpumesh_v1_Fence, _gpumesh_v1_Fence__Output>
      FetchFromHubRequest: MessageTypeDefinition<_gpumesh_v1_FetchFromHubRequest, _gpumesh_v1_FetchFromHubRequest__Output>
      FetchResultsRequest: MessageTypeDefinition<_gpumesh_v1_FetchResultsRequest, _gpumesh_v1_FetchResultsRequest__Output>
      FilePiece: MessageTypeDefinition<_gpumesh_v1_FilePiece, _gpumesh_v1_FilePiece__Output>
      FindEndedJobsReply: MessageTypeDefinition<_gpumesh_v1_FindEndedJobsReply, _gpumesh_v1_FindEndedJobsReply__Output>
      FindEndedJobsRequest: MessageTypeDefinition<_gpumesh_v1_FindEndedJobsRequest, _gpumesh_v1_FindEndedJobsRequest__Output>
      FindFolderReply: MessageTypeDefinition<_gpumesh_v1_FindFolderReply, _gpumesh_v1_FindFolderReply__Output>
      FindFolderRequest: MessageTypeDefinition<_gpumesh_v1_FindFolderRequest, _gpumesh_v1_FindFolderRequest__Output>
      FolderBytes: MessageTypeDefinition<_gpumesh_v1_FolderBytes, _gpumesh_v1_FolderBytes__Output>
      FromAgent: MessageTypeDefinition<_gpumesh_v1_FromAgent, _gpumesh_v1_FromAgent__Output>
      FromLeader: MessageTypeDefinition<_gpumesh_v1_FromLeader, _gpumesh_v1_FromLeader__Output>
      GetJobRequest: MessageTypeDefinition<_gpumesh_v1_GetJobRequest, _gpumesh_v1_GetJobRequest__Output>
      GetJobSchemaRequest: MessageTypeDefinition<_gpumesh_v1_GetJobSchemaRequest, _gpumesh_v1_GetJobSchemaRequest__Output>
      GetMaskedValuesReply: MessageTypeDefinition<_gpumesh_v1_GetMaskedValuesReply, _gpumesh_v1_GetMaskedValuesReply__Output>
      GetMaskedValuesRequest: MessageTypeDefinition<_gpumesh_v1_GetMaskedValuesRequest, _gpumesh_v1_GetMaskedValuesRequest__Output>
      GetStorageRequest: MessageTypeDefinition<_gpumesh_v1_GetStorageRequest, _gpumesh_v1_GetStorageRequest__Output>
      GetSweepRequest: MessageTypeDefinition<_gpumesh_v1_GetSweepRequest, _gpumesh_v1_GetSweepRequest__Output>
      GitCommit: MessageTypeDefinition<_gpumesh_v1_GitCommit, _gpumesh_v1_GitCommit__Output>
      Goodput: MessageTypeDefinition<_gpumesh_v1_Goodput, _gpumesh_v1_Goodput__Output>
      Gpu: MessageTypeDefinition<_gpumesh_v1_Gpu, _gpumesh_v1_Gpu__Output>
      GpuReading: MessageTypeDefinition<_gpumesh_v1_GpuReading, _gpumesh_v1_GpuReading__Output>
      GrantFilesRequest: MessageTypeDefinition<_gpumesh_v1_GrantFilesRequest, _gpumesh_v1_GrantFilesRequest__Output>
      GrantTransferRequest: MessageTypeDefinition<_gpumesh_v1_GrantTransferRequest, _gpumesh_v1_GrantTransferRequest__Output>
      HasContentReply: MessageTypeDefinition<_gpumesh_v1_HasContentReply, _gpumesh_v1_HasContentReply__Output>
      HasContentRequest: MessageTypeDefinition<_gpumesh_v1_HasContentRequest, _gpumesh_v1_HasContentRequest__Output>
      HeldAttempts: MessageTypeDefinition<_gpumesh_v1_HeldAttempts, _gpumesh_v1_HeldAttempts__Output>
      HeldCheckpointRequest: MessageTypeDefinition<_gpumesh_v1_HeldCheckpointRequest, _gpumesh_v1_HeldCheckpointRequest__Output>
      HeldJobsReply: MessageTypeDefinition<_gpumesh_v1_HeldJobsReply, _gpumesh_v1_HeldJobsReply__Output>
      HeldJobsRequest: MessageTypeDefinition<_gpumesh_v1_HeldJobsRequest, _gpumesh_v1_HeldJobsRequest__Output>
      HeldLogChunk: MessageTypeDefinition<_gpumesh_v1_HeldLogChunk, _gpumesh_v1_HeldLogChunk__Output>
      HeldShare: MessageTypeDefinition<_gpumesh_v1_HeldShare, _gpumesh_v1_HeldShare__Output>
      HeldUploadRequest: MessageTypeDefinition<_gpumesh_v1_HeldUploadRequest, _gpumesh_v1_HeldUploadRequest__Output>
      Hello: MessageTypeDefinition<_gpumesh_v1_Hello, _gpumesh_v1_Hello__Output>
      HoldAnswer: MessageTypeDefinition<_gpumesh_v1_HoldAnswer, _gpumesh_v1_HoldAnswer__Output>
      HoldPing: MessageTypeDefinition<_gpumesh_v1_HoldPing, _gpumesh_v1_HoldPing__Output>
      HttpPiece: MessageTypeDefinition<_gpumesh_v1_HttpPiece, _gpumesh_v1_HttpPiece__Output>
      HttpRequest: MessageTypeDefinition<_gpumesh_v1_HttpRequest, _gpumesh_v1_HttpRequest__Output>
      HubFiles: MessageTypeDefinition<_gpumesh_v1_HubFiles, _gpumesh_v1_HubFiles__Output>
      HubNodeReply: MessageTypeDefinition<_gpumesh_v1_HubNodeReply, _gpumesh_v1_HubNodeReply__Output>
      HubProgress: MessageTypeDefinition<_gpumesh_v1_HubProgress, _gpumesh_v1_HubProgress__Output>
      IdleTimes: MessageTypeDefinition<_gpumesh_v1_IdleTimes, _gpumesh_v1_IdleTimes__Output>
      IndexRun: MessageTypeDefinition<_gpumesh_v1_IndexRun, _gpumesh_v1_IndexRun__Output>
      InstallCertificateReply: MessageTypeDefinition<_gpumesh_v1_InstallCertificateReply, _gpumesh_v1_InstallCertificateReply__Output>
      InstallCertificateRequest: MessageTypeDefinition<_gpumesh_v1_InstallCertificateRequest, _gpumesh_v1_InstallCertificateRequest__Output>
      Interface: MessageTypeDefinition<_gpumesh_v1_Interface, _gpumesh_v1_Interface__Output>
      Introduction: MessageTypeDefinition<_gpumesh_v1_Introduction, _gpumesh_v1_Introduction__Output>
      Invocation: MessageTypeDefinition<_gpumesh_v1_Invocation, _gpumesh_v1_Invocation__Output>
      IssueToUserReply: MessageTypeDefinition<_gpumesh_v1_IssueToUserReply, _gpumesh_v1_IssueToUserReply__Output>
      IssueToUserRequest: MessageTypeDefinition<_gpumesh_v1_IssueToUserRequest, _gpumesh_v1_IssueToUserRequest__Output>
      ItemProgress: MessageTypeDefinition<_gpumesh_v1_ItemProgress, _gpumesh_v1_ItemProgress__Output>
      Items: MessageTypeDefinition<_gpumesh_v1_Items, _gpumesh_v1_Items__Output>
      Job: MessageTypeDefinition<_gpumesh_v1_Job, _gpumesh_v1_Job__Output>
      JobArray: MessageTypeDefinition<_gpumesh_v1_JobArray, _gpumesh_v1_JobArray__Output>
      JobChange: MessageTypeDefinition<_gpumesh_v1_JobChange, _gpumesh_v1_JobChange__Output>
      JobComponent: MessageTypeDefinition<_gpumesh_v1_JobComponent, _gpumesh_v1_JobComponent__Output>
      JobFile: MessageTypeDefinition<_gpumesh_v1_JobFile, _gpumesh_v1_JobFile__Output>
      JobFiles: MessageTypeDefinition<_gpumesh_v1_JobFiles, _gpumesh_v1_JobFiles__Output>
      JobFilter: MessageTypeDefinition<_gpumesh_v1_JobFilter, _gpumesh_v1_JobFilter__Output>
      JobFolderPart: MessageTypeDefinition<_gpumesh_v1_JobFolderPart, _gpumesh_v1_JobFolderPart__Output>
      JobPause: MessageTypeDefinition<_gpumesh_v1_JobPause, _gpumesh_v1_JobPause__Output>
      JobSchema: MessageTypeDefinition<_gpumesh_v1_JobSchema, _gpumesh_v1_JobSchema__Output>
      JobServer: MessageTypeDefinition<_gpumesh_v1_JobServer, _gpumesh_v1_JobServer__Output>
      JobSidecar: MessageTypeDefinition<_gpumesh_v1_JobSidecar, _gpumesh_v1_JobSidecar__Output>
      JobVariable: MessageTypeDefinition<_gpumesh_v1_JobVariable, _gpumesh_v1_JobVariable__Output>
      Join: SubtypeConstructor<typeof grpc.Client, _gpumesh_v1_JoinClient> & { service: _gpumesh_v1_JoinDefinition }
      JoinReply: MessageTypeDefinition<_gpumesh_v1_JoinReply, _gpumesh_v1_JoinReply__Output>
      JoinRequest: MessageTypeDefinition<_gpumesh_v1_JoinRequest, _gpumesh_v1_JoinRequest__Output>
      KeepContentReply: MessageTypeDefinition<_gpumesh_v1_KeepContentReply, _gpumesh_v1_KeepContentReply__Output>
      KeepContentRequest: MessageTypeDefinition<_gpumesh_v1_KeepContentRequest, _gpumesh_v1_KeepContentRequest__Output>
      KeepResultsReply: MessageTypeDefinition<_gpumesh_v1_KeepResultsReply, _gpumesh_v1_KeepResultsReply__Output>
      KeptSecret: MessageTypeDefinition<_gpumesh_v1_KeptSecret, _gpumesh_v1_KeptSecret__Output>
      KeptUpload: MessageTypeDefinition<_gpumesh_v1_KeptUpload, _gpumesh_v1_KeptUpload__Output>
      KnownMembers: MessageTypeDefinition<_gpumesh_v1_KnownMembers, _gpumesh_v1_KnownMembers__Output>
      LeftBehind: MessageTypeDefinition<_gpumesh_v1_LeftBehind, _gpumesh_v1_LeftBehind__Output>
      LeftOutFiles: MessageTypeDefinition<_gpumesh_v1_LeftOutFiles, _gpumesh_v1_LeftOutFiles__Output>
      Leftovers: MessageTypeDefinition<_gpumesh_v1_Leftovers, _gpumesh_v1_Leftovers__Output>
      LeftoversRequest: MessageTypeDefinition<_gpumesh_v1_LeftoversRequest, _gpumesh_v1_LeftoversRequest__Output>
      ListAuditReply: MessageTypeDefinition<_gpumesh_v1_ListAuditReply, _gpumesh_v1_ListAuditReply__Output>
      ListAuditRequest: MessageTypeDefinition<_gpumesh_v1_ListAuditRequest, _gpumesh_v1_ListAuditRequest__Output>
      ListExpectedReply: MessageTypeDefinition<_gpumesh_v1_ListExpectedReply, _gpumesh_v1_ListExpectedReply__Output>
      ListExpectedRequest: MessageTypeDefinition<_gpumesh_v1_ListExpectedRequest, _gpumesh_v1_ListExpectedRequest__Output>
      ListJobFilesRequest: MessageTypeDefinition<_gpumesh_v1_ListJobFilesRequest, _gpumesh_v1_ListJobFilesRequest__Output>
      ListJobsReply: MessageTypeDefinition<_gpumesh_v1_ListJobsReply, _gpumesh_v1_ListJobsReply__Output>
      ListJobsRequest: MessageTypeDefinition<_gpumesh_v1_ListJobsRequest, _gpumesh_v1_ListJobsRequest__Output>
      ListKeptFilesRequest: MessageTypeDefinition<_gpumesh_v1_ListKeptFilesRequest, _gpumesh_v1_ListKeptFilesRequest__Output>
      ListNodesReply: MessageTypeDefinition<_gpumesh_v1_ListNodesReply, _gpumesh_v1_ListNodesReply__Output>
      ListNodesRequest: MessageTypeDefinition<_gpumesh_v1_ListNodesRequest, _gpumesh_v1_ListNodesRequest__Output>
      ListSecretsReply: MessageTypeDefinition<_gpumesh_v1_ListSecretsReply, _gpumesh_v1_ListSecretsReply__Output>
      ListSecretsRequest: MessageTypeDefinition<_gpumesh_v1_ListSecretsRequest, _gpumesh_v1_ListSecretsRequest__Output>
      ListSweepsReply: MessageTypeDefinition<_gpumesh_v1_ListSweepsReply, _gpumesh_v1_ListSweepsReply__Output>
      ListSweepsRequest: MessageTypeDefinition<_gpumesh_v1_ListSweepsRequest, _gpumesh_v1_ListSweepsRequest__Output>
      LocateFilesReply: MessageTypeDefinition<_gpumesh_v1_LocateFilesReply, _gpumesh_v1_LocateFilesReply__Output>
      LocateFilesRequest: MessageTypeDefinition<_gpumesh_v1_LocateFilesRequest, _gpumesh_v1_LocateFilesRequest__Output>
      LogChunk: MessageTypeDefinition<_gpumesh_v1_LogChunk, _gpumesh_v1_LogChunk__Output>
      LogInReply: MessageTypeDefinition<_gpumesh_v1_LogInReply, _gpumesh_v1_LogInReply__Output>
      LogInRequest: MessageTypeDefinition<_gpumesh_v1_LogInRequest, _gpumesh_v1_LogInRequest__Output>
      LogRange: MessageTypeDefinition<_gpumesh_v1_LogRange, _gpumesh_v1_LogRange__Output>
      LogStream: EnumTypeDefinition
      LookForFolderReply: MessageTypeDefinition<_gpumesh_v1_LookForFolderReply, _gpumesh_v1_LookForFolderReply__Output>
      LookForFolderRequest: MessageTypeDefinition<_gpumesh_v1_LookForFolderRequest, _gpumesh_v1_LookForFolderRequest__Output>
      MarkObservation: MessageTypeDefinition<_gpumesh_v1_MarkObservation, _gpumesh_v1_MarkObservation__Output>
      MarkRequest: MessageTypeDefinition<_gpumesh_v1_MarkRequest, _gpumesh_v1_MarkRequest__Output>
      MeasureDiskRequest: MessageTypeDefinition<_gpumesh_v1_MeasureDiskRequest, _gpumesh_v1_MeasureDiskRequest__Output>
      MemberChanges: MessageTypeDefinition<_gpumesh_v1_MemberChanges, _gpumesh_v1_MemberChanges__Output>
      MixedInFiles: MessageTypeDefinition<_gpumesh_v1_MixedInFiles, _gpumesh_v1_MixedInFiles__Output>
      MoveNodeRequest: MessageTypeDefinition<_gpumesh_v1_MoveNodeRequest, _gpumesh_v1_MoveNodeRequest__Output>
      NamedMarkCheck: MessageTypeDefinition<_gpumesh_v1_NamedMarkCheck, _gpumesh_v1_NamedMarkCheck__Output>
      NamedMarkObservation: MessageTypeDefinition<_gpumesh_v1_NamedMarkObservation, _gpumesh_v1_NamedMarkObservation__Output>
      NetworkCut: MessageTypeDefinition<_gpumesh_v1_NetworkCut, _gpumesh_v1_NetworkCut__Output>
      Node: MessageTypeDefinition<_gpumesh_v1_Node, _gpumesh_v1_Node__Output>
      /**
       * The leader calls this on each node during a rotation of the CA key. Only daemons may call it.
       */
      NodeCertificate: SubtypeConstructor<typeof grpc.Client, _gpumesh_v1_NodeCertificateClient> & { service: _gpumesh_v1_NodeCertificateDefinition }
      NodeDisk: MessageTypeDefinition<_gpumesh_v1_NodeDisk, _gpumesh_v1_NodeDisk__Output>
      NodeLauncher: MessageTypeDefinition<_gpumesh_v1_NodeLauncher, _gpumesh_v1_NodeLauncher__Output>
      NodeWait: MessageTypeDefinition<_gpumesh_v1_NodeWait, _gpumesh_v1_NodeWait__Output>
      NotLeader: MessageTypeDefinition<_gpumesh_v1_NotLeader, _gpumesh_v1_NotLeader__Output>
      NoteCheckpointReply: MessageTypeDefinition<_gpumesh_v1_NoteCheckpointReply, _gpumesh_v1_NoteCheckpointReply__Output>
      NoteCheckpointRequest: MessageTypeDefinition<_gpumesh_v1_NoteCheckpointRequest, _gpumesh_v1_NoteCheckpointRequest__Output>
      ParseFileRequest: MessageTypeDefinition<_gpumesh_v1_ParseFileRequest, _gpumesh_v1_ParseFileRequest__Output>
      ParsedFile: MessageTypeDefinition<_gpumesh_v1_ParsedFile, _gpumesh_v1_ParsedFile__Output>
      PartActivity: MessageTypeDefinition<_gpumesh_v1_PartActivity, _gpumesh_v1_PartActivity__Output>
      PartStatus: MessageTypeDefinition<_gpumesh_v1_PartStatus, _gpumesh_v1_PartStatus__Output>
      Peer: SubtypeConstructor<typeof grpc.Client, _gpumesh_v1_PeerClient> & { service: _gpumesh_v1_PeerDefinition }
      PeopleOfMesh: MessageTypeDefinition<_gpumesh_v1_PeopleOfMesh, _gpumesh_v1_PeopleOfMesh__Output>
      PersonOfMesh: MessageTypeDefinition<_gpumesh_v1_PersonOfMesh, _gpumesh_v1_PersonOfMesh__Output>
      PinDirectoryReply: MessageTypeDefinition<_gpumesh_v1_PinDirectoryReply, _gpumesh_v1_PinDirectoryReply__Output>
      PlaceArtifactReply: MessageTypeDefinition<_gpumesh_v1_PlaceArtifactReply, _gpumesh_v1_PlaceArtifactReply__Output>
      PlaceArtifactRequest: MessageTypeDefinition<_gpumesh_v1_PlaceArtifactRequest, _gpumesh_v1_PlaceArtifactRequest__Output>
      PoolOrder: MessageTypeDefinition<_gpumesh_v1_PoolOrder, _gpumesh_v1_PoolOrder__Output>
      PrefetchProgress: MessageTypeDefinition<_gpumesh_v1_PrefetchProgress, _gpumesh_v1_PrefetchProgress__Output>
      PrefetchRequest: MessageTypeDefinition<_gpumesh_v1_PrefetchRequest, _gpumesh_v1_PrefetchRequest__Output>
      PrefetchedFolder: MessageTypeDefinition<_gpumesh_v1_PrefetchedFolder, _gpumesh_v1_PrefetchedFolder__Output>
      PrefetchedImage: MessageTypeDefinition<_gpumesh_v1_PrefetchedImage, _gpumesh_v1_PrefetchedImage__Output>
      PrefetchedTree: MessageTypeDefinition<_gpumesh_v1_PrefetchedTree, _gpumesh_v1_PrefetchedTree__Output>
      PrepareOrder: MessageTypeDefinition<_gpumesh_v1_PrepareOrder, _gpumesh_v1_PrepareOrder__Output>
      ProbeCall: MessageTypeDefinition<_gpumesh_v1_ProbeCall, _gpumesh_v1_ProbeCall__Output>
      ProbeListener: MessageTypeDefinition<_gpumesh_v1_ProbeListener, _gpumesh_v1_ProbeListener__Output>
      ProbeReply: MessageTypeDefinition<_gpumesh_v1_ProbeReply, _gpumesh_v1_ProbeReply__Output>
      ProbeRequest: MessageTypeDefinition<_gpumesh_v1_ProbeRequest, _gpumesh_v1_ProbeRequest__Output>
      PruneDirectoryRequest: MessageTypeDefinition<_gpumesh_v1_PruneDirectoryRequest, _gpumesh_v1_PruneDirectoryRequest__Output>
      PutContentInput: MessageTypeDefinition<_gpumesh_v1_PutContentInput, _gpumesh_v1_PutContentInput__Output>
      PutContentOutput: MessageTypeDefinition<_gpumesh_v1_PutContentOutput, _gpumesh_v1_PutContentOutput__Output>
      PutTreeOutput: MessageTypeDefinition<_gpumesh_v1_PutTreeOutput, _gpumesh_v1_PutTreeOutput__Output>
      PutTreeRequest: MessageTypeDefinition<_gpumesh_v1_PutTreeRequest, _gpumesh_v1_PutTreeRequest__Output>
      PythonEnvironment: MessageTypeDefinition<_gpumesh_v1_PythonEnvironment, _gpumesh_v1_PythonEnvironment__Output>
      /**
       * Consensus between the voters. A stream has only messages of its sender, whose member number must belong to the name
       * in its certificate. After the hello, a healthy stream gets no answers.
       * 
       * Each stream begins with a hello. A refused sender gets the reason as text, and as one word in the trailing metadata
       * `gpumesh-refusal`. `gpumesh-refused-by: leader` means that a leader refused it.
       */
      Raft: SubtypeConstructor<typeof grpc.Client, _gpumesh_v1_RaftClient> & { service: _gpumesh_v1_RaftDefinition }
      RaftBatch: MessageTypeDefinition<_gpumesh_v1_RaftBatch, _gpumesh_v1_RaftBatch__Output>
      RaftEntry: MessageTypeDefinition<_gpumesh_v1_RaftEntry, _gpumesh_v1_RaftEntry__Output>
      RaftHello: MessageTypeDefinition<_gpumesh_v1_RaftHello, _gpumesh_v1_RaftHello__Output>
      RaftMessage: MessageTypeDefinition<_gpumesh_v1_RaftMessage, _gpumesh_v1_RaftMessage__Output>
      RaftOpening: MessageTypeDefinition<_gpumesh_v1_RaftOpening, _gpumesh_v1_RaftOpening__Output>
      RaftReceipt: MessageTypeDefinition<_gpumesh_v1_RaftReceipt, _gpumesh_v1_RaftReceipt__Output>
      RaftSnapshot: MessageTypeDefinition<_gpumesh_v1_RaftSnapshot, _gpumesh_v1_RaftSnapshot__Output>
      RankedTrial: MessageTypeDefinition<_gpumesh_v1_RankedTrial, _gpumesh_v1_RankedTrial__Output>
      RdmaLink: MessageTypeDefinition<_gpumesh_v1_RdmaLink, _gpumesh_v1_RdmaLink__Output>
      RdmaPort: MessageTypeDefinition<_gpumesh_v1_RdmaPort, _gpumesh_v1_RdmaPort__Output>
      ReadContentRequest: MessageTypeDefinition<_gpumesh_v1_ReadContentRequest, _gpumesh_v1_ReadContentRequest__Output>
      ReadHeldLogRequest: MessageTypeDefinition<_gpumesh_v1_ReadHeldLogRequest, _gpumesh_v1_ReadHeldLogRequest__Output>
      ReadJobFileRequest: MessageTypeDefinition<_gpumesh_v1_ReadJobFileRequest, _gpumesh_v1_ReadJobFileRequest__Output>
      ReadJobUploadRequest: MessageTypeDefinition<_gpumesh_v1_ReadJobUploadRequest, _gpumesh_v1_ReadJobUploadRequest__Output>
      ReadLogRequest: MessageTypeDefinition<_gpumesh_v1_ReadLogRequest, _gpumesh_v1_ReadLogRequest__Output>
      RelayBytes: MessageTypeDefinition<_gpumesh_v1_RelayBytes, _gpumesh_v1_RelayBytes__Output>
      ReleaseNodesRequest: MessageTypeDefinition<_gpumesh_v1_ReleaseNodesRequest, _gpumesh_v1_ReleaseNodesRequest__Output>
      RemoveJobsReply: MessageTypeDefinition<_gpumesh_v1_RemoveJobsReply, _gpumesh_v1_RemoveJobsReply__Output>
      RemoveJobsRequest: MessageTypeDefinition<_gpumesh_v1_RemoveJobsRequest, _gpumesh_v1_RemoveJobsRequest__Output>
      RemovedNodes: MessageTypeDefinition<_gpumesh_v1_RemovedNodes, _gpumesh_v1_RemovedNodes__Output>
      RenewCertificateReply: MessageTypeDefinition<_gpumesh_v1_RenewCertificateReply, _gpumesh_v1_RenewCertificateReply__Output>
      RenewCertificateRequest: MessageTypeDefinition<_gpumesh_v1_RenewCertificateRequest, _gpumesh_v1_RenewCertificateRequest__Output>
      Renewal: MessageTypeDefinition<_gpumesh_v1_Renewal, _gpumesh_v1_Renewal__Output>
      RenewalAccepted: MessageTypeDefinition<_gpumesh_v1_RenewalAccepted, _gpumesh_v1_RenewalAccepted__Output>
      ReportCheckpointReply: MessageTypeDefinition<_gpumesh_v1_ReportCheckpointReply, _gpumesh_v1_ReportCheckpointReply__Output>
      ReportCheckpointRequest: MessageTypeDefinition<_gpumesh_v1_ReportCheckpointRequest, _gpumesh_v1_ReportCheckpointRequest__Output>
      ReportHoldingsReply: MessageTypeDefinition<_gpumesh_v1_ReportHoldingsReply, _gpumesh_v1_ReportHoldingsReply__Output>
      ReportHoldingsRequest: MessageTypeDefinition<_gpumesh_v1_ReportHoldingsRequest, _gpumesh_v1_ReportHoldingsRequest__Output>
      ReportSettled: MessageTypeDefinition<_gpumesh_v1_ReportSettled, _gpumesh_v1_ReportSettled__Output>
      RerunJobRequest: MessageTypeDefinition<_gpumesh_v1_RerunJobRequest, _gpumesh_v1_RerunJobRequest__Output>
      Reservation: MessageTypeDefinition<_gpumesh_v1_Reservation, _gpumesh_v1_Reservation__Output>
      ReserveNodesRequest: MessageTypeDefinition<_gpumesh_v1_ReserveNodesRequest, _gpumesh_v1_ReserveNodesRequest__Output>
      ResetGpusReply: MessageTypeDefinition<_gpumesh_v1_ResetGpusReply, _gpumesh_v1_ResetGpusReply__Output>
      ResetGpusRequest: MessageTypeDefinition<_gpumesh_v1_ResetGpusRequest, _gpumesh_v1_ResetGpusRequest__Output>
      ResubmitJobRequest: MessageTypeDefinition<_gpumesh_v1_ResubmitJobRequest, _gpumesh_v1_ResubmitJobRequest__Output>
      ResumeJobRequest: MessageTypeDefinition<_gpumesh_v1_ResumeJobRequest, _gpumesh_v1_ResumeJobRequest__Output>
      ResumeNodesRequest: MessageTypeDefinition<_gpumesh_v1_ResumeNodesRequest, _gpumesh_v1_ResumeNodesRequest__Output>
      SaveObservation: MessageTypeDefinition<_gpumesh_v1_SaveObservation, _gpumesh_v1_SaveObservation__Output>
      Secrets: MessageTypeDefinition<_gpumesh_v1_Secrets, _gpumesh_v1_Secrets__Output>
      SetPersonalSecretRequest: MessageTypeDefinition<_gpumesh_v1_SetPersonalSecretRequest, _gpumesh_v1_SetPersonalSecretRequest__Output>
      SetSecretReply: MessageTypeDefinition<_gpumesh_v1_SetSecretReply, _gpumesh_v1_SetSecretReply__Output>
      SetSecretRequest: MessageTypeDefinition<_gpumesh_v1_SetSecretRequest, _gpumesh_v1_SetSecretRequest__Output>
      SettledJobsReply: MessageTypeDefinition<_gpumesh_v1_SettledJobsReply, _gpumesh_v1_SettledJobsReply__Output>
      SettledJobsRequest: MessageTypeDefinition<_gpumesh_v1_SettledJobsRequest, _gpumesh_v1_SettledJobsRequest__Output>
      SharedFolder: MessageTypeDefinition<_gpumesh_v1_SharedFolder, _gpumesh_v1_SharedFolder__Output>
      ShellExit: MessageTypeDefinition<_gpumesh_v1_ShellExit, _gpumesh_v1_ShellExit__Output>
      ShellInput: MessageTypeDefinition<_gpumesh_v1_ShellInput, _gpumesh_v1_ShellInput__Output>
      ShellOpen: MessageTypeDefinition<_gpumesh_v1_ShellOpen, _gpumesh_v1_ShellOpen__Output>
      ShellOutput: MessageTypeDefinition<_gpumesh_v1_ShellOutput, _gpumesh_v1_ShellOutput__Output>
      ShellStop: MessageTypeDefinition<_gpumesh_v1_ShellStop, _gpumesh_v1_ShellStop__Output>
      ShowCertificateReply: MessageTypeDefinition<_gpumesh_v1_ShowCertificateReply, _gpumesh_v1_ShowCertificateReply__Output>
      ShowCertificateRequest: MessageTypeDefinition<_gpumesh_v1_ShowCertificateRequest, _gpumesh_v1_ShowCertificateRequest__Output>
      SnapshotChunk: MessageTypeDefinition<_gpumesh_v1_SnapshotChunk, _gpumesh_v1_SnapshotChunk__Output>
      SnapshotHeader: MessageTypeDefinition<_gpumesh_v1_SnapshotHeader, _gpumesh_v1_SnapshotHeader__Output>
      SnapshotPart: MessageTypeDefinition<_gpumesh_v1_SnapshotPart, _gpumesh_v1_SnapshotPart__Output>
      SnapshotReceipt: MessageTypeDefinition<_gpumesh_v1_SnapshotReceipt, _gpumesh_v1_SnapshotReceipt__Output>
      SnapshotStatus: MessageTypeDefinition<_gpumesh_v1_SnapshotStatus, _gpumesh_v1_SnapshotStatus__Output>
      StartOrder: MessageTypeDefinition<_gpumesh_v1_StartOrder, _gpumesh_v1_StartOrder__Output>
      StartTimes: MessageTypeDefinition<_gpumesh_v1_StartTimes, _gpumesh_v1_StartTimes__Output>
      StateRecord: MessageTypeDefinition<_gpumesh_v1_StateRecord, _gpumesh_v1_StateRecord__Output>
      StopOrder: MessageTypeDefinition<_gpumesh_v1_StopOrder, _gpumesh_v1_StopOrder__Output>
      Storage: MessageTypeDefinition<_gpumesh_v1_Storage, _gpumesh_v1_Storage__Output>
      StorageClock: MessageTypeDefinition<_gpumesh_v1_StorageClock, _gpumesh_v1_StorageClock__Output>
      StorageUse: MessageTypeDefinition<_gpumesh_v1_StorageUse, _gpumesh_v1_StorageUse__Output>
      SubmitJobReply: MessageTypeDefinition<_gpumesh_v1_SubmitJobReply, _gpumesh_v1_SubmitJobReply__Output>
      SubmitJobRequest: MessageTypeDefinition<_gpumesh_v1_SubmitJobRequest, _gpumesh_v1_SubmitJobRequest__Output>
      SubmitJobsReply: MessageTypeDefinition<_gpumesh_v1_SubmitJobsReply, _gpumesh_v1_SubmitJobsReply__Output>
      SubmitJobsRequest: MessageTypeDefinition<_gpumesh_v1_SubmitJobsRequest, _gpumesh_v1_SubmitJobsRequest__Output>
      Sweep: MessageTypeDefinition<_gpumesh_v1_Sweep, _gpumesh_v1_Sweep__Output>
      SweepMetric: MessageTypeDefinition<_gpumesh_v1_SweepMetric, _gpumesh_v1_SweepMetric__Output>
      TaskIndexes: MessageTypeDefinition<_gpumesh_v1_TaskIndexes, _gpumesh_v1_TaskIndexes__Output>
      Terminal: MessageTypeDefinition<_gpumesh_v1_Terminal, _gpumesh_v1_Terminal__Output>
      TestifyRequest: MessageTypeDefinition<_gpumesh_v1_TestifyRequest, _gpumesh_v1_TestifyRequest__Output>
      Testimony: MessageTypeDefinition<_gpumesh_v1_Testimony, _gpumesh_v1_Testimony__Output>
      ThawAtMarkReply: MessageTypeDefinition<_gpumesh_v1_ThawAtMarkReply, _gpumesh_v1_ThawAtMarkReply__Output>
      TransferGrant: MessageTypeDefinition<_gpumesh_v1_TransferGrant, _gpumesh_v1_TransferGrant__Output>
      TransferProgress: MessageTypeDefinition<_gpumesh_v1_TransferProgress, _gpumesh_v1_TransferProgress__Output>
      TreeReply: MessageTypeDefinition<_gpumesh_v1_TreeReply, _gpumesh_v1_TreeReply__Output>
      TreeRequest: MessageTypeDefinition<_gpumesh_v1_TreeRequest, _gpumesh_v1_TreeRequest__Output>
      Trial: MessageTypeDefinition<_gpumesh_v1_Trial, _gpumesh_v1_Trial__Output>
      TunnelInput: MessageTypeDefinition<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelInput__Output>
      TunnelOpen: MessageTypeDefinition<_gpumesh_v1_TunnelOpen, _gpumesh_v1_TunnelOpen__Output>
      TunnelOpened: MessageTypeDefinition<_gpumesh_v1_TunnelOpened, _gpumesh_v1_TunnelOpened__Output>
      TunnelOutput: MessageTypeDefinition<_gpumesh_v1_TunnelOutput, _gpumesh_v1_TunnelOutput__Output>
      UnixAccount: MessageTypeDefinition<_gpumesh_v1_UnixAccount, _gpumesh_v1_UnixAccount__Output>
      UploadedData: MessageTypeDefinition<_gpumesh_v1_UploadedData, _gpumesh_v1_UploadedData__Output>
      UploadedEnvironment: MessageTypeDefinition<_gpumesh_v1_UploadedEnvironment, _gpumesh_v1_UploadedEnvironment__Output>
      UsedContentsReply: MessageTypeDefinition<_gpumesh_v1_UsedContentsReply, _gpumesh_v1_UsedContentsReply__Output>
      UsedContentsRequest: MessageTypeDefinition<_gpumesh_v1_UsedContentsRequest, _gpumesh_v1_UsedContentsRequest__Output>
      UserCertificates: SubtypeConstructor<typeof grpc.Client, _gpumesh_v1_UserCertificatesClient> & { service: _gpumesh_v1_UserCertificatesDefinition }
      UserCommand: MessageTypeDefinition<_gpumesh_v1_UserCommand, _gpumesh_v1_UserCommand__Output>
      VariableChanges: MessageTypeDefinition<_gpumesh_v1_VariableChanges, _gpumesh_v1_VariableChanges__Output>
      VolumeSupport: MessageTypeDefinition<_gpumesh_v1_VolumeSupport, _gpumesh_v1_VolumeSupport__Output>
      Wait: MessageTypeDefinition<_gpumesh_v1_Wait, _gpumesh_v1_Wait__Output>
      Welcome: MessageTypeDefinition<_gpumesh_v1_Welcome, _gpumesh_v1_Welcome__Output>
      WitnessSet: MessageTypeDefinition<_gpumesh_v1_WitnessSet, _gpumesh_v1_WitnessSet__Output>
    }
  }
}

