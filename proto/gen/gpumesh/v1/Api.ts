// Original file: proto/gpumesh/v1/api.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AwaitCheckpointReply as _gpumesh_v1_AwaitCheckpointReply, AwaitCheckpointReply__Output as _gpumesh_v1_AwaitCheckpointReply__Output } from '../../gpumesh/v1/AwaitCheckpointReply.ts';
import type { AwaitCheckpointRequest as _gpumesh_v1_AwaitCheckpointRequest, AwaitCheckpointRequest__Output as _gpumesh_v1_AwaitCheckpointRequest__Output } from '../../gpumesh/v1/AwaitCheckpointRequest.ts';
import type { BackupPiece as _gpumesh_v1_BackupPiece, BackupPiece__Output as _gpumesh_v1_BackupPiece__Output } from '../../gpumesh/v1/BackupPiece.ts';
import type { BackupSchedule as _gpumesh_v1_BackupSchedule, BackupSchedule__Output as _gpumesh_v1_BackupSchedule__Output } from '../../gpumesh/v1/BackupSchedule.ts';
import type { BeginCaRotationRequest as _gpumesh_v1_BeginCaRotationRequest, BeginCaRotationRequest__Output as _gpumesh_v1_BeginCaRotationRequest__Output } from '../../gpumesh/v1/BeginCaRotationRequest.ts';
import type { CaRotation as _gpumesh_v1_CaRotation, CaRotation__Output as _gpumesh_v1_CaRotation__Output } from '../../gpumesh/v1/CaRotation.ts';
import type { CancelJobReply as _gpumesh_v1_CancelJobReply, CancelJobReply__Output as _gpumesh_v1_CancelJobReply__Output } from '../../gpumesh/v1/CancelJobReply.ts';
import type { CancelJobRequest as _gpumesh_v1_CancelJobRequest, CancelJobRequest__Output as _gpumesh_v1_CancelJobRequest__Output } from '../../gpumesh/v1/CancelJobRequest.ts';
import type { CancelPlan as _gpumesh_v1_CancelPlan, CancelPlan__Output as _gpumesh_v1_CancelPlan__Output } from '../../gpumesh/v1/CancelPlan.ts';
import type { ChangeJobReply as _gpumesh_v1_ChangeJobReply, ChangeJobReply__Output as _gpumesh_v1_ChangeJobReply__Output } from '../../gpumesh/v1/ChangeJobReply.ts';
import type { ChangeJobRequest as _gpumesh_v1_ChangeJobRequest, ChangeJobRequest__Output as _gpumesh_v1_ChangeJobRequest__Output } from '../../gpumesh/v1/ChangeJobRequest.ts';
import type { ChangePoolReply as _gpumesh_v1_ChangePoolReply, ChangePoolReply__Output as _gpumesh_v1_ChangePoolReply__Output } from '../../gpumesh/v1/ChangePoolReply.ts';
import type { ChangePoolRequest as _gpumesh_v1_ChangePoolRequest, ChangePoolRequest__Output as _gpumesh_v1_ChangePoolRequest__Output } from '../../gpumesh/v1/ChangePoolRequest.ts';
import type { ChangeSweepRequest as _gpumesh_v1_ChangeSweepRequest, ChangeSweepRequest__Output as _gpumesh_v1_ChangeSweepRequest__Output } from '../../gpumesh/v1/ChangeSweepRequest.ts';
import type { CheckProviderRequest as _gpumesh_v1_CheckProviderRequest, CheckProviderRequest__Output as _gpumesh_v1_CheckProviderRequest__Output } from '../../gpumesh/v1/CheckProviderRequest.ts';
import type { ClearNodesRequest as _gpumesh_v1_ClearNodesRequest, ClearNodesRequest__Output as _gpumesh_v1_ClearNodesRequest__Output } from '../../gpumesh/v1/ClearNodesRequest.ts';
import type { ConfigureMeshReply as _gpumesh_v1_ConfigureMeshReply, ConfigureMeshReply__Output as _gpumesh_v1_ConfigureMeshReply__Output } from '../../gpumesh/v1/ConfigureMeshReply.ts';
import type { ConfigureMeshRequest as _gpumesh_v1_ConfigureMeshRequest, ConfigureMeshRequest__Output as _gpumesh_v1_ConfigureMeshRequest__Output } from '../../gpumesh/v1/ConfigureMeshRequest.ts';
import type { ConfirmDeadReply as _gpumesh_v1_ConfirmDeadReply, ConfirmDeadReply__Output as _gpumesh_v1_ConfirmDeadReply__Output } from '../../gpumesh/v1/ConfirmDeadReply.ts';
import type { ConfirmDeadRequest as _gpumesh_v1_ConfirmDeadRequest, ConfirmDeadRequest__Output as _gpumesh_v1_ConfirmDeadRequest__Output } from '../../gpumesh/v1/ConfirmDeadRequest.ts';
import type { CreateApiTokenReply as _gpumesh_v1_CreateApiTokenReply, CreateApiTokenReply__Output as _gpumesh_v1_CreateApiTokenReply__Output } from '../../gpumesh/v1/CreateApiTokenReply.ts';
import type { CreateApiTokenRequest as _gpumesh_v1_CreateApiTokenRequest, CreateApiTokenRequest__Output as _gpumesh_v1_CreateApiTokenRequest__Output } from '../../gpumesh/v1/CreateApiTokenRequest.ts';
import type { CreateJoinTokenReply as _gpumesh_v1_CreateJoinTokenReply, CreateJoinTokenReply__Output as _gpumesh_v1_CreateJoinTokenReply__Output } from '../../gpumesh/v1/CreateJoinTokenReply.ts';
import type { CreateJoinTokenRequest as _gpumesh_v1_CreateJoinTokenRequest, CreateJoinTokenRequest__Output as _gpumesh_v1_CreateJoinTokenRequest__Output } from '../../gpumesh/v1/CreateJoinTokenRequest.ts';
import type { CreatePoolReply as _gpumesh_v1_CreatePoolReply, CreatePoolReply__Output as _gpumesh_v1_CreatePoolReply__Output } from '../../gpumesh/v1/CreatePoolReply.ts';
import type { CreatePoolRequest as _gpumesh_v1_CreatePoolRequest, CreatePoolRequest__Output as _gpumesh_v1_CreatePoolRequest__Output } from '../../gpumesh/v1/CreatePoolRequest.ts';
import type { CreateSweepRequest as _gpumesh_v1_CreateSweepRequest, CreateSweepRequest__Output as _gpumesh_v1_CreateSweepRequest__Output } from '../../gpumesh/v1/CreateSweepRequest.ts';
import type { DeletePoolReply as _gpumesh_v1_DeletePoolReply, DeletePoolReply__Output as _gpumesh_v1_DeletePoolReply__Output } from '../../gpumesh/v1/DeletePoolReply.ts';
import type { DeletePoolRequest as _gpumesh_v1_DeletePoolRequest, DeletePoolRequest__Output as _gpumesh_v1_DeletePoolRequest__Output } from '../../gpumesh/v1/DeletePoolRequest.ts';
import type { DrainNodesRequest as _gpumesh_v1_DrainNodesRequest, DrainNodesRequest__Output as _gpumesh_v1_DrainNodesRequest__Output } from '../../gpumesh/v1/DrainNodesRequest.ts';
import type { DryRunRequest as _gpumesh_v1_DryRunRequest, DryRunRequest__Output as _gpumesh_v1_DryRunRequest__Output } from '../../gpumesh/v1/DryRunRequest.ts';
import type { EditPoolFileRequest as _gpumesh_v1_EditPoolFileRequest, EditPoolFileRequest__Output as _gpumesh_v1_EditPoolFileRequest__Output } from '../../gpumesh/v1/EditPoolFileRequest.ts';
import type { Explanation as _gpumesh_v1_Explanation, Explanation__Output as _gpumesh_v1_Explanation__Output } from '../../gpumesh/v1/Explanation.ts';
import type { ExportJobReply as _gpumesh_v1_ExportJobReply, ExportJobReply__Output as _gpumesh_v1_ExportJobReply__Output } from '../../gpumesh/v1/ExportJobReply.ts';
import type { ExportJobRequest as _gpumesh_v1_ExportJobRequest, ExportJobRequest__Output as _gpumesh_v1_ExportJobRequest__Output } from '../../gpumesh/v1/ExportJobRequest.ts';
import type { FilePiece as _gpumesh_v1_FilePiece, FilePiece__Output as _gpumesh_v1_FilePiece__Output } from '../../gpumesh/v1/FilePiece.ts';
import type { FindEndedJobsReply as _gpumesh_v1_FindEndedJobsReply, FindEndedJobsReply__Output as _gpumesh_v1_FindEndedJobsReply__Output } from '../../gpumesh/v1/FindEndedJobsReply.ts';
import type { FindEndedJobsRequest as _gpumesh_v1_FindEndedJobsRequest, FindEndedJobsRequest__Output as _gpumesh_v1_FindEndedJobsRequest__Output } from '../../gpumesh/v1/FindEndedJobsRequest.ts';
import type { FindFolderReply as _gpumesh_v1_FindFolderReply, FindFolderReply__Output as _gpumesh_v1_FindFolderReply__Output } from '../../gpumesh/v1/FindFolderReply.ts';
import type { FindFolderRequest as _gpumesh_v1_FindFolderRequest, FindFolderRequest__Output as _gpumesh_v1_FindFolderRequest__Output } from '../../gpumesh/v1/FindFolderRequest.ts';
import type { FinishCaRotationRequest as _gpumesh_v1_FinishCaRotationRequest, FinishCaRotationRequest__Output as _gpumesh_v1_FinishCaRotationRequest__Output } from '../../gpumesh/v1/FinishCaRotationRequest.ts';
import type { GetBackupScheduleRequest as _gpumesh_v1_GetBackupScheduleRequest, GetBackupScheduleRequest__Output as _gpumesh_v1_GetBackupScheduleRequest__Output } from '../../gpumesh/v1/GetBackupScheduleRequest.ts';
import type { GetCaRotationRequest as _gpumesh_v1_GetCaRotationRequest, GetCaRotationRequest__Output as _gpumesh_v1_GetCaRotationRequest__Output } from '../../gpumesh/v1/GetCaRotationRequest.ts';
import type { GetGpuHistoryRequest as _gpumesh_v1_GetGpuHistoryRequest, GetGpuHistoryRequest__Output as _gpumesh_v1_GetGpuHistoryRequest__Output } from '../../gpumesh/v1/GetGpuHistoryRequest.ts';
import type { GetJobRequest as _gpumesh_v1_GetJobRequest, GetJobRequest__Output as _gpumesh_v1_GetJobRequest__Output } from '../../gpumesh/v1/GetJobRequest.ts';
import type { GetJobSchemaRequest as _gpumesh_v1_GetJobSchemaRequest, GetJobSchemaRequest__Output as _gpumesh_v1_GetJobSchemaRequest__Output } from '../../gpumesh/v1/GetJobSchemaRequest.ts';
import type { GetMeshRequest as _gpumesh_v1_GetMeshRequest, GetMeshRequest__Output as _gpumesh_v1_GetMeshRequest__Output } from '../../gpumesh/v1/GetMeshRequest.ts';
import type { GetPoolFileReply as _gpumesh_v1_GetPoolFileReply, GetPoolFileReply__Output as _gpumesh_v1_GetPoolFileReply__Output } from '../../gpumesh/v1/GetPoolFileReply.ts';
import type { GetPoolFileRequest as _gpumesh_v1_GetPoolFileRequest, GetPoolFileRequest__Output as _gpumesh_v1_GetPoolFileRequest__Output } from '../../gpumesh/v1/GetPoolFileRequest.ts';
import type { GetPoolHistoryRequest as _gpumesh_v1_GetPoolHistoryRequest, GetPoolHistoryRequest__Output as _gpumesh_v1_GetPoolHistoryRequest__Output } from '../../gpumesh/v1/GetPoolHistoryRequest.ts';
import type { GetStorageRequest as _gpumesh_v1_GetStorageRequest, GetStorageRequest__Output as _gpumesh_v1_GetStorageRequest__Output } from '../../gpumesh/v1/GetStorageRequest.ts';
import type { GetSweepRequest as _gpumesh_v1_GetSweepRequest, GetSweepRequest__Output as _gpumesh_v1_GetSweepRequest__Output } from '../../gpumesh/v1/GetSweepRequest.ts';
import type { GetUsageReply as _gpumesh_v1_GetUsageReply, GetUsageReply__Output as _gpumesh_v1_GetUsageReply__Output } from '../../gpumesh/v1/GetUsageReply.ts';
import type { GetUsageRequest as _gpumesh_v1_GetUsageRequest, GetUsageRequest__Output as _gpumesh_v1_GetUsageRequest__Output } from '../../gpumesh/v1/GetUsageRequest.ts';
import type { GpuHistory as _gpumesh_v1_GpuHistory, GpuHistory__Output as _gpumesh_v1_GpuHistory__Output } from '../../gpumesh/v1/GpuHistory.ts';
import type { Job as _gpumesh_v1_Job, Job__Output as _gpumesh_v1_Job__Output } from '../../gpumesh/v1/Job.ts';
import type { JobFiles as _gpumesh_v1_JobFiles, JobFiles__Output as _gpumesh_v1_JobFiles__Output } from '../../gpumesh/v1/JobFiles.ts';
import type { JobSchema as _gpumesh_v1_JobSchema, JobSchema__Output as _gpumesh_v1_JobSchema__Output } from '../../gpumesh/v1/JobSchema.ts';
import type { Leftovers as _gpumesh_v1_Leftovers, Leftovers__Output as _gpumesh_v1_Leftovers__Output } from '../../gpumesh/v1/Leftovers.ts';
import type { LeftoversRequest as _gpumesh_v1_LeftoversRequest, LeftoversRequest__Output as _gpumesh_v1_LeftoversRequest__Output } from '../../gpumesh/v1/LeftoversRequest.ts';
import type { ListApiTokensReply as _gpumesh_v1_ListApiTokensReply, ListApiTokensReply__Output as _gpumesh_v1_ListApiTokensReply__Output } from '../../gpumesh/v1/ListApiTokensReply.ts';
import type { ListApiTokensRequest as _gpumesh_v1_ListApiTokensRequest, ListApiTokensRequest__Output as _gpumesh_v1_ListApiTokensRequest__Output } from '../../gpumesh/v1/ListApiTokensRequest.ts';
import type { ListAuditReply as _gpumesh_v1_ListAuditReply, ListAuditReply__Output as _gpumesh_v1_ListAuditReply__Output } from '../../gpumesh/v1/ListAuditReply.ts';
import type { ListAuditRequest as _gpumesh_v1_ListAuditRequest, ListAuditRequest__Output as _gpumesh_v1_ListAuditRequest__Output } from '../../gpumesh/v1/ListAuditRequest.ts';
import type { ListDataSetsReply as _gpumesh_v1_ListDataSetsReply, ListDataSetsReply__Output as _gpumesh_v1_ListDataSetsReply__Output } from '../../gpumesh/v1/ListDataSetsReply.ts';
import type { ListDataSetsRequest as _gpumesh_v1_ListDataSetsRequest, ListDataSetsRequest__Output as _gpumesh_v1_ListDataSetsRequest__Output } from '../../gpumesh/v1/ListDataSetsRequest.ts';
import type { ListEventsReply as _gpumesh_v1_ListEventsReply, ListEventsReply__Output as _gpumesh_v1_ListEventsReply__Output } from '../../gpumesh/v1/ListEventsReply.ts';
import type { ListEventsRequest as _gpumesh_v1_ListEventsRequest, ListEventsRequest__Output as _gpumesh_v1_ListEventsRequest__Output } from '../../gpumesh/v1/ListEventsRequest.ts';
import type { ListFileServersReply as _gpumesh_v1_ListFileServersReply, ListFileServersReply__Output as _gpumesh_v1_ListFileServersReply__Output } from '../../gpumesh/v1/ListFileServersReply.ts';
import type { ListFileServersRequest as _gpumesh_v1_ListFileServersRequest, ListFileServersRequest__Output as _gpumesh_v1_ListFileServersRequest__Output } from '../../gpumesh/v1/ListFileServersRequest.ts';
import type { ListFindingsReply as _gpumesh_v1_ListFindingsReply, ListFindingsReply__Output as _gpumesh_v1_ListFindingsReply__Output } from '../../gpumesh/v1/ListFindingsReply.ts';
import type { ListFindingsRequest as _gpumesh_v1_ListFindingsRequest, ListFindingsRequest__Output as _gpumesh_v1_ListFindingsRequest__Output } from '../../gpumesh/v1/ListFindingsRequest.ts';
import type { ListJobFilesRequest as _gpumesh_v1_ListJobFilesRequest, ListJobFilesRequest__Output as _gpumesh_v1_ListJobFilesRequest__Output } from '../../gpumesh/v1/ListJobFilesRequest.ts';
import type { ListJobsReply as _gpumesh_v1_ListJobsReply, ListJobsReply__Output as _gpumesh_v1_ListJobsReply__Output } from '../../gpumesh/v1/ListJobsReply.ts';
import type { ListJobsRequest as _gpumesh_v1_ListJobsRequest, ListJobsRequest__Output as _gpumesh_v1_ListJobsRequest__Output } from '../../gpumesh/v1/ListJobsRequest.ts';
import type { ListJoinTokensReply as _gpumesh_v1_ListJoinTokensReply, ListJoinTokensReply__Output as _gpumesh_v1_ListJoinTokensReply__Output } from '../../gpumesh/v1/ListJoinTokensReply.ts';
import type { ListJoinTokensRequest as _gpumesh_v1_ListJoinTokensRequest, ListJoinTokensRequest__Output as _gpumesh_v1_ListJoinTokensRequest__Output } from '../../gpumesh/v1/ListJoinTokensRequest.ts';
import type { ListNodesReply as _gpumesh_v1_ListNodesReply, ListNodesReply__Output as _gpumesh_v1_ListNodesReply__Output } from '../../gpumesh/v1/ListNodesReply.ts';
import type { ListNodesRequest as _gpumesh_v1_ListNodesRequest, ListNodesRequest__Output as _gpumesh_v1_ListNodesRequest__Output } from '../../gpumesh/v1/ListNodesRequest.ts';
import type { ListPeopleReply as _gpumesh_v1_ListPeopleReply, ListPeopleReply__Output as _gpumesh_v1_ListPeopleReply__Output } from '../../gpumesh/v1/ListPeopleReply.ts';
import type { ListPeopleRequest as _gpumesh_v1_ListPeopleRequest, ListPeopleRequest__Output as _gpumesh_v1_ListPeopleRequest__Output } from '../../gpumesh/v1/ListPeopleRequest.ts';
import type { ListPoolsReply as _gpumesh_v1_ListPoolsReply, ListPoolsReply__Output as _gpumesh_v1_ListPoolsReply__Output } from '../../gpumesh/v1/ListPoolsReply.ts';
import type { ListPoolsRequest as _gpumesh_v1_ListPoolsRequest, ListPoolsRequest__Output as _gpumesh_v1_ListPoolsRequest__Output } from '../../gpumesh/v1/ListPoolsRequest.ts';
import type { ListProvidersReply as _gpumesh_v1_ListProvidersReply, ListProvidersReply__Output as _gpumesh_v1_ListProvidersReply__Output } from '../../gpumesh/v1/ListProvidersReply.ts';
import type { ListProvidersRequest as _gpumesh_v1_ListProvidersRequest, ListProvidersRequest__Output as _gpumesh_v1_ListProvidersRequest__Output } from '../../gpumesh/v1/ListProvidersRequest.ts';
import type { ListQuotasReply as _gpumesh_v1_ListQuotasReply, ListQuotasReply__Output as _gpumesh_v1_ListQuotasReply__Output } from '../../gpumesh/v1/ListQuotasReply.ts';
import type { ListQuotasRequest as _gpumesh_v1_ListQuotasRequest, ListQuotasRequest__Output as _gpumesh_v1_ListQuotasRequest__Output } from '../../gpumesh/v1/ListQuotasRequest.ts';
import type { ListSecretsReply as _gpumesh_v1_ListSecretsReply, ListSecretsReply__Output as _gpumesh_v1_ListSecretsReply__Output } from '../../gpumesh/v1/ListSecretsReply.ts';
import type { ListSecretsRequest as _gpumesh_v1_ListSecretsRequest, ListSecretsRequest__Output as _gpumesh_v1_ListSecretsRequest__Output } from '../../gpumesh/v1/ListSecretsRequest.ts';
import type { ListSharesReply as _gpumesh_v1_ListSharesReply, ListSharesReply__Output as _gpumesh_v1_ListSharesReply__Output } from '../../gpumesh/v1/ListSharesReply.ts';
import type { ListSharesRequest as _gpumesh_v1_ListSharesRequest, ListSharesRequest__Output as _gpumesh_v1_ListSharesRequest__Output } from '../../gpumesh/v1/ListSharesRequest.ts';
import type { ListSubscriptionsReply as _gpumesh_v1_ListSubscriptionsReply, ListSubscriptionsReply__Output as _gpumesh_v1_ListSubscriptionsReply__Output } from '../../gpumesh/v1/ListSubscriptionsReply.ts';
import type { ListSubscriptionsRequest as _gpumesh_v1_ListSubscriptionsRequest, ListSubscriptionsRequest__Output as _gpumesh_v1_ListSubscriptionsRequest__Output } from '../../gpumesh/v1/ListSubscriptionsRequest.ts';
import type { ListSweepsReply as _gpumesh_v1_ListSweepsReply, ListSweepsReply__Output as _gpumesh_v1_ListSweepsReply__Output } from '../../gpumesh/v1/ListSweepsReply.ts';
import type { ListSweepsRequest as _gpumesh_v1_ListSweepsRequest, ListSweepsRequest__Output as _gpumesh_v1_ListSweepsRequest__Output } from '../../gpumesh/v1/ListSweepsRequest.ts';
import type { ListVotersReply as _gpumesh_v1_ListVotersReply, ListVotersReply__Output as _gpumesh_v1_ListVotersReply__Output } from '../../gpumesh/v1/ListVotersReply.ts';
import type { ListVotersRequest as _gpumesh_v1_ListVotersRequest, ListVotersRequest__Output as _gpumesh_v1_ListVotersRequest__Output } from '../../gpumesh/v1/ListVotersRequest.ts';
import type { LogChunk as _gpumesh_v1_LogChunk, LogChunk__Output as _gpumesh_v1_LogChunk__Output } from '../../gpumesh/v1/LogChunk.ts';
import type { Mesh as _gpumesh_v1_Mesh, Mesh__Output as _gpumesh_v1_Mesh__Output } from '../../gpumesh/v1/Mesh.ts';
import type { MeshChanged as _gpumesh_v1_MeshChanged, MeshChanged__Output as _gpumesh_v1_MeshChanged__Output } from '../../gpumesh/v1/MeshChanged.ts';
import type { MoveNodeRequest as _gpumesh_v1_MoveNodeRequest, MoveNodeRequest__Output as _gpumesh_v1_MoveNodeRequest__Output } from '../../gpumesh/v1/MoveNodeRequest.ts';
import type { NoteCheckpointReply as _gpumesh_v1_NoteCheckpointReply, NoteCheckpointReply__Output as _gpumesh_v1_NoteCheckpointReply__Output } from '../../gpumesh/v1/NoteCheckpointReply.ts';
import type { NoteCheckpointRequest as _gpumesh_v1_NoteCheckpointRequest, NoteCheckpointRequest__Output as _gpumesh_v1_NoteCheckpointRequest__Output } from '../../gpumesh/v1/NoteCheckpointRequest.ts';
import type { OpenLinkReply as _gpumesh_v1_OpenLinkReply, OpenLinkReply__Output as _gpumesh_v1_OpenLinkReply__Output } from '../../gpumesh/v1/OpenLinkReply.ts';
import type { OpenLinkRequest as _gpumesh_v1_OpenLinkRequest, OpenLinkRequest__Output as _gpumesh_v1_OpenLinkRequest__Output } from '../../gpumesh/v1/OpenLinkRequest.ts';
import type { ParseFileRequest as _gpumesh_v1_ParseFileRequest, ParseFileRequest__Output as _gpumesh_v1_ParseFileRequest__Output } from '../../gpumesh/v1/ParseFileRequest.ts';
import type { ParsedFile as _gpumesh_v1_ParsedFile, ParsedFile__Output as _gpumesh_v1_ParsedFile__Output } from '../../gpumesh/v1/ParsedFile.ts';
import type { PlanPoolDeletionReply as _gpumesh_v1_PlanPoolDeletionReply, PlanPoolDeletionReply__Output as _gpumesh_v1_PlanPoolDeletionReply__Output } from '../../gpumesh/v1/PlanPoolDeletionReply.ts';
import type { PlanPoolDeletionRequest as _gpumesh_v1_PlanPoolDeletionRequest, PlanPoolDeletionRequest__Output as _gpumesh_v1_PlanPoolDeletionRequest__Output } from '../../gpumesh/v1/PlanPoolDeletionRequest.ts';
import type { PlanPoolReply as _gpumesh_v1_PlanPoolReply, PlanPoolReply__Output as _gpumesh_v1_PlanPoolReply__Output } from '../../gpumesh/v1/PlanPoolReply.ts';
import type { PlanPoolRequest as _gpumesh_v1_PlanPoolRequest, PlanPoolRequest__Output as _gpumesh_v1_PlanPoolRequest__Output } from '../../gpumesh/v1/PlanPoolRequest.ts';
import type { PoolHistory as _gpumesh_v1_PoolHistory, PoolHistory__Output as _gpumesh_v1_PoolHistory__Output } from '../../gpumesh/v1/PoolHistory.ts';
import type { ProviderCheck as _gpumesh_v1_ProviderCheck, ProviderCheck__Output as _gpumesh_v1_ProviderCheck__Output } from '../../gpumesh/v1/ProviderCheck.ts';
import type { PutContentInput as _gpumesh_v1_PutContentInput, PutContentInput__Output as _gpumesh_v1_PutContentInput__Output } from '../../gpumesh/v1/PutContentInput.ts';
import type { PutContentOutput as _gpumesh_v1_PutContentOutput, PutContentOutput__Output as _gpumesh_v1_PutContentOutput__Output } from '../../gpumesh/v1/PutContentOutput.ts';
import type { PutTreeOutput as _gpumesh_v1_PutTreeOutput, PutTreeOutput__Output as _gpumesh_v1_PutTreeOutput__Output } from '../../gpumesh/v1/PutTreeOutput.ts';
import type { PutTreeRequest as _gpumesh_v1_PutTreeRequest, PutTreeRequest__Output as _gpumesh_v1_PutTreeRequest__Output } from '../../gpumesh/v1/PutTreeRequest.ts';
import type { ReadJobFileRequest as _gpumesh_v1_ReadJobFileRequest, ReadJobFileRequest__Output as _gpumesh_v1_ReadJobFileRequest__Output } from '../../gpumesh/v1/ReadJobFileRequest.ts';
import type { ReadJobUploadRequest as _gpumesh_v1_ReadJobUploadRequest, ReadJobUploadRequest__Output as _gpumesh_v1_ReadJobUploadRequest__Output } from '../../gpumesh/v1/ReadJobUploadRequest.ts';
import type { ReadLogRequest as _gpumesh_v1_ReadLogRequest, ReadLogRequest__Output as _gpumesh_v1_ReadLogRequest__Output } from '../../gpumesh/v1/ReadLogRequest.ts';
import type { ReleaseNodesRequest as _gpumesh_v1_ReleaseNodesRequest, ReleaseNodesRequest__Output as _gpumesh_v1_ReleaseNodesRequest__Output } from '../../gpumesh/v1/ReleaseNodesRequest.ts';
import type { RemoveJobsReply as _gpumesh_v1_RemoveJobsReply, RemoveJobsReply__Output as _gpumesh_v1_RemoveJobsReply__Output } from '../../gpumesh/v1/RemoveJobsReply.ts';
import type { RemoveJobsRequest as _gpumesh_v1_RemoveJobsRequest, RemoveJobsRequest__Output as _gpumesh_v1_RemoveJobsRequest__Output } from '../../gpumesh/v1/RemoveJobsRequest.ts';
import type { RemoveNodeReply as _gpumesh_v1_RemoveNodeReply, RemoveNodeReply__Output as _gpumesh_v1_RemoveNodeReply__Output } from '../../gpumesh/v1/RemoveNodeReply.ts';
import type { RemoveNodeRequest as _gpumesh_v1_RemoveNodeRequest, RemoveNodeRequest__Output as _gpumesh_v1_RemoveNodeRequest__Output } from '../../gpumesh/v1/RemoveNodeRequest.ts';
import type { RemovePersonReply as _gpumesh_v1_RemovePersonReply, RemovePersonReply__Output as _gpumesh_v1_RemovePersonReply__Output } from '../../gpumesh/v1/RemovePersonReply.ts';
import type { RemovePersonRequest as _gpumesh_v1_RemovePersonRequest, RemovePersonRequest__Output as _gpumesh_v1_RemovePersonRequest__Output } from '../../gpumesh/v1/RemovePersonRequest.ts';
import type { RerunJobRequest as _gpumesh_v1_RerunJobRequest, RerunJobRequest__Output as _gpumesh_v1_RerunJobRequest__Output } from '../../gpumesh/v1/RerunJobRequest.ts';
import type { ReserveNodesRequest as _gpumesh_v1_ReserveNodesRequest, ReserveNodesRequest__Output as _gpumesh_v1_ReserveNodesRequest__Output } from '../../gpumesh/v1/ReserveNodesRequest.ts';
import type { ResetGpusReply as _gpumesh_v1_ResetGpusReply, ResetGpusReply__Output as _gpumesh_v1_ResetGpusReply__Output } from '../../gpumesh/v1/ResetGpusReply.ts';
import type { ResetGpusRequest as _gpumesh_v1_ResetGpusRequest, ResetGpusRequest__Output as _gpumesh_v1_ResetGpusRequest__Output } from '../../gpumesh/v1/ResetGpusRequest.ts';
import type { ResubmitJobRequest as _gpumesh_v1_ResubmitJobRequest, ResubmitJobRequest__Output as _gpumesh_v1_ResubmitJobRequest__Output } from '../../gpumesh/v1/ResubmitJobRequest.ts';
import type { ResumeJobRequest as _gpumesh_v1_ResumeJobRequest, ResumeJobRequest__Output as _gpumesh_v1_ResumeJobRequest__Output } from '../../gpumesh/v1/ResumeJobRequest.ts';
import type { ResumeNodesRequest as _gpumesh_v1_ResumeNodesRequest, ResumeNodesRequest__Output as _gpumesh_v1_ResumeNodesRequest__Output } from '../../gpumesh/v1/ResumeNodesRequest.ts';
import type { ResumeTest as _gpumesh_v1_ResumeTest, ResumeTest__Output as _gpumesh_v1_ResumeTest__Output } from '../../gpumesh/v1/ResumeTest.ts';
import type { ResumeTestPlan as _gpumesh_v1_ResumeTestPlan, ResumeTestPlan__Output as _gpumesh_v1_ResumeTestPlan__Output } from '../../gpumesh/v1/ResumeTestPlan.ts';
import type { RevokeApiTokenReply as _gpumesh_v1_RevokeApiTokenReply, RevokeApiTokenReply__Output as _gpumesh_v1_RevokeApiTokenReply__Output } from '../../gpumesh/v1/RevokeApiTokenReply.ts';
import type { RevokeApiTokenRequest as _gpumesh_v1_RevokeApiTokenRequest, RevokeApiTokenRequest__Output as _gpumesh_v1_RevokeApiTokenRequest__Output } from '../../gpumesh/v1/RevokeApiTokenRequest.ts';
import type { RevokeJoinTokenReply as _gpumesh_v1_RevokeJoinTokenReply, RevokeJoinTokenReply__Output as _gpumesh_v1_RevokeJoinTokenReply__Output } from '../../gpumesh/v1/RevokeJoinTokenReply.ts';
import type { RevokeJoinTokenRequest as _gpumesh_v1_RevokeJoinTokenRequest, RevokeJoinTokenRequest__Output as _gpumesh_v1_RevokeJoinTokenRequest__Output } from '../../gpumesh/v1/RevokeJoinTokenRequest.ts';
import type { SearchJobsReply as _gpumesh_v1_SearchJobsReply, SearchJobsReply__Output as _gpumesh_v1_SearchJobsReply__Output } from '../../gpumesh/v1/SearchJobsReply.ts';
import type { SearchJobsRequest as _gpumesh_v1_SearchJobsRequest, SearchJobsRequest__Output as _gpumesh_v1_SearchJobsRequest__Output } from '../../gpumesh/v1/SearchJobsRequest.ts';
import type { SelectJobsReply as _gpumesh_v1_SelectJobsReply, SelectJobsReply__Output as _gpumesh_v1_SelectJobsReply__Output } from '../../gpumesh/v1/SelectJobsReply.ts';
import type { SelectJobsRequest as _gpumesh_v1_SelectJobsRequest, SelectJobsRequest__Output as _gpumesh_v1_SelectJobsRequest__Output } from '../../gpumesh/v1/SelectJobsRequest.ts';
import type { SetBackupScheduleReply as _gpumesh_v1_SetBackupScheduleReply, SetBackupScheduleReply__Output as _gpumesh_v1_SetBackupScheduleReply__Output } from '../../gpumesh/v1/SetBackupScheduleReply.ts';
import type { SetBackupScheduleRequest as _gpumesh_v1_SetBackupScheduleRequest, SetBackupScheduleRequest__Output as _gpumesh_v1_SetBackupScheduleRequest__Output } from '../../gpumesh/v1/SetBackupScheduleRequest.ts';
import type { SetDataSetReply as _gpumesh_v1_SetDataSetReply, SetDataSetReply__Output as _gpumesh_v1_SetDataSetReply__Output } from '../../gpumesh/v1/SetDataSetReply.ts';
import type { SetDataSetRequest as _gpumesh_v1_SetDataSetRequest, SetDataSetRequest__Output as _gpumesh_v1_SetDataSetRequest__Output } from '../../gpumesh/v1/SetDataSetRequest.ts';
import type { SetFileServerReply as _gpumesh_v1_SetFileServerReply, SetFileServerReply__Output as _gpumesh_v1_SetFileServerReply__Output } from '../../gpumesh/v1/SetFileServerReply.ts';
import type { SetFileServerRequest as _gpumesh_v1_SetFileServerRequest, SetFileServerRequest__Output as _gpumesh_v1_SetFileServerRequest__Output } from '../../gpumesh/v1/SetFileServerRequest.ts';
import type { SetPersonReply as _gpumesh_v1_SetPersonReply, SetPersonReply__Output as _gpumesh_v1_SetPersonReply__Output } from '../../gpumesh/v1/SetPersonReply.ts';
import type { SetPersonRequest as _gpumesh_v1_SetPersonRequest, SetPersonRequest__Output as _gpumesh_v1_SetPersonRequest__Output } from '../../gpumesh/v1/SetPersonRequest.ts';
import type { SetPersonalSecretRequest as _gpumesh_v1_SetPersonalSecretRequest, SetPersonalSecretRequest__Output as _gpumesh_v1_SetPersonalSecretRequest__Output } from '../../gpumesh/v1/SetPersonalSecretRequest.ts';
import type { SetPoolReply as _gpumesh_v1_SetPoolReply, SetPoolReply__Output as _gpumesh_v1_SetPoolReply__Output } from '../../gpumesh/v1/SetPoolReply.ts';
import type { SetPoolRequest as _gpumesh_v1_SetPoolRequest, SetPoolRequest__Output as _gpumesh_v1_SetPoolRequest__Output } from '../../gpumesh/v1/SetPoolRequest.ts';
import type { SetProviderReply as _gpumesh_v1_SetProviderReply, SetProviderReply__Output as _gpumesh_v1_SetProviderReply__Output } from '../../gpumesh/v1/SetProviderReply.ts';
import type { SetProviderRequest as _gpumesh_v1_SetProviderRequest, SetProviderRequest__Output as _gpumesh_v1_SetProviderRequest__Output } from '../../gpumesh/v1/SetProviderRequest.ts';
import type { SetQuotaReply as _gpumesh_v1_SetQuotaReply, SetQuotaReply__Output as _gpumesh_v1_SetQuotaReply__Output } from '../../gpumesh/v1/SetQuotaReply.ts';
import type { SetQuotaRequest as _gpumesh_v1_SetQuotaRequest, SetQuotaRequest__Output as _gpumesh_v1_SetQuotaRequest__Output } from '../../gpumesh/v1/SetQuotaRequest.ts';
import type { SetSecretReply as _gpumesh_v1_SetSecretReply, SetSecretReply__Output as _gpumesh_v1_SetSecretReply__Output } from '../../gpumesh/v1/SetSecretReply.ts';
import type { SetSecretRequest as _gpumesh_v1_SetSecretRequest, SetSecretRequest__Output as _gpumesh_v1_SetSecretRequest__Output } from '../../gpumesh/v1/SetSecretRequest.ts';
import type { SetSubscriptionReply as _gpumesh_v1_SetSubscriptionReply, SetSubscriptionReply__Output as _gpumesh_v1_SetSubscriptionReply__Output } from '../../gpumesh/v1/SetSubscriptionReply.ts';
import type { SetSubscriptionRequest as _gpumesh_v1_SetSubscriptionRequest, SetSubscriptionRequest__Output as _gpumesh_v1_SetSubscriptionRequest__Output } from '../../gpumesh/v1/SetSubscriptionRequest.ts';
import type { SetVoteReply as _gpumesh_v1_SetVoteReply, SetVoteReply__Output as _gpumesh_v1_SetVoteReply__Output } from '../../gpumesh/v1/SetVoteReply.ts';
import type { SetVoteRequest as _gpumesh_v1_SetVoteRequest, SetVoteRequest__Output as _gpumesh_v1_SetVoteRequest__Output } from '../../gpumesh/v1/SetVoteRequest.ts';
import type { SettledJobsReply as _gpumesh_v1_SettledJobsReply, SettledJobsReply__Output as _gpumesh_v1_SettledJobsReply__Output } from '../../gpumesh/v1/SettledJobsReply.ts';
import type { SettledJobsRequest as _gpumesh_v1_SettledJobsRequest, SettledJobsRequest__Output as _gpumesh_v1_SettledJobsRequest__Output } from '../../gpumesh/v1/SettledJobsRequest.ts';
import type { Storage as _gpumesh_v1_Storage, Storage__Output as _gpumesh_v1_Storage__Output } from '../../gpumesh/v1/Storage.ts';
import type { SubmitJobReply as _gpumesh_v1_SubmitJobReply, SubmitJobReply__Output as _gpumesh_v1_SubmitJobReply__Output } from '../../gpumesh/v1/SubmitJobReply.ts';
import type { SubmitJobRequest as _gpumesh_v1_SubmitJobRequest, SubmitJobRequest__Output as _gpumesh_v1_SubmitJobRequest__Output } from '../../gpumesh/v1/SubmitJobRequest.ts';
import type { SubmitJobsReply as _gpumesh_v1_SubmitJobsReply, SubmitJobsReply__Output as _gpumesh_v1_SubmitJobsReply__Output } from '../../gpumesh/v1/SubmitJobsReply.ts';
import type { SubmitJobsRequest as _gpumesh_v1_SubmitJobsRequest, SubmitJobsRequest__Output as _gpumesh_v1_SubmitJobsRequest__Output } from '../../gpumesh/v1/SubmitJobsRequest.ts';
import type { Sweep as _gpumesh_v1_Sweep, Sweep__Output as _gpumesh_v1_Sweep__Output } from '../../gpumesh/v1/Sweep.ts';
import type { TakeBackupRequest as _gpumesh_v1_TakeBackupRequest, TakeBackupRequest__Output as _gpumesh_v1_TakeBackupRequest__Output } from '../../gpumesh/v1/TakeBackupRequest.ts';
import type { TestResumeReply as _gpumesh_v1_TestResumeReply, TestResumeReply__Output as _gpumesh_v1_TestResumeReply__Output } from '../../gpumesh/v1/TestResumeReply.ts';
import type { TestResumeRequest as _gpumesh_v1_TestResumeRequest, TestResumeRequest__Output as _gpumesh_v1_TestResumeRequest__Output } from '../../gpumesh/v1/TestResumeRequest.ts';
import type { TransferGrant as _gpumesh_v1_TransferGrant, TransferGrant__Output as _gpumesh_v1_TransferGrant__Output } from '../../gpumesh/v1/TransferGrant.ts';
import type { TransferLeaderReply as _gpumesh_v1_TransferLeaderReply, TransferLeaderReply__Output as _gpumesh_v1_TransferLeaderReply__Output } from '../../gpumesh/v1/TransferLeaderReply.ts';
import type { TransferLeaderRequest as _gpumesh_v1_TransferLeaderRequest, TransferLeaderRequest__Output as _gpumesh_v1_TransferLeaderRequest__Output } from '../../gpumesh/v1/TransferLeaderRequest.ts';
import type { TunnelInput as _gpumesh_v1_TunnelInput, TunnelInput__Output as _gpumesh_v1_TunnelInput__Output } from '../../gpumesh/v1/TunnelInput.ts';
import type { TunnelOutput as _gpumesh_v1_TunnelOutput, TunnelOutput__Output as _gpumesh_v1_TunnelOutput__Output } from '../../gpumesh/v1/TunnelOutput.ts';
import type { UsedContentsReply as _gpumesh_v1_UsedContentsReply, UsedContentsReply__Output as _gpumesh_v1_UsedContentsReply__Output } from '../../gpumesh/v1/UsedContentsReply.ts';
import type { UsedContentsRequest as _gpumesh_v1_UsedContentsRequest, UsedContentsRequest__Output as _gpumesh_v1_UsedContentsRequest__Output } from '../../gpumesh/v1/UsedContentsRequest.ts';
import type { WatchMeshRequest as _gpumesh_v1_WatchMeshRequest, WatchMeshRequest__Output as _gpumesh_v1_WatchMeshRequest__Output } from '../../gpumesh/v1/WatchMeshRequest.ts';

