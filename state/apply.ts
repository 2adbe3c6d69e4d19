import { inPresentTime } from "../model/clock-jump.ts";
import type { ApplyResult, Command } from "../model/command.ts";
import { WHY_OUTDATED } from "../model/format.ts";
import { createApiToken, openLink, revokeApiToken } from "./apply/api-tokens.ts";
import { applyCaRotation } from "./apply/ca-rotation.ts";
import { noteClockJump } from "./apply/clock-jump.ts";
import { applyCloud } from "./apply/cloud.ts";
import { clearNodes, drainNodes, moveGang, resumeNodes } from "./apply/drain.ts";
import { noteExport, setExport } from "./apply/export.ts";
import { noteExecSession } from "./apply/exec-session.ts";
import { testResume } from "./apply/resume-test.ts";
import { noteIdle } from "./apply/idle-limit.ts";
import { cancelJob, cancelLate, leaveSpot, submitJob } from "./apply/jobs.ts";
import { noteBackup, setBackupSchedule } from "./apply/backups.ts";
import { changeJob } from "./apply/job-changes.ts";
import { purgeJobs } from "./apply/purge.ts";
import { beginDue } from "./begin-times.ts";
import { removeJobs } from "./apply/job-removal.ts";
import { addJoinToken, admitNode, initialiseMesh, revokeJoinToken } from "./apply/mesh.ts";
import { confirmDead, expireNode, noteSilence, noteWait, registerNode } from "./apply/nodes.ts";
import { forgetNode, removeNode } from "./apply/node-removal.ts";
import { configureMesh, recoverMesh, setVote } from "./apply/voting.ts";
import { placeGang } from "./apply/placement.ts";
import { preempt } from "./apply/preemption.ts";
import { logIn, removePerson, setPerson } from "./apply/users.ts";
import { moveNode } from "./apply/node-move.ts";
import { setPool } from "./apply/pool.ts";
import { setQuota } from "./apply/quota.ts";
import { setDataSet } from "./apply/data-set.ts";
import { setFileServer } from "./apply/file-server.ts";
import { setSecret } from "./apply/secret.ts";
import { noteTold, setSubscription } from "./apply/subscription.ts";
import { resubmitSweep, stopSweep, submitSweep, submitTrial } from "./apply/sweeps.ts";
import { endOverdue } from "./overdue.ts";
import { noteCheckpoint, reportPart } from "./apply/reports.ts";
import { deleteResource, putResource } from "./apply/resources.ts";
import { releaseNodes, reserveNodes, turnReservation } from "./apply/reservation.ts";
import { changeWitnesses, retireWitnesses } from "./apply/witnesses.ts";
import type { State } from "./state.ts";
import { noteResultCopy } from "./files/results.ts";
import { noteHang } from "./apply/hangs.ts";
import { noteReadiness } from "./apply/readiness.ts";
import { noteRungs } from "./apply/early-stopping.ts";
import { noteCopies, prepareHolders } from "./artifacts/record-holders.ts";
import { failForSpace, noteDiskSpace } from "./apply/disk-shortages.ts";
import { startGang } from "./apply/start-gang.ts";
import { failDownload, noteDownload } from "./apply/hub-downloads.ts";

/**
 * Applies the command committed at raft index `index`. Deterministic: equal states and equal commands give equal
 * states and results on every replica.
 *
 * A refusal changes only `state.version`, which is `index` after every call. Throws if the index does not rise, and
 * for a command that only newer daemons know.
 */
export function apply(state: State, proposed: Command, index: number): ApplyResult {
  state.advance(index);
  const command =
    proposed.kind === "noteClockJump" ? proposed : inPresentTime(proposed, state.mesh?.clockJumps?.at(-1));
  const recordHolders = prepareHolders(state, command);
  const result = dispatch(state, command, index);
  if (result.kind !== "refused") recordHolders();
  return result;
}

