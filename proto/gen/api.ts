import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { ApiClient as _gpumesh_v1_ApiClient, ApiDefinition as _gpumesh_v1_ApiDefinition } from './gpumesh/v1/Api.ts';
import type { ApiToken as _gpumesh_v1_ApiToken, ApiToken__Output as _gpumesh_v1_ApiToken__Output } from './gpumesh/v1/ApiToken.ts';
import type { ArrayMember as _gpumesh_v1_ArrayMember, ArrayMember__Output as _gpumesh_v1_ArrayMember__Output } from './gpumesh/v1/ArrayMember.ts';
import type { ArtifactAtRisk as _gpumesh_v1_ArtifactAtRisk, ArtifactAtRisk__Output as _gpumesh_v1_ArtifactAtRisk__Output } from './gpumesh/v1/ArtifactAtRisk.ts';
import type { Attempt as _gpumesh_v1_Attempt, Attempt__Output as _gpumesh_v1_Attempt__Output } from './gpumesh/v1/Attempt.ts';
import type { AttemptNetwork as _gpumesh_v1_AttemptNetwork, AttemptNetwork__Output as _gpumesh_v1_AttemptNetwork__Output } from './gpumesh/v1/AttemptNetwork.ts';
import type { AttemptPart as _gpumesh_v1_AttemptPart, AttemptPart__Output as _gpumesh_v1_AttemptPart__Output } from './gpumesh/v1/AttemptPart.ts';
import type { AuditEntry as _gpumesh_v1_AuditEntry, AuditEntry__Output as _gpumesh_v1_AuditEntry__Output } from './gpumesh/v1/AuditEntry.ts';
import type { AwaitCheckpointReply as _gpumesh_v1_AwaitCheckpointReply, AwaitCheckpointReply__Output as _gpumesh_v1_AwaitCheckpointReply__Output } from './gpumesh/v1/AwaitCheckpointReply.ts';
import type { AwaitCheckpointRequest as _gpumesh_v1_AwaitCheckpointRequest, AwaitCheckpointRequest__Output as _gpumesh_v1_AwaitCheckpointRequest__Output } from './gpumesh/v1/AwaitCheckpointRequest.ts';
import type { AzureAccount as _gpumesh_v1_AzureAccount, AzureAccount__Output as _gpumesh_v1_AzureAccount__Output } from './gpumesh/v1/AzureAccount.ts';
import type { BackupKey as _gpumesh_v1_BackupKey, BackupKey__Output as _gpumesh_v1_BackupKey__Output } from './gpumesh/v1/BackupKey.ts';
import type { BackupPiece as _gpumesh_v1_BackupPiece, BackupPiece__Output as _gpumesh_v1_BackupPiece__Output } from './gpumesh/v1/BackupPiece.ts';
import type { BackupSchedule as _gpumesh_v1_BackupSchedule, BackupSchedule__Output as _gpumesh_v1_BackupSchedule__Output } from './gpumesh/v1/BackupSchedule.ts';
import type { BeginCaRotationRequest as _gpumesh_v1_BeginCaRotationRequest, BeginCaRotationRequest__Output as _gpumesh_v1_BeginCaRotationRequest__Output } from './gpumesh/v1/BeginCaRotationRequest.ts';
import type { BusyGpus as _gpumesh_v1_BusyGpus, BusyGpus__Output as _gpumesh_v1_BusyGpus__Output } from './gpumesh/v1/BusyGpus.ts';
import type { CaRotation as _gpumesh_v1_CaRotation, CaRotation__Output as _gpumesh_v1_CaRotation__Output } from './gpumesh/v1/CaRotation.ts';
import type { CancelJobReply as _gpumesh_v1_CancelJobReply, CancelJobReply__Output as _gpumesh_v1_CancelJobReply__Output } from './gpumesh/v1/CancelJobReply.ts';
import type { CancelJobRequest as _gpumesh_v1_CancelJobRequest, CancelJobRequest__Output as _gpumesh_v1_CancelJobRequest__Output } from './gpumesh/v1/CancelJobRequest.ts';
import type { CancelPlan as _gpumesh_v1_CancelPlan, CancelPlan__Output as _gpumesh_v1_CancelPlan__Output } from './gpumesh/v1/CancelPlan.ts';
import type { CaptureDirectoryReply as _gpumesh_v1_CaptureDirectoryReply, CaptureDirectoryReply__Output as _gpumesh_v1_CaptureDirectoryReply__Output } from './gpumesh/v1/CaptureDirectoryReply.ts';
import type { CaptureDirectoryRequest as _gpumesh_v1_CaptureDirectoryRequest, CaptureDirectoryRequest__Output as _gpumesh_v1_CaptureDirectoryRequest__Output } from './gpumesh/v1/CaptureDirectoryRequest.ts';
import type { ChangeJobReply as _gpumesh_v1_ChangeJobReply, ChangeJobReply__Output as _gpumesh_v1_ChangeJobReply__Output } from './gpumesh/v1/ChangeJobReply.ts';
import type { ChangeJobRequest as _gpumesh_v1_ChangeJobRequest, ChangeJobRequest__Output as _gpumesh_v1_ChangeJobRequest__Output } from './gpumesh/v1/ChangeJobRequest.ts';
import type { ChangePoolReply as _gpumesh_v1_ChangePoolReply, ChangePoolReply__Output as _gpumesh_v1_ChangePoolReply__Output } from './gpumesh/v1/ChangePoolReply.ts';
import type { ChangePoolRequest as _gpumesh_v1_ChangePoolRequest, ChangePoolRequest__Output as _gpumesh_v1_ChangePoolRequest__Output } from './gpumesh/v1/ChangePoolRequest.ts';
import type { ChangeSweepRequest as _gpumesh_v1_ChangeSweepRequest, ChangeSweepRequest__Output as _gpumesh_v1_ChangeSweepRequest__Output } from './gpumesh/v1/ChangeSweepRequest.ts';
import type { CheckProviderRequest as _gpumesh_v1_CheckProviderRequest, CheckProviderRequest__Output as _gpumesh_v1_CheckProviderRequest__Output } from './gpumesh/v1/CheckProviderRequest.ts';
import type { CheckpointProblem as _gpumesh_v1_CheckpointProblem, CheckpointProblem__Output as _gpumesh_v1_CheckpointProblem__Output } from './gpumesh/v1/CheckpointProblem.ts';
import type { CheckpointStatus as _gpumesh_v1_CheckpointStatus, CheckpointStatus__Output as _gpumesh_v1_CheckpointStatus__Output } from './gpumesh/v1/CheckpointStatus.ts';
import type { ClearNodesRequest as _gpumesh_v1_ClearNodesRequest, ClearNodesRequest__Output as _gpumesh_v1_ClearNodesRequest__Output } from './gpumesh/v1/ClearNodesRequest.ts';
import type { Clearing as _gpumesh_v1_Clearing, Clearing__Output as _gpumesh_v1_Clearing__Output } from './gpumesh/v1/Clearing.ts';
import type { CommandEnd as _gpumesh_v1_CommandEnd, CommandEnd__Output as _gpumesh_v1_CommandEnd__Output } from './gpumesh/v1/CommandEnd.ts';
import type { CommandInput as _gpumesh_v1_CommandInput, CommandInput__Output as _gpumesh_v1_CommandInput__Output } from './gpumesh/v1/CommandInput.ts';
import type { CommandStop as _gpumesh_v1_CommandStop, CommandStop__Output as _gpumesh_v1_CommandStop__Output } from './gpumesh/v1/CommandStop.ts';
import type { ConfigureMeshReply as _gpumesh_v1_ConfigureMeshReply, ConfigureMeshReply__Output as _gpumesh_v1_ConfigureMeshReply__Output } from './gpumesh/v1/ConfigureMeshReply.ts';
import type { ConfigureMeshRequest as _gpumesh_v1_ConfigureMeshRequest, ConfigureMeshRequest__Output as _gpumesh_v1_ConfigureMeshRequest__Output } from './gpumesh/v1/ConfigureMeshRequest.ts';
import type { ConfirmDeadReply as _gpumesh_v1_ConfirmDeadReply, ConfirmDeadReply__Output as _gpumesh_v1_ConfirmDeadReply__Output } from './gpumesh/v1/ConfirmDeadReply.ts';
import type { ConfirmDeadRequest as _gpumesh_v1_ConfirmDeadRequest, ConfirmDeadRequest__Output as _gpumesh_v1_ConfirmDeadRequest__Output } from './gpumesh/v1/ConfirmDeadRequest.ts';
import type { Content as _gpumesh_v1_Content, Content__Output as _gpumesh_v1_Content__Output } from './gpumesh/v1/Content.ts';
import type { ContentPiece as _gpumesh_v1_ContentPiece, ContentPiece__Output as _gpumesh_v1_ContentPiece__Output } from './gpumesh/v1/ContentPiece.ts';
import type { CopyJobFolderReply as _gpumesh_v1_CopyJobFolderReply, CopyJobFolderReply__Output as _gpumesh_v1_CopyJobFolderReply__Output } from './gpumesh/v1/CopyJobFolderReply.ts';
import type { CopyJobFolderRequest as _gpumesh_v1_CopyJobFolderRequest, CopyJobFolderRequest__Output as _gpumesh_v1_CopyJobFolderRequest__Output } from './gpumesh/v1/CopyJobFolderRequest.ts';
import type { CopyResultsRequest as _gpumesh_v1_CopyResultsRequest, CopyResultsRequest__Output as _gpumesh_v1_CopyResultsRequest__Output } from './gpumesh/v1/CopyResultsRequest.ts';
import type { CreateApiTokenReply as _gpumesh_v1_CreateApiTokenReply, CreateApiTokenReply__Output as _gpumesh_v1_CreateApiTokenReply__Output } from './gpumesh/v1/CreateApiTokenReply.ts';
import type { CreateApiTokenRequest as _gpumesh_v1_CreateApiTokenRequest, CreateApiTokenRequest__Output as _gpumesh_v1_CreateApiTokenRequest__Output } from './gpumesh/v1/CreateApiTokenRequest.ts';
import type { CreateJoinTokenReply as _gpumesh_v1_CreateJoinTokenReply, CreateJoinTokenReply__Output as _gpumesh_v1_CreateJoinTokenReply__Output } from './gpumesh/v1/CreateJoinTokenReply.ts';
import type { CreateJoinTokenRequest as _gpumesh_v1_CreateJoinTokenRequest, CreateJoinTokenRequest__Output as _gpumesh_v1_CreateJoinTokenRequest__Output } from './gpumesh/v1/CreateJoinTokenRequest.ts';
import type { CreatePoolReply as _gpumesh_v1_CreatePoolReply, CreatePoolReply__Output as _gpumesh_v1_CreatePoolReply__Output } from './gpumesh/v1/CreatePoolReply.ts';
import type { CreatePoolRequest as _gpumesh_v1_CreatePoolRequest, CreatePoolRequest__Output as _gpumesh_v1_CreatePoolRequest__Output } from './gpumesh/v1/CreatePoolRequest.ts';
import type { CreateSweepRequest as _gpumesh_v1_CreateSweepRequest, CreateSweepRequest__Output as _gpumesh_v1_CreateSweepRequest__Output } from './gpumesh/v1/CreateSweepRequest.ts';
import type { DataFolder as _gpumesh_v1_DataFolder, DataFolder__Output as _gpumesh_v1_DataFolder__Output } from './gpumesh/v1/DataFolder.ts';
import type { DataSet as _gpumesh_v1_DataSet, DataSet__Output as _gpumesh_v1_DataSet__Output } from './gpumesh/v1/DataSet.ts';
import type { DeletePoolReply as _gpumesh_v1_DeletePoolReply, DeletePoolReply__Output as _gpumesh_v1_DeletePoolReply__Output } from './gpumesh/v1/DeletePoolReply.ts';
import type { DeletePoolRequest as _gpumesh_v1_DeletePoolRequest, DeletePoolRequest__Output as _gpumesh_v1_DeletePoolRequest__Output } from './gpumesh/v1/DeletePoolRequest.ts';
import type { DirectoryObservation as _gpumesh_v1_DirectoryObservation, DirectoryObservation__Output as _gpumesh_v1_DirectoryObservation__Output } from './gpumesh/v1/DirectoryObservation.ts';
import type { DirectoryRequest as _gpumesh_v1_DirectoryRequest, DirectoryRequest__Output as _gpumesh_v1_DirectoryRequest__Output } from './gpumesh/v1/DirectoryRequest.ts';
import type { DiskContents as _gpumesh_v1_DiskContents, DiskContents__Output as _gpumesh_v1_DiskContents__Output } from './gpumesh/v1/DiskContents.ts';
import type { DiskItem as _gpumesh_v1_DiskItem, DiskItem__Output as _gpumesh_v1_DiskItem__Output } from './gpumesh/v1/DiskItem.ts';
import type { DiskShare as _gpumesh_v1_DiskShare, DiskShare__Output as _gpumesh_v1_DiskShare__Output } from './gpumesh/v1/DiskShare.ts';
import type { DiskUse as _gpumesh_v1_DiskUse, DiskUse__Output as _gpumesh_v1_DiskUse__Output } from './gpumesh/v1/DiskUse.ts';
import type { Drain as _gpumesh_v1_Drain, Drain__Output as _gpumesh_v1_Drain__Output } from './gpumesh/v1/Drain.ts';
import type { DrainNodesRequest as _gpumesh_v1_DrainNodesRequest, DrainNodesRequest__Output as _gpumesh_v1_DrainNodesRequest__Output } from './gpumesh/v1/DrainNodesRequest.ts';
import type { DryRunRequest as _gpumesh_v1_DryRunRequest, DryRunRequest__Output as _gpumesh_v1_DryRunRequest__Output } from './gpumesh/v1/DryRunRequest.ts';
import type { EarlyStopping as _gpumesh_v1_EarlyStopping, EarlyStopping__Output as _gpumesh_v1_EarlyStopping__Output } from './gpumesh/v1/EarlyStopping.ts';
import type { EditPoolFileRequest as _gpumesh_v1_EditPoolFileRequest, EditPoolFileRequest__Output as _gpumesh_v1_EditPoolFileRequest__Output } from './gpumesh/v1/EditPoolFileRequest.ts';
import type { EnvironmentFolder as _gpumesh_v1_EnvironmentFolder, EnvironmentFolder__Output as _gpumesh_v1_EnvironmentFolder__Output } from './gpumesh/v1/EnvironmentFolder.ts';
import type { Event as _gpumesh_v1_Event, Event__Output as _gpumesh_v1_Event__Output } from './gpumesh/v1/Event.ts';
import type { Eviction as _gpumesh_v1_Eviction, Eviction__Output as _gpumesh_v1_Eviction__Output } from './gpumesh/v1/Eviction.ts';
import type { ExemptJobs as _gpumesh_v1_ExemptJobs, ExemptJobs__Output as _gpumesh_v1_ExemptJobs__Output } from './gpumesh/v1/ExemptJobs.ts';
import type { Explanation as _gpumesh_v1_Explanation, Explanation__Output as _gpumesh_v1_Explanation__Output } from './gpumesh/v1/Explanation.ts';
import type { ExportJobReply as _gpumesh_v1_ExportJobReply, ExportJobReply__Output as _gpumesh_v1_ExportJobReply__Output } from './gpumesh/v1/ExportJobReply.ts';
import type { ExportJobRequest as _gpumesh_v1_ExportJobRequest, ExportJobRequest__Output as _gpumesh_v1_ExportJobRequest__Output } from './gpumesh/v1/ExportJobRequest.ts';
import type { ExportStatus as _gpumesh_v1_ExportStatus, ExportStatus__Output as _gpumesh_v1_ExportStatus__Output } from './gpumesh/v1/ExportStatus.ts';
import type { Fault as _gpumesh_v1_Fault, Fault__Output as _gpumesh_v1_Fault__Output } from './gpumesh/v1/Fault.ts';
import type { FetchResultsRequest as _gpumesh_v1_FetchResultsRequest, FetchResultsRequest__Output as _gpumesh_v1_FetchResultsRequest__Output } from './gpumesh/v1/FetchResultsRequest.ts';
import type { FilePiece as _gpumesh_v1_FilePiece, FilePiece__Output as _gpumesh_v1_FilePiece__Output } from './gpumesh/v1/FilePiece.ts';
import type { FileServer as _gpumesh_v1_FileServer, FileServer__Output as _gpumesh_v1_FileServer__Output } from './gpumesh/v1/FileServer.ts';
import type { FindEndedJobsReply as _gpumesh_v1_FindEndedJobsReply, FindEndedJobsReply__Output as _gpumesh_v1_FindEndedJobsReply__Output } from './gpumesh/v1/FindEndedJobsReply.ts';
import type { FindEndedJobsRequest as _gpumesh_v1_FindEndedJobsRequest, FindEndedJobsRequest__Output as _gpumesh_v1_FindEndedJobsRequest__Output } from './gpumesh/v1/FindEndedJobsRequest.ts';
import type { FindFolderReply as _gpumesh_v1_FindFolderReply, FindFolderReply__Output as _gpumesh_v1_FindFolderReply__Output } from './gpumesh/v1/FindFolderReply.ts';
import type { FindFolderRequest as _gpumesh_v1_FindFolderRequest, FindFolderRequest__Output as _gpumesh_v1_FindFolderRequest__Output } from './gpumesh/v1/FindFolderRequest.ts';
import type { Finding as _gpumesh_v1_Finding, Finding__Output as _gpumesh_v1_Finding__Output } from './gpumesh/v1/Finding.ts';
import type { FinishCaRotationRequest as _gpumesh_v1_FinishCaRotationRequest, FinishCaRotationRequest__Output as _gpumesh_v1_FinishCaRotationRequest__Output } from './gpumesh/v1/FinishCaRotationRequest.ts';
import type { FolderBytes as _gpumesh_v1_FolderBytes, FolderBytes__Output as _gpumesh_v1_FolderBytes__Output } from './gpumesh/v1/FolderBytes.ts';
import type { GetBackupScheduleRequest as _gpumesh_v1_GetBackupScheduleRequest, GetBackupScheduleRequest__Output as _gpumesh_v1_GetBackupScheduleRequest__Output } from './gpumesh/v1/GetBackupScheduleRequest.ts';
import type { GetCaRotationRequest as _gpumesh_v1_GetCaRotationRequest, GetCaRotationRequest__Output as _gpumesh_v1_GetCaRotationRequest__Output } from './gpumesh/v1/GetCaRotationRequest.ts';
import type { GetGpuHistoryRequest as _gpumesh_v1_GetGpuHistoryRequest, GetGpuHistoryRequest__Output as _gpumesh_v1_GetGpuHistoryRequest__Output } from './gpumesh/v1/GetGpuHistoryRequest.ts';
import type { GetJobRequest as _gpumesh_v1_GetJobRequest, GetJobRequest__Output as _gpumesh_v1_GetJobRequest__Output } from './gpumesh/v1/GetJobRequest.ts';
import type { GetJobSchemaRequest as _gpumesh_v1_GetJobSchemaRequest, GetJobSchemaRequest__Output as _gpumesh_v1_GetJobSchemaRequest__Output } from './gpumesh/v1/GetJobSchemaRequest.ts';
import type { GetMaskedValuesReply as _gpumesh_v1_GetMaskedValuesReply, GetMaskedValuesReply__Output as _gpumesh_v1_GetMaskedValuesReply__Output } from './gpumesh/v1/GetMaskedValuesReply.ts';
import type { GetMaskedValuesRequest as _gpumesh_v1_GetMaskedValuesRequest, GetMaskedValuesRequest__Output as _gpumesh_v1_GetMaskedValuesRequest__Output } from './gpumesh/v1/GetMaskedValuesRequest.ts';
import type { GetMeshRequest as _gpumesh_v1_GetMeshRequest, GetMeshRequest__Output as _gpumesh_v1_GetMeshRequest__Output } from './gpumesh/v1/GetMeshRequest.ts';
import type { GetPoolFileReply as _gpumesh_v1_GetPoolFileReply, GetPoolFileReply__Output as _gpumesh_v1_GetPoolFileReply__Output } from './gpumesh/v1/GetPoolFileReply.ts';
import type { GetPoolFileRequest as _gpumesh_v1_GetPoolFileRequest, GetPoolFileRequest__Output as _gpumesh_v1_GetPoolFileRequest__Output } from './gpumesh/v1/GetPoolFileRequest.ts';
import type { GetPoolHistoryRequest as _gpumesh_v1_GetPoolHistoryRequest, GetPoolHistoryRequest__Output as _gpumesh_v1_GetPoolHistoryRequest__Output } from './gpumesh/v1/GetPoolHistoryRequest.ts';
import type { GetStorageRequest as _gpumesh_v1_GetStorageRequest, GetStorageRequest__Output as _gpumesh_v1_GetStorageRequest__Output } from './gpumesh/v1/GetStorageRequest.ts';
import type { GetSweepRequest as _gpumesh_v1_GetSweepRequest, GetSweepRequest__Output as _gpumesh_v1_GetSweepRequest__Output } from './gpumesh/v1/GetSweepRequest.ts';
import type { GetUsageReply as _gpumesh_v1_GetUsageReply, GetUsageReply__Output as _gpumesh_v1_GetUsageReply__Output } from './gpumesh/v1/GetUsageReply.ts';
import type { GetUsageRequest as _gpumesh_v1_GetUsageRequest, GetUsageRequest__Output as _gpumesh_v1_GetUsageRequest__Output } from './gpumesh/v1/GetUsageRequest.ts';
import type { GitCommit as _gpumesh_v1_GitCommit, GitCommit__Output as _gpumesh_v1_GitCommit__Output } from './gpumesh/v1/GitCommit.ts';
import type { Goodput as _gpumesh_v1_Goodput, Goodput__Output as _gpumesh_v1_Goodput__Output } from './gpumesh/v1/Goodput.ts';
import type { Gpu as _gpumesh_v1_Gpu, Gpu__Output as _gpumesh_v1_Gpu__Output } from './gpumesh/v1/Gpu.ts';
import type { GpuActivity as _gpumesh_v1_GpuActivity, GpuActivity__Output as _gpumesh_v1_GpuActivity__Output } from './gpumesh/v1/GpuActivity.ts';
import type { GpuAllocation as _gpumesh_v1_GpuAllocation, GpuAllocation__Output as _gpumesh_v1_GpuAllocation__Output } from './gpumesh/v1/GpuAllocation.ts';
import type { GpuHistory as _gpumesh_v1_GpuHistory, GpuHistory__Output as _gpumesh_v1_GpuHistory__Output } from './gpumesh/v1/GpuHistory.ts';
import type { GpuReading as _gpumesh_v1_GpuReading, GpuReading__Output as _gpumesh_v1_GpuReading__Output } from './gpumesh/v1/GpuReading.ts';
import type { GrantFilesRequest as _gpumesh_v1_GrantFilesRequest, GrantFilesRequest__Output as _gpumesh_v1_GrantFilesRequest__Output } from './gpumesh/v1/GrantFilesRequest.ts';
import type { GrantTransferRequest as _gpumesh_v1_GrantTransferRequest, GrantTransferRequest__Output as _gpumesh_v1_GrantTransferRequest__Output } from './gpumesh/v1/GrantTransferRequest.ts';
import type { HasContentReply as _gpumesh_v1_HasContentReply, HasContentReply__Output as _gpumesh_v1_HasContentReply__Output } from './gpumesh/v1/HasContentReply.ts';
import type { HasContentRequest as _gpumesh_v1_HasContentRequest, HasContentRequest__Output as _gpumesh_v1_HasContentRequest__Output } from './gpumesh/v1/HasContentRequest.ts';
import type { HeldCheckpointRequest as _gpumesh_v1_HeldCheckpointRequest, HeldCheckpointRequest__Output as _gpumesh_v1_HeldCheckpointRequest__Output } from './gpumesh/v1/HeldCheckpointRequest.ts';
import type { HeldJobsReply as _gpumesh_v1_HeldJobsReply, HeldJobsReply__Output as _gpumesh_v1_HeldJobsReply__Output } from './gpumesh/v1/HeldJobsReply.ts';
import type { HeldJobsRequest as _gpumesh_v1_HeldJobsRequest, HeldJobsRequest__Output as _gpumesh_v1_HeldJobsRequest__Output } from './gpumesh/v1/HeldJobsRequest.ts';
import type { HeldLogChunk as _gpumesh_v1_HeldLogChunk, HeldLogChunk__Output as _gpumesh_v1_HeldLogChunk__Output } from './gpumesh/v1/HeldLogChunk.ts';
import type { HeldShare as _gpumesh_v1_HeldShare, HeldShare__Output as _gpumesh_v1_HeldShare__Output } from './gpumesh/v1/HeldShare.ts';
import type { HeldUploadRequest as _gpumesh_v1_HeldUploadRequest, HeldUploadRequest__Output as _gpumesh_v1_HeldUploadRequest__Output } from './gpumesh/v1/HeldUploadRequest.ts';
import type { IdleJob as _gpumesh_v1_IdleJob, IdleJob__Output as _gpumesh_v1_IdleJob__Output } from './gpumesh/v1/IdleJob.ts';
import type { IdleTimes as _gpumesh_v1_IdleTimes, IdleTimes__Output as _gpumesh_v1_IdleTimes__Output } from './gpumesh/v1/IdleTimes.ts';
import type { Interface as _gpumesh_v1_Interface, Interface__Output as _gpumesh_v1_Interface__Output } from './gpumesh/v1/Interface.ts';
import type { Invocation as _gpumesh_v1_Invocation, Invocation__Output as _gpumesh_v1_Invocation__Output } from './gpumesh/v1/Invocation.ts';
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
import type { JobSummary as _gpumesh_v1_JobSummary, JobSummary__Output as _gpumesh_v1_JobSummary__Output } from './gpumesh/v1/JobSummary.ts';
import type { JobVariable as _gpumesh_v1_JobVariable, JobVariable__Output as _gpumesh_v1_JobVariable__Output } from './gpumesh/v1/JobVariable.ts';
import type { KeepContentReply as _gpumesh_v1_KeepContentReply, KeepContentReply__Output as _gpumesh_v1_KeepContentReply__Output } from './gpumesh/v1/KeepContentReply.ts';
import type { KeepContentRequest as _gpumesh_v1_KeepContentRequest, KeepContentRequest__Output as _gpumesh_v1_KeepContentRequest__Output } from './gpumesh/v1/KeepContentRequest.ts';
import type { KeepResultsReply as _gpumesh_v1_KeepResultsReply, KeepResultsReply__Output as _gpumesh_v1_KeepResultsReply__Output } from './gpumesh/v1/KeepResultsReply.ts';
import type { KeptJoinToken as _gpumesh_v1_KeptJoinToken, KeptJoinToken__Output as _gpumesh_v1_KeptJoinToken__Output } from './gpumesh/v1/KeptJoinToken.ts';
import type { KeptSecret as _gpumesh_v1_KeptSecret, KeptSecret__Output as _gpumesh_v1_KeptSecret__Output } from './gpumesh/v1/KeptSecret.ts';
import type { KeptUpload as _gpumesh_v1_KeptUpload, KeptUpload__Output as _gpumesh_v1_KeptUpload__Output } from './gpumesh/v1/KeptUpload.ts';
import type { LeftOutFiles as _gpumesh_v1_LeftOutFiles, LeftOutFiles__Output as _gpumesh_v1_LeftOutFiles__Output } from './gpumesh/v1/LeftOutFiles.ts';
import type { Leftovers as _gpumesh_v1_Leftovers, Leftovers__Output as _gpumesh_v1_Leftovers__Output } from './gpumesh/v1/Leftovers.ts';
import type { LeftoversRequest as _gpumesh_v1_LeftoversRequest, LeftoversRequest__Output as _gpumesh_v1_LeftoversRequest__Output } from './gpumesh/v1/LeftoversRequest.ts';
import type { ListApiTokensReply as _gpumesh_v1_ListApiTokensReply, ListApiTokensReply__Output as _gpumesh_v1_ListApiTokensReply__Output } from './gpumesh/v1/ListApiTokensReply.ts';
import type { ListApiTokensRequest as _gpumesh_v1_ListApiTokensRequest, ListApiTokensRequest__Output as _gpumesh_v1_ListApiTokensRequest__Output } from './gpumesh/v1/ListApiTokensRequest.ts';
import type { ListAuditReply as _gpumesh_v1_ListAuditReply, ListAuditReply__Output as _gpumesh_v1_ListAuditReply__Output } from './gpumesh/v1/ListAuditReply.ts';
import type { ListAuditRequest as _gpumesh_v1_ListAuditRequest, ListAuditRequest__Output as _gpumesh_v1_ListAuditRequest__Output } from './gpumesh/v1/ListAuditRequest.ts';
import type { ListDataSetsReply as _gpumesh_v1_ListDataSetsReply, ListDataSetsReply__Output as _gpumesh_v1_ListDataSetsReply__Output } from './gpumesh/v1/ListDataSetsReply.ts';
import type { ListDataSetsRequest as _gpumesh_v1_ListDataSetsRequest, ListDataSetsRequest__Output as _gpumesh_v1_ListDataSetsRequest__Output } from './gpumesh/v1/ListDataSetsRequest.ts';
import type { ListEventsReply as _gpumesh_v1_ListEventsReply, ListEventsReply__Output as _gpumesh_v1_ListEventsReply__Output } from './gpumesh/v1/ListEventsReply.ts';
import type { ListEventsRequest as _gpumesh_v1_ListEventsRequest, ListEventsRequest__Output as _gpumesh_v1_ListEventsRequest__Output } from './gpumesh/v1/ListEventsRequest.ts';
import type { ListFileServersReply as _gpumesh_v1_ListFileServersReply, ListFileServersReply__Output as _gpumesh_v1_ListFileServersReply__Output } from './gpumesh/v1/ListFileServersReply.ts';
import type { ListFileServersRequest as _gpumesh_v1_ListFileServersRequest, ListFileServersRequest__Output as _gpumesh_v1_ListFileServersRequest__Output } from './gpumesh/v1/ListFileServersRequest.ts';
import type { ListFindingsReply as _gpumesh_v1_ListFindingsReply, ListFindingsReply__Output as _gpumesh_v1_ListFindingsReply__Output } from './gpumesh/v1/ListFindingsReply.ts';
import type { ListFindingsRequest as _gpumesh_v1_ListFindingsRequest, ListFindingsRequest__Output as _gpumesh_v1_ListFindingsRequest__Output } from './gpumesh/v1/ListFindingsRequest.ts';
import type { ListJobFilesRequest as _gpumesh_v1_ListJobFilesRequest, ListJobFilesRequest__Output as _gpumesh_v1_ListJobFilesRequest__Output } from './gpumesh/v1/ListJobFilesRequest.ts';
import type { ListJobsReply as _gpumesh_v1_ListJobsReply, ListJobsReply__Output as _gpumesh_v1_ListJobsReply__Output } from './gpumesh/v1/ListJobsReply.ts';
import type { ListJobsRequest as _gpumesh_v1_ListJobsRequest, ListJobsRequest__Output as _gpumesh_v1_ListJobsRequest__Output } from './gpumesh/v1/ListJobsRequest.ts';
import type { ListJoinTokensReply as _gpumesh_v1_ListJoinTokensReply, ListJoinTokensReply__Output as _gpumesh_v1_ListJoinTokensReply__Output } from './gpumesh/v1/ListJoinTokensReply.ts';
import type { ListJoinTokensRequest as _gpumesh_v1_ListJoinTokensRequest, ListJoinTokensRequest__Output as _gpumesh_v1_ListJoinTokensRequest__Output } from './gpumesh/v1/ListJoinTokensRequest.ts';
import type { ListKeptFilesRequest as _gpumesh_v1_ListKeptFilesRequest, ListKeptFilesRequest__Output as _gpumesh_v1_ListKeptFilesRequest__Output } from './gpumesh/v1/ListKeptFilesRequest.ts';
import type { ListNodesReply as _gpumesh_v1_ListNodesReply, ListNodesReply__Output as _gpumesh_v1_ListNodesReply__Output } from './gpumesh/v1/ListNodesReply.ts';
import type { ListNodesRequest as _gpumesh_v1_ListNodesRequest, ListNodesRequest__Output as _gpumesh_v1_ListNodesRequest__Output } from './gpumesh/v1/ListNodesRequest.ts';
import type { ListPeopleReply as _gpumesh_v1_ListPeopleReply, ListPeopleReply__Output as _gpumesh_v1_ListPeopleReply__Output } from './gpumesh/v1/ListPeopleReply.ts';
import type { ListPeopleRequest as _gpumesh_v1_ListPeopleRequest, ListPeopleRequest__Output as _gpumesh_v1_ListPeopleRequest__Output } from './gpumesh/v1/ListPeopleRequest.ts';
import type { ListPoolsReply as _gpumesh_v1_ListPoolsReply, ListPoolsReply__Output as _gpumesh_v1_ListPoolsReply__Output } from './gpumesh/v1/ListPoolsReply.ts';
import type { ListPoolsRequest as _gpumesh_v1_ListPoolsRequest, ListPoolsRequest__Output as _gpumesh_v1_ListPoolsRequest__Output } from './gpumesh/v1/ListPoolsRequest.ts';
import type { ListProvidersReply as _gpumesh_v1_ListProvidersReply, ListProvidersReply__Output as _gpumesh_v1_ListProvidersReply__Output } from './gpumesh/v1/ListProvidersReply.ts';
import type { ListProvidersRequest as _gpumesh_v1_ListProvidersRequest, ListProvidersRequest__Output as _gpumesh_v1_ListProvidersRequest__Output } from './gpumesh/v1/ListProvidersRequest.ts';
import type { ListQuotasReply as _gpumesh_v1_ListQuotasReply, ListQuotasReply__Output as _gpumesh_v1_ListQuotasReply__Output } from './gpumesh/v1/ListQuotasReply.ts';
import type { ListQuotasRequest as _gpumesh_v1_ListQuotasRequest, ListQuotasRequest__Output as _gpumesh_v1_ListQuotasRequest__Output } from './gpumesh/v1/ListQuotasRequest.ts';
import type { ListSecretsReply as _gpumesh_v1_ListSecretsReply, ListSecretsReply__Output as _gpumesh_v1_ListSecretsReply__Output } from './gpumesh/v1/ListSecretsReply.ts';
import type { ListSecretsRequest as _gpumesh_v1_ListSecretsRequest, ListSecretsRequest__Output as _gpumesh_v1_ListSecretsRequest__Output } from './gpumesh/v1/ListSecretsRequest.ts';
import type { ListSharesReply as _gpumesh_v1_ListSharesReply, ListSharesReply__Output as _gpumesh_v1_ListSharesReply__Output } from './gpumesh/v1/ListSharesReply.ts';
import type { ListSharesRequest as _gpumesh_v1_ListSharesRequest, ListSharesRequest__Output as _gpumesh_v1_ListSharesRequest__Output } from './gpumesh/v1/ListSharesRequest.ts';
import type { ListSubscriptionsReply as _gpumesh_v1_ListSubscriptionsReply, ListSubscriptionsReply__Output as _gpumesh_v1_ListSubscriptionsReply__Output } from './gpumesh/v1/ListSubscriptionsReply.ts';
import type { ListSubscriptionsRequest as _gpumesh_v1_ListSubscriptionsRequest, ListSubscriptionsRequest__Output as _gpumesh_v1_ListSubscriptionsRequest__Output } from './gpumesh/v1/ListSubscriptionsRequest.ts';
import type { ListSweepsReply as _gpumesh_v1_ListSweepsReply, ListSweepsReply__Output as _gpumesh_v1_ListSweepsReply__Output } from './gpumesh/v1/ListSweepsReply.ts';
import type { ListSweepsRequest as _gpumesh_v1_ListSweepsRequest, ListSweepsRequest__Output as _gpumesh_v1_ListSweepsRequest__Output } from './gpumesh/v1/ListSweepsRequest.ts';
import type { ListVotersReply as _gpumesh_v1_ListVotersReply, ListVotersReply__Output as _gpumesh_v1_ListVotersReply__Output } from './gpumesh/v1/ListVotersReply.ts';
import type { ListVotersRequest as _gpumesh_v1_ListVotersRequest, ListVotersRequest__Output as _gpumesh_v1_ListVotersRequest__Output } from './gpumesh/v1/ListVotersRequest.ts';
import type { LocateFilesReply as _gpumesh_v1_LocateFilesReply, LocateFilesReply__Output as _gpumesh_v1_LocateFilesReply__Output } from './gpumesh/v1/LocateFilesReply.ts';
import type { LocateFilesRequest as _gpumesh_v1_LocateFilesRequest, LocateFilesRequest__Output as _gpumesh_v1_LocateFilesRequest__Output } from './gpumesh/v1/LocateFilesRequest.ts';
import type { LogChunk as _gpumesh_v1_LogChunk, LogChunk__Output as _gpumesh_v1_LogChunk__Output } from './gpumesh/v1/LogChunk.ts';
import type { LookForFolderReply as _gpumesh_v1_LookForFolderReply, LookForFolderReply__Output as _gpumesh_v1_LookForFolderReply__Output } from './gpumesh/v1/LookForFolderReply.ts';
import type { LookForFolderRequest as _gpumesh_v1_LookForFolderRequest, LookForFolderRequest__Output as _gpumesh_v1_LookForFolderRequest__Output } from './gpumesh/v1/LookForFolderRequest.ts';
import type { MachineCount as _gpumesh_v1_MachineCount, MachineCount__Output as _gpumesh_v1_MachineCount__Output } from './gpumesh/v1/MachineCount.ts';
import type { MarkObservation as _gpumesh_v1_MarkObservation, MarkObservation__Output as _gpumesh_v1_MarkObservation__Output } from './gpumesh/v1/MarkObservation.ts';
import type { MarkRequest as _gpumesh_v1_MarkRequest, MarkRequest__Output as _gpumesh_v1_MarkRequest__Output } from './gpumesh/v1/MarkRequest.ts';
import type { MeasureDiskRequest as _gpumesh_v1_MeasureDiskRequest, MeasureDiskRequest__Output as _gpumesh_v1_MeasureDiskRequest__Output } from './gpumesh/v1/MeasureDiskRequest.ts';
import type { Mesh as _gpumesh_v1_Mesh, Mesh__Output as _gpumesh_v1_Mesh__Output } from './gpumesh/v1/Mesh.ts';
import type { MeshChanged as _gpumesh_v1_MeshChanged, MeshChanged__Output as _gpumesh_v1_MeshChanged__Output } from './gpumesh/v1/MeshChanged.ts';
import type { MixedInFiles as _gpumesh_v1_MixedInFiles, MixedInFiles__Output as _gpumesh_v1_MixedInFiles__Output } from './gpumesh/v1/MixedInFiles.ts';
import type { MoveNodeRequest as _gpumesh_v1_MoveNodeRequest, MoveNodeRequest__Output as _gpumesh_v1_MoveNodeRequest__Output } from './gpumesh/v1/MoveNodeRequest.ts';
import type { NamedMarkCheck as _gpumesh_v1_NamedMarkCheck, NamedMarkCheck__Output as _gpumesh_v1_NamedMarkCheck__Output } from './gpumesh/v1/NamedMarkCheck.ts';
import type { NamedMarkObservation as _gpumesh_v1_NamedMarkObservation, NamedMarkObservation__Output as _gpumesh_v1_NamedMarkObservation__Output } from './gpumesh/v1/NamedMarkObservation.ts';
import type { NetworkCut as _gpumesh_v1_NetworkCut, NetworkCut__Output as _gpumesh_v1_NetworkCut__Output } from './gpumesh/v1/NetworkCut.ts';
import type { Node as _gpumesh_v1_Node, Node__Output as _gpumesh_v1_Node__Output } from './gpumesh/v1/Node.ts';
import type { NodeDisk as _gpumesh_v1_NodeDisk, NodeDisk__Output as _gpumesh_v1_NodeDisk__Output } from './gpumesh/v1/NodeDisk.ts';
import type { NodeLauncher as _gpumesh_v1_NodeLauncher, NodeLauncher__Output as _gpumesh_v1_NodeLauncher__Output } from './gpumesh/v1/NodeLauncher.ts';
import type { NodeWait as _gpumesh_v1_NodeWait, NodeWait__Output as _gpumesh_v1_NodeWait__Output } from './gpumesh/v1/NodeWait.ts';
import type { NoteCheckpointReply as _gpumesh_v1_NoteCheckpointReply, NoteCheckpointReply__Output as _gpumesh_v1_NoteCheckpointReply__Output } from './gpumesh/v1/NoteCheckpointReply.ts';
import type { NoteCheckpointRequest as _gpumesh_v1_NoteCheckpointRequest, NoteCheckpointRequest__Output as _gpumesh_v1_NoteCheckpointRequest__Output } from './gpumesh/v1/NoteCheckpointRequest.ts';
import type { OpenExport as _gpumesh_v1_OpenExport, OpenExport__Output as _gpumesh_v1_OpenExport__Output } from './gpumesh/v1/OpenExport.ts';
import type { OpenLinkReply as _gpumesh_v1_OpenLinkReply, OpenLinkReply__Output as _gpumesh_v1_OpenLinkReply__Output } from './gpumesh/v1/OpenLinkReply.ts';
import type { OpenLinkRequest as _gpumesh_v1_OpenLinkRequest, OpenLinkRequest__Output as _gpumesh_v1_OpenLinkRequest__Output } from './gpumesh/v1/OpenLinkRequest.ts';
import type { ParseFileRequest as _gpumesh_v1_ParseFileRequest, ParseFileRequest__Output as _gpumesh_v1_ParseFileRequest__Output } from './gpumesh/v1/ParseFileRequest.ts';
import type { ParsedFile as _gpumesh_v1_ParsedFile, ParsedFile__Output as _gpumesh_v1_ParsedFile__Output } from './gpumesh/v1/ParsedFile.ts';
import type { PendingInRotation as _gpumesh_v1_PendingInRotation, PendingInRotation__Output as _gpumesh_v1_PendingInRotation__Output } from './gpumesh/v1/PendingInRotation.ts';
import type { Person as _gpumesh_v1_Person, Person__Output as _gpumesh_v1_Person__Output } from './gpumesh/v1/Person.ts';
import type { PinDirectoryReply as _gpumesh_v1_PinDirectoryReply, PinDirectoryReply__Output as _gpumesh_v1_PinDirectoryReply__Output } from './gpumesh/v1/PinDirectoryReply.ts';
import type { PlanPoolDeletionReply as _gpumesh_v1_PlanPoolDeletionReply, PlanPoolDeletionReply__Output as _gpumesh_v1_PlanPoolDeletionReply__Output } from './gpumesh/v1/PlanPoolDeletionReply.ts';
import type { PlanPoolDeletionRequest as _gpumesh_v1_PlanPoolDeletionRequest, PlanPoolDeletionRequest__Output as _gpumesh_v1_PlanPoolDeletionRequest__Output } from './gpumesh/v1/PlanPoolDeletionRequest.ts';
import type { PlanPoolReply as _gpumesh_v1_PlanPoolReply, PlanPoolReply__Output as _gpumesh_v1_PlanPoolReply__Output } from './gpumesh/v1/PlanPoolReply.ts';
import type { PlanPoolRequest as _gpumesh_v1_PlanPoolRequest, PlanPoolRequest__Output as _gpumesh_v1_PlanPoolRequest__Output } from './gpumesh/v1/PlanPoolRequest.ts';
import type { PlannedMachine as _gpumesh_v1_PlannedMachine, PlannedMachine__Output as _gpumesh_v1_PlannedMachine__Output } from './gpumesh/v1/PlannedMachine.ts';
import type { Pool as _gpumesh_v1_Pool, Pool__Output as _gpumesh_v1_Pool__Output } from './gpumesh/v1/Pool.ts';
import type { PoolChoice as _gpumesh_v1_PoolChoice, PoolChoice__Output as _gpumesh_v1_PoolChoice__Output } from './gpumesh/v1/PoolChoice.ts';
import type { PoolChoices as _gpumesh_v1_PoolChoices, PoolChoices__Output as _gpumesh_v1_PoolChoices__Output } from './gpumesh/v1/PoolChoices.ts';
import type { PoolFileChange as _gpumesh_v1_PoolFileChange, PoolFileChange__Output as _gpumesh_v1_PoolFileChange__Output } from './gpumesh/v1/PoolFileChange.ts';
import type { PoolFileChanges as _gpumesh_v1_PoolFileChanges, PoolFileChanges__Output as _gpumesh_v1_PoolFileChanges__Output } from './gpumesh/v1/PoolFileChanges.ts';
import type { PoolHistory as _gpumesh_v1_PoolHistory, PoolHistory__Output as _gpumesh_v1_PoolHistory__Output } from './gpumesh/v1/PoolHistory.ts';
import type { PoolMachine as _gpumesh_v1_PoolMachine, PoolMachine__Output as _gpumesh_v1_PoolMachine__Output } from './gpumesh/v1/PoolMachine.ts';
import type { PoolPlan as _gpumesh_v1_PoolPlan, PoolPlan__Output as _gpumesh_v1_PoolPlan__Output } from './gpumesh/v1/PoolPlan.ts';
import type { Provider as _gpumesh_v1_Provider, Provider__Output as _gpumesh_v1_Provider__Output } from './gpumesh/v1/Provider.ts';
import type { ProviderCheck as _gpumesh_v1_ProviderCheck, ProviderCheck__Output as _gpumesh_v1_ProviderCheck__Output } from './gpumesh/v1/ProviderCheck.ts';
import type { PruneDirectoryRequest as _gpumesh_v1_PruneDirectoryRequest, PruneDirectoryRequest__Output as _gpumesh_v1_PruneDirectoryRequest__Output } from './gpumesh/v1/PruneDirectoryRequest.ts';
import type { PutContentInput as _gpumesh_v1_PutContentInput, PutContentInput__Output as _gpumesh_v1_PutContentInput__Output } from './gpumesh/v1/PutContentInput.ts';
import type { PutContentOutput as _gpumesh_v1_PutContentOutput, PutContentOutput__Output as _gpumesh_v1_PutContentOutput__Output } from './gpumesh/v1/PutContentOutput.ts';
import type { PutTreeOutput as _gpumesh_v1_PutTreeOutput, PutTreeOutput__Output as _gpumesh_v1_PutTreeOutput__Output } from './gpumesh/v1/PutTreeOutput.ts';
import type { PutTreeRequest as _gpumesh_v1_PutTreeRequest, PutTreeRequest__Output as _gpumesh_v1_PutTreeRequest__Output } from './gpumesh/v1/PutTreeRequest.ts';
import type { PythonEnvironment as _gpumesh_v1_PythonEnvironment, PythonEnvironment__Output as _gpumesh_v1_PythonEnvironment__Output } from './gpumesh/v1/PythonEnvironment.ts';
import type { Quota as _gpumesh_v1_Quota, Quota__Output as _gpumesh_v1_Quota__Output } from './gpumesh/v1/Quota.ts';
import type { RankedTrial as _gpumesh_v1_RankedTrial, RankedTrial__Output as _gpumesh_v1_RankedTrial__Output } from './gpumesh/v1/RankedTrial.ts';
import type { RdmaPort as _gpumesh_v1_RdmaPort, RdmaPort__Output as _gpumesh_v1_RdmaPort__Output } from './gpumesh/v1/RdmaPort.ts';
import type { ReadContentRequest as _gpumesh_v1_ReadContentRequest, ReadContentRequest__Output as _gpumesh_v1_ReadContentRequest__Output } from './gpumesh/v1/ReadContentRequest.ts';
import type { ReadHeldLogRequest as _gpumesh_v1_ReadHeldLogRequest, ReadHeldLogRequest__Output as _gpumesh_v1_ReadHeldLogRequest__Output } from './gpumesh/v1/ReadHeldLogRequest.ts';
import type { ReadJobFileRequest as _gpumesh_v1_ReadJobFileRequest, ReadJobFileRequest__Output as _gpumesh_v1_ReadJobFileRequest__Output } from './gpumesh/v1/ReadJobFileRequest.ts';
import type { ReadJobUploadRequest as _gpumesh_v1_ReadJobUploadRequest, ReadJobUploadRequest__Output as _gpumesh_v1_ReadJobUploadRequest__Output } from './gpumesh/v1/ReadJobUploadRequest.ts';
import type { ReadLogRequest as _gpumesh_v1_ReadLogRequest, ReadLogRequest__Output as _gpumesh_v1_ReadLogRequest__Output } from './gpumesh/v1/ReadLogRequest.ts';
import type { ReleaseNodesRequest as _gpumesh_v1_ReleaseNodesRequest, ReleaseNodesRequest__Output as _gpumesh_v1_ReleaseNodesRequest__Output } from './gpumesh/v1/ReleaseNodesRequest.ts';
import type { RemoveJobsReply as _gpumesh_v1_RemoveJobsReply, RemoveJobsReply__Output as _gpumesh_v1_RemoveJobsReply__Output } from './gpumesh/v1/RemoveJobsReply.ts';
import type { RemoveJobsRequest as _gpumesh_v1_RemoveJobsRequest, RemoveJobsRequest__Output as _gpumesh_v1_RemoveJobsRequest__Output } from './gpumesh/v1/RemoveJobsRequest.ts';
import type { RemoveNodeReply as _gpumesh_v1_RemoveNodeReply, RemoveNodeReply__Output as _gpumesh_v1_RemoveNodeReply__Output } from './gpumesh/v1/RemoveNodeReply.ts';
import type { RemoveNodeRequest as _gpumesh_v1_RemoveNodeRequest, RemoveNodeRequest__Output as _gpumesh_v1_RemoveNodeRequest__Output } from './gpumesh/v1/RemoveNodeRequest.ts';
import type { RemovePersonReply as _gpumesh_v1_RemovePersonReply, RemovePersonReply__Output as _gpumesh_v1_RemovePersonReply__Output } from './gpumesh/v1/RemovePersonReply.ts';
import type { RemovePersonRequest as _gpumesh_v1_RemovePersonRequest, RemovePersonRequest__Output as _gpumesh_v1_RemovePersonRequest__Output } from './gpumesh/v1/RemovePersonRequest.ts';
import type { ReportCheckpointReply as _gpumesh_v1_ReportCheckpointReply, ReportCheckpointReply__Output as _gpumesh_v1_ReportCheckpointReply__Output } from './gpumesh/v1/ReportCheckpointReply.ts';
import type { ReportCheckpointRequest as _gpumesh_v1_ReportCheckpointRequest, ReportCheckpointRequest__Output as _gpumesh_v1_ReportCheckpointRequest__Output } from './gpumesh/v1/ReportCheckpointRequest.ts';
import type { RerunJobRequest as _gpumesh_v1_RerunJobRequest, RerunJobRequest__Output as _gpumesh_v1_RerunJobRequest__Output } from './gpumesh/v1/RerunJobRequest.ts';
import type { Reservation as _gpumesh_v1_Reservation, Reservation__Output as _gpumesh_v1_Reservation__Output } from './gpumesh/v1/Reservation.ts';
import type { ReserveNodesRequest as _gpumesh_v1_ReserveNodesRequest, ReserveNodesRequest__Output as _gpumesh_v1_ReserveNodesRequest__Output } from './gpumesh/v1/ReserveNodesRequest.ts';
import type { ResetGpusReply as _gpumesh_v1_ResetGpusReply, ResetGpusReply__Output as _gpumesh_v1_ResetGpusReply__Output } from './gpumesh/v1/ResetGpusReply.ts';
import type { ResetGpusRequest as _gpumesh_v1_ResetGpusRequest, ResetGpusRequest__Output as _gpumesh_v1_ResetGpusRequest__Output } from './gpumesh/v1/ResetGpusRequest.ts';
import type { ResubmitJobRequest as _gpumesh_v1_ResubmitJobRequest, ResubmitJobRequest__Output as _gpumesh_v1_ResubmitJobRequest__Output } from './gpumesh/v1/ResubmitJobRequest.ts';
import type { ResumeJobRequest as _gpumesh_v1_ResumeJobRequest, ResumeJobRequest__Output as _gpumesh_v1_ResumeJobRequest__Output } from './gpumesh/v1/ResumeJobRequest.ts';
import type { ResumeNodesRequest as _gpumesh_v1_ResumeNodesRequest, ResumeNodesRequest__Output as _gpumesh_v1_ResumeNodesRequest__Output } from './gpumesh/v1/ResumeNodesRequest.ts';
import type { ResumeTest as _gpumesh_v1_ResumeTest, ResumeTest__Output as _gpumesh_v1_ResumeTest__Output } from './gpumesh/v1/ResumeTest.ts';
import type { ResumeTestPlan as _gpumesh_v1_ResumeTestPlan, ResumeTestPlan__Output as _gpumesh_v1_ResumeTestPlan__Output } from './gpumesh/v1/ResumeTestPlan.ts';
import type { ResumeTestStop as _gpumesh_v1_ResumeTestStop, ResumeTestStop__Output as _gpumesh_v1_ResumeTestStop__Output } from './gpumesh/v1/ResumeTestStop.ts';
import type { RevokeApiTokenReply as _gpumesh_v1_RevokeApiTokenReply, RevokeApiTokenReply__Output as _gpumesh_v1_RevokeApiTokenReply__Output } from './gpumesh/v1/RevokeApiTokenReply.ts';
import type { RevokeApiTokenRequest as _gpumesh_v1_RevokeApiTokenRequest, RevokeApiTokenRequest__Output as _gpumesh_v1_RevokeApiTokenRequest__Output } from './gpumesh/v1/RevokeApiTokenRequest.ts';
import type { RevokeJoinTokenReply as _gpumesh_v1_RevokeJoinTokenReply, RevokeJoinTokenReply__Output as _gpumesh_v1_RevokeJoinTokenReply__Output } from './gpumesh/v1/RevokeJoinTokenReply.ts';
import type { RevokeJoinTokenRequest as _gpumesh_v1_RevokeJoinTokenRequest, RevokeJoinTokenRequest__Output as _gpumesh_v1_RevokeJoinTokenRequest__Output } from './gpumesh/v1/RevokeJoinTokenRequest.ts';
import type { SaveObservation as _gpumesh_v1_SaveObservation, SaveObservation__Output as _gpumesh_v1_SaveObservation__Output } from './gpumesh/v1/SaveObservation.ts';
import type { SearchJobsReply as _gpumesh_v1_SearchJobsReply, SearchJobsReply__Output as _gpumesh_v1_SearchJobsReply__Output } from './gpumesh/v1/SearchJobsReply.ts';
import type { SearchJobsRequest as _gpumesh_v1_SearchJobsRequest, SearchJobsRequest__Output as _gpumesh_v1_SearchJobsRequest__Output } from './gpumesh/v1/SearchJobsRequest.ts';
import type { Secrets as _gpumesh_v1_Secrets, Secrets__Output as _gpumesh_v1_Secrets__Output } from './gpumesh/v1/Secrets.ts';
import type { SelectJobsReply as _gpumesh_v1_SelectJobsReply, SelectJobsReply__Output as _gpumesh_v1_SelectJobsReply__Output } from './gpumesh/v1/SelectJobsReply.ts';
import type { SelectJobsRequest as _gpumesh_v1_SelectJobsRequest, SelectJobsRequest__Output as _gpumesh_v1_SelectJobsRequest__Output } from './gpumesh/v1/SelectJobsRequest.ts';
import type { SelectedJob as _gpumesh_v1_SelectedJob, SelectedJob__Output as _gpumesh_v1_SelectedJob__Output } from './gpumesh/v1/SelectedJob.ts';
import type { SetBackupScheduleReply as _gpumesh_v1_SetBackupScheduleReply, SetBackupScheduleReply__Output as _gpumesh_v1_SetBackupScheduleReply__Output } from './gpumesh/v1/SetBackupScheduleReply.ts';
import type { SetBackupScheduleRequest as _gpumesh_v1_SetBackupScheduleRequest, SetBackupScheduleRequest__Output as _gpumesh_v1_SetBackupScheduleRequest__Output } from './gpumesh/v1/SetBackupScheduleRequest.ts';
import type { SetDataSetReply as _gpumesh_v1_SetDataSetReply, SetDataSetReply__Output as _gpumesh_v1_SetDataSetReply__Output } from './gpumesh/v1/SetDataSetReply.ts';
import type { SetDataSetRequest as _gpumesh_v1_SetDataSetRequest, SetDataSetRequest__Output as _gpumesh_v1_SetDataSetRequest__Output } from './gpumesh/v1/SetDataSetRequest.ts';
import type { SetFileServerReply as _gpumesh_v1_SetFileServerReply, SetFileServerReply__Output as _gpumesh_v1_SetFileServerReply__Output } from './gpumesh/v1/SetFileServerReply.ts';
import type { SetFileServerRequest as _gpumesh_v1_SetFileServerRequest, SetFileServerRequest__Output as _gpumesh_v1_SetFileServerRequest__Output } from './gpumesh/v1/SetFileServerRequest.ts';
import type { SetPersonReply as _gpumesh_v1_SetPersonReply, SetPersonReply__Output as _gpumesh_v1_SetPersonReply__Output } from './gpumesh/v1/SetPersonReply.ts';
import type { SetPersonRequest as _gpumesh_v1_SetPersonRequest, SetPersonRequest__Output as _gpumesh_v1_SetPersonRequest__Output } from './gpumesh/v1/SetPersonRequest.ts';
import type { SetPersonalSecretRequest as _gpumesh_v1_SetPersonalSecretRequest, SetPersonalSecretRequest__Output as _gpumesh_v1_SetPersonalSecretRequest__Output } from './gpumesh/v1/SetPersonalSecretRequest.ts';
import type { SetPoolReply as _gpumesh_v1_SetPoolReply, SetPoolReply__Output as _gpumesh_v1_SetPoolReply__Output } from './gpumesh/v1/SetPoolReply.ts';
import type { SetPoolRequest as _gpumesh_v1_SetPoolRequest, SetPoolRequest__Output as _gpumesh_v1_SetPoolRequest__Output } from './gpumesh/v1/SetPoolRequest.ts';
import type { SetProviderReply as _gpumesh_v1_SetProviderReply, SetProviderReply__Output as _gpumesh_v1_SetProviderReply__Output } from './gpumesh/v1/SetProviderReply.ts';
import type { SetProviderRequest as _gpumesh_v1_SetProviderRequest, SetProviderRequest__Output as _gpumesh_v1_SetProviderRequest__Output } from './gpumesh/v1/SetProviderRequest.ts';
import type { SetQuotaReply as _gpumesh_v1_SetQuotaReply, SetQuotaReply__Output as _gpumesh_v1_SetQuotaReply__Output } from './gpumesh/v1/SetQuotaReply.ts';
import type { SetQuotaRequest as _gpumesh_v1_SetQuotaRequest, SetQuotaRequest__Output as _gpumesh_v1_SetQuotaRequest__Output } from './gpumesh/v1/SetQuotaRequest.ts';
import type { SetSecretReply as _gpumesh_v1_SetSecretReply, SetSecretReply__Output as _gpumesh_v1_SetSecretReply__Output } from './gpumesh/v1/SetSecretReply.ts';
import type { SetSecretRequest as _gpumesh_v1_SetSecretRequest, SetSecretRequest__Output as _gpumesh_v1_SetSecretRequest__Output } from './gpumesh/v1/SetSecretRequest.ts';
import type { SetSubscriptionReply as _gpumesh_v1_SetSubscriptionReply, SetSubscriptionReply__Output as _gpumesh_v1_SetSubscriptionReply__Output } from './gpumesh/v1/SetSubscriptionReply.ts';
import type { SetSubscriptionRequest as _gpumesh_v1_SetSubscriptionRequest, SetSubscriptionRequest__Output as _gpumesh_v1_SetSubscriptionRequest__Output } from './gpumesh/v1/SetSubscriptionRequest.ts';
import type { SetVoteReply as _gpumesh_v1_SetVoteReply, SetVoteReply__Output as _gpumesh_v1_SetVoteReply__Output } from './gpumesh/v1/SetVoteReply.ts';
import type { SetVoteRequest as _gpumesh_v1_SetVoteRequest, SetVoteRequest__Output as _gpumesh_v1_SetVoteRequest__Output } from './gpumesh/v1/SetVoteRequest.ts';
import type { SettledJobsReply as _gpumesh_v1_SettledJobsReply, SettledJobsReply__Output as _gpumesh_v1_SettledJobsReply__Output } from './gpumesh/v1/SettledJobsReply.ts';
import type { SettledJobsRequest as _gpumesh_v1_SettledJobsRequest, SettledJobsRequest__Output as _gpumesh_v1_SettledJobsRequest__Output } from './gpumesh/v1/SettledJobsRequest.ts';
import type { Share as _gpumesh_v1_Share, Share__Output as _gpumesh_v1_Share__Output } from './gpumesh/v1/Share.ts';
import type { SharedFolder as _gpumesh_v1_SharedFolder, SharedFolder__Output as _gpumesh_v1_SharedFolder__Output } from './gpumesh/v1/SharedFolder.ts';
import type { SnapshotStatus as _gpumesh_v1_SnapshotStatus, SnapshotStatus__Output as _gpumesh_v1_SnapshotStatus__Output } from './gpumesh/v1/SnapshotStatus.ts';
import type { StartTimes as _gpumesh_v1_StartTimes, StartTimes__Output as _gpumesh_v1_StartTimes__Output } from './gpumesh/v1/StartTimes.ts';
import type { Storage as _gpumesh_v1_Storage, Storage__Output as _gpumesh_v1_Storage__Output } from './gpumesh/v1/Storage.ts';
import type { StorageClock as _gpumesh_v1_StorageClock, StorageClock__Output as _gpumesh_v1_StorageClock__Output } from './gpumesh/v1/StorageClock.ts';
import type { StorageUse as _gpumesh_v1_StorageUse, StorageUse__Output as _gpumesh_v1_StorageUse__Output } from './gpumesh/v1/StorageUse.ts';
import type { SubmitJobReply as _gpumesh_v1_SubmitJobReply, SubmitJobReply__Output as _gpumesh_v1_SubmitJobReply__Output } from './gpumesh/v1/SubmitJobReply.ts';
import type { SubmitJobRequest as _gpumesh_v1_SubmitJobRequest, SubmitJobRequest__Output as _gpumesh_v1_SubmitJobRequest__Output } from './gpumesh/v1/SubmitJobRequest.ts';
import type { SubmitJobsReply as _gpumesh_v1_SubmitJobsReply, SubmitJobsReply__Output as _gpumesh_v1_SubmitJobsReply__Output } from './gpumesh/v1/SubmitJobsReply.ts';
import type { SubmitJobsRequest as _gpumesh_v1_SubmitJobsRequest, SubmitJobsRequest__Output as _gpumesh_v1_SubmitJobsRequest__Output } from './gpumesh/v1/SubmitJobsRequest.ts';
import type { Subscription as _gpumesh_v1_Subscription, Subscription__Output as _gpumesh_v1_Subscription__Output } from './gpumesh/v1/Subscription.ts';
import type { Sweep as _gpumesh_v1_Sweep, Sweep__Output as _gpumesh_v1_Sweep__Output } from './gpumesh/v1/Sweep.ts';
import type { SweepMetric as _gpumesh_v1_SweepMetric, SweepMetric__Output as _gpumesh_v1_SweepMetric__Output } from './gpumesh/v1/SweepMetric.ts';
import type { TakeBackupRequest as _gpumesh_v1_TakeBackupRequest, TakeBackupRequest__Output as _gpumesh_v1_TakeBackupRequest__Output } from './gpumesh/v1/TakeBackupRequest.ts';
import type { TaskIndexes as _gpumesh_v1_TaskIndexes, TaskIndexes__Output as _gpumesh_v1_TaskIndexes__Output } from './gpumesh/v1/TaskIndexes.ts';
import type { Terminal as _gpumesh_v1_Terminal, Terminal__Output as _gpumesh_v1_Terminal__Output } from './gpumesh/v1/Terminal.ts';
import type { TestResumeReply as _gpumesh_v1_TestResumeReply, TestResumeReply__Output as _gpumesh_v1_TestResumeReply__Output } from './gpumesh/v1/TestResumeReply.ts';
import type { TestResumeRequest as _gpumesh_v1_TestResumeRequest, TestResumeRequest__Output as _gpumesh_v1_TestResumeRequest__Output } from './gpumesh/v1/TestResumeRequest.ts';
import type { ThawAtMarkReply as _gpumesh_v1_ThawAtMarkReply, ThawAtMarkReply__Output as _gpumesh_v1_ThawAtMarkReply__Output } from './gpumesh/v1/ThawAtMarkReply.ts';
import type { TransferGrant as _gpumesh_v1_TransferGrant, TransferGrant__Output as _gpumesh_v1_TransferGrant__Output } from './gpumesh/v1/TransferGrant.ts';
import type { TransferLeaderReply as _gpumesh_v1_TransferLeaderReply, TransferLeaderReply__Output as _gpumesh_v1_TransferLeaderReply__Output } from './gpumesh/v1/TransferLeaderReply.ts';
import type { TransferLeaderRequest as _gpumesh_v1_TransferLeaderRequest, TransferLeaderRequest__Output as _gpumesh_v1_TransferLeaderRequest__Output } from './gpumesh/v1/TransferLeaderRequest.ts';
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
import type { UsageLine as _gpumesh_v1_UsageLine, UsageLine__Output as _gpumesh_v1_UsageLine__Output } from './gpumesh/v1/UsageLine.ts';
import type { UsedContentsReply as _gpumesh_v1_UsedContentsReply, UsedContentsReply__Output as _gpumesh_v1_UsedContentsReply__Output } from './gpumesh/v1/UsedContentsReply.ts';
import type { UsedContentsRequest as _gpumesh_v1_UsedContentsRequest, UsedContentsRequest__Output as _gpumesh_v1_UsedContentsRequest__Output } from './gpumesh/v1/UsedContentsRequest.ts';
import type { UserCommand as _gpumesh_v1_UserCommand, UserCommand__Output as _gpumesh_v1_UserCommand__Output } from './gpumesh/v1/UserCommand.ts';
import type { VariableChanges as _gpumesh_v1_VariableChanges, VariableChanges__Output as _gpumesh_v1_VariableChanges__Output } from './gpumesh/v1/VariableChanges.ts';
import type { VolumeSupport as _gpumesh_v1_VolumeSupport, VolumeSupport__Output as _gpumesh_v1_VolumeSupport__Output } from './gpumesh/v1/VolumeSupport.ts';
import type { Voter as _gpumesh_v1_Voter, Voter__Output as _gpumesh_v1_Voter__Output } from './gpumesh/v1/Voter.ts';
import type { Wait as _gpumesh_v1_Wait, Wait__Output as _gpumesh_v1_Wait__Output } from './gpumesh/v1/Wait.ts';
import type { WatchMeshRequest as _gpumesh_v1_WatchMeshRequest, WatchMeshRequest__Output as _gpumesh_v1_WatchMeshRequest__Output } from './gpumesh/v1/WatchMeshRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  gpumesh: {
    v1: {
      Api: SubtypeConstructor<typeof grpc.Client, _gpumesh_v1_ApiClient> & { service: _gpumesh_v1_ApiDefinition }
      ApiToken: MessageTypeDefinition<_gpumesh_v1_ApiToken, _gpumesh_v1_ApiToken__Output>
      ArrayMember: MessageTypeDefinition<_gpumesh_v1_ArrayMember, _gpumesh_v1_ArrayMember__Output>
      ArtifactAtRisk: MessageTypeDefinition<_gpumesh_v1_ArtifactAtRisk, _gpumesh_v1_ArtifactAtRisk__Output>
      Attempt: MessageTypeDefinition<_gpumesh_v1_Attempt, _gpumesh_v1_Attempt__Output>
      AttemptNetwork: MessageTypeDefinition<_gpumesh_v1_AttemptNetwork, _gpumesh_v1_AttemptNetwork__Output>
      AttemptPart: MessageTypeDefinition<_gpumesh_v1_AttemptPart, _gpumesh_v1_AttemptPart__Output>
      AuditEntry: MessageTypeDefinition<_gpumesh_v1_AuditEntry, _gpumesh_v1_AuditEntry__Output>
      AwaitCheckpointReply: MessageTypeDefinition<_gpumesh_v1_AwaitCheckpointReply, _gpumesh_v1_AwaitCheckpointReply__Output>
      AwaitCheckpointRequest: MessageTypeDefinition<_gpumesh_v1_AwaitCheckpointRequest, _gpumesh_v1_AwaitCheckpointRequest__Output>
      AzureAccount: MessageTypeDefinition<_gpumesh_v1_AzureAccount, _gpumesh_v1_AzureAccount__Output>
      BackupKey: MessageTypeDefinition<_gpumesh_v1_BackupKey, _gpumesh_v1_BackupKey__Output>
      BackupPiece: MessageTypeDefinition<_gpumesh_v1_BackupPiece, _gpumesh_v1_BackupPiece__Output>
      BackupSchedule: MessageTypeDefinition<_gpumesh_v1_BackupSchedule, _gpumesh_v1_BackupSchedule__Output>
      BeginCaRotationRequest: MessageTypeDefinition<_gpumesh_v1_BeginCaRotationRequest, _gpumesh_v1_BeginCaRotationRequest__Output>
      BusyGpus: MessageTypeDefinition<_gpumesh_v1_BusyGpus, _gpumesh_v1_BusyGpus__Output>
      CaRotation: MessageTypeDefinition<_gpumesh_v1_CaRotation, _gpumesh_v1_CaRotation__Output>
      CancelJobReply: MessageTypeDefinition<_gpumesh_v1_CancelJobReply, _gpumesh_v1_CancelJobReply__Output>
      CancelJobRequest: MessageTypeDefinition<_gpumesh_v1_CancelJobRequest, _gpumesh_v1_CancelJobRequest__Output>
      CancelPlan: MessageTypeDefinition<_gpumesh_v1_CancelPlan, _gpumesh_v1_CancelPlan__Output>
      CaptureDirectoryReply: MessageTypeDefinition<_gpumesh_v1_CaptureDirectoryReply, _gpumesh_v1_CaptureDirectoryReply__Output>
      CaptureDirectoryRequest: MessageTypeDefinition<_gpumesh_v1_CaptureDirectoryRequest, _gpumesh_v1_CaptureDirectoryRequest__Output>
      ChangeJobReply: MessageTypeDefinition<_gpumesh_v1_ChangeJobReply, _gpumesh_v1_ChangeJobReply__Output>
      ChangeJobRequest: MessageTypeDefinition<_gpumesh_v1_ChangeJobRequest, _gpumesh_v1_ChangeJobRequest__Output>
      ChangePoolReply: MessageTypeDefinition<_gpumesh_v1_ChangePoolReply, _gpumesh_v1_ChangePoolReply__Output>
      ChangePoolRequest: MessageTypeDefinition<_gpumesh_v1_ChangePoolRequest, _gpumesh_v1_ChangePoolRequest__Output>
      ChangeSweepRequest: MessageTypeDefinition<_gpumesh_v1_ChangeSweepRequest, _gpumesh_v1_ChangeSweepRequest__Output>
      CheckProviderRequest: MessageTypeDefinition<_gpumesh_v1_CheckProviderRequest, _gpumesh_v1_CheckProviderRequest__Output>
      CheckpointProblem: MessageTypeDefinition<_gpumesh_v1_CheckpointProblem, _gpumesh_v1_CheckpointProblem__Output>
      CheckpointStatus: MessageTypeDefinition<_gpumesh_v1_CheckpointStatus, _gpumesh_v1_CheckpointStatus__Output>
      ClearNodesRequest: MessageTypeDefinition<_gpumesh_v1_ClearNodesRequest, _gpumesh_v1_ClearNodesRequest__Output>
      Clearing: MessageTypeDefinition<_gpumesh_v1_Clearing, _gpumesh_v1_Clearing__Output>
      CommandEnd: MessageTypeDefinition<_gpumesh_v1_CommandEnd, _gpumesh_v1_CommandEnd__Output>
      CommandInput: MessageTypeDefinition<_gpumesh_v1_CommandInput, _gpumesh_v1_CommandInput__Output>
      CommandStop: MessageTypeDefinition<_gpumesh_v1_CommandStop, _gpumesh_v1_CommandStop__Output>
      ConfigureMeshReply: MessageTypeDefinition<_gpumesh_v1_ConfigureMeshReply, _gpumesh_v1_ConfigureMeshReply__Output>
      ConfigureMeshRequest: MessageTypeDefinition<_gpumesh_v1_ConfigureMeshRequest, _gpumesh_v1_ConfigureMeshRequest__Output>
      ConfirmDeadReply: MessageTypeDefinition<_gpumesh_v1_ConfirmDeadReply, _gpumesh_v1_ConfirmDeadReply__Output>
      ConfirmDeadRequest: MessageTypeDefinition<_gpumesh_v1_ConfirmDeadRequest, _gpumesh_v1_ConfirmDeadRequest__Output>
      Content: MessageTypeDefinition<_gpumesh_v1_Content, _gpumesh_v1_Content__Output>
      ContentPiece: MessageTypeDefinition<_gpumesh_v1_ContentPiece, _gpumesh_v1_ContentPiece__Output>
      CopyJobFolderReply: MessageTypeDefinition<_gpumesh_v1_CopyJobFolderReply, _gpumesh_v1_CopyJobFolderReply__Output>
      CopyJobFolderRequest: MessageTypeDefinition<_gpumesh_v1_CopyJobFolderRequest, _gpumesh_v1_CopyJobFolderRequest__Output>
      CopyResultsRequest: MessageTypeDefinition<_gpumesh_v1_CopyResultsRequest, _gpumesh_v1_CopyResultsRequest__Output>
      CreateApiTokenReply: MessageTypeDefinition<_gpumesh_v1_CreateApiTokenReply, _gpumesh_v1_CreateApiTokenReply__Output>
      CreateApiTokenRequest: MessageTypeDefinition<_gpumesh_v1_CreateApiTokenRequest, _gpumesh_v1_CreateApiTokenRequest__Output>
      CreateJoinTokenReply: MessageTypeDefinition<_gpumesh_v1_CreateJoinTokenReply, _gpumesh_v1_CreateJoinTokenReply__Output>
      CreateJoinTokenRequest: MessageTypeDefinition<_gpumesh_v1_CreateJoinTokenRequest, _gpumesh_v1_CreateJoinTokenRequest__Output>
      CreatePoolReply: MessageTypeDefinition<_gpumesh_v1_CreatePoolReply, _gpumesh_v1_CreatePoolReply__Output>
      CreatePoolRequest: MessageTypeDefinition<_gpumesh_v1_CreatePoolRequest, _gpumesh_v1_CreatePoolRequest__Output>
      CreateSweepRequest: MessageTypeDefinition<_gpumesh_v1_CreateSweepRequest, _gpumesh_v1_CreateSweepRequest__Output>
      DataFolder: MessageTypeDefinition<_gpumesh_v1_DataFolder, _gpumesh_v1_DataFolder__Output>
      DataSet: MessageTypeDefinition<_gpumesh_v1_DataSet, _gpumesh_v1_DataSet__Output>
      DeletePoolReply: MessageTypeDefinition<_gpumesh_v1_DeletePoolReply, _gpumesh_v1_DeletePoolReply__Output>
      DeletePoolRequest: MessageTypeDefinition<_gpumesh_v1_DeletePoolRequest, _gpumesh_v1_DeletePoolRequest__Output>
      DirectoryObservation: MessageTypeDefinition<_gpumesh_v1_DirectoryObservation, _gpumesh_v1_DirectoryObservation__Output>
      DirectoryRequest: MessageTypeDefinition<_gpumesh_v1_DirectoryRequest, _gpumesh_v1_DirectoryRequest__Output>
      DiskContents: MessageTypeDefinition<_gpumesh_v1_DiskContents, _gpumesh_v1_DiskContents__Output>
      DiskItem: MessageTypeDefinition<_gpumesh_v1_DiskItem, _gpumesh_v1_DiskItem__Output>
      DiskShare: MessageTypeDefinition<_gpumesh_v1_DiskShare, _gpumesh_v1_DiskShare__Output>
      DiskUse: MessageTypeDefinition<_gpumesh_v1_DiskUse, _gpumesh_v1_DiskUse__Output>
      Drain: MessageTypeDefinition<_gpumesh_v1_Drain, _gpumesh_v1_Drain__Output>
      DrainNodesRequest: MessageTypeDefinition<_gpumesh_v1_DrainNodesRequest, _gpumesh_v1_DrainNodesRequest__Output>
      DryRunRequest: MessageTypeDefinition<_gpumesh_v1_DryRunRequest, _gpumesh_v1_DryRunRequest__Output>
      EarlyStopping: MessageTypeDefinition<_gpumesh_v1_EarlyStopping, _gpumesh_v1_EarlyStopping__Output>
      EditPoolFileRequest: MessageTypeDefinition<_gpumesh_v1_EditPoolFileRequest, _gpumesh_v1_EditPoolFileRequest__Output>
      EnvironmentFolder: MessageTypeDefinition<_gpumesh_v1_EnvironmentFolder, _gpumesh_v1_EnvironmentFolder__Output>
      Event: MessageTypeDefinition<_gpumesh_v1_Event, _gpumesh_v1_Event__Output>
      Eviction: MessageTypeDefinition<_gpumesh_v1_Eviction, _gpumesh_v1_Eviction__Output>
      ExemptJobs: MessageTypeDefinition<_gpumesh_v1_ExemptJobs, _gpumesh_v1_ExemptJobs__Output>
      Explanation: MessageTypeDefinition<_gpumesh_v1_Explanation, _gpumesh_v1_Explanation__Output>
      ExportJobReply: MessageTypeDefinition<_gpumesh_v1_ExportJobReply, _gpumesh_v1_ExportJobReply__Output>
      ExportJobRequest: MessageTypeDefinition<_gpumesh_v1_ExportJobRequest, _gpumesh_v1_ExportJobRequest__Output>
      ExportStatus: MessageTypeDefinition<_gpumesh_v1_ExportStatus, _gpumesh_v1_ExportStatus__Output>
      Fault: MessageTypeDefinition<_gpumesh_v1_Fault, _gpumesh_v1_Fault__Output>
      FetchResultsRequest: MessageTypeDefinition<_gpumesh_v1_FetchResultsRequest, _gpumesh_v1_FetchResultsRequest__Output>
      FilePiece: MessageTypeDefinition<_gpumesh_v1_FilePiece, _gpumesh_v1_FilePiece__Output>
      FileServer: MessageTypeDefinition<_gpumesh_v1_FileServer, _gpumesh_v1_FileServer__Output>
      FindEndedJobsReply: MessageTypeDefinition<_gpumesh_v1_FindEndedJobsReply, _gpumesh_v1_FindEndedJobsReply__Output>
      FindEndedJobsRequest: MessageTypeDefinition<_gpumesh_v1_FindEndedJobsRequest, _gpumesh_v1_FindEndedJobsRequest__Output>
      FindFolderReply: MessageTypeDefinition<_gpumesh_v1_FindFolderReply, _gpumesh_v1_FindFolderReply__Output>
      FindFolderRequest: MessageTypeDefinition<_gpumesh_v1_FindFolderRequest, _gpumesh_v1_FindFolderRequest__Output>
      Finding: MessageTypeDefinition<_gpumesh_v1_Finding, _gpumesh_v1_Finding__Output>
      FinishCaRotationRequest: MessageTypeDefinition<_gpumesh_v1_FinishCaRotationRequest, _gpumesh_v1_FinishCaRotationRequest__Output>
      FolderBytes: MessageTypeDefinition<_gpumesh_v1_FolderBytes, _gpumesh_v1_FolderBytes__Output>
      GetBackupScheduleRequest: MessageTypeDefinition<_gpumesh_v1_GetBackupScheduleRequest, _gpumesh_v1_GetBackupScheduleRequest__Output>
      GetCaRotationRequest: MessageTypeDefinition<_gpumesh_v1_GetCaRotationRequest, _gpumesh_v1_GetCaRotationRequest__Output>
      GetGpuHistoryRequest: MessageTypeDefinition<_gpumesh_v1_GetGpuHistoryRequest, _gpumesh_v1_GetGpuHistoryRequest__Output>
      GetJobRequest: MessageTypeDefinition<_gpumesh_v1_GetJobRequest, _gpumesh_v1_GetJobRequest__Output>
      GetJobSchemaRequest: MessageTypeDefinition<_gpumesh_v1_GetJobSchemaRequest, _gpumesh_v1_GetJobSchemaRequest__Output>
      GetMaskedValuesReply: MessageTypeDefinition<_gpumesh_v1_GetMaskedValuesReply, _gpumesh_v1_GetMaskedValuesReply__Output>
      GetMaskedValuesRequest: MessageTypeDefinition<_gpumesh_v1_GetMaskedValuesRequest, _gpumesh_v1_GetMaskedValuesRequest__Output>
      GetMeshRequest: MessageTypeDefinition<_gpumesh_v1_GetMeshRequest, _gpumesh_v1_GetMeshRequest__Output>
      GetPoolFileReply: MessageTypeDefinition<_gpumesh_v1_GetPoolFileReply, _gpumesh_v1_GetPoolFileReply__Output>
      GetPoolFileRequest: MessageTypeDefinition<_gpumesh_v1_GetPoolFileRequest, _gpumesh_v1_GetPoolFileRequest__Output>
      GetPoolHistoryRequest: MessageTypeDefinition<_gpumesh_v1_GetPoolHistoryRequest, _gpumesh_v1_GetPoolHistoryRequest__Output>
      GetStorageRequest: MessageTypeDefinition<_gpumesh_v1_GetStorageRequest, _gpumesh_v1_GetStorageRequest__Output>
      GetSweepRequest: MessageTypeDefinition<_gpumesh_v1_GetSweepRequest, _gpumesh_v1_GetSweepRequest__Output>
      GetUsageReply: MessageTypeDefinition<_gpumesh_v1_GetUsageReply, _gpumesh_v1_GetUsageReply__Output>
      GetUsageRequest: MessageTypeDefinition<_gpumesh_v1_GetUsageRequest, _gpumesh_v1_GetUsageRequest__Output>
      GitCommit: MessageTypeDefinition<_gpumesh_v1_GitCommit, _gpumesh_v1_GitCommit__Output>
      Goodput: MessageTypeDefinition<_gpumesh_v1_Goodput, _gpumesh_v1_Goodput__Output>
      Gpu: MessageTypeDefinition<_gpumesh_v1_Gpu, _gpumesh_v1_Gpu__Output>
      GpuActivity: MessageTypeDefinition<_gpumesh_v1_GpuActivity, _gpumesh_v1_GpuActivity__Output>
      GpuAllocation: MessageTypeDefinition<_gpumesh_v1_GpuAllocation, _gpumesh_v1_GpuAllocation__Output>
      GpuHistory: MessageTypeDefinition<_gpumesh_v1_GpuHistory, _gpumesh_v1_GpuHistory__Output>
      GpuReading: MessageTypeDefinition<_gpumesh_v1_GpuReading, _gpumesh_v1_GpuReading__Output>
      GrantFilesRequest: MessageTypeDefinition<_gpumesh_v1_GrantFilesRequest, _gpumesh_v1_GrantFilesRequest__Output>
      GrantTransferRequest: MessageTypeDefinition<_gpumesh_v1_GrantTransferRequest, _gpumesh_v1_GrantTransferRequest__Output>
      HasContentReply: MessageTypeDefinition<_gpumesh_v1_HasContentReply, _gpumesh_v1_HasContentReply__Output>
      HasContentRequest: MessageTypeDefinition<_gpumesh_v1_HasContentRequest, _gpumesh_v1_HasContentRequest__Output>
      HeldCheckpointRequest: MessageTypeDefinition<_gpumesh_v1_HeldCheckpointRequest, _gpumesh_v1_HeldCheckpointRequest__Output>
      HeldJobsReply: MessageTypeDefinition<_gpumesh_v1_HeldJobsReply, _gpumesh_v1_HeldJobsReply__Output>
      HeldJobsRequest: MessageTypeDefinition<_gpumesh_v1_HeldJobsRequest, _gpumesh_v1_HeldJobsRequest__Output>
      HeldLogChunk: MessageTypeDefinition<_gpumesh_v1_HeldLogChunk, _gpumesh_v1_HeldLogChunk__Output>
      HeldShare: MessageTypeDefinition<_gpumesh_v1_HeldShare, _gpumesh_v1_HeldShare__Output>
      HeldUploadRequest: MessageTypeDefinition<_gpumesh_v1_HeldUploadRequest, _gpumesh_v1_HeldUploadRequest__Output>
      IdleJob: MessageTypeDefinition<_gpumesh_v1_IdleJob, _gpumesh_v1_IdleJob__Output>
      IdleTimes: MessageTypeDefinition<_gpumesh_v1_IdleTimes, _gpumesh_v1_IdleTimes__Output>
      Interface: MessageTypeDefinition<_gpumesh_v1_Interface, _gpumesh_v1_Interface__Output>
      Invocation: MessageTypeDefinition<_gpumesh_v1_Invocation, _gpumesh_v1_Invocation__Output>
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
      JobSummary: MessageTypeDefinition<_gpumesh_v1_JobSummary, _gpumesh_v1_JobSummary__Output>
      JobVariable: MessageTypeDefinition<_gpumesh_v1_JobVariable, _gpumesh_v1_JobVariable__Output>
      KeepContentReply: MessageTypeDefinition<_gpumesh_v1_KeepContentReply, _gpumesh_v1_KeepContentReply__Output>
      KeepContentRequest: MessageTypeDefinition<_gpumesh_v1_KeepContentRequest, _gpumesh_v1_KeepContentRequest__Output>
      KeepResultsReply: MessageTypeDefinition<_gpumesh_v1_KeepResultsReply, _gpumesh_v1_KeepResultsReply__Output>
      KeptJoinToken: MessageTypeDefinition<_gpumesh_v1_KeptJoinToken, _gpumesh_v1_KeptJoinToken__Output>
      KeptSecret: MessageTypeDefinition<_gpumesh_v1_KeptSecret, _gpumesh_v1_KeptSecret__Output>
      KeptUpload: MessageTypeDefinition<_gpumesh_v1_KeptUpload, _gpumesh_v1_KeptUpload__Output>
      LeftOutFiles: MessageTypeDefinition<_gpumesh_v1_LeftOutFiles, _gpumesh_v1_LeftOutFiles__Output>
      Leftovers: MessageTypeDefinition<_gpumesh_v1_Leftovers, _gpumesh_v1_Leftovers__Output>
      LeftoversRequest: MessageTypeDefinition<_gpumesh_v1_LeftoversRequest, _gpumesh_v1_LeftoversRequest__Output>
      ListApiTokensReply: MessageTypeDefinition<_gpumesh_v1_ListApiTokensReply, _gpumesh_v1_ListApiTokensReply__Output>
      ListApiTokensRequest: MessageTypeDefinition<_gpumesh_v1_ListApiTokensRequest, _gpumesh_v1_ListApiTokensRequest__Output>
      ListAuditReply: MessageTypeDefinition<_gpumesh_v1_ListAuditReply, _gpumesh_v1_ListAuditReply__Output>
      ListAuditRequest: MessageTypeDefinition<_gpumesh_v1_ListAuditRequest, _gpumesh_v1_ListAuditRequest__Output>
      ListDataSetsReply: MessageTypeDefinition<_gpumesh_v1_ListDataSetsReply, _gpumesh_v1_ListDataSetsReply__Output>
      ListDataSetsRequest: MessageTypeDefinition<_gpumesh_v1_ListDataSetsRequest, _gpumesh_v1_ListDataSetsRequest__Output>
      ListEventsReply: MessageTypeDefinition<_gpumesh_v1_ListEventsReply, _gpumesh_v1_ListEventsReply__Output>
      ListEventsRequest: MessageTypeDefinition<_gpumesh_v1_ListEventsRequest, _gpumesh_v1_ListEventsRequest__Output>
      ListFileServersReply: MessageTypeDefinition<_gpumesh_v1_ListFileServersReply, _gpumesh_v1_ListFileServersReply__Output>
      ListFileServersRequest: MessageTypeDefinition<_gpumesh_v1_ListFileServersRequest, _gpumesh_v1_ListFileServersRequest__Output>
      ListFindingsReply: MessageTypeDefinition<_gpumesh_v1_ListFindingsReply, _gpumesh_v1_ListFindingsReply__Output>
      ListFindingsRequest: MessageTypeDefinition<_gpumesh_v1_ListFindingsRequest, _gpumesh_v1_ListFindingsRequest__Output>
      ListJobFilesRequest: MessageTypeDefinition<_gpumesh_v1_ListJobFilesRequest, _gpumesh_v1_ListJobFilesRequest__Output>
      ListJobsReply: MessageTypeDefinition<_gpumesh_v1_ListJobsReply, _gpumesh_v1_ListJobsReply__Output>
      ListJobsRequest: MessageTypeDefinition<_gpumesh_v1_ListJobsRequest, _gpumesh_v1_ListJobsRequest__Output>
      ListJoinTokensReply: MessageTypeDefinition<_gpumesh_v1_ListJoinTokensReply, _gpumesh_v1_ListJoinTokensReply__Output>
      ListJoinTokensRequest: MessageTypeDefinition<_gpumesh_v1_ListJoinTokensRequest, _gpumesh_v1_ListJoinTokensRequest__Output>
      ListKeptFilesRequest: MessageTypeDefinition<_gpumesh_v1_ListKeptFilesRequest, _gpumesh_v1_ListKeptFilesRequest__Output>
      ListNodesReply: MessageTypeDefinition<_gpumesh_v1_ListNodesReply, _gpumesh_v1_ListNodesReply__Output>
      ListNodesRequest: MessageTypeDefinition<_gpumesh_v1_ListNodesRequest, _gpumesh_v1_ListNodesRequest__Output>
      ListPeopleReply: MessageTypeDefinition<_gpumesh_v1_ListPeopleReply, _gpumesh_v1_ListPeopleReply__Output>
      ListPeopleRequest: MessageTypeDefinition<_gpumesh_v1_ListPeopleRequest, _gpumesh_v1_ListPeopleRequest__Output>
      ListPoolsReply: MessageTypeDefinition<_gpumesh_v1_ListPoolsReply, _gpumesh_v1_ListPoolsReply__Output>
      ListPoolsRequest: MessageTypeDefinition<_gpumesh_v1_ListPoolsRequest, _gpumesh_v1_ListPoolsRequest__Output>
      ListProvidersReply: MessageTypeDefinition<_gpumesh_v1_ListProvidersReply, _gpumesh_v1_ListProvidersReply__Output>
      ListProvidersRequest: MessageTypeDefinition<_gpumesh_v1_ListProvidersRequest, _gpumesh_v1_ListProvidersRequest__Output>
      ListQuotasReply: MessageTypeDefinition<_gpumesh_v1_ListQuotasReply, _gpumesh_v1_ListQuotasReply__Output>
      ListQuotasRequest: MessageTypeDefinition<_gpumesh_v1_ListQuotasRequest, _gpumesh_v1_ListQuotasRequest__Output>
      ListSecretsReply: MessageTypeDefinition<_gpumesh_v1_ListSecretsReply, _gpumesh_v1_ListSecretsReply__Output>
      ListSecretsRequest: MessageTypeDefinition<_gpumesh_v1_ListSecretsRequest, _gpumesh_v1_ListSecretsRequest__Output>
      ListSharesReply: MessageTypeDefinition<_gpumesh_v1_ListSharesReply, _gpumesh_v1_ListSharesReply__Output>
      ListSharesRequest: MessageTypeDefinition<_gpumesh_v1_ListSharesRequest, _gpumesh_v1_ListSharesRequest__Output>
      ListSubscriptionsReply: MessageTypeDefinition<_gpumesh_v1_ListSubscriptionsReply, _gpumesh_v1_ListSubscriptionsReply__Output>
      ListSubscriptionsRequest: MessageTypeDefinition<_gpumesh_v1_ListSubscriptionsRequest, _gpumesh_v1_ListSubscriptionsRequest__Output>
      ListSweepsReply: MessageTypeDefinition<_gpumesh_v1_ListSweepsReply, _gpumesh_v1_ListSweepsReply__Output>
      ListSweepsRequest: MessageTypeDefinition<_gpumesh_v1_ListSweepsRequest, _gpumesh_v1_ListSweepsRequest__Output>
      ListVotersReply: MessageTypeDefinition<_gpumesh_v1_ListVotersReply, _gpumesh_v1_ListVotersReply__Output>
      ListVotersRequest: MessageTypeDefinition<_gpumesh_v1_ListVotersRequest, _gpumesh_v1_ListVotersRequest__Output>
      LocateFilesReply: MessageTypeDefinition<_gpumesh_v1_LocateFilesReply, _gpumesh_v1_LocateFilesReply__Output>
      LocateFilesRequest: MessageTypeDefinition<_gpumesh_v1_LocateFilesRequest, _gpumesh_v1_LocateFilesRequest__Output>
      LogChunk: MessageTypeDefinition<_gpumesh_v1_LogChunk, _gpumesh_v1_LogChunk__Output>
      LogStream: EnumTypeDefinition
      LookForFolderReply: MessageTypeDefinition<_gpumesh_v1_LookForFolderReply, _gpumesh_v1_LookForFolderReply__Output>
      LookForFolderRequest: MessageTypeDefinition<_gpumesh_v1_LookForFolderRequest, _gpumesh_v1_LookForFolderRequest__Output>
      MachineCount: MessageTypeDefinition<_gpumesh_v1_MachineCount, _gpumesh_v1_MachineCount__Output>
      MarkObservation: MessageTypeDefinition<_gpumesh_v1_MarkObservation, _gpumesh_v1_MarkObservation__Output>
      MarkRequest: MessageTypeDefinition<_gpumesh_v1_MarkRequest, _gpumesh_v1_MarkRequest__Output>
      MeasureDiskRequest: MessageTypeDefinition<_gpumesh_v1_MeasureDiskRequest, _gpumesh_v1_MeasureDiskRequest__Output>
      Mesh: MessageTypeDefinition<_gpumesh_v1_Mesh, _gpumesh_v1_Mesh__Output>
      MeshChanged: MessageTypeDefinition<_gpumesh_v1_MeshChanged, _gpumesh_v1_MeshChanged__Output>
      MixedInFiles: MessageTypeDefinition<_gpumesh_v1_MixedInFiles, _gpumesh_v1_MixedInFiles__Output>
      MoveNodeRequest: MessageTypeDefinition<_gpumesh_v1_MoveNodeRequest, _gpumesh_v1_MoveNodeRequest__Output>
      NamedMarkCheck: MessageTypeDefinition<_gpumesh_v1_NamedMarkCheck, _gpumesh_v1_NamedMarkCheck__Output>
      NamedMarkObservation: MessageTypeDefinition<_gpumesh_v1_NamedMarkObservation, _gpumesh_v1_NamedMarkObservation__Output>
      NetworkCut: MessageTypeDefinition<_gpumesh_v1_NetworkCut, _gpumesh_v1_NetworkCut__Output>
      Node: MessageTypeDefinition<_gpumesh_v1_Node, _gpumesh_v1_Node__Output>
      NodeDisk: MessageTypeDefinition<_gpumesh_v1_NodeDisk, _gpumesh_v1_NodeDisk__Output>
      NodeLauncher: MessageTypeDefinition<_gpumesh_v1_NodeLauncher, _gpumesh_v1_NodeLauncher__Output>
      NodeWait: MessageTypeDefinition<_gpumesh_v1_NodeWait, _gpumesh_v1_NodeWait__Output>
      NoteCheckpointReply: MessageTypeDefinition<_gpumesh_v1_NoteCheckpointReply, _gpumesh_v1_NoteCheckpointReply__Output>
      NoteCheckpointRequest: MessageTypeDefinition<_gpumesh_v1_NoteCheckpointRequest, _gpumesh_v1_NoteCheckpointRequest__Output>
      OpenExport: MessageTypeDefinition<_gpumesh_v1_OpenExport, _gpumesh_v1_OpenExport__Output>
      OpenLinkReply: MessageTypeDefinition<_gpumesh_v1_OpenLinkReply, _gpumesh_v1_OpenLinkReply__Output>
      OpenLinkRequest: MessageTypeDefinition<_gpumesh_v1_OpenLinkRequest, _gpumesh_v1_OpenLinkRequest__Output>
      ParseFileRequest: MessageTypeDefinition<_gpumesh_v1_ParseFileRequest, _gpumesh_v1_ParseFileRequest__Output>
      ParsedFile: MessageTypeDefinition<_gpumesh_v1_ParsedFile, _gpumesh_v1_ParsedFile__Output>
      PendingInRotation: MessageTypeDefinition<_gpumesh_v1_PendingInRotation, _gpumesh_v1_PendingInRotation__Output>
      Person: MessageTypeDefinition<_gpumesh_v1_Person, _gpumesh_v1_Person__Output>
      PinDirectoryReply: MessageTypeDefinition<_gpumesh_v1_PinDirectoryReply, _gpumesh_v1_PinDirectoryReply__Output>
      PlanPoolDeletionReply: MessageTypeDefinition<_gpumesh_v1_PlanPoolDeletionReply, _gpumesh_v1_PlanPoolDeletionReply__Output>
      PlanPoolDeletionRequest: MessageTypeDefinition<_gpumesh_v1_PlanPoolDeletionRequest, _gpumesh_v1_PlanPoolDeletionRequest__Output>
      PlanPoolReply: MessageTypeDefinition<_gpumesh_v1_PlanPoolReply, _gpumesh_v1_PlanPoolReply__Output>
      PlanPoolRequest: MessageTypeDefinition<_gpumesh_v1_PlanPoolRequest, _gpumesh_v1_PlanPoolRequest__Output>
      PlannedMachine: MessageTypeDefinition<_gpumesh_v1_PlannedMachine, _gpumesh_v1_PlannedMachine__Output>
      Pool: MessageTypeDefinition<_gpumesh_v1_Pool, _gpumesh_v1_Pool__Output>
      PoolChoice: MessageTypeDefinition<_gpumesh_v1_PoolChoice, _gpumesh_v1_PoolChoice__Output>
      PoolChoices: MessageTypeDefinition<_gpumesh_v1_PoolChoices, _gpumesh_v1_PoolChoices__Output>
      PoolFileChange: MessageTypeDefinition<_gpumesh_v1_PoolFileChange, _gpumesh_v1_PoolFileChange__Output>
      PoolFileChanges: MessageTypeDefinition<_gpumesh_v1_PoolFileChanges, _gpumesh_v1_PoolFileChanges__Output>
      PoolHistory: MessageTypeDefinition<_gpumesh_v1_PoolHistory, _gpumesh_v1_PoolHistory__Output>
      PoolMachine: MessageTypeDefinition<_gpumesh_v1_PoolMachine, _gpumesh_v1_PoolMachine__Output>
      PoolPlan: MessageTypeDefinition<_gpumesh_v1_PoolPlan, _gpumesh_v1_PoolPlan__Output>
      Provider: MessageTypeDefinition<_gpumesh_v1_Provider, _gpumesh_v1_Provider__Output>
      ProviderCheck: MessageTypeDefinition<_gpumesh_v1_ProviderCheck, _gpumesh_v1_ProviderCheck__Output>
      PruneDirectoryRequest: MessageTypeDefinition<_gpumesh_v1_PruneDirectoryRequest, _gpumesh_v1_PruneDirectoryRequest__Output>
      PutContentInput: MessageTypeDefinition<_gpumesh_v1_PutContentInput, _gpumesh_v1_PutContentInput__Output>
      PutContentOutput: MessageTypeDefinition<_gpumesh_v1_PutContentOutput, _gpumesh_v1_PutContentOutput__Output>
      PutTreeOutput: MessageTypeDefinition<_gpumesh_v1_PutTreeOutput, _gpumesh_v1_PutTreeOutput__Output>
      PutTreeRequest: MessageTypeDefinition<_gpumesh_v1_PutTreeRequest, _gpumesh_v1_PutTreeRequest__Output>
      PythonEnvironment: MessageTypeDefinition<_gpumesh_v1_PythonEnvironment, _gpumesh_v1_PythonEnvironment__Output>
      Quota: MessageTypeDefinition<_gpumesh_v1_Quota, _gpumesh_v1_Quota__Output>
      RankedTrial: MessageTypeDefinition<_gpumesh_v1_RankedTrial, _gpumesh_v1_RankedTrial__Output>
      RdmaPort: MessageTypeDefinition<_gpumesh_v1_RdmaPort, _gpumesh_v1_RdmaPort__Output>
      ReadContentRequest: MessageTypeDefinition<_gpumesh_v1_ReadContentRequest, _gpumesh_v1_ReadContentRequest__Output>
      ReadHeldLogRequest: MessageTypeDefinition<_gpumesh_v1_ReadHeldLogRequest, _gpumesh_v1_ReadHeldLogRequest__Output>
      ReadJobFileRequest: MessageTypeDefinition<_gpumesh_v1_ReadJobFileRequest, _gpumesh_v1_ReadJobFileRequest__Output>
      ReadJobUploadRequest: MessageTypeDefinition<_gpumesh_v1_ReadJobUploadRequest, _gpumesh_v1_ReadJobUploadRequest__Output>
      ReadLogRequest: MessageTypeDefinition<_gpumesh_v1_ReadLogRequest, _gpumesh_v1_ReadLogRequest__Output>
      ReleaseNodesRequest: MessageTypeDefinition<_gpumesh_v1_ReleaseNodesRequest, _gpumesh_v1_ReleaseNodesRequest__Output>
      RemoveJobsReply: MessageTypeDefinition<_gpumesh_v1_RemoveJobsReply, _gpumesh_v1_RemoveJobsReply__Output>
      RemoveJobsRequest: MessageTypeDefinition<_gpumesh_v1_RemoveJobsRequest, _gpumesh_v1_RemoveJobsRequest__Output>
      RemoveNodeReply: MessageTypeDefinition<_gpumesh_v1_RemoveNodeReply, _gpumesh_v1_RemoveNodeReply__Output>
      RemoveNodeRequest: MessageTypeDefinition<_gpumesh_v1_RemoveNodeRequest, _gpumesh_v1_RemoveNodeRequest__Output>
      RemovePersonReply: MessageTypeDefinition<_gpumesh_v1_RemovePersonReply, _gpumesh_v1_RemovePersonReply__Output>
      RemovePersonRequest: MessageTypeDefinition<_gpumesh_v1_RemovePersonRequest, _gpumesh_v1_RemovePersonRequest__Output>
      ReportCheckpointReply: MessageTypeDefinition<_gpumesh_v1_ReportCheckpointReply, _gpumesh_v1_ReportCheckpointReply__Output>
      ReportCheckpointRequest: MessageTypeDefinition<_gpumesh_v1_ReportCheckpointRequest, _gpumesh_v1_ReportCheckpointRequest__Output>
      RerunJobRequest: MessageTypeDefinition<_gpumesh_v1_RerunJobRequest, _gpumesh_v1_RerunJobRequest__Output>
      Reservation: MessageTypeDefinition<_gpumesh_v1_Reservation, _gpumesh_v1_Reservation__Output>
      ReserveNodesRequest: MessageTypeDefinition<_gpumesh_v1_ReserveNodesRequest, _gpumesh_v1_ReserveNodesRequest__Output>
      ResetGpusReply: MessageTypeDefinition<_gpumesh_v1_ResetGpusReply, _gpumesh_v1_ResetGpusReply__Output>
      ResetGpusRequest: MessageTypeDefinition<_gpumesh_v1_ResetGpusRequest, _gpumesh_v1_ResetGpusRequest__Output>
      ResubmitJobRequest: MessageTypeDefinition<_gpumesh_v1_ResubmitJobRequest, _gpumesh_v1_ResubmitJobRequest__Output>
      ResumeJobRequest: MessageTypeDefinition<_gpumesh_v1_ResumeJobRequest, _gpumesh_v1_ResumeJobRequest__Output>
      ResumeNodesRequest: MessageTypeDefinition<_gpumesh_v1_ResumeNodesRequest, _gpumesh_v1_ResumeNodesRequest__Output>
      ResumeTest: MessageTypeDefinition<_gpumesh_v1_ResumeTest, _gpumesh_v1_ResumeTest__Output>
      ResumeTestPlan: MessageTypeDefinition<_gpumesh_v1_ResumeTestPlan, _gpumesh_v1_ResumeTestPlan__Output>
      ResumeTestStop: MessageTypeDefinition<_gpumesh_v1_ResumeTestStop, _gpumesh_v1_ResumeTestStop__Output>
      RevokeApiTokenReply: MessageTypeDefinition<_gpumesh_v1_RevokeApiTokenReply, _gpumesh_v1_RevokeApiTokenReply__Output>
      RevokeApiTokenRequest: MessageTypeDefinition<_gpumesh_v1_RevokeApiTokenRequest, _gpumesh_v1_RevokeApiTokenRequest__Output>
      RevokeJoinTokenReply: MessageTypeDefinition<_gpumesh_v1_RevokeJoinTokenReply, _gpumesh_v1_RevokeJoinTokenReply__Output>
      RevokeJoinTokenRequest: MessageTypeDefinition<_gpumesh_v1_RevokeJoinTokenRequest, _gpumesh_v1_RevokeJoinTokenRequest__Output>
      SaveObservation: MessageTypeDefinition<_gpumesh_v1_SaveObservation, _gpumesh_v1_SaveObservation__Output>
      SearchJobsReply: MessageTypeDefinition<_gpumesh_v1_SearchJobsReply, _gpumesh_v1_SearchJobsReply__Output>
      SearchJobsRequest: MessageTypeDefinition<_gpumesh_v1_SearchJobsRequest, _gpumesh_v1_SearchJobsRequest__Output>
      Secrets: MessageTypeDefinition<_gpumesh_v1_Secrets, _gpumesh_v1_Secrets__Output>
      SelectJobsReply: MessageTypeDefinition<_gpumesh_v1_SelectJobsReply, _gpumesh_v1_SelectJobsReply__Output>
      SelectJobsRequest: MessageTypeDefinition<_gpumesh_v1_SelectJobsRequest, _gpumesh_v1_SelectJobsRequest__Output>
      SelectedJob: MessageTypeDefinition<_gpumesh_v1_SelectedJob, _gpumesh_v1_SelectedJob__Output>
      SetBackupScheduleReply: MessageTypeDefinition<_gpumesh_v1_SetBackupScheduleReply, _gpumesh_v1_SetBackupScheduleReply__Output>
      SetBackupScheduleRequest: MessageTypeDefinition<_gpumesh_v1_SetBackupScheduleRequest, _gpumesh_v1_SetBackupScheduleRequest__Output>
      SetDataSetReply: MessageTypeDefinition<_gpumesh_v1_SetDataSetReply, _gpumesh_v1_SetDataSetReply__Output>
      SetDataSetRequest: MessageTypeDefinition<_gpumesh_v1_SetDataSetRequest, _gpumesh_v1_SetDataSetRequest__Output>
      SetFileServerReply: MessageTypeDefinition<_gpumesh_v1_SetFileServerReply, _gpumesh_v1_SetFileServerReply__Output>
      SetFileServerRequest: MessageTypeDefinition<_gpumesh_v1_SetFileServerRequest, _gpumesh_v1_SetFileServerRequest__Output>
      SetPersonReply: MessageTypeDefinition<_gpumesh_v1_SetPersonReply, _gpumesh_v1_SetPersonReply__Output>
      SetPersonRequest: MessageTypeDefinition<_gpumesh_v1_SetPersonRequest, _gpumesh_v1_SetPersonRequest__Output>
      SetPersonalSecretRequest: MessageTypeDefinition<_gpumesh_v1_SetPersonalSecretRequest, _gpumesh_v1_SetPersonalSecretRequest__Output>
      SetPoolReply: MessageTypeDefinition<_gpumesh_v1_SetPoolReply, _gpumesh_v1_SetPoolReply__Output>
      SetPoolRequest: MessageTypeDefinition<_gpumesh_v1_SetPoolRequest, _gpumesh_v1_SetPoolRequest__Output>
      SetProviderReply: MessageTypeDefinition<_gpumesh_v1_SetProviderReply, _gpumesh_v1_SetProviderReply__Output>
      SetProviderRequest: MessageTypeDefinition<_gpumesh_v1_SetProviderRequest, _gpumesh_v1_SetProviderRequest__Output>
      SetQuotaReply: MessageTypeDefinition<_gpumesh_v1_SetQuotaReply, _gpumesh_v1_SetQuotaReply__Output>
      SetQuotaRequest: MessageTypeDefinition<_gpumesh_v1_SetQuotaRequest, _gpumesh_v1_SetQuotaRequest__Output>
      SetSecretReply: MessageTypeDefinition<_gpumesh_v1_SetSecretReply, _gpumesh_v1_SetSecretReply__Output>
      SetSecretRequest: MessageTypeDefinition<_gpumesh_v1_SetSecretRequest, _gpumesh_v1_SetSecretRequest__Output>
      SetSubscriptionReply: MessageTypeDefinition<_gpumesh_v1_SetSubscriptionReply, _gpumesh_v1_SetSubscriptionReply__Output>
      SetSubscriptionRequest: MessageTypeDefinition<_gpumesh_v1_SetSubscriptionRequest, _gpumesh_v1_SetSubscriptionRequest__Output>
      SetVoteReply: MessageTypeDefinition<_gpumesh_v1_SetVoteReply, _gpumesh_v1_SetVoteReply__Output>
      SetVoteRequest: MessageTypeDefinition<_gpumesh_v1_SetVoteRequest, _gpumesh_v1_SetVoteRequest__Output>
      SettledJobsReply: MessageTypeDefinition<_gpumesh_v1_SettledJobsReply, _gpumesh_v1_SettledJobsReply__Output>
      SettledJobsRequest: MessageTypeDefinition<_gpumesh_v1_SettledJobsRequest, _gpumesh_v1_SettledJobsRequest__Output>
      Share: MessageTypeDefinition<_gpumesh_v1_Share, _gpumesh_v1_Share__Output>
      SharedFolder: MessageTypeDefinition<_gpumesh_v1_SharedFolder, _gpumesh_v1_SharedFolder__Output>
      SnapshotStatus: MessageTypeDefinition<_gpumesh_v1_SnapshotStatus, _gpumesh_v1_SnapshotStatus__Output>
      StartTimes: MessageTypeDefinition<_gpumesh_v1_StartTimes, _gpumesh_v1_StartTimes__Output>
      Storage: MessageTypeDefinition<_gpumesh_v1_Storage, _gpumesh_v1_Storage__Output>
      StorageClock: MessageTypeDefinition<_gpumesh_v1_StorageClock, _gpumesh_v1_StorageClock__Output>
      StorageUse: MessageTypeDefinition<_gpumesh_v1_StorageUse, _gpumesh_v1_StorageUse__Output>
      SubmitJobReply: MessageTypeDefinition<_gpumesh_v1_SubmitJobReply, _gpumesh_v1_SubmitJobReply__Output>
      SubmitJobRequest: MessageTypeDefinition<_gpumesh_v1_SubmitJobRequest, _gpumesh_v1_SubmitJobRequest__Output>
      SubmitJobsReply: MessageTypeDefinition<_gpumesh_v1_SubmitJobsReply, _gpumesh_v1_SubmitJobsReply__Output>
      SubmitJobsRequest: MessageTypeDefinition<_gpumesh_v1_SubmitJobsRequest, _gpumesh_v1_SubmitJobsRequest__Output>
      Subscription: MessageTypeDefinition<_gpumesh_v1_Subscription, _gpumesh_v1_Subscription__Output>
      Sweep: MessageTypeDefinition<_gpumesh_v1_Sweep, _gpumesh_v1_Sweep__Output>
      SweepMetric: MessageTypeDefinition<_gpumesh_v1_SweepMetric, _gpumesh_v1_SweepMetric__Output>
      TakeBackupRequest: MessageTypeDefinition<_gpumesh_v1_TakeBackupRequest, _gpumesh_v1_TakeBackupRequest__Output>
      TaskIndexes: MessageTypeDefinition<_gpumesh_v1_TaskIndexes, _gpumesh_v1_TaskIndexes__Output>
      Terminal: MessageTypeDefinition<_gpumesh_v1_Terminal, _gpumesh_v1_Terminal__Output>
      TestResumeReply: MessageTypeDefinition<_gpumesh_v1_TestResumeReply, _gpumesh_v1_TestResumeReply__Output>
      TestResumeRequest: MessageTypeDefinition<_gpumesh_v1_TestResumeRequest, _gpumesh_v1_TestResumeRequest__Output>
      ThawAtMarkReply: MessageTypeDefinition<_gpumesh_v1_ThawAtMarkReply, _gpumesh_v1_ThawAtMarkReply__Output>
      TransferGrant: MessageTypeDefinition<_gpumesh_v1_TransferGrant, _gpumesh_v1_TransferGrant__Output>
      TransferLeaderReply: MessageTypeDefinition<_gpumesh_v1_TransferLeaderReply, _gpumesh_v1_TransferLeaderReply__Output>
      TransferLeaderRequest: MessageTypeDefinition<_gpumesh_v1_TransferLeaderRequest, _gpumesh_v1_TransferLeaderRequest__Output>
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
      UsageLine: MessageTypeDefinition<_gpumesh_v1_UsageLine, _gpumesh_v1_UsageLine__Output>
      UsedContentsReply: MessageTypeDefinition<_gpumesh_v1_UsedContentsReply, _gpumesh_v1_UsedContentsReply__Output>
      UsedContentsRequest: MessageTypeDefinition<_gpumesh_v1_UsedContentsRequest, _gpumesh_v1_UsedContentsRequest__Output>
      UserCommand: MessageTypeDefinition<_gpumesh_v1_UserCommand, _gpumesh_v1_UserCommand__Output>
      VariableChanges: MessageTypeDefinition<_gpumesh_v1_VariableChanges, _gpumesh_v1_VariableChanges__Output>
      VolumeSupport: MessageTypeDefinition<_gpumesh_v1_VolumeSupport, _gpumesh_v1_VolumeSupport__Output>
      Voter: MessageTypeDefinition<_gpumesh_v1_Voter, _gpumesh_v1_Voter__Output>
      Wait: MessageTypeDefinition<_gpumesh_v1_Wait, _gpumesh_v1_Wait__Output>
      WatchMeshRequest: MessageTypeDefinition<_gpumesh_v1_WatchMeshRequest, _gpumesh_v1_WatchMeshRequest__Output>
    }
  }
}