export interface ApiClient extends grpc.Client {
  /**
   * Names a job's next declared save, and has the job keep it and the later ones for some minutes.
   */
  AwaitCheckpoint(argument: _gpumesh_v1_AwaitCheckpointRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_AwaitCheckpointReply__Output>): grpc.ClientUnaryCall;
  AwaitCheckpoint(argument: _gpumesh_v1_AwaitCheckpointRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_AwaitCheckpointReply__Output>): grpc.ClientUnaryCall;
  AwaitCheckpoint(argument: _gpumesh_v1_AwaitCheckpointRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_AwaitCheckpointReply__Output>): grpc.ClientUnaryCall;
  AwaitCheckpoint(argument: _gpumesh_v1_AwaitCheckpointRequest, callback: grpc.requestCallback<_gpumesh_v1_AwaitCheckpointReply__Output>): grpc.ClientUnaryCall;
  /**
   * Names a job's next declared save, and has the job keep it and the later ones for some minutes.
   */
  awaitCheckpoint(argument: _gpumesh_v1_AwaitCheckpointRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_AwaitCheckpointReply__Output>): grpc.ClientUnaryCall;
  awaitCheckpoint(argument: _gpumesh_v1_AwaitCheckpointRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_AwaitCheckpointReply__Output>): grpc.ClientUnaryCall;
  awaitCheckpoint(argument: _gpumesh_v1_AwaitCheckpointRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_AwaitCheckpointReply__Output>): grpc.ClientUnaryCall;
  awaitCheckpoint(argument: _gpumesh_v1_AwaitCheckpointRequest, callback: grpc.requestCallback<_gpumesh_v1_AwaitCheckpointReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Makes a new CA key, which is trusted beside the old one. Refused while a voter is down. Safe to repeat.
   */
  BeginCaRotation(argument: _gpumesh_v1_BeginCaRotationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  BeginCaRotation(argument: _gpumesh_v1_BeginCaRotationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  BeginCaRotation(argument: _gpumesh_v1_BeginCaRotationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  BeginCaRotation(argument: _gpumesh_v1_BeginCaRotationRequest, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  /**
   * Makes a new CA key, which is trusted beside the old one. Refused while a voter is down. Safe to repeat.
   */
  beginCaRotation(argument: _gpumesh_v1_BeginCaRotationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  beginCaRotation(argument: _gpumesh_v1_BeginCaRotationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  beginCaRotation(argument: _gpumesh_v1_BeginCaRotationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  beginCaRotation(argument: _gpumesh_v1_BeginCaRotationRequest, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  
  /**
   * Ends a job, an array or a sweep. A job is `cancelled` once each of its nodes has proven that nothing of it
   * runs.
   */
  CancelJob(argument: _gpumesh_v1_CancelJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CancelJobReply__Output>): grpc.ClientUnaryCall;
  CancelJob(argument: _gpumesh_v1_CancelJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CancelJobReply__Output>): grpc.ClientUnaryCall;
  CancelJob(argument: _gpumesh_v1_CancelJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CancelJobReply__Output>): grpc.ClientUnaryCall;
  CancelJob(argument: _gpumesh_v1_CancelJobRequest, callback: grpc.requestCallback<_gpumesh_v1_CancelJobReply__Output>): grpc.ClientUnaryCall;
  /**
   * Ends a job, an array or a sweep. A job is `cancelled` once each of its nodes has proven that nothing of it
   * runs.
   */
  cancelJob(argument: _gpumesh_v1_CancelJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CancelJobReply__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _gpumesh_v1_CancelJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CancelJobReply__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _gpumesh_v1_CancelJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CancelJobReply__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _gpumesh_v1_CancelJobRequest, callback: grpc.requestCallback<_gpumesh_v1_CancelJobReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Holds, releases, updates or requeues a job, or all that has not ended of an array or a sweep. A held job stays
   * `queued`. A single job can also be requeued after its end.
   */
  ChangeJob(argument: _gpumesh_v1_ChangeJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ChangeJobReply__Output>): grpc.ClientUnaryCall;
  ChangeJob(argument: _gpumesh_v1_ChangeJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ChangeJobReply__Output>): grpc.ClientUnaryCall;
  ChangeJob(argument: _gpumesh_v1_ChangeJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ChangeJobReply__Output>): grpc.ClientUnaryCall;
  ChangeJob(argument: _gpumesh_v1_ChangeJobRequest, callback: grpc.requestCallback<_gpumesh_v1_ChangeJobReply__Output>): grpc.ClientUnaryCall;
  /**
   * Holds, releases, updates or requeues a job, or all that has not ended of an array or a sweep. A held job stays
   * `queued`. A single job can also be requeued after its end.
   */
  changeJob(argument: _gpumesh_v1_ChangeJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ChangeJobReply__Output>): grpc.ClientUnaryCall;
  changeJob(argument: _gpumesh_v1_ChangeJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ChangeJobReply__Output>): grpc.ClientUnaryCall;
  changeJob(argument: _gpumesh_v1_ChangeJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ChangeJobReply__Output>): grpc.ClientUnaryCall;
  changeJob(argument: _gpumesh_v1_ChangeJobRequest, callback: grpc.requestCallback<_gpumesh_v1_ChangeJobReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Changes a pool whose machines the mesh makes. Absent fields stay as they are.
   */
  ChangePool(argument: _gpumesh_v1_ChangePoolRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ChangePoolReply__Output>): grpc.ClientUnaryCall;
  ChangePool(argument: _gpumesh_v1_ChangePoolRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ChangePoolReply__Output>): grpc.ClientUnaryCall;
  ChangePool(argument: _gpumesh_v1_ChangePoolRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ChangePoolReply__Output>): grpc.ClientUnaryCall;
  ChangePool(argument: _gpumesh_v1_ChangePoolRequest, callback: grpc.requestCallback<_gpumesh_v1_ChangePoolReply__Output>): grpc.ClientUnaryCall;
  /**
   * Changes a pool whose machines the mesh makes. Absent fields stay as they are.
   */
  changePool(argument: _gpumesh_v1_ChangePoolRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ChangePoolReply__Output>): grpc.ClientUnaryCall;
  changePool(argument: _gpumesh_v1_ChangePoolRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ChangePoolReply__Output>): grpc.ClientUnaryCall;
  changePool(argument: _gpumesh_v1_ChangePoolRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ChangePoolReply__Output>): grpc.ClientUnaryCall;
  changePool(argument: _gpumesh_v1_ChangePoolRequest, callback: grpc.requestCallback<_gpumesh_v1_ChangePoolReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Tries a provider and each choice of its pools on the leader. It rents nothing.
   */
  CheckProvider(argument: _gpumesh_v1_CheckProviderRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_ProviderCheck__Output>;
  CheckProvider(argument: _gpumesh_v1_CheckProviderRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_ProviderCheck__Output>;
  /**
   * Tries a provider and each choice of its pools on the leader. It rents nothing.
   */
  checkProvider(argument: _gpumesh_v1_CheckProviderRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_ProviderCheck__Output>;
  checkProvider(argument: _gpumesh_v1_CheckProviderRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_ProviderCheck__Output>;
  
  /**
   * Confirms that somebody has checked the nodes. Earlier failed jobs and lost GPUs no longer count against them.
   * Returns the same as DrainNodes.
   */
  ClearNodes(argument: _gpumesh_v1_ClearNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ClearNodes(argument: _gpumesh_v1_ClearNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ClearNodes(argument: _gpumesh_v1_ClearNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ClearNodes(argument: _gpumesh_v1_ClearNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  /**
   * Confirms that somebody has checked the nodes. Earlier failed jobs and lost GPUs no longer count against them.
   * Returns the same as DrainNodes.
   */
  clearNodes(argument: _gpumesh_v1_ClearNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  clearNodes(argument: _gpumesh_v1_ClearNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  clearNodes(argument: _gpumesh_v1_ClearNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  clearNodes(argument: _gpumesh_v1_ClearNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Changes settings of the mesh.
   */
  ConfigureMesh(argument: _gpumesh_v1_ConfigureMeshRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ConfigureMeshReply__Output>): grpc.ClientUnaryCall;
  ConfigureMesh(argument: _gpumesh_v1_ConfigureMeshRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ConfigureMeshReply__Output>): grpc.ClientUnaryCall;
  ConfigureMesh(argument: _gpumesh_v1_ConfigureMeshRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ConfigureMeshReply__Output>): grpc.ClientUnaryCall;
  ConfigureMesh(argument: _gpumesh_v1_ConfigureMeshRequest, callback: grpc.requestCallback<_gpumesh_v1_ConfigureMeshReply__Output>): grpc.ClientUnaryCall;
  /**
   * Changes settings of the mesh.
   */
  configureMesh(argument: _gpumesh_v1_ConfigureMeshRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ConfigureMeshReply__Output>): grpc.ClientUnaryCall;
  configureMesh(argument: _gpumesh_v1_ConfigureMeshRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ConfigureMeshReply__Output>): grpc.ClientUnaryCall;
  configureMesh(argument: _gpumesh_v1_ConfigureMeshRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ConfigureMeshReply__Output>): grpc.ClientUnaryCall;
  configureMesh(argument: _gpumesh_v1_ConfigureMeshRequest, callback: grpc.requestCallback<_gpumesh_v1_ConfigureMeshReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Confirms that a silent machine is off, so its jobs start again elsewhere. Refused unless the node is
   * silent.
   */
  ConfirmDead(argument: _gpumesh_v1_ConfirmDeadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ConfirmDeadReply__Output>): grpc.ClientUnaryCall;
  ConfirmDead(argument: _gpumesh_v1_ConfirmDeadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ConfirmDeadReply__Output>): grpc.ClientUnaryCall;
  ConfirmDead(argument: _gpumesh_v1_ConfirmDeadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ConfirmDeadReply__Output>): grpc.ClientUnaryCall;
  ConfirmDead(argument: _gpumesh_v1_ConfirmDeadRequest, callback: grpc.requestCallback<_gpumesh_v1_ConfirmDeadReply__Output>): grpc.ClientUnaryCall;
  /**
   * Confirms that a silent machine is off, so its jobs start again elsewhere. Refused unless the node is
   * silent.
   */
  confirmDead(argument: _gpumesh_v1_ConfirmDeadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ConfirmDeadReply__Output>): grpc.ClientUnaryCall;
  confirmDead(argument: _gpumesh_v1_ConfirmDeadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ConfirmDeadReply__Output>): grpc.ClientUnaryCall;
  confirmDead(argument: _gpumesh_v1_ConfirmDeadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ConfirmDeadReply__Output>): grpc.ClientUnaryCall;
  confirmDead(argument: _gpumesh_v1_ConfirmDeadRequest, callback: grpc.requestCallback<_gpumesh_v1_ConfirmDeadReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Makes a token for a script that calls the HTTPS port. Safe to repeat: the same request_id from the same user gives the
   * same token.
   */
  CreateApiToken(argument: _gpumesh_v1_CreateApiTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreateApiTokenReply__Output>): grpc.ClientUnaryCall;
  CreateApiToken(argument: _gpumesh_v1_CreateApiTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CreateApiTokenReply__Output>): grpc.ClientUnaryCall;
  CreateApiToken(argument: _gpumesh_v1_CreateApiTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreateApiTokenReply__Output>): grpc.ClientUnaryCall;
  CreateApiToken(argument: _gpumesh_v1_CreateApiTokenRequest, callback: grpc.requestCallback<_gpumesh_v1_CreateApiTokenReply__Output>): grpc.ClientUnaryCall;
  /**
   * Makes a token for a script that calls the HTTPS port. Safe to repeat: the same request_id from the same user gives the
   * same token.
   */
  createApiToken(argument: _gpumesh_v1_CreateApiTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreateApiTokenReply__Output>): grpc.ClientUnaryCall;
  createApiToken(argument: _gpumesh_v1_CreateApiTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CreateApiTokenReply__Output>): grpc.ClientUnaryCall;
  createApiToken(argument: _gpumesh_v1_CreateApiTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreateApiTokenReply__Output>): grpc.ClientUnaryCall;
  createApiToken(argument: _gpumesh_v1_CreateApiTokenRequest, callback: grpc.requestCallback<_gpumesh_v1_CreateApiTokenReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Makes a token that lets further machines join. Safe to repeat: the same request_id from the same user gives the
   * same token.
   */
  CreateJoinToken(argument: _gpumesh_v1_CreateJoinTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreateJoinTokenReply__Output>): grpc.ClientUnaryCall;
  CreateJoinToken(argument: _gpumesh_v1_CreateJoinTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CreateJoinTokenReply__Output>): grpc.ClientUnaryCall;
  CreateJoinToken(argument: _gpumesh_v1_CreateJoinTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreateJoinTokenReply__Output>): grpc.ClientUnaryCall;
  CreateJoinToken(argument: _gpumesh_v1_CreateJoinTokenRequest, callback: grpc.requestCallback<_gpumesh_v1_CreateJoinTokenReply__Output>): grpc.ClientUnaryCall;
  /**
   * Makes a token that lets further machines join. Safe to repeat: the same request_id from the same user gives the
   * same token.
   */
  createJoinToken(argument: _gpumesh_v1_CreateJoinTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreateJoinTokenReply__Output>): grpc.ClientUnaryCall;
  createJoinToken(argument: _gpumesh_v1_CreateJoinTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CreateJoinTokenReply__Output>): grpc.ClientUnaryCall;
  createJoinToken(argument: _gpumesh_v1_CreateJoinTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreateJoinTokenReply__Output>): grpc.ClientUnaryCall;
  createJoinToken(argument: _gpumesh_v1_CreateJoinTokenRequest, callback: grpc.requestCallback<_gpumesh_v1_CreateJoinTokenReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Has the mesh make machines for a pool when jobs need them, and delete them when they are idle.
   */
  CreatePool(argument: _gpumesh_v1_CreatePoolRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreatePoolReply__Output>): grpc.ClientUnaryCall;
  CreatePool(argument: _gpumesh_v1_CreatePoolRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CreatePoolReply__Output>): grpc.ClientUnaryCall;
  CreatePool(argument: _gpumesh_v1_CreatePoolRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreatePoolReply__Output>): grpc.ClientUnaryCall;
  CreatePool(argument: _gpumesh_v1_CreatePoolRequest, callback: grpc.requestCallback<_gpumesh_v1_CreatePoolReply__Output>): grpc.ClientUnaryCall;
  /**
   * Has the mesh make machines for a pool when jobs need them, and delete them when they are idle.
   */
  createPool(argument: _gpumesh_v1_CreatePoolRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreatePoolReply__Output>): grpc.ClientUnaryCall;
  createPool(argument: _gpumesh_v1_CreatePoolRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CreatePoolReply__Output>): grpc.ClientUnaryCall;
  createPool(argument: _gpumesh_v1_CreatePoolRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CreatePoolReply__Output>): grpc.ClientUnaryCall;
  createPool(argument: _gpumesh_v1_CreatePoolRequest, callback: grpc.requestCallback<_gpumesh_v1_CreatePoolReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Creates a sweep: jobs from one file, each with different parameters. Safe to repeat: the same request_id always
   * gives the same sweep. Its trials are normal jobs. New ones are submitted as earlier ones end.
   */
  CreateSweep(argument: _gpumesh_v1_CreateSweepRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  CreateSweep(argument: _gpumesh_v1_CreateSweepRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  CreateSweep(argument: _gpumesh_v1_CreateSweepRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  CreateSweep(argument: _gpumesh_v1_CreateSweepRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  /**
   * Creates a sweep: jobs from one file, each with different parameters. Safe to repeat: the same request_id always
   * gives the same sweep. Its trials are normal jobs. New ones are submitted as earlier ones end.
   */
  createSweep(argument: _gpumesh_v1_CreateSweepRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  createSweep(argument: _gpumesh_v1_CreateSweepRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  createSweep(argument: _gpumesh_v1_CreateSweepRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  createSweep(argument: _gpumesh_v1_CreateSweepRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Deletes a pool and the machines that the mesh made for it.
   */
  DeletePool(argument: _gpumesh_v1_DeletePoolRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DeletePoolReply__Output>): grpc.ClientUnaryCall;
  DeletePool(argument: _gpumesh_v1_DeletePoolRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_DeletePoolReply__Output>): grpc.ClientUnaryCall;
  DeletePool(argument: _gpumesh_v1_DeletePoolRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DeletePoolReply__Output>): grpc.ClientUnaryCall;
  DeletePool(argument: _gpumesh_v1_DeletePoolRequest, callback: grpc.requestCallback<_gpumesh_v1_DeletePoolReply__Output>): grpc.ClientUnaryCall;
  /**
   * Deletes a pool and the machines that the mesh made for it.
   */
  deletePool(argument: _gpumesh_v1_DeletePoolRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DeletePoolReply__Output>): grpc.ClientUnaryCall;
  deletePool(argument: _gpumesh_v1_DeletePoolRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_DeletePoolReply__Output>): grpc.ClientUnaryCall;
  deletePool(argument: _gpumesh_v1_DeletePoolRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_DeletePoolReply__Output>): grpc.ClientUnaryCall;
  deletePool(argument: _gpumesh_v1_DeletePoolRequest, callback: grpc.requestCallback<_gpumesh_v1_DeletePoolReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Drains nodes: they take no new jobs. If one of them is unknown, nothing changes. Running jobs finish. At a deadline
   * they are ended as a whole and started elsewhere, which does not count as a retry. A repeated call replaces the
   * deadline. Returns the new state of these nodes, in the order of the request.
   */
  DrainNodes(argument: _gpumesh_v1_DrainNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  DrainNodes(argument: _gpumesh_v1_DrainNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  DrainNodes(argument: _gpumesh_v1_DrainNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  DrainNodes(argument: _gpumesh_v1_DrainNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  /**
   * Drains nodes: they take no new jobs. If one of them is unknown, nothing changes. Running jobs finish. At a deadline
   * they are ended as a whole and started elsewhere, which does not count as a retry. A repeated call replaces the
   * deadline. Returns the new state of these nodes, in the order of the request.
   */
  drainNodes(argument: _gpumesh_v1_DrainNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  drainNodes(argument: _gpumesh_v1_DrainNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  drainNodes(argument: _gpumesh_v1_DrainNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  drainNodes(argument: _gpumesh_v1_DrainNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Checks a request before its files are uploaded, and changes nothing. Fails as that request would, or has the faults
   * of each job, or of the sweep.
   */
  DryRun(argument: _gpumesh_v1_DryRunRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  DryRun(argument: _gpumesh_v1_DryRunRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  DryRun(argument: _gpumesh_v1_DryRunRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  DryRun(argument: _gpumesh_v1_DryRunRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Checks a request before its files are uploaded, and changes nothing. Fails as that request would, or has the faults
   * of each job, or of the sweep.
   */
  dryRun(argument: _gpumesh_v1_DryRunRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  dryRun(argument: _gpumesh_v1_DryRunRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  dryRun(argument: _gpumesh_v1_DryRunRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  dryRun(argument: _gpumesh_v1_DryRunRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Changes single settings of a pool's file, and keeps the others, even those that are set at the same time.
   */
  EditPoolFile(argument: _gpumesh_v1_EditPoolFileRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  EditPoolFile(argument: _gpumesh_v1_EditPoolFileRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  EditPoolFile(argument: _gpumesh_v1_EditPoolFileRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  EditPoolFile(argument: _gpumesh_v1_EditPoolFileRequest, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  /**
   * Changes single settings of a pool's file, and keeps the others, even those that are set at the same time.
   */
  editPoolFile(argument: _gpumesh_v1_EditPoolFileRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  editPoolFile(argument: _gpumesh_v1_EditPoolFileRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  editPoolFile(argument: _gpumesh_v1_EditPoolFileRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  editPoolFile(argument: _gpumesh_v1_EditPoolFileRequest, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Why a job waits, and which single changes would start it now. Each change was tried with the scheduler itself.
   */
  ExplainJob(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  ExplainJob(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  ExplainJob(argument: _gpumesh_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  ExplainJob(argument: _gpumesh_v1_GetJobRequest, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  /**
   * Why a job waits, and which single changes would start it now. Each change was tried with the scheduler itself.
   */
  explainJob(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  explainJob(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  explainJob(argument: _gpumesh_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  explainJob(argument: _gpumesh_v1_GetJobRequest, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  
  /**
   * Adds or repairs the export of a job, an array or a sweep, also after its end.
   */
  ExportJob(argument: _gpumesh_v1_ExportJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ExportJobReply__Output>): grpc.ClientUnaryCall;
  ExportJob(argument: _gpumesh_v1_ExportJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ExportJobReply__Output>): grpc.ClientUnaryCall;
  ExportJob(argument: _gpumesh_v1_ExportJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ExportJobReply__Output>): grpc.ClientUnaryCall;
  ExportJob(argument: _gpumesh_v1_ExportJobRequest, callback: grpc.requestCallback<_gpumesh_v1_ExportJobReply__Output>): grpc.ClientUnaryCall;
  /**
   * Adds or repairs the export of a job, an array or a sweep, also after its end.
   */
  exportJob(argument: _gpumesh_v1_ExportJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ExportJobReply__Output>): grpc.ClientUnaryCall;
  exportJob(argument: _gpumesh_v1_ExportJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ExportJobReply__Output>): grpc.ClientUnaryCall;
  exportJob(argument: _gpumesh_v1_ExportJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ExportJobReply__Output>): grpc.ClientUnaryCall;
  exportJob(argument: _gpumesh_v1_ExportJobRequest, callback: grpc.requestCallback<_gpumesh_v1_ExportJobReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Finds the ended jobs that match a filter and have not been removed.
   */
  FindEndedJobs(argument: _gpumesh_v1_FindEndedJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_FindEndedJobsReply__Output>): grpc.ClientUnaryCall;
  FindEndedJobs(argument: _gpumesh_v1_FindEndedJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_FindEndedJobsReply__Output>): grpc.ClientUnaryCall;
  FindEndedJobs(argument: _gpumesh_v1_FindEndedJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_FindEndedJobsReply__Output>): grpc.ClientUnaryCall;
  FindEndedJobs(argument: _gpumesh_v1_FindEndedJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_FindEndedJobsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Finds the ended jobs that match a filter and have not been removed.
   */
  findEndedJobs(argument: _gpumesh_v1_FindEndedJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_FindEndedJobsReply__Output>): grpc.ClientUnaryCall;
  findEndedJobs(argument: _gpumesh_v1_FindEndedJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_FindEndedJobsReply__Output>): grpc.ClientUnaryCall;
  findEndedJobs(argument: _gpumesh_v1_FindEndedJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_FindEndedJobsReply__Output>): grpc.ClientUnaryCall;
  findEndedJobs(argument: _gpumesh_v1_FindEndedJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_FindEndedJobsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Finds out which nodes have a folder that the job's user may enter.
   */
  FindFolder(argument: _gpumesh_v1_FindFolderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_FindFolderReply__Output>): grpc.ClientUnaryCall;
  FindFolder(argument: _gpumesh_v1_FindFolderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_FindFolderReply__Output>): grpc.ClientUnaryCall;
  FindFolder(argument: _gpumesh_v1_FindFolderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_FindFolderReply__Output>): grpc.ClientUnaryCall;
  FindFolder(argument: _gpumesh_v1_FindFolderRequest, callback: grpc.requestCallback<_gpumesh_v1_FindFolderReply__Output>): grpc.ClientUnaryCall;
  /**
   * Finds out which nodes have a folder that the job's user may enter.
   */
  findFolder(argument: _gpumesh_v1_FindFolderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_FindFolderReply__Output>): grpc.ClientUnaryCall;
  findFolder(argument: _gpumesh_v1_FindFolderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_FindFolderReply__Output>): grpc.ClientUnaryCall;
  findFolder(argument: _gpumesh_v1_FindFolderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_FindFolderReply__Output>): grpc.ClientUnaryCall;
  findFolder(argument: _gpumesh_v1_FindFolderRequest, callback: grpc.requestCallback<_gpumesh_v1_FindFolderReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Seals all secrets with the new CA key, and retires the old key with its certificates and tokens. Safe to repeat.
   */
  FinishCaRotation(argument: _gpumesh_v1_FinishCaRotationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  FinishCaRotation(argument: _gpumesh_v1_FinishCaRotationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  FinishCaRotation(argument: _gpumesh_v1_FinishCaRotationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  FinishCaRotation(argument: _gpumesh_v1_FinishCaRotationRequest, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  /**
   * Seals all secrets with the new CA key, and retires the old key with its certificates and tokens. Safe to repeat.
   */
  finishCaRotation(argument: _gpumesh_v1_FinishCaRotationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  finishCaRotation(argument: _gpumesh_v1_FinishCaRotationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  finishCaRotation(argument: _gpumesh_v1_FinishCaRotationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  finishCaRotation(argument: _gpumesh_v1_FinishCaRotationRequest, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  
  /**
   * The schedule of backups, and its newest result.
   */
  GetBackupSchedule(argument: _gpumesh_v1_GetBackupScheduleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_BackupSchedule__Output>): grpc.ClientUnaryCall;
  GetBackupSchedule(argument: _gpumesh_v1_GetBackupScheduleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_BackupSchedule__Output>): grpc.ClientUnaryCall;
  GetBackupSchedule(argument: _gpumesh_v1_GetBackupScheduleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_BackupSchedule__Output>): grpc.ClientUnaryCall;
  GetBackupSchedule(argument: _gpumesh_v1_GetBackupScheduleRequest, callback: grpc.requestCallback<_gpumesh_v1_BackupSchedule__Output>): grpc.ClientUnaryCall;
  /**
   * The schedule of backups, and its newest result.
   */
  getBackupSchedule(argument: _gpumesh_v1_GetBackupScheduleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_BackupSchedule__Output>): grpc.ClientUnaryCall;
  getBackupSchedule(argument: _gpumesh_v1_GetBackupScheduleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_BackupSchedule__Output>): grpc.ClientUnaryCall;
  getBackupSchedule(argument: _gpumesh_v1_GetBackupScheduleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_BackupSchedule__Output>): grpc.ClientUnaryCall;
  getBackupSchedule(argument: _gpumesh_v1_GetBackupScheduleRequest, callback: grpc.requestCallback<_gpumesh_v1_BackupSchedule__Output>): grpc.ClientUnaryCall;
  
  /**
   * The newest rotation of the CA key, with everything that still depends on the old key.
   */
  GetCaRotation(argument: _gpumesh_v1_GetCaRotationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  GetCaRotation(argument: _gpumesh_v1_GetCaRotationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  GetCaRotation(argument: _gpumesh_v1_GetCaRotationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  GetCaRotation(argument: _gpumesh_v1_GetCaRotationRequest, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  /**
   * The newest rotation of the CA key, with everything that still depends on the old key.
   */
  getCaRotation(argument: _gpumesh_v1_GetCaRotationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  getCaRotation(argument: _gpumesh_v1_GetCaRotationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  getCaRotation(argument: _gpumesh_v1_GetCaRotationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  getCaRotation(argument: _gpumesh_v1_GetCaRotationRequest, callback: grpc.requestCallback<_gpumesh_v1_CaRotation__Output>): grpc.ClientUnaryCall;
  
  /**
   * The jobs that held the GPUs of some nodes, and when.
   */
  GetGpuHistory(argument: _gpumesh_v1_GetGpuHistoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GpuHistory__Output>): grpc.ClientUnaryCall;
  GetGpuHistory(argument: _gpumesh_v1_GetGpuHistoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_GpuHistory__Output>): grpc.ClientUnaryCall;
  GetGpuHistory(argument: _gpumesh_v1_GetGpuHistoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GpuHistory__Output>): grpc.ClientUnaryCall;
  GetGpuHistory(argument: _gpumesh_v1_GetGpuHistoryRequest, callback: grpc.requestCallback<_gpumesh_v1_GpuHistory__Output>): grpc.ClientUnaryCall;
  /**
   * The jobs that held the GPUs of some nodes, and when.
   */
  getGpuHistory(argument: _gpumesh_v1_GetGpuHistoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GpuHistory__Output>): grpc.ClientUnaryCall;
  getGpuHistory(argument: _gpumesh_v1_GetGpuHistoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_GpuHistory__Output>): grpc.ClientUnaryCall;
  getGpuHistory(argument: _gpumesh_v1_GetGpuHistoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GpuHistory__Output>): grpc.ClientUnaryCall;
  getGpuHistory(argument: _gpumesh_v1_GetGpuHistoryRequest, callback: grpc.requestCallback<_gpumesh_v1_GpuHistory__Output>): grpc.ClientUnaryCall;
  
  /**
   * One job, with its state and attempts.
   */
  GetJob(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  GetJob(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  GetJob(argument: _gpumesh_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  GetJob(argument: _gpumesh_v1_GetJobRequest, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  /**
   * One job, with its state and attempts.
   */
  getJob(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  getJob(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  getJob(argument: _gpumesh_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  getJob(argument: _gpumesh_v1_GetJobRequest, callback: grpc.requestCallback<_gpumesh_v1_Job__Output>): grpc.ClientUnaryCall;
  
  /**
   * The JSON Schema of the job files that the leader's version accepts.
   */
  GetJobSchema(argument: _gpumesh_v1_GetJobSchemaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_JobSchema__Output>): grpc.ClientUnaryCall;
  GetJobSchema(argument: _gpumesh_v1_GetJobSchemaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_JobSchema__Output>): grpc.ClientUnaryCall;
  GetJobSchema(argument: _gpumesh_v1_GetJobSchemaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_JobSchema__Output>): grpc.ClientUnaryCall;
  GetJobSchema(argument: _gpumesh_v1_GetJobSchemaRequest, callback: grpc.requestCallback<_gpumesh_v1_JobSchema__Output>): grpc.ClientUnaryCall;
  /**
   * The JSON Schema of the job files that the leader's version accepts.
   */
  getJobSchema(argument: _gpumesh_v1_GetJobSchemaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_JobSchema__Output>): grpc.ClientUnaryCall;
  getJobSchema(argument: _gpumesh_v1_GetJobSchemaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_JobSchema__Output>): grpc.ClientUnaryCall;
  getJobSchema(argument: _gpumesh_v1_GetJobSchemaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_JobSchema__Output>): grpc.ClientUnaryCall;
  getJobSchema(argument: _gpumesh_v1_GetJobSchemaRequest, callback: grpc.requestCallback<_gpumesh_v1_JobSchema__Output>): grpc.ClientUnaryCall;
  
  /**
   * The disk space that ended jobs take on the nodes.
   */
  GetLeftovers(argument: _gpumesh_v1_LeftoversRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  GetLeftovers(argument: _gpumesh_v1_LeftoversRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  GetLeftovers(argument: _gpumesh_v1_LeftoversRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  GetLeftovers(argument: _gpumesh_v1_LeftoversRequest, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  /**
   * The disk space that ended jobs take on the nodes.
   */
  getLeftovers(argument: _gpumesh_v1_LeftoversRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  getLeftovers(argument: _gpumesh_v1_LeftoversRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  getLeftovers(argument: _gpumesh_v1_LeftoversRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  getLeftovers(argument: _gpumesh_v1_LeftoversRequest, callback: grpc.requestCallback<_gpumesh_v1_Leftovers__Output>): grpc.ClientUnaryCall;
  
  /**
   * An overview of the mesh.
   */
  GetMesh(argument: _gpumesh_v1_GetMeshRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Mesh__Output>): grpc.ClientUnaryCall;
  GetMesh(argument: _gpumesh_v1_GetMeshRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Mesh__Output>): grpc.ClientUnaryCall;
  GetMesh(argument: _gpumesh_v1_GetMeshRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Mesh__Output>): grpc.ClientUnaryCall;
  GetMesh(argument: _gpumesh_v1_GetMeshRequest, callback: grpc.requestCallback<_gpumesh_v1_Mesh__Output>): grpc.ClientUnaryCall;
  /**
   * An overview of the mesh.
   */
  getMesh(argument: _gpumesh_v1_GetMeshRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Mesh__Output>): grpc.ClientUnaryCall;
  getMesh(argument: _gpumesh_v1_GetMeshRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Mesh__Output>): grpc.ClientUnaryCall;
  getMesh(argument: _gpumesh_v1_GetMeshRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Mesh__Output>): grpc.ClientUnaryCall;
  getMesh(argument: _gpumesh_v1_GetMeshRequest, callback: grpc.requestCallback<_gpumesh_v1_Mesh__Output>): grpc.ClientUnaryCall;
  
  /**
   * Returns the present settings of a pool as a pool file.
   */
  GetPoolFile(argument: _gpumesh_v1_GetPoolFileRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetPoolFileReply__Output>): grpc.ClientUnaryCall;
  GetPoolFile(argument: _gpumesh_v1_GetPoolFileRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_GetPoolFileReply__Output>): grpc.ClientUnaryCall;
  GetPoolFile(argument: _gpumesh_v1_GetPoolFileRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetPoolFileReply__Output>): grpc.ClientUnaryCall;
  GetPoolFile(argument: _gpumesh_v1_GetPoolFileRequest, callback: grpc.requestCallback<_gpumesh_v1_GetPoolFileReply__Output>): grpc.ClientUnaryCall;
  /**
   * Returns the present settings of a pool as a pool file.
   */
  getPoolFile(argument: _gpumesh_v1_GetPoolFileRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetPoolFileReply__Output>): grpc.ClientUnaryCall;
  getPoolFile(argument: _gpumesh_v1_GetPoolFileRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_GetPoolFileReply__Output>): grpc.ClientUnaryCall;
  getPoolFile(argument: _gpumesh_v1_GetPoolFileRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetPoolFileReply__Output>): grpc.ClientUnaryCall;
  getPoolFile(argument: _gpumesh_v1_GetPoolFileRequest, callback: grpc.requestCallback<_gpumesh_v1_GetPoolFileReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * The machines of a pool over time, with evictions and cost.
   */
  GetPoolHistory(argument: _gpumesh_v1_GetPoolHistoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PoolHistory__Output>): grpc.ClientUnaryCall;
  GetPoolHistory(argument: _gpumesh_v1_GetPoolHistoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_PoolHistory__Output>): grpc.ClientUnaryCall;
  GetPoolHistory(argument: _gpumesh_v1_GetPoolHistoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PoolHistory__Output>): grpc.ClientUnaryCall;
  GetPoolHistory(argument: _gpumesh_v1_GetPoolHistoryRequest, callback: grpc.requestCallback<_gpumesh_v1_PoolHistory__Output>): grpc.ClientUnaryCall;
  /**
   * The machines of a pool over time, with evictions and cost.
   */
  getPoolHistory(argument: _gpumesh_v1_GetPoolHistoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PoolHistory__Output>): grpc.ClientUnaryCall;
  getPoolHistory(argument: _gpumesh_v1_GetPoolHistoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_PoolHistory__Output>): grpc.ClientUnaryCall;
  getPoolHistory(argument: _gpumesh_v1_GetPoolHistoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PoolHistory__Output>): grpc.ClientUnaryCall;
  getPoolHistory(argument: _gpumesh_v1_GetPoolHistoryRequest, callback: grpc.requestCallback<_gpumesh_v1_PoolHistory__Output>): grpc.ClientUnaryCall;
  
  /**
   * The evidence of the job's newest TestResume.
   */
  GetResumeTest(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResumeTest__Output>): grpc.ClientUnaryCall;
  GetResumeTest(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ResumeTest__Output>): grpc.ClientUnaryCall;
  GetResumeTest(argument: _gpumesh_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResumeTest__Output>): grpc.ClientUnaryCall;
  GetResumeTest(argument: _gpumesh_v1_GetJobRequest, callback: grpc.requestCallback<_gpumesh_v1_ResumeTest__Output>): grpc.ClientUnaryCall;
  /**
   * The evidence of the job's newest TestResume.
   */
  getResumeTest(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResumeTest__Output>): grpc.ClientUnaryCall;
  getResumeTest(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ResumeTest__Output>): grpc.ClientUnaryCall;
  getResumeTest(argument: _gpumesh_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResumeTest__Output>): grpc.ClientUnaryCall;
  getResumeTest(argument: _gpumesh_v1_GetJobRequest, callback: grpc.requestCallback<_gpumesh_v1_ResumeTest__Output>): grpc.ClientUnaryCall;
  
  /**
   * The space that artifacts take, and those that lack a copy.
   */
  GetStorage(argument: _gpumesh_v1_GetStorageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Storage__Output>): grpc.ClientUnaryCall;
  GetStorage(argument: _gpumesh_v1_GetStorageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Storage__Output>): grpc.ClientUnaryCall;
  GetStorage(argument: _gpumesh_v1_GetStorageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Storage__Output>): grpc.ClientUnaryCall;
  GetStorage(argument: _gpumesh_v1_GetStorageRequest, callback: grpc.requestCallback<_gpumesh_v1_Storage__Output>): grpc.ClientUnaryCall;
  /**
   * The space that artifacts take, and those that lack a copy.
   */
  getStorage(argument: _gpumesh_v1_GetStorageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Storage__Output>): grpc.ClientUnaryCall;
  getStorage(argument: _gpumesh_v1_GetStorageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Storage__Output>): grpc.ClientUnaryCall;
  getStorage(argument: _gpumesh_v1_GetStorageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Storage__Output>): grpc.ClientUnaryCall;
  getStorage(argument: _gpumesh_v1_GetStorageRequest, callback: grpc.requestCallback<_gpumesh_v1_Storage__Output>): grpc.ClientUnaryCall;
  
  /**
   * One sweep and its progress.
   */
  GetSweep(argument: _gpumesh_v1_GetSweepRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  GetSweep(argument: _gpumesh_v1_GetSweepRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  GetSweep(argument: _gpumesh_v1_GetSweepRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  GetSweep(argument: _gpumesh_v1_GetSweepRequest, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  /**
   * One sweep and its progress.
   */
  getSweep(argument: _gpumesh_v1_GetSweepRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  getSweep(argument: _gpumesh_v1_GetSweepRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  getSweep(argument: _gpumesh_v1_GetSweepRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  getSweep(argument: _gpumesh_v1_GetSweepRequest, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  
  /**
   * The resources that jobs have used, summed by user, workspace, pool, name or period.
   */
  GetUsage(argument: _gpumesh_v1_GetUsageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetUsageReply__Output>): grpc.ClientUnaryCall;
  GetUsage(argument: _gpumesh_v1_GetUsageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_GetUsageReply__Output>): grpc.ClientUnaryCall;
  GetUsage(argument: _gpumesh_v1_GetUsageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetUsageReply__Output>): grpc.ClientUnaryCall;
  GetUsage(argument: _gpumesh_v1_GetUsageRequest, callback: grpc.requestCallback<_gpumesh_v1_GetUsageReply__Output>): grpc.ClientUnaryCall;
  /**
   * The resources that jobs have used, summed by user, workspace, pool, name or period.
   */
  getUsage(argument: _gpumesh_v1_GetUsageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetUsageReply__Output>): grpc.ClientUnaryCall;
  getUsage(argument: _gpumesh_v1_GetUsageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_GetUsageReply__Output>): grpc.ClientUnaryCall;
  getUsage(argument: _gpumesh_v1_GetUsageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_GetUsageReply__Output>): grpc.ClientUnaryCall;
  getUsage(argument: _gpumesh_v1_GetUsageRequest, callback: grpc.requestCallback<_gpumesh_v1_GetUsageReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * One grant to read all files of a node or checkpoint straight from their holder. `path` and `offset` do not count.
   */
  GrantJobFiles(argument: _gpumesh_v1_ReadJobFileRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferGrant__Output>;
  GrantJobFiles(argument: _gpumesh_v1_ReadJobFileRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferGrant__Output>;
  /**
   * One grant to read all files of a node or checkpoint straight from their holder. `path` and `offset` do not count.
   */
  grantJobFiles(argument: _gpumesh_v1_ReadJobFileRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferGrant__Output>;
  grantJobFiles(argument: _gpumesh_v1_ReadJobFileRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_TransferGrant__Output>;
  
  /**
   * Lists the API tokens.
   */
  ListApiTokens(argument: _gpumesh_v1_ListApiTokensRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListApiTokensReply__Output>): grpc.ClientUnaryCall;
  ListApiTokens(argument: _gpumesh_v1_ListApiTokensRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListApiTokensReply__Output>): grpc.ClientUnaryCall;
  ListApiTokens(argument: _gpumesh_v1_ListApiTokensRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListApiTokensReply__Output>): grpc.ClientUnaryCall;
  ListApiTokens(argument: _gpumesh_v1_ListApiTokensRequest, callback: grpc.requestCallback<_gpumesh_v1_ListApiTokensReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the API tokens.
   */
  listApiTokens(argument: _gpumesh_v1_ListApiTokensRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListApiTokensReply__Output>): grpc.ClientUnaryCall;
  listApiTokens(argument: _gpumesh_v1_ListApiTokensRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListApiTokensReply__Output>): grpc.ClientUnaryCall;
  listApiTokens(argument: _gpumesh_v1_ListApiTokensRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListApiTokensReply__Output>): grpc.ClientUnaryCall;
  listApiTokens(argument: _gpumesh_v1_ListApiTokensRequest, callback: grpc.requestCallback<_gpumesh_v1_ListApiTokensReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Reads the audit trail of changes and refused calls.
   */
  ListAudit(argument: _gpumesh_v1_ListAuditRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  ListAudit(argument: _gpumesh_v1_ListAuditRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  ListAudit(argument: _gpumesh_v1_ListAuditRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  ListAudit(argument: _gpumesh_v1_ListAuditRequest, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  /**
   * Reads the audit trail of changes and refused calls.
   */
  listAudit(argument: _gpumesh_v1_ListAuditRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  listAudit(argument: _gpumesh_v1_ListAuditRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  listAudit(argument: _gpumesh_v1_ListAuditRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  listAudit(argument: _gpumesh_v1_ListAuditRequest, callback: grpc.requestCallback<_gpumesh_v1_ListAuditReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the data sets.
   */
  ListDataSets(argument: _gpumesh_v1_ListDataSetsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListDataSetsReply__Output>): grpc.ClientUnaryCall;
  ListDataSets(argument: _gpumesh_v1_ListDataSetsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListDataSetsReply__Output>): grpc.ClientUnaryCall;
  ListDataSets(argument: _gpumesh_v1_ListDataSetsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListDataSetsReply__Output>): grpc.ClientUnaryCall;
  ListDataSets(argument: _gpumesh_v1_ListDataSetsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListDataSetsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the data sets.
   */
  listDataSets(argument: _gpumesh_v1_ListDataSetsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListDataSetsReply__Output>): grpc.ClientUnaryCall;
  listDataSets(argument: _gpumesh_v1_ListDataSetsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListDataSetsReply__Output>): grpc.ClientUnaryCall;
  listDataSets(argument: _gpumesh_v1_ListDataSetsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListDataSetsReply__Output>): grpc.ClientUnaryCall;
  listDataSets(argument: _gpumesh_v1_ListDataSetsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListDataSetsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists events of jobs, nodes, pools and leadership. The mesh keeps the newest 10000.
   */
  ListEvents(argument: _gpumesh_v1_ListEventsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListEventsReply__Output>): grpc.ClientUnaryCall;
  ListEvents(argument: _gpumesh_v1_ListEventsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListEventsReply__Output>): grpc.ClientUnaryCall;
  ListEvents(argument: _gpumesh_v1_ListEventsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListEventsReply__Output>): grpc.ClientUnaryCall;
  ListEvents(argument: _gpumesh_v1_ListEventsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListEventsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists events of jobs, nodes, pools and leadership. The mesh keeps the newest 10000.
   */
  listEvents(argument: _gpumesh_v1_ListEventsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListEventsReply__Output>): grpc.ClientUnaryCall;
  listEvents(argument: _gpumesh_v1_ListEventsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListEventsReply__Output>): grpc.ClientUnaryCall;
  listEvents(argument: _gpumesh_v1_ListEventsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListEventsReply__Output>): grpc.ClientUnaryCall;
  listEvents(argument: _gpumesh_v1_ListEventsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListEventsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the file servers.
   */
  ListFileServers(argument: _gpumesh_v1_ListFileServersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListFileServersReply__Output>): grpc.ClientUnaryCall;
  ListFileServers(argument: _gpumesh_v1_ListFileServersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListFileServersReply__Output>): grpc.ClientUnaryCall;
  ListFileServers(argument: _gpumesh_v1_ListFileServersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListFileServersReply__Output>): grpc.ClientUnaryCall;
  ListFileServers(argument: _gpumesh_v1_ListFileServersRequest, callback: grpc.requestCallback<_gpumesh_v1_ListFileServersReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the file servers.
   */
  listFileServers(argument: _gpumesh_v1_ListFileServersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListFileServersReply__Output>): grpc.ClientUnaryCall;
  listFileServers(argument: _gpumesh_v1_ListFileServersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListFileServersReply__Output>): grpc.ClientUnaryCall;
  listFileServers(argument: _gpumesh_v1_ListFileServersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListFileServersReply__Output>): grpc.ClientUnaryCall;
  listFileServers(argument: _gpumesh_v1_ListFileServersRequest, callback: grpc.requestCallback<_gpumesh_v1_ListFileServersReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * The findings of `gpumesh doctor` about the mesh.
   */
  ListFindings(argument: _gpumesh_v1_ListFindingsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListFindingsReply__Output>): grpc.ClientUnaryCall;
  ListFindings(argument: _gpumesh_v1_ListFindingsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListFindingsReply__Output>): grpc.ClientUnaryCall;
  ListFindings(argument: _gpumesh_v1_ListFindingsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListFindingsReply__Output>): grpc.ClientUnaryCall;
  ListFindings(argument: _gpumesh_v1_ListFindingsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListFindingsReply__Output>): grpc.ClientUnaryCall;
  /**
   * The findings of `gpumesh doctor` about the mesh.
   */
  listFindings(argument: _gpumesh_v1_ListFindingsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListFindingsReply__Output>): grpc.ClientUnaryCall;
  listFindings(argument: _gpumesh_v1_ListFindingsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListFindingsReply__Output>): grpc.ClientUnaryCall;
  listFindings(argument: _gpumesh_v1_ListFindingsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListFindingsReply__Output>): grpc.ClientUnaryCall;
  listFindings(argument: _gpumesh_v1_ListFindingsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListFindingsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * The files that the job has written into its own folders, node by node.
   */
  ListJobFiles(argument: _gpumesh_v1_ListJobFilesRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  ListJobFiles(argument: _gpumesh_v1_ListJobFilesRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  /**
   * The files that the job has written into its own folders, node by node.
   */
  listJobFiles(argument: _gpumesh_v1_ListJobFilesRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  listJobFiles(argument: _gpumesh_v1_ListJobFilesRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_JobFiles__Output>;
  
  /**
   * Lists jobs, in pages.
   */
  ListJobs(argument: _gpumesh_v1_ListJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListJobsReply__Output>): grpc.ClientUnaryCall;
  ListJobs(argument: _gpumesh_v1_ListJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListJobsReply__Output>): grpc.ClientUnaryCall;
  ListJobs(argument: _gpumesh_v1_ListJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListJobsReply__Output>): grpc.ClientUnaryCall;
  ListJobs(argument: _gpumesh_v1_ListJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListJobsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists jobs, in pages.
   */
  listJobs(argument: _gpumesh_v1_ListJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListJobsReply__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _gpumesh_v1_ListJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListJobsReply__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _gpumesh_v1_ListJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListJobsReply__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _gpumesh_v1_ListJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListJobsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the join tokens.
   */
  ListJoinTokens(argument: _gpumesh_v1_ListJoinTokensRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListJoinTokensReply__Output>): grpc.ClientUnaryCall;
  ListJoinTokens(argument: _gpumesh_v1_ListJoinTokensRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListJoinTokensReply__Output>): grpc.ClientUnaryCall;
  ListJoinTokens(argument: _gpumesh_v1_ListJoinTokensRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListJoinTokensReply__Output>): grpc.ClientUnaryCall;
  ListJoinTokens(argument: _gpumesh_v1_ListJoinTokensRequest, callback: grpc.requestCallback<_gpumesh_v1_ListJoinTokensReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the join tokens.
   */
  listJoinTokens(argument: _gpumesh_v1_ListJoinTokensRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListJoinTokensReply__Output>): grpc.ClientUnaryCall;
  listJoinTokens(argument: _gpumesh_v1_ListJoinTokensRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListJoinTokensReply__Output>): grpc.ClientUnaryCall;
  listJoinTokens(argument: _gpumesh_v1_ListJoinTokensRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListJoinTokensReply__Output>): grpc.ClientUnaryCall;
  listJoinTokens(argument: _gpumesh_v1_ListJoinTokensRequest, callback: grpc.requestCallback<_gpumesh_v1_ListJoinTokensReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the nodes, with their state and hardware.
   */
  ListNodes(argument: _gpumesh_v1_ListNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ListNodes(argument: _gpumesh_v1_ListNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ListNodes(argument: _gpumesh_v1_ListNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ListNodes(argument: _gpumesh_v1_ListNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the nodes, with their state and hardware.
   */
  listNodes(argument: _gpumesh_v1_ListNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  listNodes(argument: _gpumesh_v1_ListNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  listNodes(argument: _gpumesh_v1_ListNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  listNodes(argument: _gpumesh_v1_ListNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the users and their roles.
   */
  ListPeople(argument: _gpumesh_v1_ListPeopleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListPeopleReply__Output>): grpc.ClientUnaryCall;
  ListPeople(argument: _gpumesh_v1_ListPeopleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListPeopleReply__Output>): grpc.ClientUnaryCall;
  ListPeople(argument: _gpumesh_v1_ListPeopleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListPeopleReply__Output>): grpc.ClientUnaryCall;
  ListPeople(argument: _gpumesh_v1_ListPeopleRequest, callback: grpc.requestCallback<_gpumesh_v1_ListPeopleReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the users and their roles.
   */
  listPeople(argument: _gpumesh_v1_ListPeopleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListPeopleReply__Output>): grpc.ClientUnaryCall;
  listPeople(argument: _gpumesh_v1_ListPeopleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListPeopleReply__Output>): grpc.ClientUnaryCall;
  listPeople(argument: _gpumesh_v1_ListPeopleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListPeopleReply__Output>): grpc.ClientUnaryCall;
  listPeople(argument: _gpumesh_v1_ListPeopleRequest, callback: grpc.requestCallback<_gpumesh_v1_ListPeopleReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the pools and their settings.
   */
  ListPools(argument: _gpumesh_v1_ListPoolsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListPoolsReply__Output>): grpc.ClientUnaryCall;
  ListPools(argument: _gpumesh_v1_ListPoolsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListPoolsReply__Output>): grpc.ClientUnaryCall;
  ListPools(argument: _gpumesh_v1_ListPoolsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListPoolsReply__Output>): grpc.ClientUnaryCall;
  ListPools(argument: _gpumesh_v1_ListPoolsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListPoolsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the pools and their settings.
   */
  listPools(argument: _gpumesh_v1_ListPoolsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListPoolsReply__Output>): grpc.ClientUnaryCall;
  listPools(argument: _gpumesh_v1_ListPoolsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListPoolsReply__Output>): grpc.ClientUnaryCall;
  listPools(argument: _gpumesh_v1_ListPoolsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListPoolsReply__Output>): grpc.ClientUnaryCall;
  listPools(argument: _gpumesh_v1_ListPoolsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListPoolsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the providers of machines.
   */
  ListProviders(argument: _gpumesh_v1_ListProvidersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListProvidersReply__Output>): grpc.ClientUnaryCall;
  ListProviders(argument: _gpumesh_v1_ListProvidersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListProvidersReply__Output>): grpc.ClientUnaryCall;
  ListProviders(argument: _gpumesh_v1_ListProvidersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListProvidersReply__Output>): grpc.ClientUnaryCall;
  ListProviders(argument: _gpumesh_v1_ListProvidersRequest, callback: grpc.requestCallback<_gpumesh_v1_ListProvidersReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the providers of machines.
   */
  listProviders(argument: _gpumesh_v1_ListProvidersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListProvidersReply__Output>): grpc.ClientUnaryCall;
  listProviders(argument: _gpumesh_v1_ListProvidersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListProvidersReply__Output>): grpc.ClientUnaryCall;
  listProviders(argument: _gpumesh_v1_ListProvidersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListProvidersReply__Output>): grpc.ClientUnaryCall;
  listProviders(argument: _gpumesh_v1_ListProvidersRequest, callback: grpc.requestCallback<_gpumesh_v1_ListProvidersReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the quotas.
   */
  ListQuotas(argument: _gpumesh_v1_ListQuotasRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListQuotasReply__Output>): grpc.ClientUnaryCall;
  ListQuotas(argument: _gpumesh_v1_ListQuotasRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListQuotasReply__Output>): grpc.ClientUnaryCall;
  ListQuotas(argument: _gpumesh_v1_ListQuotasRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListQuotasReply__Output>): grpc.ClientUnaryCall;
  ListQuotas(argument: _gpumesh_v1_ListQuotasRequest, callback: grpc.requestCallback<_gpumesh_v1_ListQuotasReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the quotas.
   */
  listQuotas(argument: _gpumesh_v1_ListQuotasRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListQuotasReply__Output>): grpc.ClientUnaryCall;
  listQuotas(argument: _gpumesh_v1_ListQuotasRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListQuotasReply__Output>): grpc.ClientUnaryCall;
  listQuotas(argument: _gpumesh_v1_ListQuotasRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListQuotasReply__Output>): grpc.ClientUnaryCall;
  listQuotas(argument: _gpumesh_v1_ListQuotasRequest, callback: grpc.requestCallback<_gpumesh_v1_ListQuotasReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the mesh's secrets and the caller's personal ones, without their values.
   */
  ListSecrets(argument: _gpumesh_v1_ListSecretsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSecretsReply__Output>): grpc.ClientUnaryCall;
  ListSecrets(argument: _gpumesh_v1_ListSecretsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListSecretsReply__Output>): grpc.ClientUnaryCall;
  ListSecrets(argument: _gpumesh_v1_ListSecretsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSecretsReply__Output>): grpc.ClientUnaryCall;
  ListSecrets(argument: _gpumesh_v1_ListSecretsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListSecretsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the mesh's secrets and the caller's personal ones, without their values.
   */
  listSecrets(argument: _gpumesh_v1_ListSecretsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSecretsReply__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _gpumesh_v1_ListSecretsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListSecretsReply__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _gpumesh_v1_ListSecretsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSecretsReply__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _gpumesh_v1_ListSecretsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListSecretsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * The recent use of each workspace and user. Those who have used less go first in the queue.
   */
  ListShares(argument: _gpumesh_v1_ListSharesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSharesReply__Output>): grpc.ClientUnaryCall;
  ListShares(argument: _gpumesh_v1_ListSharesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListSharesReply__Output>): grpc.ClientUnaryCall;
  ListShares(argument: _gpumesh_v1_ListSharesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSharesReply__Output>): grpc.ClientUnaryCall;
  ListShares(argument: _gpumesh_v1_ListSharesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListSharesReply__Output>): grpc.ClientUnaryCall;
  /**
   * The recent use of each workspace and user. Those who have used less go first in the queue.
   */
  listShares(argument: _gpumesh_v1_ListSharesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSharesReply__Output>): grpc.ClientUnaryCall;
  listShares(argument: _gpumesh_v1_ListSharesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListSharesReply__Output>): grpc.ClientUnaryCall;
  listShares(argument: _gpumesh_v1_ListSharesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSharesReply__Output>): grpc.ClientUnaryCall;
  listShares(argument: _gpumesh_v1_ListSharesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListSharesReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists the subscriptions to events.
   */
  ListSubscriptions(argument: _gpumesh_v1_ListSubscriptionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSubscriptionsReply__Output>): grpc.ClientUnaryCall;
  ListSubscriptions(argument: _gpumesh_v1_ListSubscriptionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListSubscriptionsReply__Output>): grpc.ClientUnaryCall;
  ListSubscriptions(argument: _gpumesh_v1_ListSubscriptionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSubscriptionsReply__Output>): grpc.ClientUnaryCall;
  ListSubscriptions(argument: _gpumesh_v1_ListSubscriptionsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListSubscriptionsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists the subscriptions to events.
   */
  listSubscriptions(argument: _gpumesh_v1_ListSubscriptionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSubscriptionsReply__Output>): grpc.ClientUnaryCall;
  listSubscriptions(argument: _gpumesh_v1_ListSubscriptionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListSubscriptionsReply__Output>): grpc.ClientUnaryCall;
  listSubscriptions(argument: _gpumesh_v1_ListSubscriptionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSubscriptionsReply__Output>): grpc.ClientUnaryCall;
  listSubscriptions(argument: _gpumesh_v1_ListSubscriptionsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListSubscriptionsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lists sweeps, newest first, in pages.
   */
  ListSweeps(argument: _gpumesh_v1_ListSweepsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSweepsReply__Output>): grpc.ClientUnaryCall;
  ListSweeps(argument: _gpumesh_v1_ListSweepsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListSweepsReply__Output>): grpc.ClientUnaryCall;
  ListSweeps(argument: _gpumesh_v1_ListSweepsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSweepsReply__Output>): grpc.ClientUnaryCall;
  ListSweeps(argument: _gpumesh_v1_ListSweepsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListSweepsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lists sweeps, newest first, in pages.
   */
  listSweeps(argument: _gpumesh_v1_ListSweepsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSweepsReply__Output>): grpc.ClientUnaryCall;
  listSweeps(argument: _gpumesh_v1_ListSweepsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListSweepsReply__Output>): grpc.ClientUnaryCall;
  listSweeps(argument: _gpumesh_v1_ListSweepsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListSweepsReply__Output>): grpc.ClientUnaryCall;
  listSweeps(argument: _gpumesh_v1_ListSweepsRequest, callback: grpc.requestCallback<_gpumesh_v1_ListSweepsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * The members of raft as the leader sees them, and its next step to change them.
   */
  ListVoters(argument: _gpumesh_v1_ListVotersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListVotersReply__Output>): grpc.ClientUnaryCall;
  ListVoters(argument: _gpumesh_v1_ListVotersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListVotersReply__Output>): grpc.ClientUnaryCall;
  ListVoters(argument: _gpumesh_v1_ListVotersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListVotersReply__Output>): grpc.ClientUnaryCall;
  ListVoters(argument: _gpumesh_v1_ListVotersRequest, callback: grpc.requestCallback<_gpumesh_v1_ListVotersReply__Output>): grpc.ClientUnaryCall;
  /**
   * The members of raft as the leader sees them, and its next step to change them.
   */
  listVoters(argument: _gpumesh_v1_ListVotersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListVotersReply__Output>): grpc.ClientUnaryCall;
  listVoters(argument: _gpumesh_v1_ListVotersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListVotersReply__Output>): grpc.ClientUnaryCall;
  listVoters(argument: _gpumesh_v1_ListVotersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListVotersReply__Output>): grpc.ClientUnaryCall;
  listVoters(argument: _gpumesh_v1_ListVotersRequest, callback: grpc.requestCallback<_gpumesh_v1_ListVotersReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Moves a node to another pool. It is refused for a node that has jobs, or that a pool rents.
   */
  MoveNode(argument: _gpumesh_v1_MoveNodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  MoveNode(argument: _gpumesh_v1_MoveNodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  MoveNode(argument: _gpumesh_v1_MoveNodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  MoveNode(argument: _gpumesh_v1_MoveNodeRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  /**
   * Moves a node to another pool. It is refused for a node that has jobs, or that a pool rents.
   */
  moveNode(argument: _gpumesh_v1_MoveNodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  moveNode(argument: _gpumesh_v1_MoveNodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  moveNode(argument: _gpumesh_v1_MoveNodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  moveNode(argument: _gpumesh_v1_MoveNodeRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Reports that a running job has just saved its work. If the job is preempted, only the work since then counts as lost.
   */
  NoteCheckpoint(argument: _gpumesh_v1_NoteCheckpointRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_NoteCheckpointReply__Output>): grpc.ClientUnaryCall;
  NoteCheckpoint(argument: _gpumesh_v1_NoteCheckpointRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_NoteCheckpointReply__Output>): grpc.ClientUnaryCall;
  NoteCheckpoint(argument: _gpumesh_v1_NoteCheckpointRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_NoteCheckpointReply__Output>): grpc.ClientUnaryCall;
  NoteCheckpoint(argument: _gpumesh_v1_NoteCheckpointRequest, callback: grpc.requestCallback<_gpumesh_v1_NoteCheckpointReply__Output>): grpc.ClientUnaryCall;
  /**
   * Reports that a running job has just saved its work. If the job is preempted, only the work since then counts as lost.
   */
  noteCheckpoint(argument: _gpumesh_v1_NoteCheckpointRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_NoteCheckpointReply__Output>): grpc.ClientUnaryCall;
  noteCheckpoint(argument: _gpumesh_v1_NoteCheckpointRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_NoteCheckpointReply__Output>): grpc.ClientUnaryCall;
  noteCheckpoint(argument: _gpumesh_v1_NoteCheckpointRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_NoteCheckpointReply__Output>): grpc.ClientUnaryCall;
  noteCheckpoint(argument: _gpumesh_v1_NoteCheckpointRequest, callback: grpc.requestCallback<_gpumesh_v1_NoteCheckpointReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Gives the token behind a link, once. On the HTTPS port this call needs no other token.
   */
  OpenLink(argument: _gpumesh_v1_OpenLinkRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_OpenLinkReply__Output>): grpc.ClientUnaryCall;
  OpenLink(argument: _gpumesh_v1_OpenLinkRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_OpenLinkReply__Output>): grpc.ClientUnaryCall;
  OpenLink(argument: _gpumesh_v1_OpenLinkRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_OpenLinkReply__Output>): grpc.ClientUnaryCall;
  OpenLink(argument: _gpumesh_v1_OpenLinkRequest, callback: grpc.requestCallback<_gpumesh_v1_OpenLinkReply__Output>): grpc.ClientUnaryCall;
  /**
   * Gives the token behind a link, once. On the HTTPS port this call needs no other token.
   */
  openLink(argument: _gpumesh_v1_OpenLinkRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_OpenLinkReply__Output>): grpc.ClientUnaryCall;
  openLink(argument: _gpumesh_v1_OpenLinkRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_OpenLinkReply__Output>): grpc.ClientUnaryCall;
  openLink(argument: _gpumesh_v1_OpenLinkRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_OpenLinkReply__Output>): grpc.ClientUnaryCall;
  openLink(argument: _gpumesh_v1_OpenLinkRequest, callback: grpc.requestCallback<_gpumesh_v1_OpenLinkReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Reads a job file or a sweep file, so that a client without a YAML parser learns which folders it must upload.
   */
  ParseFile(argument: _gpumesh_v1_ParseFileRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ParsedFile__Output>): grpc.ClientUnaryCall;
  ParseFile(argument: _gpumesh_v1_ParseFileRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ParsedFile__Output>): grpc.ClientUnaryCall;
  ParseFile(argument: _gpumesh_v1_ParseFileRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ParsedFile__Output>): grpc.ClientUnaryCall;
  ParseFile(argument: _gpumesh_v1_ParseFileRequest, callback: grpc.requestCallback<_gpumesh_v1_ParsedFile__Output>): grpc.ClientUnaryCall;
  /**
   * Reads a job file or a sweep file, so that a client without a YAML parser learns which folders it must upload.
   */
  parseFile(argument: _gpumesh_v1_ParseFileRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ParsedFile__Output>): grpc.ClientUnaryCall;
  parseFile(argument: _gpumesh_v1_ParseFileRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ParsedFile__Output>): grpc.ClientUnaryCall;
  parseFile(argument: _gpumesh_v1_ParseFileRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ParsedFile__Output>): grpc.ClientUnaryCall;
  parseFile(argument: _gpumesh_v1_ParseFileRequest, callback: grpc.requestCallback<_gpumesh_v1_ParsedFile__Output>): grpc.ClientUnaryCall;
  
  /**
   * Names the waiting jobs that CancelJob would cancel too. It changes nothing.
   */
  PlanCancel(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CancelPlan__Output>): grpc.ClientUnaryCall;
  PlanCancel(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CancelPlan__Output>): grpc.ClientUnaryCall;
  PlanCancel(argument: _gpumesh_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CancelPlan__Output>): grpc.ClientUnaryCall;
  PlanCancel(argument: _gpumesh_v1_GetJobRequest, callback: grpc.requestCallback<_gpumesh_v1_CancelPlan__Output>): grpc.ClientUnaryCall;
  /**
   * Names the waiting jobs that CancelJob would cancel too. It changes nothing.
   */
  planCancel(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CancelPlan__Output>): grpc.ClientUnaryCall;
  planCancel(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_CancelPlan__Output>): grpc.ClientUnaryCall;
  planCancel(argument: _gpumesh_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_CancelPlan__Output>): grpc.ClientUnaryCall;
  planCancel(argument: _gpumesh_v1_GetJobRequest, callback: grpc.requestCallback<_gpumesh_v1_CancelPlan__Output>): grpc.ClientUnaryCall;
  
  /**
   * Explains what would happen to a job if it were submitted now. Nothing is queued.
   */
  PlanJob(argument: _gpumesh_v1_SubmitJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  PlanJob(argument: _gpumesh_v1_SubmitJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  PlanJob(argument: _gpumesh_v1_SubmitJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  PlanJob(argument: _gpumesh_v1_SubmitJobRequest, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  /**
   * Explains what would happen to a job if it were submitted now. Nothing is queued.
   */
  planJob(argument: _gpumesh_v1_SubmitJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  planJob(argument: _gpumesh_v1_SubmitJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  planJob(argument: _gpumesh_v1_SubmitJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  planJob(argument: _gpumesh_v1_SubmitJobRequest, callback: grpc.requestCallback<_gpumesh_v1_Explanation__Output>): grpc.ClientUnaryCall;
  
  /**
   * Explains how the mesh would scale a pool now. Nothing changes.
   */
  PlanPool(argument: _gpumesh_v1_PlanPoolRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolReply__Output>): grpc.ClientUnaryCall;
  PlanPool(argument: _gpumesh_v1_PlanPoolRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolReply__Output>): grpc.ClientUnaryCall;
  PlanPool(argument: _gpumesh_v1_PlanPoolRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolReply__Output>): grpc.ClientUnaryCall;
  PlanPool(argument: _gpumesh_v1_PlanPoolRequest, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolReply__Output>): grpc.ClientUnaryCall;
  /**
   * Explains how the mesh would scale a pool now. Nothing changes.
   */
  planPool(argument: _gpumesh_v1_PlanPoolRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolReply__Output>): grpc.ClientUnaryCall;
  planPool(argument: _gpumesh_v1_PlanPoolRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolReply__Output>): grpc.ClientUnaryCall;
  planPool(argument: _gpumesh_v1_PlanPoolRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolReply__Output>): grpc.ClientUnaryCall;
  planPool(argument: _gpumesh_v1_PlanPoolRequest, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Says which files and exports depend on the machines of pools. Nothing changes.
   */
  PlanPoolDeletion(argument: _gpumesh_v1_PlanPoolDeletionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolDeletionReply__Output>): grpc.ClientUnaryCall;
  PlanPoolDeletion(argument: _gpumesh_v1_PlanPoolDeletionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolDeletionReply__Output>): grpc.ClientUnaryCall;
  PlanPoolDeletion(argument: _gpumesh_v1_PlanPoolDeletionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolDeletionReply__Output>): grpc.ClientUnaryCall;
  PlanPoolDeletion(argument: _gpumesh_v1_PlanPoolDeletionRequest, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolDeletionReply__Output>): grpc.ClientUnaryCall;
  /**
   * Says which files and exports depend on the machines of pools. Nothing changes.
   */
  planPoolDeletion(argument: _gpumesh_v1_PlanPoolDeletionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolDeletionReply__Output>): grpc.ClientUnaryCall;
  planPoolDeletion(argument: _gpumesh_v1_PlanPoolDeletionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolDeletionReply__Output>): grpc.ClientUnaryCall;
  planPoolDeletion(argument: _gpumesh_v1_PlanPoolDeletionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolDeletionReply__Output>): grpc.ClientUnaryCall;
  planPoolDeletion(argument: _gpumesh_v1_PlanPoolDeletionRequest, callback: grpc.requestCallback<_gpumesh_v1_PlanPoolDeletionReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Says what TestResume would put at risk, or fails as that call would.
   */
  PlanResumeTest(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResumeTestPlan__Output>): grpc.ClientUnaryCall;
  PlanResumeTest(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ResumeTestPlan__Output>): grpc.ClientUnaryCall;
  PlanResumeTest(argument: _gpumesh_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResumeTestPlan__Output>): grpc.ClientUnaryCall;
  PlanResumeTest(argument: _gpumesh_v1_GetJobRequest, callback: grpc.requestCallback<_gpumesh_v1_ResumeTestPlan__Output>): grpc.ClientUnaryCall;
  /**
   * Says what TestResume would put at risk, or fails as that call would.
   */
  planResumeTest(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResumeTestPlan__Output>): grpc.ClientUnaryCall;
  planResumeTest(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ResumeTestPlan__Output>): grpc.ClientUnaryCall;
  planResumeTest(argument: _gpumesh_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResumeTestPlan__Output>): grpc.ClientUnaryCall;
  planResumeTest(argument: _gpumesh_v1_GetJobRequest, callback: grpc.requestCallback<_gpumesh_v1_ResumeTestPlan__Output>): grpc.ClientUnaryCall;
  
  /**
   * Stores a folder that travels with a job, on two nodes if the mesh has two. Safe to repeat.
   */
  PutContent(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_PutContentInput, _gpumesh_v1_PutContentOutput__Output>;
  PutContent(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_PutContentInput, _gpumesh_v1_PutContentOutput__Output>;
  /**
   * Stores a folder that travels with a job, on two nodes if the mesh has two. Safe to repeat.
   */
  putContent(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_PutContentInput, _gpumesh_v1_PutContentOutput__Output>;
  putContent(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_PutContentInput, _gpumesh_v1_PutContentOutput__Output>;
  
  /**
   * Stores a folder as a tree of blocks on this daemon and a second one. The blocks go over the granted stream.
   */
  PutTree(argument: _gpumesh_v1_PutTreeRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_PutTreeOutput__Output>;
  PutTree(argument: _gpumesh_v1_PutTreeRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_PutTreeOutput__Output>;
  /**
   * Stores a folder as a tree of blocks on this daemon and a second one. The blocks go over the granted stream.
   */
  putTree(argument: _gpumesh_v1_PutTreeRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_PutTreeOutput__Output>;
  putTree(argument: _gpumesh_v1_PutTreeRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_PutTreeOutput__Output>;
  
  /**
   * Reads a file that ListJobFiles names, from an offset to its present end.
   */
  ReadJobFile(argument: _gpumesh_v1_ReadJobFileRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  ReadJobFile(argument: _gpumesh_v1_ReadJobFileRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  /**
   * Reads a file that ListJobFiles names, from an offset to its present end.
   */
  readJobFile(argument: _gpumesh_v1_ReadJobFileRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  readJobFile(argument: _gpumesh_v1_ReadJobFileRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  
  /**
   * The job's uploaded code as a tar file, for its user and for operators. It has no bytes if the job has no code, and
   * `size` is 0. FAILED_PRECONDITION if the upload has expired.
   */
  ReadJobUpload(argument: _gpumesh_v1_ReadJobUploadRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  ReadJobUpload(argument: _gpumesh_v1_ReadJobUploadRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  /**
   * The job's uploaded code as a tar file, for its user and for operators. It has no bytes if the job has no code, and
   * `size` is 0. FAILED_PRECONDITION if the upload has expired.
   */
  readJobUpload(argument: _gpumesh_v1_ReadJobUploadRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  readJobUpload(argument: _gpumesh_v1_ReadJobUploadRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_FilePiece__Output>;
  
  /**
   * The bytes of one log file, from an offset; with `follow`, until the command has ended. A client that has lost the
   * stream calls again with the offset after its last byte.
   */
  ReadLog(argument: _gpumesh_v1_ReadLogRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_LogChunk__Output>;
  ReadLog(argument: _gpumesh_v1_ReadLogRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_LogChunk__Output>;
  /**
   * The bytes of one log file, from an offset; with `follow`, until the command has ended. A client that has lost the
   * stream calls again with the offset after its last byte.
   */
  readLog(argument: _gpumesh_v1_ReadLogRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_LogChunk__Output>;
  readLog(argument: _gpumesh_v1_ReadLogRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_LogChunk__Output>;
  
  /**
   * Lets reserved nodes take the jobs of all users again. Returns the same as DrainNodes.
   */
  ReleaseNodes(argument: _gpumesh_v1_ReleaseNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ReleaseNodes(argument: _gpumesh_v1_ReleaseNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ReleaseNodes(argument: _gpumesh_v1_ReleaseNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ReleaseNodes(argument: _gpumesh_v1_ReleaseNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lets reserved nodes take the jobs of all users again. Returns the same as DrainNodes.
   */
  releaseNodes(argument: _gpumesh_v1_ReleaseNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  releaseNodes(argument: _gpumesh_v1_ReleaseNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  releaseNodes(argument: _gpumesh_v1_ReleaseNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  releaseNodes(argument: _gpumesh_v1_ReleaseNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Removes the details of ended jobs from the state, and the files in their own folders from all nodes: all of them, or
   * none if one has not ended. Their numbers, names and outcomes stay.
   */
  RemoveJobs(argument: _gpumesh_v1_RemoveJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemoveJobsReply__Output>): grpc.ClientUnaryCall;
  RemoveJobs(argument: _gpumesh_v1_RemoveJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RemoveJobsReply__Output>): grpc.ClientUnaryCall;
  RemoveJobs(argument: _gpumesh_v1_RemoveJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemoveJobsReply__Output>): grpc.ClientUnaryCall;
  RemoveJobs(argument: _gpumesh_v1_RemoveJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_RemoveJobsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Removes the details of ended jobs from the state, and the files in their own folders from all nodes: all of them, or
   * none if one has not ended. Their numbers, names and outcomes stay.
   */
  removeJobs(argument: _gpumesh_v1_RemoveJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemoveJobsReply__Output>): grpc.ClientUnaryCall;
  removeJobs(argument: _gpumesh_v1_RemoveJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RemoveJobsReply__Output>): grpc.ClientUnaryCall;
  removeJobs(argument: _gpumesh_v1_RemoveJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemoveJobsReply__Output>): grpc.ClientUnaryCall;
  removeJobs(argument: _gpumesh_v1_RemoveJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_RemoveJobsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Removes a node from the mesh for good. Its jobs start elsewhere, another node gets its vote, and then every daemon
   * refuses its certificates. Call it until `done`; the mesh goes on by itself if nobody does.
   */
  RemoveNode(argument: _gpumesh_v1_RemoveNodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemoveNodeReply__Output>): grpc.ClientUnaryCall;
  RemoveNode(argument: _gpumesh_v1_RemoveNodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RemoveNodeReply__Output>): grpc.ClientUnaryCall;
  RemoveNode(argument: _gpumesh_v1_RemoveNodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemoveNodeReply__Output>): grpc.ClientUnaryCall;
  RemoveNode(argument: _gpumesh_v1_RemoveNodeRequest, callback: grpc.requestCallback<_gpumesh_v1_RemoveNodeReply__Output>): grpc.ClientUnaryCall;
  /**
   * Removes a node from the mesh for good. Its jobs start elsewhere, another node gets its vote, and then every daemon
   * refuses its certificates. Call it until `done`; the mesh goes on by itself if nobody does.
   */
  removeNode(argument: _gpumesh_v1_RemoveNodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemoveNodeReply__Output>): grpc.ClientUnaryCall;
  removeNode(argument: _gpumesh_v1_RemoveNodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RemoveNodeReply__Output>): grpc.ClientUnaryCall;
  removeNode(argument: _gpumesh_v1_RemoveNodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemoveNodeReply__Output>): grpc.ClientUnaryCall;
  removeNode(argument: _gpumesh_v1_RemoveNodeRequest, callback: grpc.requestCallback<_gpumesh_v1_RemoveNodeReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Ends a user's access and connections at once. Jobs go on.
   */
  RemovePerson(argument: _gpumesh_v1_RemovePersonRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemovePersonReply__Output>): grpc.ClientUnaryCall;
  RemovePerson(argument: _gpumesh_v1_RemovePersonRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RemovePersonReply__Output>): grpc.ClientUnaryCall;
  RemovePerson(argument: _gpumesh_v1_RemovePersonRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemovePersonReply__Output>): grpc.ClientUnaryCall;
  RemovePerson(argument: _gpumesh_v1_RemovePersonRequest, callback: grpc.requestCallback<_gpumesh_v1_RemovePersonReply__Output>): grpc.ClientUnaryCall;
  /**
   * Ends a user's access and connections at once. Jobs go on.
   */
  removePerson(argument: _gpumesh_v1_RemovePersonRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemovePersonReply__Output>): grpc.ClientUnaryCall;
  removePerson(argument: _gpumesh_v1_RemovePersonRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RemovePersonReply__Output>): grpc.ClientUnaryCall;
  removePerson(argument: _gpumesh_v1_RemovePersonRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RemovePersonReply__Output>): grpc.ClientUnaryCall;
  removePerson(argument: _gpumesh_v1_RemovePersonRequest, callback: grpc.requestCallback<_gpumesh_v1_RemovePersonReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Like ResubmitJob or ResumeJob, with changes to the job.
   */
  RerunJob(argument: _gpumesh_v1_RerunJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  RerunJob(argument: _gpumesh_v1_RerunJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  RerunJob(argument: _gpumesh_v1_RerunJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  RerunJob(argument: _gpumesh_v1_RerunJobRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  /**
   * Like ResubmitJob or ResumeJob, with changes to the job.
   */
  rerunJob(argument: _gpumesh_v1_RerunJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  rerunJob(argument: _gpumesh_v1_RerunJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  rerunJob(argument: _gpumesh_v1_RerunJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  rerunJob(argument: _gpumesh_v1_RerunJobRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Reserves nodes for the jobs of some users and workspaces, for a given time. If a node is unknown or reserved for
   * others, nothing changes. Other jobs that run there at the start are ended as a whole and started elsewhere, which
   * does not count as a retry. A repeated call for the same users replaces the times. Returns the same as DrainNodes.
   */
  ReserveNodes(argument: _gpumesh_v1_ReserveNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ReserveNodes(argument: _gpumesh_v1_ReserveNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ReserveNodes(argument: _gpumesh_v1_ReserveNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ReserveNodes(argument: _gpumesh_v1_ReserveNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  /**
   * Reserves nodes for the jobs of some users and workspaces, for a given time. If a node is unknown or reserved for
   * others, nothing changes. Other jobs that run there at the start are ended as a whole and started elsewhere, which
   * does not count as a retry. A repeated call for the same users replaces the times. Returns the same as DrainNodes.
   */
  reserveNodes(argument: _gpumesh_v1_ReserveNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  reserveNodes(argument: _gpumesh_v1_ReserveNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  reserveNodes(argument: _gpumesh_v1_ReserveNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  reserveNodes(argument: _gpumesh_v1_ReserveNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Resets GPUs of a node that no job holds. Repeat the request until `done`.
   */
  ResetGpus(argument: _gpumesh_v1_ResetGpusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  ResetGpus(argument: _gpumesh_v1_ResetGpusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  ResetGpus(argument: _gpumesh_v1_ResetGpusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  ResetGpus(argument: _gpumesh_v1_ResetGpusRequest, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  /**
   * Resets GPUs of a node that no job holds. Repeat the request until `done`.
   */
  resetGpus(argument: _gpumesh_v1_ResetGpusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  resetGpus(argument: _gpumesh_v1_ResetGpusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  resetGpus(argument: _gpumesh_v1_ResetGpusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  resetGpus(argument: _gpumesh_v1_ResetGpusRequest, callback: grpc.requestCallback<_gpumesh_v1_ResetGpusReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Queues a new job like an earlier one, with its code and data. It waits only for its inputs. Not for arrays and sweeps.
   */
  ResubmitJob(argument: _gpumesh_v1_ResubmitJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  ResubmitJob(argument: _gpumesh_v1_ResubmitJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  ResubmitJob(argument: _gpumesh_v1_ResubmitJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  ResubmitJob(argument: _gpumesh_v1_ResubmitJobRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  /**
   * Queues a new job like an earlier one, with its code and data. It waits only for its inputs. Not for arrays and sweeps.
   */
  resubmitJob(argument: _gpumesh_v1_ResubmitJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  resubmitJob(argument: _gpumesh_v1_ResubmitJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  resubmitJob(argument: _gpumesh_v1_ResubmitJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  resubmitJob(argument: _gpumesh_v1_ResubmitJobRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Submits the failed and cancelled trials again, then the remaining ones.
   */
  ResubmitSweep(argument: _gpumesh_v1_ChangeSweepRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  ResubmitSweep(argument: _gpumesh_v1_ChangeSweepRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  ResubmitSweep(argument: _gpumesh_v1_ChangeSweepRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  ResubmitSweep(argument: _gpumesh_v1_ChangeSweepRequest, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  /**
   * Submits the failed and cancelled trials again, then the remaining ones.
   */
  resubmitSweep(argument: _gpumesh_v1_ChangeSweepRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  resubmitSweep(argument: _gpumesh_v1_ChangeSweepRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  resubmitSweep(argument: _gpumesh_v1_ChangeSweepRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  resubmitSweep(argument: _gpumesh_v1_ChangeSweepRequest, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  
  /**
   * Like ResubmitJob, but the new job starts from the last checkpoint of the earlier one, which has ended, and has its paths.
   */
  ResumeJob(argument: _gpumesh_v1_ResumeJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  ResumeJob(argument: _gpumesh_v1_ResumeJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  ResumeJob(argument: _gpumesh_v1_ResumeJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  ResumeJob(argument: _gpumesh_v1_ResumeJobRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  /**
   * Like ResubmitJob, but the new job starts from the last checkpoint of the earlier one, which has ended, and has its paths.
   */
  resumeJob(argument: _gpumesh_v1_ResumeJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  resumeJob(argument: _gpumesh_v1_ResumeJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  resumeJob(argument: _gpumesh_v1_ResumeJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  resumeJob(argument: _gpumesh_v1_ResumeJobRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lets drained nodes take jobs again. Returns the same as DrainNodes.
   */
  ResumeNodes(argument: _gpumesh_v1_ResumeNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ResumeNodes(argument: _gpumesh_v1_ResumeNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ResumeNodes(argument: _gpumesh_v1_ResumeNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  ResumeNodes(argument: _gpumesh_v1_ResumeNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lets drained nodes take jobs again. Returns the same as DrainNodes.
   */
  resumeNodes(argument: _gpumesh_v1_ResumeNodesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  resumeNodes(argument: _gpumesh_v1_ResumeNodesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  resumeNodes(argument: _gpumesh_v1_ResumeNodesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  resumeNodes(argument: _gpumesh_v1_ResumeNodesRequest, callback: grpc.requestCallback<_gpumesh_v1_ListNodesReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Ends a token at once.
   */
  RevokeApiToken(argument: _gpumesh_v1_RevokeApiTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RevokeApiTokenReply__Output>): grpc.ClientUnaryCall;
  RevokeApiToken(argument: _gpumesh_v1_RevokeApiTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RevokeApiTokenReply__Output>): grpc.ClientUnaryCall;
  RevokeApiToken(argument: _gpumesh_v1_RevokeApiTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RevokeApiTokenReply__Output>): grpc.ClientUnaryCall;
  RevokeApiToken(argument: _gpumesh_v1_RevokeApiTokenRequest, callback: grpc.requestCallback<_gpumesh_v1_RevokeApiTokenReply__Output>): grpc.ClientUnaryCall;
  /**
   * Ends a token at once.
   */
  revokeApiToken(argument: _gpumesh_v1_RevokeApiTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RevokeApiTokenReply__Output>): grpc.ClientUnaryCall;
  revokeApiToken(argument: _gpumesh_v1_RevokeApiTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RevokeApiTokenReply__Output>): grpc.ClientUnaryCall;
  revokeApiToken(argument: _gpumesh_v1_RevokeApiTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RevokeApiTokenReply__Output>): grpc.ClientUnaryCall;
  revokeApiToken(argument: _gpumesh_v1_RevokeApiTokenRequest, callback: grpc.requestCallback<_gpumesh_v1_RevokeApiTokenReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Ends a join token at once. Machines that have joined with it stay.
   */
  RevokeJoinToken(argument: _gpumesh_v1_RevokeJoinTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RevokeJoinTokenReply__Output>): grpc.ClientUnaryCall;
  RevokeJoinToken(argument: _gpumesh_v1_RevokeJoinTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RevokeJoinTokenReply__Output>): grpc.ClientUnaryCall;
  RevokeJoinToken(argument: _gpumesh_v1_RevokeJoinTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RevokeJoinTokenReply__Output>): grpc.ClientUnaryCall;
  RevokeJoinToken(argument: _gpumesh_v1_RevokeJoinTokenRequest, callback: grpc.requestCallback<_gpumesh_v1_RevokeJoinTokenReply__Output>): grpc.ClientUnaryCall;
  /**
   * Ends a join token at once. Machines that have joined with it stay.
   */
  revokeJoinToken(argument: _gpumesh_v1_RevokeJoinTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RevokeJoinTokenReply__Output>): grpc.ClientUnaryCall;
  revokeJoinToken(argument: _gpumesh_v1_RevokeJoinTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_RevokeJoinTokenReply__Output>): grpc.ClientUnaryCall;
  revokeJoinToken(argument: _gpumesh_v1_RevokeJoinTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_RevokeJoinTokenReply__Output>): grpc.ClientUnaryCall;
  revokeJoinToken(argument: _gpumesh_v1_RevokeJoinTokenRequest, callback: grpc.requestCallback<_gpumesh_v1_RevokeJoinTokenReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Filters and sorts jobs, with one entry for each array or sweep.
   */
  SearchJobs(argument: _gpumesh_v1_SearchJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SearchJobsReply__Output>): grpc.ClientUnaryCall;
  SearchJobs(argument: _gpumesh_v1_SearchJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SearchJobsReply__Output>): grpc.ClientUnaryCall;
  SearchJobs(argument: _gpumesh_v1_SearchJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SearchJobsReply__Output>): grpc.ClientUnaryCall;
  SearchJobs(argument: _gpumesh_v1_SearchJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_SearchJobsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Filters and sorts jobs, with one entry for each array or sweep.
   */
  searchJobs(argument: _gpumesh_v1_SearchJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SearchJobsReply__Output>): grpc.ClientUnaryCall;
  searchJobs(argument: _gpumesh_v1_SearchJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SearchJobsReply__Output>): grpc.ClientUnaryCall;
  searchJobs(argument: _gpumesh_v1_SearchJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SearchJobsReply__Output>): grpc.ClientUnaryCall;
  searchJobs(argument: _gpumesh_v1_SearchJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_SearchJobsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Turns numbers, names, ranges, patterns and filters into jobs, arrays and sweeps, as the command line does.
   */
  SelectJobs(argument: _gpumesh_v1_SelectJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SelectJobsReply__Output>): grpc.ClientUnaryCall;
  SelectJobs(argument: _gpumesh_v1_SelectJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SelectJobsReply__Output>): grpc.ClientUnaryCall;
  SelectJobs(argument: _gpumesh_v1_SelectJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SelectJobsReply__Output>): grpc.ClientUnaryCall;
  SelectJobs(argument: _gpumesh_v1_SelectJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_SelectJobsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Turns numbers, names, ranges, patterns and filters into jobs, arrays and sweeps, as the command line does.
   */
  selectJobs(argument: _gpumesh_v1_SelectJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SelectJobsReply__Output>): grpc.ClientUnaryCall;
  selectJobs(argument: _gpumesh_v1_SelectJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SelectJobsReply__Output>): grpc.ClientUnaryCall;
  selectJobs(argument: _gpumesh_v1_SelectJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SelectJobsReply__Output>): grpc.ClientUnaryCall;
  selectJobs(argument: _gpumesh_v1_SelectJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_SelectJobsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Has the leader write backups at an interval, or ends that.
   */
  SetBackupSchedule(argument: _gpumesh_v1_SetBackupScheduleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetBackupScheduleReply__Output>): grpc.ClientUnaryCall;
  SetBackupSchedule(argument: _gpumesh_v1_SetBackupScheduleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetBackupScheduleReply__Output>): grpc.ClientUnaryCall;
  SetBackupSchedule(argument: _gpumesh_v1_SetBackupScheduleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetBackupScheduleReply__Output>): grpc.ClientUnaryCall;
  SetBackupSchedule(argument: _gpumesh_v1_SetBackupScheduleRequest, callback: grpc.requestCallback<_gpumesh_v1_SetBackupScheduleReply__Output>): grpc.ClientUnaryCall;
  /**
   * Has the leader write backups at an interval, or ends that.
   */
  setBackupSchedule(argument: _gpumesh_v1_SetBackupScheduleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetBackupScheduleReply__Output>): grpc.ClientUnaryCall;
  setBackupSchedule(argument: _gpumesh_v1_SetBackupScheduleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetBackupScheduleReply__Output>): grpc.ClientUnaryCall;
  setBackupSchedule(argument: _gpumesh_v1_SetBackupScheduleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetBackupScheduleReply__Output>): grpc.ClientUnaryCall;
  setBackupSchedule(argument: _gpumesh_v1_SetBackupScheduleRequest, callback: grpc.requestCallback<_gpumesh_v1_SetBackupScheduleReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Names a stored folder as a data set for jobs, or removes it.
   */
  SetDataSet(argument: _gpumesh_v1_SetDataSetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetDataSetReply__Output>): grpc.ClientUnaryCall;
  SetDataSet(argument: _gpumesh_v1_SetDataSetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetDataSetReply__Output>): grpc.ClientUnaryCall;
  SetDataSet(argument: _gpumesh_v1_SetDataSetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetDataSetReply__Output>): grpc.ClientUnaryCall;
  SetDataSet(argument: _gpumesh_v1_SetDataSetRequest, callback: grpc.requestCallback<_gpumesh_v1_SetDataSetReply__Output>): grpc.ClientUnaryCall;
  /**
   * Names a stored folder as a data set for jobs, or removes it.
   */
  setDataSet(argument: _gpumesh_v1_SetDataSetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetDataSetReply__Output>): grpc.ClientUnaryCall;
  setDataSet(argument: _gpumesh_v1_SetDataSetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetDataSetReply__Output>): grpc.ClientUnaryCall;
  setDataSet(argument: _gpumesh_v1_SetDataSetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetDataSetReply__Output>): grpc.ClientUnaryCall;
  setDataSet(argument: _gpumesh_v1_SetDataSetRequest, callback: grpc.requestCallback<_gpumesh_v1_SetDataSetReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Lets jobs mount a folder of a node by name, or removes that name.
   */
  SetFileServer(argument: _gpumesh_v1_SetFileServerRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetFileServerReply__Output>): grpc.ClientUnaryCall;
  SetFileServer(argument: _gpumesh_v1_SetFileServerRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetFileServerReply__Output>): grpc.ClientUnaryCall;
  SetFileServer(argument: _gpumesh_v1_SetFileServerRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetFileServerReply__Output>): grpc.ClientUnaryCall;
  SetFileServer(argument: _gpumesh_v1_SetFileServerRequest, callback: grpc.requestCallback<_gpumesh_v1_SetFileServerReply__Output>): grpc.ClientUnaryCall;
  /**
   * Lets jobs mount a folder of a node by name, or removes that name.
   */
  setFileServer(argument: _gpumesh_v1_SetFileServerRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetFileServerReply__Output>): grpc.ClientUnaryCall;
  setFileServer(argument: _gpumesh_v1_SetFileServerRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetFileServerReply__Output>): grpc.ClientUnaryCall;
  setFileServer(argument: _gpumesh_v1_SetFileServerRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetFileServerReply__Output>): grpc.ClientUnaryCall;
  setFileServer(argument: _gpumesh_v1_SetFileServerRequest, callback: grpc.requestCallback<_gpumesh_v1_SetFileServerReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Gives somebody access to the mesh, or changes what that user may do. Safe to repeat with the same request_id.
   */
  SetPerson(argument: _gpumesh_v1_SetPersonRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPersonReply__Output>): grpc.ClientUnaryCall;
  SetPerson(argument: _gpumesh_v1_SetPersonRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetPersonReply__Output>): grpc.ClientUnaryCall;
  SetPerson(argument: _gpumesh_v1_SetPersonRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPersonReply__Output>): grpc.ClientUnaryCall;
  SetPerson(argument: _gpumesh_v1_SetPersonRequest, callback: grpc.requestCallback<_gpumesh_v1_SetPersonReply__Output>): grpc.ClientUnaryCall;
  /**
   * Gives somebody access to the mesh, or changes what that user may do. Safe to repeat with the same request_id.
   */
  setPerson(argument: _gpumesh_v1_SetPersonRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPersonReply__Output>): grpc.ClientUnaryCall;
  setPerson(argument: _gpumesh_v1_SetPersonRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetPersonReply__Output>): grpc.ClientUnaryCall;
  setPerson(argument: _gpumesh_v1_SetPersonRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPersonReply__Output>): grpc.ClientUnaryCall;
  setPerson(argument: _gpumesh_v1_SetPersonRequest, callback: grpc.requestCallback<_gpumesh_v1_SetPersonReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Stores a value that only the caller's jobs get. Their new jobs take it in place of the mesh's secret of that name.
   */
  SetPersonalSecret(argument: _gpumesh_v1_SetPersonalSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  SetPersonalSecret(argument: _gpumesh_v1_SetPersonalSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  SetPersonalSecret(argument: _gpumesh_v1_SetPersonalSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  SetPersonalSecret(argument: _gpumesh_v1_SetPersonalSecretRequest, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  /**
   * Stores a value that only the caller's jobs get. Their new jobs take it in place of the mesh's secret of that name.
   */
  setPersonalSecret(argument: _gpumesh_v1_SetPersonalSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  setPersonalSecret(argument: _gpumesh_v1_SetPersonalSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  setPersonalSecret(argument: _gpumesh_v1_SetPersonalSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  setPersonalSecret(argument: _gpumesh_v1_SetPersonalSecretRequest, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Replaces all settings of a pool by those of a pool file.
   */
  SetPool(argument: _gpumesh_v1_SetPoolRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  SetPool(argument: _gpumesh_v1_SetPoolRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  SetPool(argument: _gpumesh_v1_SetPoolRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  SetPool(argument: _gpumesh_v1_SetPoolRequest, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  /**
   * Replaces all settings of a pool by those of a pool file.
   */
  setPool(argument: _gpumesh_v1_SetPoolRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  setPool(argument: _gpumesh_v1_SetPoolRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  setPool(argument: _gpumesh_v1_SetPoolRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  setPool(argument: _gpumesh_v1_SetPoolRequest, callback: grpc.requestCallback<_gpumesh_v1_SetPoolReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Sets the programs that make machines for pools.
   */
  SetProvider(argument: _gpumesh_v1_SetProviderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetProviderReply__Output>): grpc.ClientUnaryCall;
  SetProvider(argument: _gpumesh_v1_SetProviderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetProviderReply__Output>): grpc.ClientUnaryCall;
  SetProvider(argument: _gpumesh_v1_SetProviderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetProviderReply__Output>): grpc.ClientUnaryCall;
  SetProvider(argument: _gpumesh_v1_SetProviderRequest, callback: grpc.requestCallback<_gpumesh_v1_SetProviderReply__Output>): grpc.ClientUnaryCall;
  /**
   * Sets the programs that make machines for pools.
   */
  setProvider(argument: _gpumesh_v1_SetProviderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetProviderReply__Output>): grpc.ClientUnaryCall;
  setProvider(argument: _gpumesh_v1_SetProviderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetProviderReply__Output>): grpc.ClientUnaryCall;
  setProvider(argument: _gpumesh_v1_SetProviderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetProviderReply__Output>): grpc.ClientUnaryCall;
  setProvider(argument: _gpumesh_v1_SetProviderRequest, callback: grpc.requestCallback<_gpumesh_v1_SetProviderReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Limits what the jobs of a workspace may use of a pool at one time. A limit below the present use is refused.
   */
  SetQuota(argument: _gpumesh_v1_SetQuotaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetQuotaReply__Output>): grpc.ClientUnaryCall;
  SetQuota(argument: _gpumesh_v1_SetQuotaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetQuotaReply__Output>): grpc.ClientUnaryCall;
  SetQuota(argument: _gpumesh_v1_SetQuotaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetQuotaReply__Output>): grpc.ClientUnaryCall;
  SetQuota(argument: _gpumesh_v1_SetQuotaRequest, callback: grpc.requestCallback<_gpumesh_v1_SetQuotaReply__Output>): grpc.ClientUnaryCall;
  /**
   * Limits what the jobs of a workspace may use of a pool at one time. A limit below the present use is refused.
   */
  setQuota(argument: _gpumesh_v1_SetQuotaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetQuotaReply__Output>): grpc.ClientUnaryCall;
  setQuota(argument: _gpumesh_v1_SetQuotaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetQuotaReply__Output>): grpc.ClientUnaryCall;
  setQuota(argument: _gpumesh_v1_SetQuotaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetQuotaReply__Output>): grpc.ClientUnaryCall;
  setQuota(argument: _gpumesh_v1_SetQuotaRequest, callback: grpc.requestCallback<_gpumesh_v1_SetQuotaReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Stores an encrypted value that jobs and set-up tasks refer to by name. They get it from their next start on.
   * That needs the role operator. For a contributor, the call is SetPersonalSecret.
   */
  SetSecret(argument: _gpumesh_v1_SetSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  SetSecret(argument: _gpumesh_v1_SetSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  SetSecret(argument: _gpumesh_v1_SetSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  SetSecret(argument: _gpumesh_v1_SetSecretRequest, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  /**
   * Stores an encrypted value that jobs and set-up tasks refer to by name. They get it from their next start on.
   * That needs the role operator. For a contributor, the call is SetPersonalSecret.
   */
  setSecret(argument: _gpumesh_v1_SetSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  setSecret(argument: _gpumesh_v1_SetSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  setSecret(argument: _gpumesh_v1_SetSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  setSecret(argument: _gpumesh_v1_SetSecretRequest, callback: grpc.requestCallback<_gpumesh_v1_SetSecretReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Has the leader notify users of events, by HTTP, mail or a command.
   */
  SetSubscription(argument: _gpumesh_v1_SetSubscriptionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSubscriptionReply__Output>): grpc.ClientUnaryCall;
  SetSubscription(argument: _gpumesh_v1_SetSubscriptionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetSubscriptionReply__Output>): grpc.ClientUnaryCall;
  SetSubscription(argument: _gpumesh_v1_SetSubscriptionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSubscriptionReply__Output>): grpc.ClientUnaryCall;
  SetSubscription(argument: _gpumesh_v1_SetSubscriptionRequest, callback: grpc.requestCallback<_gpumesh_v1_SetSubscriptionReply__Output>): grpc.ClientUnaryCall;
  /**
   * Has the leader notify users of events, by HTTP, mail or a command.
   */
  setSubscription(argument: _gpumesh_v1_SetSubscriptionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSubscriptionReply__Output>): grpc.ClientUnaryCall;
  setSubscription(argument: _gpumesh_v1_SetSubscriptionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetSubscriptionReply__Output>): grpc.ClientUnaryCall;
  setSubscription(argument: _gpumesh_v1_SetSubscriptionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetSubscriptionReply__Output>): grpc.ClientUnaryCall;
  setSubscription(argument: _gpumesh_v1_SetSubscriptionRequest, callback: grpc.requestCallback<_gpumesh_v1_SetSubscriptionReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Sets whether a node should be a voter. The mesh then changes its voters in single safe steps. Refused if no
   * majority would answer afterwards, or if no other node could replace this one.
   */
  SetVote(argument: _gpumesh_v1_SetVoteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetVoteReply__Output>): grpc.ClientUnaryCall;
  SetVote(argument: _gpumesh_v1_SetVoteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetVoteReply__Output>): grpc.ClientUnaryCall;
  SetVote(argument: _gpumesh_v1_SetVoteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetVoteReply__Output>): grpc.ClientUnaryCall;
  SetVote(argument: _gpumesh_v1_SetVoteRequest, callback: grpc.requestCallback<_gpumesh_v1_SetVoteReply__Output>): grpc.ClientUnaryCall;
  /**
   * Sets whether a node should be a voter. The mesh then changes its voters in single safe steps. Refused if no
   * majority would answer afterwards, or if no other node could replace this one.
   */
  setVote(argument: _gpumesh_v1_SetVoteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetVoteReply__Output>): grpc.ClientUnaryCall;
  setVote(argument: _gpumesh_v1_SetVoteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SetVoteReply__Output>): grpc.ClientUnaryCall;
  setVote(argument: _gpumesh_v1_SetVoteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SetVoteReply__Output>): grpc.ClientUnaryCall;
  setVote(argument: _gpumesh_v1_SetVoteRequest, callback: grpc.requestCallback<_gpumesh_v1_SetVoteReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Tells a node which of the jobs that have files on it have ended or were removed.
   */
  SettledJobs(argument: _gpumesh_v1_SettledJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SettledJobsReply__Output>): grpc.ClientUnaryCall;
  SettledJobs(argument: _gpumesh_v1_SettledJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SettledJobsReply__Output>): grpc.ClientUnaryCall;
  SettledJobs(argument: _gpumesh_v1_SettledJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SettledJobsReply__Output>): grpc.ClientUnaryCall;
  SettledJobs(argument: _gpumesh_v1_SettledJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_SettledJobsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Tells a node which of the jobs that have files on it have ended or were removed.
   */
  settledJobs(argument: _gpumesh_v1_SettledJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SettledJobsReply__Output>): grpc.ClientUnaryCall;
  settledJobs(argument: _gpumesh_v1_SettledJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SettledJobsReply__Output>): grpc.ClientUnaryCall;
  settledJobs(argument: _gpumesh_v1_SettledJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SettledJobsReply__Output>): grpc.ClientUnaryCall;
  settledJobs(argument: _gpumesh_v1_SettledJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_SettledJobsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Ends all trials that have not ended, and submits no more.
   */
  StopSweep(argument: _gpumesh_v1_ChangeSweepRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  StopSweep(argument: _gpumesh_v1_ChangeSweepRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  StopSweep(argument: _gpumesh_v1_ChangeSweepRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  StopSweep(argument: _gpumesh_v1_ChangeSweepRequest, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  /**
   * Ends all trials that have not ended, and submits no more.
   */
  stopSweep(argument: _gpumesh_v1_ChangeSweepRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  stopSweep(argument: _gpumesh_v1_ChangeSweepRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  stopSweep(argument: _gpumesh_v1_ChangeSweepRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  stopSweep(argument: _gpumesh_v1_ChangeSweepRequest, callback: grpc.requestCallback<_gpumesh_v1_Sweep__Output>): grpc.ClientUnaryCall;
  
  /**
   * Queues a job. Safe to repeat: the same request_id always gives the same job.
   */
  SubmitJob(argument: _gpumesh_v1_SubmitJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  SubmitJob(argument: _gpumesh_v1_SubmitJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  SubmitJob(argument: _gpumesh_v1_SubmitJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  SubmitJob(argument: _gpumesh_v1_SubmitJobRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  /**
   * Queues a job. Safe to repeat: the same request_id always gives the same job.
   */
  submitJob(argument: _gpumesh_v1_SubmitJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  submitJob(argument: _gpumesh_v1_SubmitJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  submitJob(argument: _gpumesh_v1_SubmitJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  submitJob(argument: _gpumesh_v1_SubmitJobRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Queues several jobs with one call. All are checked first, and if one has a fault, none is queued. Then each is
   * queued on its own, in the given order and under its own request_id. So a call without an answer is safe to repeat
   * unchanged. The jobs may name each other in `after` and `inputsFrom`; a job is then queued after those that it names.
   */
  SubmitJobs(argument: _gpumesh_v1_SubmitJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  SubmitJobs(argument: _gpumesh_v1_SubmitJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  SubmitJobs(argument: _gpumesh_v1_SubmitJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  SubmitJobs(argument: _gpumesh_v1_SubmitJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Queues several jobs with one call. All are checked first, and if one has a fault, none is queued. Then each is
   * queued on its own, in the given order and under its own request_id. So a call without an answer is safe to repeat
   * unchanged. The jobs may name each other in `after` and `inputsFrom`; a job is then queued after those that it names.
   */
  submitJobs(argument: _gpumesh_v1_SubmitJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  submitJobs(argument: _gpumesh_v1_SubmitJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  submitJobs(argument: _gpumesh_v1_SubmitJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  submitJobs(argument: _gpumesh_v1_SubmitJobsRequest, callback: grpc.requestCallback<_gpumesh_v1_SubmitJobsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * A backup file with the state of one moment, which includes everything acknowledged before the call.
   */
  TakeBackup(argument: _gpumesh_v1_TakeBackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_BackupPiece__Output>;
  TakeBackup(argument: _gpumesh_v1_TakeBackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_BackupPiece__Output>;
  /**
   * A backup file with the state of one moment, which includes everything acknowledged before the call.
   */
  takeBackup(argument: _gpumesh_v1_TakeBackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_BackupPiece__Output>;
  takeBackup(argument: _gpumesh_v1_TakeBackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_BackupPiece__Output>;
  
  /**
   * Stops a running job as fair preemption would, and starts it again on its nodes.
   */
  TestResume(argument: _gpumesh_v1_TestResumeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TestResumeReply__Output>): grpc.ClientUnaryCall;
  TestResume(argument: _gpumesh_v1_TestResumeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TestResumeReply__Output>): grpc.ClientUnaryCall;
  TestResume(argument: _gpumesh_v1_TestResumeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TestResumeReply__Output>): grpc.ClientUnaryCall;
  TestResume(argument: _gpumesh_v1_TestResumeRequest, callback: grpc.requestCallback<_gpumesh_v1_TestResumeReply__Output>): grpc.ClientUnaryCall;
  /**
   * Stops a running job as fair preemption would, and starts it again on its nodes.
   */
  testResume(argument: _gpumesh_v1_TestResumeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TestResumeReply__Output>): grpc.ClientUnaryCall;
  testResume(argument: _gpumesh_v1_TestResumeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TestResumeReply__Output>): grpc.ClientUnaryCall;
  testResume(argument: _gpumesh_v1_TestResumeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TestResumeReply__Output>): grpc.ClientUnaryCall;
  testResume(argument: _gpumesh_v1_TestResumeRequest, callback: grpc.requestCallback<_gpumesh_v1_TestResumeReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Makes another voter the leader. Safe to repeat with the same term.
   */
  TransferLeader(argument: _gpumesh_v1_TransferLeaderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TransferLeaderReply__Output>): grpc.ClientUnaryCall;
  TransferLeader(argument: _gpumesh_v1_TransferLeaderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TransferLeaderReply__Output>): grpc.ClientUnaryCall;
  TransferLeader(argument: _gpumesh_v1_TransferLeaderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TransferLeaderReply__Output>): grpc.ClientUnaryCall;
  TransferLeader(argument: _gpumesh_v1_TransferLeaderRequest, callback: grpc.requestCallback<_gpumesh_v1_TransferLeaderReply__Output>): grpc.ClientUnaryCall;
  /**
   * Makes another voter the leader. Safe to repeat with the same term.
   */
  transferLeader(argument: _gpumesh_v1_TransferLeaderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TransferLeaderReply__Output>): grpc.ClientUnaryCall;
  transferLeader(argument: _gpumesh_v1_TransferLeaderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_TransferLeaderReply__Output>): grpc.ClientUnaryCall;
  transferLeader(argument: _gpumesh_v1_TransferLeaderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_TransferLeaderReply__Output>): grpc.ClientUnaryCall;
  transferLeader(argument: _gpumesh_v1_TransferLeaderRequest, callback: grpc.requestCallback<_gpumesh_v1_TransferLeaderReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Carries bytes to and from the node of a rank. Each side ends its stream when it has no more to send.
   */
  Tunnel(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelOutput__Output>;
  Tunnel(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelOutput__Output>;
  /**
   * Carries bytes to and from the node of a rank. Each side ends its stream when it has no more to send.
   */
  tunnel(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelOutput__Output>;
  tunnel(options?: grpc.CallOptions): grpc.ClientDuplexStream<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelOutput__Output>;
  
  /**
   * Tells a node which of its stored folders are still in use.
   */
  UsedContents(argument: _gpumesh_v1_UsedContentsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_UsedContentsReply__Output>): grpc.ClientUnaryCall;
  UsedContents(argument: _gpumesh_v1_UsedContentsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_UsedContentsReply__Output>): grpc.ClientUnaryCall;
  UsedContents(argument: _gpumesh_v1_UsedContentsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_UsedContentsReply__Output>): grpc.ClientUnaryCall;
  UsedContents(argument: _gpumesh_v1_UsedContentsRequest, callback: grpc.requestCallback<_gpumesh_v1_UsedContentsReply__Output>): grpc.ClientUnaryCall;
  /**
   * Tells a node which of its stored folders are still in use.
   */
  usedContents(argument: _gpumesh_v1_UsedContentsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_UsedContentsReply__Output>): grpc.ClientUnaryCall;
  usedContents(argument: _gpumesh_v1_UsedContentsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_gpumesh_v1_UsedContentsReply__Output>): grpc.ClientUnaryCall;
  usedContents(argument: _gpumesh_v1_UsedContentsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_gpumesh_v1_UsedContentsReply__Output>): grpc.ClientUnaryCall;
  usedContents(argument: _gpumesh_v1_UsedContentsRequest, callback: grpc.requestCallback<_gpumesh_v1_UsedContentsReply__Output>): grpc.ClientUnaryCall;
  
  /**
   * Sends the job now, and again after each change. It may skip intermediate states, but never the last one. The stream
   * ends after a terminal state.
   */
  WatchJob(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_Job__Output>;
  WatchJob(argument: _gpumesh_v1_GetJobRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_Job__Output>;
  /**
   * Sends the job now, and again after each change. It may skip intermediate states, but never the last one. The stream
   * ends after a terminal state.
   */
  watchJob(argument: _gpumesh_v1_GetJobRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_Job__Output>;
  watchJob(argument: _gpumesh_v1_GetJobRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_Job__Output>;
  
  /**
   * Sends a message now, and then whenever a record of the mesh has changed, at most ten a second.
   */
  WatchMesh(argument: _gpumesh_v1_WatchMeshRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_MeshChanged__Output>;
  WatchMesh(argument: _gpumesh_v1_WatchMeshRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_MeshChanged__Output>;
  /**
   * Sends a message now, and then whenever a record of the mesh has changed, at most ten a second.
   */
  watchMesh(argument: _gpumesh_v1_WatchMeshRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_MeshChanged__Output>;
  watchMesh(argument: _gpumesh_v1_WatchMeshRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_gpumesh_v1_MeshChanged__Output>;
  
}

export interface ApiHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Names a job's next declared save, and has the job keep it and the later ones for some minutes.
   */
  AwaitCheckpoint: grpc.handleUnaryCall<_gpumesh_v1_AwaitCheckpointRequest__Output, _gpumesh_v1_AwaitCheckpointReply>;
  
  /**
   * Makes a new CA key, which is trusted beside the old one. Refused while a voter is down. Safe to repeat.
   */
  BeginCaRotation: grpc.handleUnaryCall<_gpumesh_v1_BeginCaRotationRequest__Output, _gpumesh_v1_CaRotation>;
  
  /**
   * Ends a job, an array or a sweep. A job is `cancelled` once each of its nodes has proven that nothing of it
   * runs.
   */
  CancelJob: grpc.handleUnaryCall<_gpumesh_v1_CancelJobRequest__Output, _gpumesh_v1_CancelJobReply>;
  
  /**
   * Holds, releases, updates or requeues a job, or all that has not ended of an array or a sweep. A held job stays
   * `queued`. A single job can also be requeued after its end.
   */
  ChangeJob: grpc.handleUnaryCall<_gpumesh_v1_ChangeJobRequest__Output, _gpumesh_v1_ChangeJobReply>;
  
  /**
   * Changes a pool whose machines the mesh makes. Absent fields stay as they are.
   */
  ChangePool: grpc.handleUnaryCall<_gpumesh_v1_ChangePoolRequest__Output, _gpumesh_v1_ChangePoolReply>;
  
  /**
   * Tries a provider and each choice of its pools on the leader. It rents nothing.
   */
  CheckProvider: grpc.handleServerStreamingCall<_gpumesh_v1_CheckProviderRequest__Output, _gpumesh_v1_ProviderCheck>;
  
  /**
   * Confirms that somebody has checked the nodes. Earlier failed jobs and lost GPUs no longer count against them.
   * Returns the same as DrainNodes.
   */
  ClearNodes: grpc.handleUnaryCall<_gpumesh_v1_ClearNodesRequest__Output, _gpumesh_v1_ListNodesReply>;
  
  /**
   * Changes settings of the mesh.
   */
  ConfigureMesh: grpc.handleUnaryCall<_gpumesh_v1_ConfigureMeshRequest__Output, _gpumesh_v1_ConfigureMeshReply>;
  
  /**
   * Confirms that a silent machine is off, so its jobs start again elsewhere. Refused unless the node is
   * silent.
   */
  ConfirmDead: grpc.handleUnaryCall<_gpumesh_v1_ConfirmDeadRequest__Output, _gpumesh_v1_ConfirmDeadReply>;
  
  /**
   * Makes a token for a script that calls the HTTPS port. Safe to repeat: the same request_id from the same user gives the
   * same token.
   */
  CreateApiToken: grpc.handleUnaryCall<_gpumesh_v1_CreateApiTokenRequest__Output, _gpumesh_v1_CreateApiTokenReply>;
  
  /**
   * Makes a token that lets further machines join. Safe to repeat: the same request_id from the same user gives the
   * same token.
   */
  CreateJoinToken: grpc.handleUnaryCall<_gpumesh_v1_CreateJoinTokenRequest__Output, _gpumesh_v1_CreateJoinTokenReply>;
  
  /**
   * Has the mesh make machines for a pool when jobs need them, and delete them when they are idle.
   */
  CreatePool: grpc.handleUnaryCall<_gpumesh_v1_CreatePoolRequest__Output, _gpumesh_v1_CreatePoolReply>;
  
  /**
   * Creates a sweep: jobs from one file, each with different parameters. Safe to repeat: the same request_id always
   * gives the same sweep. Its trials are normal jobs. New ones are submitted as earlier ones end.
   */
  CreateSweep: grpc.handleUnaryCall<_gpumesh_v1_CreateSweepRequest__Output, _gpumesh_v1_SubmitJobReply>;
  
  /**
   * Deletes a pool and the machines that the mesh made for it.
   */
  DeletePool: grpc.handleUnaryCall<_gpumesh_v1_DeletePoolRequest__Output, _gpumesh_v1_DeletePoolReply>;
  
  /**
   * Drains nodes: they take no new jobs. If one of them is unknown, nothing changes. Running jobs finish. At a deadline
   * they are ended as a whole and started elsewhere, which does not count as a retry. A repeated call replaces the
   * deadline. Returns the new state of these nodes, in the order of the request.
   */
  DrainNodes: grpc.handleUnaryCall<_gpumesh_v1_DrainNodesRequest__Output, _gpumesh_v1_ListNodesReply>;
  
  /**
   * Checks a request before its files are uploaded, and changes nothing. Fails as that request would, or has the faults
   * of each job, or of the sweep.
   */
  DryRun: grpc.handleUnaryCall<_gpumesh_v1_DryRunRequest__Output, _gpumesh_v1_SubmitJobsReply>;
  
  /**
   * Changes single settings of a pool's file, and keeps the others, even those that are set at the same time.
   */
  EditPoolFile: grpc.handleUnaryCall<_gpumesh_v1_EditPoolFileRequest__Output, _gpumesh_v1_SetPoolReply>;
  
  /**
   * Why a job waits, and which single changes would start it now. Each change was tried with the scheduler itself.
   */
  ExplainJob: grpc.handleUnaryCall<_gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_Explanation>;
  
  /**
   * Adds or repairs the export of a job, an array or a sweep, also after its end.
   */
  ExportJob: grpc.handleUnaryCall<_gpumesh_v1_ExportJobRequest__Output, _gpumesh_v1_ExportJobReply>;
  
  /**
   * Finds the ended jobs that match a filter and have not been removed.
   */
  FindEndedJobs: grpc.handleUnaryCall<_gpumesh_v1_FindEndedJobsRequest__Output, _gpumesh_v1_FindEndedJobsReply>;
  
  /**
   * Finds out which nodes have a folder that the job's user may enter.
   */
  FindFolder: grpc.handleUnaryCall<_gpumesh_v1_FindFolderRequest__Output, _gpumesh_v1_FindFolderReply>;
  
  /**
   * Seals all secrets with the new CA key, and retires the old key with its certificates and tokens. Safe to repeat.
   */
  FinishCaRotation: grpc.handleUnaryCall<_gpumesh_v1_FinishCaRotationRequest__Output, _gpumesh_v1_CaRotation>;
  
  /**
   * The schedule of backups, and its newest result.
   */
  GetBackupSchedule: grpc.handleUnaryCall<_gpumesh_v1_GetBackupScheduleRequest__Output, _gpumesh_v1_BackupSchedule>;
  
  /**
   * The newest rotation of the CA key, with everything that still depends on the old key.
   */
  GetCaRotation: grpc.handleUnaryCall<_gpumesh_v1_GetCaRotationRequest__Output, _gpumesh_v1_CaRotation>;
  
  /**
   * The jobs that held the GPUs of some nodes, and when.
   */
  GetGpuHistory: grpc.handleUnaryCall<_gpumesh_v1_GetGpuHistoryRequest__Output, _gpumesh_v1_GpuHistory>;
  
  /**
   * One job, with its state and attempts.
   */
  GetJob: grpc.handleUnaryCall<_gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_Job>;
  
  /**
   * The JSON Schema of the job files that the leader's version accepts.
   */
  GetJobSchema: grpc.handleUnaryCall<_gpumesh_v1_GetJobSchemaRequest__Output, _gpumesh_v1_JobSchema>;
  
  /**
   * The disk space that ended jobs take on the nodes.
   */
  GetLeftovers: grpc.handleUnaryCall<_gpumesh_v1_LeftoversRequest__Output, _gpumesh_v1_Leftovers>;
  
  /**
   * An overview of the mesh.
   */
  GetMesh: grpc.handleUnaryCall<_gpumesh_v1_GetMeshRequest__Output, _gpumesh_v1_Mesh>;
  
  /**
   * Returns the present settings of a pool as a pool file.
   */
  GetPoolFile: grpc.handleUnaryCall<_gpumesh_v1_GetPoolFileRequest__Output, _gpumesh_v1_GetPoolFileReply>;
  
  /**
   * The machines of a pool over time, with evictions and cost.
   */
  GetPoolHistory: grpc.handleUnaryCall<_gpumesh_v1_GetPoolHistoryRequest__Output, _gpumesh_v1_PoolHistory>;
  
  /**
   * The evidence of the job's newest TestResume.
   */
  GetResumeTest: grpc.handleUnaryCall<_gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_ResumeTest>;
  
  /**
   * The space that artifacts take, and those that lack a copy.
   */
  GetStorage: grpc.handleUnaryCall<_gpumesh_v1_GetStorageRequest__Output, _gpumesh_v1_Storage>;
  
  /**
   * One sweep and its progress.
   */
  GetSweep: grpc.handleUnaryCall<_gpumesh_v1_GetSweepRequest__Output, _gpumesh_v1_Sweep>;
  
  /**
   * The resources that jobs have used, summed by user, workspace, pool, name or period.
   */
  GetUsage: grpc.handleUnaryCall<_gpumesh_v1_GetUsageRequest__Output, _gpumesh_v1_GetUsageReply>;
  
  /**
   * One grant to read all files of a node or checkpoint straight from their holder. `path` and `offset` do not count.
   */
  GrantJobFiles: grpc.handleServerStreamingCall<_gpumesh_v1_ReadJobFileRequest__Output, _gpumesh_v1_TransferGrant>;
  
  /**
   * Lists the API tokens.
   */
  ListApiTokens: grpc.handleUnaryCall<_gpumesh_v1_ListApiTokensRequest__Output, _gpumesh_v1_ListApiTokensReply>;
  
  /**
   * Reads the audit trail of changes and refused calls.
   */
  ListAudit: grpc.handleUnaryCall<_gpumesh_v1_ListAuditRequest__Output, _gpumesh_v1_ListAuditReply>;
  
  /**
   * Lists the data sets.
   */
  ListDataSets: grpc.handleUnaryCall<_gpumesh_v1_ListDataSetsRequest__Output, _gpumesh_v1_ListDataSetsReply>;
  
  /**
   * Lists events of jobs, nodes, pools and leadership. The mesh keeps the newest 10000.
   */
  ListEvents: grpc.handleUnaryCall<_gpumesh_v1_ListEventsRequest__Output, _gpumesh_v1_ListEventsReply>;
  
  /**
   * Lists the file servers.
   */
  ListFileServers: grpc.handleUnaryCall<_gpumesh_v1_ListFileServersRequest__Output, _gpumesh_v1_ListFileServersReply>;
  
  /**
   * The findings of `gpumesh doctor` about the mesh.
   */
  ListFindings: grpc.handleUnaryCall<_gpumesh_v1_ListFindingsRequest__Output, _gpumesh_v1_ListFindingsReply>;
  
  /**
   * The files that the job has written into its own folders, node by node.
   */
  ListJobFiles: grpc.handleServerStreamingCall<_gpumesh_v1_ListJobFilesRequest__Output, _gpumesh_v1_JobFiles>;
  
  /**
   * Lists jobs, in pages.
   */
  ListJobs: grpc.handleUnaryCall<_gpumesh_v1_ListJobsRequest__Output, _gpumesh_v1_ListJobsReply>;
  
  /**
   * Lists the join tokens.
   */
  ListJoinTokens: grpc.handleUnaryCall<_gpumesh_v1_ListJoinTokensRequest__Output, _gpumesh_v1_ListJoinTokensReply>;
  
  /**
   * Lists the nodes, with their state and hardware.
   */
  ListNodes: grpc.handleUnaryCall<_gpumesh_v1_ListNodesRequest__Output, _gpumesh_v1_ListNodesReply>;
  
  /**
   * Lists the users and their roles.
   */
  ListPeople: grpc.handleUnaryCall<_gpumesh_v1_ListPeopleRequest__Output, _gpumesh_v1_ListPeopleReply>;
  
  /**
   * Lists the pools and their settings.
   */
  ListPools: grpc.handleUnaryCall<_gpumesh_v1_ListPoolsRequest__Output, _gpumesh_v1_ListPoolsReply>;
  
  /**
   * Lists the providers of machines.
   */
  ListProviders: grpc.handleUnaryCall<_gpumesh_v1_ListProvidersRequest__Output, _gpumesh_v1_ListProvidersReply>;
  
  /**
   * Lists the quotas.
   */
  ListQuotas: grpc.handleUnaryCall<_gpumesh_v1_ListQuotasRequest__Output, _gpumesh_v1_ListQuotasReply>;
  
  /**
   * Lists the mesh's secrets and the caller's personal ones, without their values.
   */
  ListSecrets: grpc.handleUnaryCall<_gpumesh_v1_ListSecretsRequest__Output, _gpumesh_v1_ListSecretsReply>;
  
  /**
   * The recent use of each workspace and user. Those who have used less go first in the queue.
   */
  ListShares: grpc.handleUnaryCall<_gpumesh_v1_ListSharesRequest__Output, _gpumesh_v1_ListSharesReply>;
  
  /**
   * Lists the subscriptions to events.
   */
  ListSubscriptions: grpc.handleUnaryCall<_gpumesh_v1_ListSubscriptionsRequest__Output, _gpumesh_v1_ListSubscriptionsReply>;
  
  /**
   * Lists sweeps, newest first, in pages.
   */
  ListSweeps: grpc.handleUnaryCall<_gpumesh_v1_ListSweepsRequest__Output, _gpumesh_v1_ListSweepsReply>;
  
  /**
   * The members of raft as the leader sees them, and its next step to change them.
   */
  ListVoters: grpc.handleUnaryCall<_gpumesh_v1_ListVotersRequest__Output, _gpumesh_v1_ListVotersReply>;
  
  /**
   * Moves a node to another pool. It is refused for a node that has jobs, or that a pool rents.
   */
  MoveNode: grpc.handleUnaryCall<_gpumesh_v1_MoveNodeRequest__Output, _gpumesh_v1_ListNodesReply>;
  
  /**
   * Reports that a running job has just saved its work. If the job is preempted, only the work since then counts as lost.
   */
  NoteCheckpoint: grpc.handleUnaryCall<_gpumesh_v1_NoteCheckpointRequest__Output, _gpumesh_v1_NoteCheckpointReply>;
  
  /**
   * Gives the token behind a link, once. On the HTTPS port this call needs no other token.
   */
  OpenLink: grpc.handleUnaryCall<_gpumesh_v1_OpenLinkRequest__Output, _gpumesh_v1_OpenLinkReply>;
  
  /**
   * Reads a job file or a sweep file, so that a client without a YAML parser learns which folders it must upload.
   */
  ParseFile: grpc.handleUnaryCall<_gpumesh_v1_ParseFileRequest__Output, _gpumesh_v1_ParsedFile>;
  
  /**
   * Names the waiting jobs that CancelJob would cancel too. It changes nothing.
   */
  PlanCancel: grpc.handleUnaryCall<_gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_CancelPlan>;
  
  /**
   * Explains what would happen to a job if it were submitted now. Nothing is queued.
   */
  PlanJob: grpc.handleUnaryCall<_gpumesh_v1_SubmitJobRequest__Output, _gpumesh_v1_Explanation>;
  
  /**
   * Explains how the mesh would scale a pool now. Nothing changes.
   */
  PlanPool: grpc.handleUnaryCall<_gpumesh_v1_PlanPoolRequest__Output, _gpumesh_v1_PlanPoolReply>;
  
  /**
   * Says which files and exports depend on the machines of pools. Nothing changes.
   */
  PlanPoolDeletion: grpc.handleUnaryCall<_gpumesh_v1_PlanPoolDeletionRequest__Output, _gpumesh_v1_PlanPoolDeletionReply>;
  
  /**
   * Says what TestResume would put at risk, or fails as that call would.
   */
  PlanResumeTest: grpc.handleUnaryCall<_gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_ResumeTestPlan>;
  
  /**
   * Stores a folder that travels with a job, on two nodes if the mesh has two. Safe to repeat.
   */
  PutContent: grpc.handleBidiStreamingCall<_gpumesh_v1_PutContentInput__Output, _gpumesh_v1_PutContentOutput>;
  
  /**
   * Stores a folder as a tree of blocks on this daemon and a second one. The blocks go over the granted stream.
   */
  PutTree: grpc.handleServerStreamingCall<_gpumesh_v1_PutTreeRequest__Output, _gpumesh_v1_PutTreeOutput>;
  
  /**
   * Reads a file that ListJobFiles names, from an offset to its present end.
   */
  ReadJobFile: grpc.handleServerStreamingCall<_gpumesh_v1_ReadJobFileRequest__Output, _gpumesh_v1_FilePiece>;
  
  /**
   * The job's uploaded code as a tar file, for its user and for operators. It has no bytes if the job has no code, and
   * `size` is 0. FAILED_PRECONDITION if the upload has expired.
   */
  ReadJobUpload: grpc.handleServerStreamingCall<_gpumesh_v1_ReadJobUploadRequest__Output, _gpumesh_v1_FilePiece>;
  
  /**
   * The bytes of one log file, from an offset; with `follow`, until the command has ended. A client that has lost the
   * stream calls again with the offset after its last byte.
   */
  ReadLog: grpc.handleServerStreamingCall<_gpumesh_v1_ReadLogRequest__Output, _gpumesh_v1_LogChunk>;
  
  /**
   * Lets reserved nodes take the jobs of all users again. Returns the same as DrainNodes.
   */
  ReleaseNodes: grpc.handleUnaryCall<_gpumesh_v1_ReleaseNodesRequest__Output, _gpumesh_v1_ListNodesReply>;
  
  /**
   * Removes the details of ended jobs from the state, and the files in their own folders from all nodes: all of them, or
   * none if one has not ended. Their numbers, names and outcomes stay.
   */
  RemoveJobs: grpc.handleUnaryCall<_gpumesh_v1_RemoveJobsRequest__Output, _gpumesh_v1_RemoveJobsReply>;
  
  /**
   * Removes a node from the mesh for good. Its jobs start elsewhere, another node gets its vote, and then every daemon
   * refuses its certificates. Call it until `done`; the mesh goes on by itself if nobody does.
   */
  RemoveNode: grpc.handleUnaryCall<_gpumesh_v1_RemoveNodeRequest__Output, _gpumesh_v1_RemoveNodeReply>;
  
  /**
   * Ends a user's access and connections at once. Jobs go on.
   */
  RemovePerson: grpc.handleUnaryCall<_gpumesh_v1_RemovePersonRequest__Output, _gpumesh_v1_RemovePersonReply>;
  
  /**
   * Like ResubmitJob or ResumeJob, with changes to the job.
   */
  RerunJob: grpc.handleUnaryCall<_gpumesh_v1_RerunJobRequest__Output, _gpumesh_v1_SubmitJobReply>;
  
  /**
   * Reserves nodes for the jobs of some users and workspaces, for a given time. If a node is unknown or reserved for
   * others, nothing changes. Other jobs that run there at the start are ended as a whole and started elsewhere, which
   * does not count as a retry. A repeated call for the same users replaces the times. Returns the same as DrainNodes.
   */
  ReserveNodes: grpc.handleUnaryCall<_gpumesh_v1_ReserveNodesRequest__Output, _gpumesh_v1_ListNodesReply>;
  
  /**
   * Resets GPUs of a node that no job holds. Repeat the request until `done`.
   */
  ResetGpus: grpc.handleUnaryCall<_gpumesh_v1_ResetGpusRequest__Output, _gpumesh_v1_ResetGpusReply>;
  
  /**
   * Queues a new job like an earlier one, with its code and data. It waits only for its inputs. Not for arrays and sweeps.
   */
  ResubmitJob: grpc.handleUnaryCall<_gpumesh_v1_ResubmitJobRequest__Output, _gpumesh_v1_SubmitJobReply>;
  
  /**
   * Submits the failed and cancelled trials again, then the remaining ones.
   */
  ResubmitSweep: grpc.handleUnaryCall<_gpumesh_v1_ChangeSweepRequest__Output, _gpumesh_v1_Sweep>;
  
  /**
   * Like ResubmitJob, but the new job starts from the last checkpoint of the earlier one, which has ended, and has its paths.
   */
  ResumeJob: grpc.handleUnaryCall<_gpumesh_v1_ResumeJobRequest__Output, _gpumesh_v1_SubmitJobReply>;
  
  /**
   * Lets drained nodes take jobs again. Returns the same as DrainNodes.
   */
  ResumeNodes: grpc.handleUnaryCall<_gpumesh_v1_ResumeNodesRequest__Output, _gpumesh_v1_ListNodesReply>;
  
  /**
   * Ends a token at once.
   */
  RevokeApiToken: grpc.handleUnaryCall<_gpumesh_v1_RevokeApiTokenRequest__Output, _gpumesh_v1_RevokeApiTokenReply>;
  
  /**
   * Ends a join token at once. Machines that have joined with it stay.
   */
  RevokeJoinToken: grpc.handleUnaryCall<_gpumesh_v1_RevokeJoinTokenRequest__Output, _gpumesh_v1_RevokeJoinTokenReply>;
  
  /**
   * Filters and sorts jobs, with one entry for each array or sweep.
   */
  SearchJobs: grpc.handleUnaryCall<_gpumesh_v1_SearchJobsRequest__Output, _gpumesh_v1_SearchJobsReply>;
  
  /**
   * Turns numbers, names, ranges, patterns and filters into jobs, arrays and sweeps, as the command line does.
   */
  SelectJobs: grpc.handleUnaryCall<_gpumesh_v1_SelectJobsRequest__Output, _gpumesh_v1_SelectJobsReply>;
  
  /**
   * Has the leader write backups at an interval, or ends that.
   */
  SetBackupSchedule: grpc.handleUnaryCall<_gpumesh_v1_SetBackupScheduleRequest__Output, _gpumesh_v1_SetBackupScheduleReply>;
  
  /**
   * Names a stored folder as a data set for jobs, or removes it.
   */
  SetDataSet: grpc.handleUnaryCall<_gpumesh_v1_SetDataSetRequest__Output, _gpumesh_v1_SetDataSetReply>;
  
  /**
   * Lets jobs mount a folder of a node by name, or removes that name.
   */
  SetFileServer: grpc.handleUnaryCall<_gpumesh_v1_SetFileServerRequest__Output, _gpumesh_v1_SetFileServerReply>;
  
  /**
   * Gives somebody access to the mesh, or changes what that user may do. Safe to repeat with the same request_id.
   */
  SetPerson: grpc.handleUnaryCall<_gpumesh_v1_SetPersonRequest__Output, _gpumesh_v1_SetPersonReply>;
  
  /**
   * Stores a value that only the caller's jobs get. Their new jobs take it in place of the mesh's secret of that name.
   */
  SetPersonalSecret: grpc.handleUnaryCall<_gpumesh_v1_SetPersonalSecretRequest__Output, _gpumesh_v1_SetSecretReply>;
  
  /**
   * Replaces all settings of a pool by those of a pool file.
   */
  SetPool: grpc.handleUnaryCall<_gpumesh_v1_SetPoolRequest__Output, _gpumesh_v1_SetPoolReply>;
  
  /**
   * Sets the programs that make machines for pools.
   */
  SetProvider: grpc.handleUnaryCall<_gpumesh_v1_SetProviderRequest__Output, _gpumesh_v1_SetProviderReply>;
  
  /**
   * Limits what the jobs of a workspace may use of a pool at one time. A limit below the present use is refused.
   */
  SetQuota: grpc.handleUnaryCall<_gpumesh_v1_SetQuotaRequest__Output, _gpumesh_v1_SetQuotaReply>;
  
  /**
   * Stores an encrypted value that jobs and set-up tasks refer to by name. They get it from their next start on.
   * That needs the role operator. For a contributor, the call is SetPersonalSecret.
   */
  SetSecret: grpc.handleUnaryCall<_gpumesh_v1_SetSecretRequest__Output, _gpumesh_v1_SetSecretReply>;
  
  /**
   * Has the leader notify users of events, by HTTP, mail or a command.
   */
  SetSubscription: grpc.handleUnaryCall<_gpumesh_v1_SetSubscriptionRequest__Output, _gpumesh_v1_SetSubscriptionReply>;
  
  /**
   * Sets whether a node should be a voter. The mesh then changes its voters in single safe steps. Refused if no
   * majority would answer afterwards, or if no other node could replace this one.
   */
  SetVote: grpc.handleUnaryCall<_gpumesh_v1_SetVoteRequest__Output, _gpumesh_v1_SetVoteReply>;
  
  /**
   * Tells a node which of the jobs that have files on it have ended or were removed.
   */
  SettledJobs: grpc.handleUnaryCall<_gpumesh_v1_SettledJobsRequest__Output, _gpumesh_v1_SettledJobsReply>;
  
  /**
   * Ends all trials that have not ended, and submits no more.
   */
  StopSweep: grpc.handleUnaryCall<_gpumesh_v1_ChangeSweepRequest__Output, _gpumesh_v1_Sweep>;
  
  /**
   * Queues a job. Safe to repeat: the same request_id always gives the same job.
   */
  SubmitJob: grpc.handleUnaryCall<_gpumesh_v1_SubmitJobRequest__Output, _gpumesh_v1_SubmitJobReply>;
  
  /**
   * Queues several jobs with one call. All are checked first, and if one has a fault, none is queued. Then each is
   * queued on its own, in the given order and under its own request_id. So a call without an answer is safe to repeat
   * unchanged. The jobs may name each other in `after` and `inputsFrom`; a job is then queued after those that it names.
   */
  SubmitJobs: grpc.handleUnaryCall<_gpumesh_v1_SubmitJobsRequest__Output, _gpumesh_v1_SubmitJobsReply>;
  
  /**
   * A backup file with the state of one moment, which includes everything acknowledged before the call.
   */
  TakeBackup: grpc.handleServerStreamingCall<_gpumesh_v1_TakeBackupRequest__Output, _gpumesh_v1_BackupPiece>;
  
  /**
   * Stops a running job as fair preemption would, and starts it again on its nodes.
   */
  TestResume: grpc.handleUnaryCall<_gpumesh_v1_TestResumeRequest__Output, _gpumesh_v1_TestResumeReply>;
  
  /**
   * Makes another voter the leader. Safe to repeat with the same term.
   */
  TransferLeader: grpc.handleUnaryCall<_gpumesh_v1_TransferLeaderRequest__Output, _gpumesh_v1_TransferLeaderReply>;
  
  /**
   * Carries bytes to and from the node of a rank. Each side ends its stream when it has no more to send.
   */
  Tunnel: grpc.handleBidiStreamingCall<_gpumesh_v1_TunnelInput__Output, _gpumesh_v1_TunnelOutput>;
  
  /**
   * Tells a node which of its stored folders are still in use.
   */
  UsedContents: grpc.handleUnaryCall<_gpumesh_v1_UsedContentsRequest__Output, _gpumesh_v1_UsedContentsReply>;
  
  /**
   * Sends the job now, and again after each change. It may skip intermediate states, but never the last one. The stream
   * ends after a terminal state.
   */
  WatchJob: grpc.handleServerStreamingCall<_gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_Job>;
  
  /**
   * Sends a message now, and then whenever a record of the mesh has changed, at most ten a second.
   */
  WatchMesh: grpc.handleServerStreamingCall<_gpumesh_v1_WatchMeshRequest__Output, _gpumesh_v1_MeshChanged>;
  
}

export interface ApiDefinition extends grpc.ServiceDefinition {
  AwaitCheckpoint: MethodDefinition<_gpumesh_v1_AwaitCheckpointRequest, _gpumesh_v1_AwaitCheckpointReply, _gpumesh_v1_AwaitCheckpointRequest__Output, _gpumesh_v1_AwaitCheckpointReply__Output>
  BeginCaRotation: MethodDefinition<_gpumesh_v1_BeginCaRotationRequest, _gpumesh_v1_CaRotation, _gpumesh_v1_BeginCaRotationRequest__Output, _gpumesh_v1_CaRotation__Output>
  CancelJob: MethodDefinition<_gpumesh_v1_CancelJobRequest, _gpumesh_v1_CancelJobReply, _gpumesh_v1_CancelJobRequest__Output, _gpumesh_v1_CancelJobReply__Output>
  ChangeJob: MethodDefinition<_gpumesh_v1_ChangeJobRequest, _gpumesh_v1_ChangeJobReply, _gpumesh_v1_ChangeJobRequest__Output, _gpumesh_v1_ChangeJobReply__Output>
  ChangePool: MethodDefinition<_gpumesh_v1_ChangePoolRequest, _gpumesh_v1_ChangePoolReply, _gpumesh_v1_ChangePoolRequest__Output, _gpumesh_v1_ChangePoolReply__Output>
  CheckProvider: MethodDefinition<_gpumesh_v1_CheckProviderRequest, _gpumesh_v1_ProviderCheck, _gpumesh_v1_CheckProviderRequest__Output, _gpumesh_v1_ProviderCheck__Output>
  ClearNodes: MethodDefinition<_gpumesh_v1_ClearNodesRequest, _gpumesh_v1_ListNodesReply, _gpumesh_v1_ClearNodesRequest__Output, _gpumesh_v1_ListNodesReply__Output>
  ConfigureMesh: MethodDefinition<_gpumesh_v1_ConfigureMeshRequest, _gpumesh_v1_ConfigureMeshReply, _gpumesh_v1_ConfigureMeshRequest__Output, _gpumesh_v1_ConfigureMeshReply__Output>
  ConfirmDead: MethodDefinition<_gpumesh_v1_ConfirmDeadRequest, _gpumesh_v1_ConfirmDeadReply, _gpumesh_v1_ConfirmDeadRequest__Output, _gpumesh_v1_ConfirmDeadReply__Output>
  CreateApiToken: MethodDefinition<_gpumesh_v1_CreateApiTokenRequest, _gpumesh_v1_CreateApiTokenReply, _gpumesh_v1_CreateApiTokenRequest__Output, _gpumesh_v1_CreateApiTokenReply__Output>
  CreateJoinToken: MethodDefinition<_gpumesh_v1_CreateJoinTokenRequest, _gpumesh_v1_CreateJoinTokenReply, _gpumesh_v1_CreateJoinTokenRequest__Output, _gpumesh_v1_CreateJoinTokenReply__Output>
  CreatePool: MethodDefinition<_gpumesh_v1_CreatePoolRequest, _gpumesh_v1_CreatePoolReply, _gpumesh_v1_CreatePoolRequest__Output, _gpumesh_v1_CreatePoolReply__Output>
  CreateSweep: MethodDefinition<_gpumesh_v1_CreateSweepRequest, _gpumesh_v1_SubmitJobReply, _gpumesh_v1_CreateSweepRequest__Output, _gpumesh_v1_SubmitJobReply__Output>
  DeletePool: MethodDefinition<_gpumesh_v1_DeletePoolRequest, _gpumesh_v1_DeletePoolReply, _gpumesh_v1_DeletePoolRequest__Output, _gpumesh_v1_DeletePoolReply__Output>
  DrainNodes: MethodDefinition<_gpumesh_v1_DrainNodesRequest, _gpumesh_v1_ListNodesReply, _gpumesh_v1_DrainNodesRequest__Output, _gpumesh_v1_ListNodesReply__Output>
  DryRun: MethodDefinition<_gpumesh_v1_DryRunRequest, _gpumesh_v1_SubmitJobsReply, _gpumesh_v1_DryRunRequest__Output, _gpumesh_v1_SubmitJobsReply__Output>
  EditPoolFile: MethodDefinition<_gpumesh_v1_EditPoolFileRequest, _gpumesh_v1_SetPoolReply, _gpumesh_v1_EditPoolFileRequest__Output, _gpumesh_v1_SetPoolReply__Output>
  ExplainJob: MethodDefinition<_gpumesh_v1_GetJobRequest, _gpumesh_v1_Explanation, _gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_Explanation__Output>
  ExportJob: MethodDefinition<_gpumesh_v1_ExportJobRequest, _gpumesh_v1_ExportJobReply, _gpumesh_v1_ExportJobRequest__Output, _gpumesh_v1_ExportJobReply__Output>
  FindEndedJobs: MethodDefinition<_gpumesh_v1_FindEndedJobsRequest, _gpumesh_v1_FindEndedJobsReply, _gpumesh_v1_FindEndedJobsRequest__Output, _gpumesh_v1_FindEndedJobsReply__Output>
  FindFolder: MethodDefinition<_gpumesh_v1_FindFolderRequest, _gpumesh_v1_FindFolderReply, _gpumesh_v1_FindFolderRequest__Output, _gpumesh_v1_FindFolderReply__Output>
  FinishCaRotation: MethodDefinition<_gpumesh_v1_FinishCaRotationRequest, _gpumesh_v1_CaRotation, _gpumesh_v1_FinishCaRotationRequest__Output, _gpumesh_v1_CaRotation__Output>
  GetBackupSchedule: MethodDefinition<_gpumesh_v1_GetBackupScheduleRequest, _gpumesh_v1_BackupSchedule, _gpumesh_v1_GetBackupScheduleRequest__Output, _gpumesh_v1_BackupSchedule__Output>
  GetCaRotation: MethodDefinition<_gpumesh_v1_GetCaRotationRequest, _gpumesh_v1_CaRotation, _gpumesh_v1_GetCaRotationRequest__Output, _gpumesh_v1_CaRotation__Output>
  GetGpuHistory: MethodDefinition<_gpumesh_v1_GetGpuHistoryRequest, _gpumesh_v1_GpuHistory, _gpumesh_v1_GetGpuHistoryRequest__Output, _gpumesh_v1_GpuHistory__Output>
  GetJob: MethodDefinition<_gpumesh_v1_GetJobRequest, _gpumesh_v1_Job, _gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_Job__Output>
  GetJobSchema: MethodDefinition<_gpumesh_v1_GetJobSchemaRequest, _gpumesh_v1_JobSchema, _gpumesh_v1_GetJobSchemaRequest__Output, _gpumesh_v1_JobSchema__Output>
  GetLeftovers: MethodDefinition<_gpumesh_v1_LeftoversRequest, _gpumesh_v1_Leftovers, _gpumesh_v1_LeftoversRequest__Output, _gpumesh_v1_Leftovers__Output>
  GetMesh: MethodDefinition<_gpumesh_v1_GetMeshRequest, _gpumesh_v1_Mesh, _gpumesh_v1_GetMeshRequest__Output, _gpumesh_v1_Mesh__Output>
  GetPoolFile: MethodDefinition<_gpumesh_v1_GetPoolFileRequest, _gpumesh_v1_GetPoolFileReply, _gpumesh_v1_GetPoolFileRequest__Output, _gpumesh_v1_GetPoolFileReply__Output>
  GetPoolHistory: MethodDefinition<_gpumesh_v1_GetPoolHistoryRequest, _gpumesh_v1_PoolHistory, _gpumesh_v1_GetPoolHistoryRequest__Output, _gpumesh_v1_PoolHistory__Output>
  GetResumeTest: MethodDefinition<_gpumesh_v1_GetJobRequest, _gpumesh_v1_ResumeTest, _gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_ResumeTest__Output>
  GetStorage: MethodDefinition<_gpumesh_v1_GetStorageRequest, _gpumesh_v1_Storage, _gpumesh_v1_GetStorageRequest__Output, _gpumesh_v1_Storage__Output>
  GetSweep: MethodDefinition<_gpumesh_v1_GetSweepRequest, _gpumesh_v1_Sweep, _gpumesh_v1_GetSweepRequest__Output, _gpumesh_v1_Sweep__Output>
  GetUsage: MethodDefinition<_gpumesh_v1_GetUsageRequest, _gpumesh_v1_GetUsageReply, _gpumesh_v1_GetUsageRequest__Output, _gpumesh_v1_GetUsageReply__Output>
  GrantJobFiles: MethodDefinition<_gpumesh_v1_ReadJobFileRequest, _gpumesh_v1_TransferGrant, _gpumesh_v1_ReadJobFileRequest__Output, _gpumesh_v1_TransferGrant__Output>
  ListApiTokens: MethodDefinition<_gpumesh_v1_ListApiTokensRequest, _gpumesh_v1_ListApiTokensReply, _gpumesh_v1_ListApiTokensRequest__Output, _gpumesh_v1_ListApiTokensReply__Output>
  ListAudit: MethodDefinition<_gpumesh_v1_ListAuditRequest, _gpumesh_v1_ListAuditReply, _gpumesh_v1_ListAuditRequest__Output, _gpumesh_v1_ListAuditReply__Output>
  ListDataSets: MethodDefinition<_gpumesh_v1_ListDataSetsRequest, _gpumesh_v1_ListDataSetsReply, _gpumesh_v1_ListDataSetsRequest__Output, _gpumesh_v1_ListDataSetsReply__Output>
  ListEvents: MethodDefinition<_gpumesh_v1_ListEventsRequest, _gpumesh_v1_ListEventsReply, _gpumesh_v1_ListEventsRequest__Output, _gpumesh_v1_ListEventsReply__Output>
  ListFileServers: MethodDefinition<_gpumesh_v1_ListFileServersRequest, _gpumesh_v1_ListFileServersReply, _gpumesh_v1_ListFileServersRequest__Output, _gpumesh_v1_ListFileServersReply__Output>
  ListFindings: MethodDefinition<_gpumesh_v1_ListFindingsRequest, _gpumesh_v1_ListFindingsReply, _gpumesh_v1_ListFindingsRequest__Output, _gpumesh_v1_ListFindingsReply__Output>
  ListJobFiles: MethodDefinition<_gpumesh_v1_ListJobFilesRequest, _gpumesh_v1_JobFiles, _gpumesh_v1_ListJobFilesRequest__Output, _gpumesh_v1_JobFiles__Output>
  ListJobs: MethodDefinition<_gpumesh_v1_ListJobsRequest, _gpumesh_v1_ListJobsReply, _gpumesh_v1_ListJobsRequest__Output, _gpumesh_v1_ListJobsReply__Output>
  ListJoinTokens: MethodDefinition<_gpumesh_v1_ListJoinTokensRequest, _gpumesh_v1_ListJoinTokensReply, _gpumesh_v1_ListJoinTokensRequest__Output, _gpumesh_v1_ListJoinTokensReply__Output>
  ListNodes: MethodDefinition<_gpumesh_v1_ListNodesRequest, _gpumesh_v1_ListNodesReply, _gpumesh_v1_ListNodesRequest__Output, _gpumesh_v1_ListNodesReply__Output>
  ListPeople: MethodDefinition<_gpumesh_v1_ListPeopleRequest, _gpumesh_v1_ListPeopleReply, _gpumesh_v1_ListPeopleRequest__Output, _gpumesh_v1_ListPeopleReply__Output>
  ListPools: MethodDefinition<_gpumesh_v1_ListPoolsRequest, _gpumesh_v1_ListPoolsReply, _gpumesh_v1_ListPoolsRequest__Output, _gpumesh_v1_ListPoolsReply__Output>
  ListProviders: MethodDefinition<_gpumesh_v1_ListProvidersRequest, _gpumesh_v1_ListProvidersReply, _gpumesh_v1_ListProvidersRequest__Output, _gpumesh_v1_ListProvidersReply__Output>
  ListQuotas: MethodDefinition<_gpumesh_v1_ListQuotasRequest, _gpumesh_v1_ListQuotasReply, _gpumesh_v1_ListQuotasRequest__Output, _gpumesh_v1_ListQuotasReply__Output>
  ListSecrets: MethodDefinition<_gpumesh_v1_ListSecretsRequest, _gpumesh_v1_ListSecretsReply, _gpumesh_v1_ListSecretsRequest__Output, _gpumesh_v1_ListSecretsReply__Output>
  ListShares: MethodDefinition<_gpumesh_v1_ListSharesRequest, _gpumesh_v1_ListSharesReply, _gpumesh_v1_ListSharesRequest__Output, _gpumesh_v1_ListSharesReply__Output>
  ListSubscriptions: MethodDefinition<_gpumesh_v1_ListSubscriptionsRequest, _gpumesh_v1_ListSubscriptionsReply, _gpumesh_v1_ListSubscriptionsRequest__Output, _gpumesh_v1_ListSubscriptionsReply__Output>
  ListSweeps: MethodDefinition<_gpumesh_v1_ListSweepsRequest, _gpumesh_v1_ListSweepsReply, _gpumesh_v1_ListSweepsRequest__Output, _gpumesh_v1_ListSweepsReply__Output>
  ListVoters: MethodDefinition<_gpumesh_v1_ListVotersRequest, _gpumesh_v1_ListVotersReply, _gpumesh_v1_ListVotersRequest__Output, _gpumesh_v1_ListVotersReply__Output>
  MoveNode: MethodDefinition<_gpumesh_v1_MoveNodeRequest, _gpumesh_v1_ListNodesReply, _gpumesh_v1_MoveNodeRequest__Output, _gpumesh_v1_ListNodesReply__Output>
  NoteCheckpoint: MethodDefinition<_gpumesh_v1_NoteCheckpointRequest, _gpumesh_v1_NoteCheckpointReply, _gpumesh_v1_NoteCheckpointRequest__Output, _gpumesh_v1_NoteCheckpointReply__Output>
  OpenLink: MethodDefinition<_gpumesh_v1_OpenLinkRequest, _gpumesh_v1_OpenLinkReply, _gpumesh_v1_OpenLinkRequest__Output, _gpumesh_v1_OpenLinkReply__Output>
  ParseFile: MethodDefinition<_gpumesh_v1_ParseFileRequest, _gpumesh_v1_ParsedFile, _gpumesh_v1_ParseFileRequest__Output, _gpumesh_v1_ParsedFile__Output>
  PlanCancel: MethodDefinition<_gpumesh_v1_GetJobRequest, _gpumesh_v1_CancelPlan, _gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_CancelPlan__Output>
  PlanJob: MethodDefinition<_gpumesh_v1_SubmitJobRequest, _gpumesh_v1_Explanation, _gpumesh_v1_SubmitJobRequest__Output, _gpumesh_v1_Explanation__Output>
  PlanPool: MethodDefinition<_gpumesh_v1_PlanPoolRequest, _gpumesh_v1_PlanPoolReply, _gpumesh_v1_PlanPoolRequest__Output, _gpumesh_v1_PlanPoolReply__Output>
  PlanPoolDeletion: MethodDefinition<_gpumesh_v1_PlanPoolDeletionRequest, _gpumesh_v1_PlanPoolDeletionReply, _gpumesh_v1_PlanPoolDeletionRequest__Output, _gpumesh_v1_PlanPoolDeletionReply__Output>
  PlanResumeTest: MethodDefinition<_gpumesh_v1_GetJobRequest, _gpumesh_v1_ResumeTestPlan, _gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_ResumeTestPlan__Output>
  PutContent: MethodDefinition<_gpumesh_v1_PutContentInput, _gpumesh_v1_PutContentOutput, _gpumesh_v1_PutContentInput__Output, _gpumesh_v1_PutContentOutput__Output>
  PutTree: MethodDefinition<_gpumesh_v1_PutTreeRequest, _gpumesh_v1_PutTreeOutput, _gpumesh_v1_PutTreeRequest__Output, _gpumesh_v1_PutTreeOutput__Output>
  ReadJobFile: MethodDefinition<_gpumesh_v1_ReadJobFileRequest, _gpumesh_v1_FilePiece, _gpumesh_v1_ReadJobFileRequest__Output, _gpumesh_v1_FilePiece__Output>
  ReadJobUpload: MethodDefinition<_gpumesh_v1_ReadJobUploadRequest, _gpumesh_v1_FilePiece, _gpumesh_v1_ReadJobUploadRequest__Output, _gpumesh_v1_FilePiece__Output>
  ReadLog: MethodDefinition<_gpumesh_v1_ReadLogRequest, _gpumesh_v1_LogChunk, _gpumesh_v1_ReadLogRequest__Output, _gpumesh_v1_LogChunk__Output>
  ReleaseNodes: MethodDefinition<_gpumesh_v1_ReleaseNodesRequest, _gpumesh_v1_ListNodesReply, _gpumesh_v1_ReleaseNodesRequest__Output, _gpumesh_v1_ListNodesReply__Output>
  RemoveJobs: MethodDefinition<_gpumesh_v1_RemoveJobsRequest, _gpumesh_v1_RemoveJobsReply, _gpumesh_v1_RemoveJobsRequest__Output, _gpumesh_v1_RemoveJobsReply__Output>
  RemoveNode: MethodDefinition<_gpumesh_v1_RemoveNodeRequest, _gpumesh_v1_RemoveNodeReply, _gpumesh_v1_RemoveNodeRequest__Output, _gpumesh_v1_RemoveNodeReply__Output>
  RemovePerson: MethodDefinition<_gpumesh_v1_RemovePersonRequest, _gpumesh_v1_RemovePersonReply, _gpumesh_v1_RemovePersonRequest__Output, _gpumesh_v1_RemovePersonReply__Output>
  RerunJob: MethodDefinition<_gpumesh_v1_RerunJobRequest, _gpumesh_v1_SubmitJobReply, _gpumesh_v1_RerunJobRequest__Output, _gpumesh_v1_SubmitJobReply__Output>
  ReserveNodes: MethodDefinition<_gpumesh_v1_ReserveNodesRequest, _gpumesh_v1_ListNodesReply, _gpumesh_v1_ReserveNodesRequest__Output, _gpumesh_v1_ListNodesReply__Output>
  ResetGpus: MethodDefinition<_gpumesh_v1_ResetGpusRequest, _gpumesh_v1_ResetGpusReply, _gpumesh_v1_ResetGpusRequest__Output, _gpumesh_v1_ResetGpusReply__Output>
  ResubmitJob: MethodDefinition<_gpumesh_v1_ResubmitJobRequest, _gpumesh_v1_SubmitJobReply, _gpumesh_v1_ResubmitJobRequest__Output, _gpumesh_v1_SubmitJobReply__Output>
  ResubmitSweep: MethodDefinition<_gpumesh_v1_ChangeSweepRequest, _gpumesh_v1_Sweep, _gpumesh_v1_ChangeSweepRequest__Output, _gpumesh_v1_Sweep__Output>
  ResumeJob: MethodDefinition<_gpumesh_v1_ResumeJobRequest, _gpumesh_v1_SubmitJobReply, _gpumesh_v1_ResumeJobRequest__Output, _gpumesh_v1_SubmitJobReply__Output>
  ResumeNodes: MethodDefinition<_gpumesh_v1_ResumeNodesRequest, _gpumesh_v1_ListNodesReply, _gpumesh_v1_ResumeNodesRequest__Output, _gpumesh_v1_ListNodesReply__Output>
  RevokeApiToken: MethodDefinition<_gpumesh_v1_RevokeApiTokenRequest, _gpumesh_v1_RevokeApiTokenReply, _gpumesh_v1_RevokeApiTokenRequest__Output, _gpumesh_v1_RevokeApiTokenReply__Output>
  RevokeJoinToken: MethodDefinition<_gpumesh_v1_RevokeJoinTokenRequest, _gpumesh_v1_RevokeJoinTokenReply, _gpumesh_v1_RevokeJoinTokenRequest__Output, _gpumesh_v1_RevokeJoinTokenReply__Output>
  SearchJobs: MethodDefinition<_gpumesh_v1_SearchJobsRequest, _gpumesh_v1_SearchJobsReply, _gpumesh_v1_SearchJobsRequest__Output, _gpumesh_v1_SearchJobsReply__Output>
  SelectJobs: MethodDefinition<_gpumesh_v1_SelectJobsRequest, _gpumesh_v1_SelectJobsReply, _gpumesh_v1_SelectJobsRequest__Output, _gpumesh_v1_SelectJobsReply__Output>
  SetBackupSchedule: MethodDefinition<_gpumesh_v1_SetBackupScheduleRequest, _gpumesh_v1_SetBackupScheduleReply, _gpumesh_v1_SetBackupScheduleRequest__Output, _gpumesh_v1_SetBackupScheduleReply__Output>
  SetDataSet: MethodDefinition<_gpumesh_v1_SetDataSetRequest, _gpumesh_v1_SetDataSetReply, _gpumesh_v1_SetDataSetRequest__Output, _gpumesh_v1_SetDataSetReply__Output>
  SetFileServer: MethodDefinition<_gpumesh_v1_SetFileServerRequest, _gpumesh_v1_SetFileServerReply, _gpumesh_v1_SetFileServerRequest__Output, _gpumesh_v1_SetFileServerReply__Output>
  SetPerson: MethodDefinition<_gpumesh_v1_SetPersonRequest, _gpumesh_v1_SetPersonReply, _gpumesh_v1_SetPersonRequest__Output, _gpumesh_v1_SetPersonReply__Output>
  SetPersonalSecret: MethodDefinition<_gpumesh_v1_SetPersonalSecretRequest, _gpumesh_v1_SetSecretReply, _gpumesh_v1_SetPersonalSecretRequest__Output, _gpumesh_v1_SetSecretReply__Output>
  SetPool: MethodDefinition<_gpumesh_v1_SetPoolRequest, _gpumesh_v1_SetPoolReply, _gpumesh_v1_SetPoolRequest__Output, _gpumesh_v1_SetPoolReply__Output>
  SetProvider: MethodDefinition<_gpumesh_v1_SetProviderRequest, _gpumesh_v1_SetProviderReply, _gpumesh_v1_SetProviderRequest__Output, _gpumesh_v1_SetProviderReply__Output>
  SetQuota: MethodDefinition<_gpumesh_v1_SetQuotaRequest, _gpumesh_v1_SetQuotaReply, _gpumesh_v1_SetQuotaRequest__Output, _gpumesh_v1_SetQuotaReply__Output>
  SetSecret: MethodDefinition<_gpumesh_v1_SetSecretRequest, _gpumesh_v1_SetSecretReply, _gpumesh_v1_SetSecretRequest__Output, _gpumesh_v1_SetSecretReply__Output>
  SetSubscription: MethodDefinition<_gpumesh_v1_SetSubscriptionRequest, _gpumesh_v1_SetSubscriptionReply, _gpumesh_v1_SetSubscriptionRequest__Output, _gpumesh_v1_SetSubscriptionReply__Output>
  SetVote: MethodDefinition<_gpumesh_v1_SetVoteRequest, _gpumesh_v1_SetVoteReply, _gpumesh_v1_SetVoteRequest__Output, _gpumesh_v1_SetVoteReply__Output>
  SettledJobs: MethodDefinition<_gpumesh_v1_SettledJobsRequest, _gpumesh_v1_SettledJobsReply, _gpumesh_v1_SettledJobsRequest__Output, _gpumesh_v1_SettledJobsReply__Output>
  StopSweep: MethodDefinition<_gpumesh_v1_ChangeSweepRequest, _gpumesh_v1_Sweep, _gpumesh_v1_ChangeSweepRequest__Output, _gpumesh_v1_Sweep__Output>
  SubmitJob: MethodDefinition<_gpumesh_v1_SubmitJobRequest, _gpumesh_v1_SubmitJobReply, _gpumesh_v1_SubmitJobRequest__Output, _gpumesh_v1_SubmitJobReply__Output>
  SubmitJobs: MethodDefinition<_gpumesh_v1_SubmitJobsRequest, _gpumesh_v1_SubmitJobsReply, _gpumesh_v1_SubmitJobsRequest__Output, _gpumesh_v1_SubmitJobsReply__Output>
  TakeBackup: MethodDefinition<_gpumesh_v1_TakeBackupRequest, _gpumesh_v1_BackupPiece, _gpumesh_v1_TakeBackupRequest__Output, _gpumesh_v1_BackupPiece__Output>
  TestResume: MethodDefinition<_gpumesh_v1_TestResumeRequest, _gpumesh_v1_TestResumeReply, _gpumesh_v1_TestResumeRequest__Output, _gpumesh_v1_TestResumeReply__Output>
  TransferLeader: MethodDefinition<_gpumesh_v1_TransferLeaderRequest, _gpumesh_v1_TransferLeaderReply, _gpumesh_v1_TransferLeaderRequest__Output, _gpumesh_v1_TransferLeaderReply__Output>
  Tunnel: MethodDefinition<_gpumesh_v1_TunnelInput, _gpumesh_v1_TunnelOutput, _gpumesh_v1_TunnelInput__Output, _gpumesh_v1_TunnelOutput__Output>
  UsedContents: MethodDefinition<_gpumesh_v1_UsedContentsRequest, _gpumesh_v1_UsedContentsReply, _gpumesh_v1_UsedContentsRequest__Output, _gpumesh_v1_UsedContentsReply__Output>
  WatchJob: MethodDefinition<_gpumesh_v1_GetJobRequest, _gpumesh_v1_Job, _gpumesh_v1_GetJobRequest__Output, _gpumesh_v1_Job__Output>
  WatchMesh: MethodDefinition<_gpumesh_v1_WatchMeshRequest, _gpumesh_v1_MeshChanged, _gpumesh_v1_WatchMeshRequest__Output, _gpumesh_v1_MeshChanged__Output>
}