function dispatch(state: State, command: Command, index: number): ApplyResult {
  switch (command.kind) {
    case "initialiseMesh":
      return initialiseMesh(state, command);
    case "addJoinToken":
      return addJoinToken(state, command);
    case "revokeJoinToken":
      return revokeJoinToken(state, command);
    case "admitNode":
      return admitNode(state, command);
    case "configureMesh":
      return configureMesh(state, command);
    case "recoverMesh":
      return recoverMesh(state, command);
    case "setBackupSchedule":
      return setBackupSchedule(state, command);
    case "noteBackup":
      return noteBackup(state, command);
    case "setVote":
      return setVote(state, command);
    case "drainNodes":
      return drainNodes(state, command);
    case "resumeNodes":
      return resumeNodes(state, command);
    case "reserveNodes":
      return reserveNodes(state, command);
    case "releaseNodes":
      return releaseNodes(state, command);
    case "turnReservation":
      return turnReservation(state, command);
    case "registerNode":
      return registerNode(state, command, index);
    case "noteSilence":
      return noteSilence(state, command);
    case "confirmDead":
      return confirmDead(state, command);
    case "changeWitnesses":
      return changeWitnesses(state, command);
    case "retireWitnesses":
      return retireWitnesses(state, command);
    case "expireNode":
      return expireNode(state, command);
    case "noteWait":
      return noteWait(state, command);
    case "removeNode":
      return removeNode(state, command);
    case "forgetNode":
      return forgetNode(state, command);
    case "setPerson":
      return setPerson(state, command);
    case "removePerson":
      return removePerson(state, command);
    case "logIn":
      return logIn(state, command);
    case "createApiToken":
      return createApiToken(state, command);
    case "openLink":
      return openLink(state, command);
    case "revokeApiToken":
      return revokeApiToken(state, command);
    case "beginCaRotation":
    case "noteCertified":
    case "resealSecrets":
    case "retireCa":
      return applyCaRotation(state, command);
    case "putResource":
      return putResource(state, command);
    case "deleteResource":
      return deleteResource(state, command);
    case "submitJob":
      return submitJob(state, command);
    case "setQuota":
      return setQuota(state, command);
    case "clearNodes":
      return clearNodes(state, command);
    case "moveNode":
      return moveNode(state, command, index);
    case "setPool":
      return setPool(state, command, index);
    case "setSecret":
      return setSecret(state, command, index);
    case "setDataSet":
      return setDataSet(state, command);
    case "setFileServer":
      return setFileServer(state, command);
    case "setSubscription":
      return setSubscription(state, command, index);
    case "noteTold":
      return noteTold(state, command);
    case "submitSweep":
      return submitSweep(state, command);
    case "submitTrial":
      return submitTrial(state, command);
    case "noteRungs":
      return noteRungs(state, command);
    case "stopSweep":
      return stopSweep(state, command);
    case "resubmitSweep":
      return resubmitSweep(state, command);
    case "cancelJob":
      return cancelJob(state, command);
    case "changeJob":
      return changeJob(state, command);
    case "noteDownload":
      return noteDownload(state, command);
    case "failDownload":
      return failDownload(state, command);
    case "beginDue":
      return beginDue(state, command);
    case "cancelLate":
      return cancelLate(state, command);
    case "noteDiskSpace":
      return noteDiskSpace(state, command);
    case "failForSpace":
      return failForSpace(state, command);
    case "leaveSpot":
      return leaveSpot(state, command);
    case "removeJobs":
      return removeJobs(state, command);
    case "purgeJobs":
      return purgeJobs(state, command);
    case "noteClockJump":
      return noteClockJump(state, command);
    case "noteResultCopy":
      return noteResultCopy(state, command);
    case "noteCopies":
      return noteCopies(state, command);
    case "placeGang":
      return placeGang(state, command, index);
    case "makeRoom":
      return preempt(state, command);
    case "startGang":
      return startGang(state, command);
    case "moveGang":
      return moveGang(state, command);
    case "endOverdue":
      return endOverdue(state, command);
    case "noteIdle":
      return noteIdle(state, command);
    case "noteExecSession":
      return noteExecSession(state, command);
    case "testResume":
      return testResume(state, command);
    case "noteExport":
      return noteExport(state, command);
    case "setExport":
      return setExport(state, command);
    case "noteHang":
      return noteHang(state, command);
    case "noteReadiness":
      return noteReadiness(state, command);
    case "noteCheckpoint":
      return noteCheckpoint(state, command);
    case "reportPart":
      return reportPart(state, command);
    case "createPool":
    case "changePool":
    case "deletePool":
    case "setProvider":
    case "askMachine":
    case "noteMachine":
    case "giveUpMachine":
    case "forgetMachine":
    case "noteStrays":
    case "noteTrouble":
      return applyCloud(state, command);
    default:
      command satisfies never;
      throw new Error(WHY_OUTDATED);
  }
}
