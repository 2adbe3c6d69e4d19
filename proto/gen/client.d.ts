interface Content__Output {
  /**
   * SHA-256 of the digests of all chunks, in hexadecimal.
   */
  'id': (string);
  'bytes': (number);
  /**
   * The nodes that keep it until no job needs it.
   */
  'nodes': (string)[];
  /**
   * Set by a caller who names the result of PutTree as a job's code or items.
   */
  'tree'?: (boolean);
  /**
   * Set by a caller who names it as a job's code: the real, absolute path of the folder that was uploaded. A job starts
   * from the files of the jobs that it waits for, if they have the same user and folder.
   */
  'folder'?: (string);
  '_tree'?: "tree";
  '_folder'?: "folder";
}
interface Event__Output {
  /**
   * Two numbers with a dot between them, which grow.
   */
  'id': (string);
  'atMs': (number);
  /**
   * job.submitted, starting, running, requeued, succeeded, failed or cancelled; node.joined, ready, preparing, draining,
   * unhealthy, lost or removed; pool.machine or trouble; mesh.leader.
   */
  'kind': (string);
  /**
   * The job, the nodes (at most 100), the pool and the job's user, as far as it is about them.
   */
  'jobId': (number);
  'nodes': (string)[];
  'pool': (string);
  'user': (string);
  /**
   * One line for users.
   */
  'text': (string);
}
/**
 * One fault in a job file.
 */
interface Fault__Output {
  /**
   * E.g. `properties.customMpiSettings.processCount`.
   */
  'path': (string);
  'found': (string);
  'allowed': (string);
}
interface NodeWait__Output {
  'node': (string);
  'fits': (boolean);
  'reason': (string);
}
/**
 * Why a job waits, with numbers.
 */
interface Wait__Output {
  'summary': (string);
  /**
   * How many nodes the gang needs, and how many could take a part of it now.
   */
  'nodesNeeded': (number);
  'nodesAvailable': (number);
  'nodes': (NodeWait__Output)[];
  /**
   * In a job with components: the one that the nodes are about.
   */
  'component'?: (string);
  '_component'?: "component";
}
interface JobVariable__Output {
  'name': (string);
  'value': (string);
  /**
   * A `$` in the value names no variable.
   */
  'literal': (boolean);
  /**
   * Makes it a secret. It also becomes one if it replaces a secret, or if its name looks like a credential.
   */
  'hidden'?: (boolean);
  '_hidden'?: "hidden";
}
interface VariableChanges__Output {
  /**
   * Each replaces the job's variable or secret of its name.
   */
  'set': (JobVariable__Output)[];
  'unset': (string)[];
}
interface ChangeJobRequest__Output {
  /**
   * A job, an array task, an array or a sweep.
   */
  'jobId': (number);
  /**
   * As in SubmitJobRequest.
   */
  'requestId': (string);
  /**
   * `hold`, `release`, `update`, `requeue`, or `requeueHold` for a requeue and a hold in one step. `edit` is the same as `update`.
   */
  'action': (string);
  /**
   * This and the fields below are for `update`, which needs at least one. low, normal, high, or -1000 to 1000.
   */
  'priority'?: (string);
  /**
   * The time limit: a duration such as `12h`, `+2h` to extend the present limit, or `none`.
   */
  'time'?: (string);
  /**
   * The new name. The trials of a sweep keep theirs.
   */
  'name'?: (string);
  /**
   * The pool of queued jobs, for all of their alternatives.
   */
  'pool'?: (string);
  /**
   * When queued jobs may start: a time such as `2026-12-24T18:00:00Z`, a duration from now, or `now`.
   */
  'begin'?: (string);
  /**
   * How many tasks of an array, or trials of a sweep, may run at one time. `none` lifts the limit of an array.
   */
  'atOnce'?: (string);
  /**
   * Changes the variables of queued jobs. Only their submitter may.
   */
  'variables'?: (VariableChanges__Output | null);
  /**
   * Replaces the dependencies of queued jobs: entries such as `afterok:12` with commas between them, or `none`.
   */
  'after'?: (string);
  /**
   * Replaces the ports that colleagues may reach, also of running jobs: `6006,8265`, or `none`. Only the submitter and operators may.
   */
  'expose'?: (string);
  '_priority'?: "priority";
  '_time'?: "time";
  '_name'?: "name";
  '_pool'?: "pool";
  '_begin'?: "begin";
  '_atOnce'?: "atOnce";
  '_variables'?: "variables";
  '_after'?: "after";
  '_expose'?: "expose";
}
/**
 * One change that by itself would start a waiting job now.
 */
interface JobChange__Output {
  /**
   * A property of the job file (nodeCount, gpusPerNode, slotsPerNode, resources.memory, gpu, nodeLabels, sameLabel,
   * constraints.maxWallClockTime, pool or priority), or `cancel` for another job, or `resume` for a drained node.
   */
  'kind': (string);
  /**
   * The new value of the property (empty to remove it), the number of the other job, or the name of the node.
   */
  'to': (string);
  /**
   * The jobs that it would preempt with this priority. They are queued again.
   */
  'preempts': (number)[];
  /**
   * The command line that makes the change; absent if the job has to be submitted anew.
   */
  'command'?: (string);
  /**
   * Set if ChangeJob makes the change: send this, with a request id.
   */
  'request'?: (ChangeJobRequest__Output | null);
  /**
   * The users of the jobs that it preempts or cancels, and their unsaved work, in words.
   */
  'losses'?: (string);
  '_command'?: "command";
  '_request'?: "request";
  '_losses'?: "losses";
}
/**
 * When a job will start, Unix ms. Half of the jobs start within the first interval, and nine in ten within the second.
 */
interface StartTimes__Output {
  'halfFromMs': (number);
  'halfToMs': (number);
  'nineInTenFromMs': (number);
  'nineInTenToMs': (number);
}
interface Explanation__Output {
  /**
   * Why the job would be refused. If this is set, nothing else is.
   */
  'faults': (Fault__Output)[];
  /**
   * starts, getsRoom (it starts once preempted jobs have left its nodes), waits, or the state of a job that is not
   * queued.
   */
  'outcome': (string);
  /**
   * The job's activity or its reason to wait, in one line.
   */
  'summary': (string);
  /**
   * The nodes where it would start.
   */
  'nodes': (string)[];
  /**
   * The jobs that it would preempt. They are queued again.
   */
  'preempts': (number)[];
  'wait': (Wait__Output | null);
  /**
   * The smallest change of each kind.
   */
  'changes': (JobChange__Output)[];
  /**
   * The number of the alternative with which it would start, as in Job.
   */
  'alternative': (number);
  /**
   * For a job that waits for capacity, if the jobs that it waits for have time limits.
   */
  'starts': (StartTimes__Output | null);
  /**
   * The users of the jobs in `preempts`, and their unsaved work, in words.
   */
  'losses'?: (string);
  /**
   * For the nodes on which it will probably start: each thing that they fetch beforehand, on a line. Absent for none.
   */
  'prefetch'?: (string);
  '_losses'?: "losses";
  '_prefetch'?: "prefetch";
}
interface AttemptPart__Output {
  'node': (string);
  'gpus': (string)[];
  'slots': (number);
  /**
   * assigned, prepared, started, exited, stopped or lost; empty for a past attempt.
   */
  'progress': (string);
  /**
   * The commands with logs on this node, e.g. `task-0`.
   */
  'commands': (string)[];
  /**
   * As in HeldShare.
   */
  'gpuPart': (string);
  /**
   * The interface through which its ranks talk to other nodes; empty for a past attempt, and if it is not known.
   */
  'interface': (string);
  'address': (string);
  /**
   * The RDMA ports that NCCL may use there: `all`, `none`, or names separated by commas, e.g. mlx5_0:1. `GID 3` follows
   * if their RoCE addresses have a common index.
   */
  'rdma': (string);
  /**
   * The file that tells NCCL how GPUs and network adapters are linked; empty for a past attempt, and if there is none.
   */
  'topologyFile': (string);
  /**
   * Before the start: the step that takes long. After it: what has been idle for long, e.g. `rank 3 has done nothing
   * since ...`.
   */
  'activity': (string);
  /**
   * Set if `slots` is rounded up, because jobs have parts of slots.
   */
  'exactSlots'?: (number);
  /**
   * The node may give its GPUs and slots to other jobs, and still replicates the attempt's last checkpoint.
   */
  'isReleased'?: (boolean);
  '_exactSlots'?: "exactSlots";
  '_isReleased'?: "isReleased";
}
/**
 * The node `from` cannot reach the node `to`.
 */
interface NetworkCut__Output {
  'from': (string);
  'to': (string);
}
interface AttemptNetwork__Output {
  /**
   * The subnet, e.g. 10.1.0.0/24, or `the addresses of the mesh`.
   */
  'name': (string);
  /**
   * The speed of the slowest interface; 0 if a driver does not say.
   */
  'speedMbps': (number);
  /**
   * Why the ranks do not use this network; empty for the one that they use.
   */
  'reason': (string);
  'cuts': (NetworkCut__Output)[];
}
/**
 * Why an attempt held its nodes without running. Each time is that of its slowest node.
 */
interface IdleTimes__Output {
  /**
   * Waiting for code, data sets, inputs, the environment and the image.
   */
  'fetchMs': (number);
  'restoreMs': (number);
  /**
   * The rest from placement to start: mounts, prolog, setup and the job's preparation.
   */
  'preparationMs': (number);
  'pausedMs': (number);
  /**
   * After the last process, while its checkpoint and results were brought to safety.
   */
  'copyMs': (number);
}
interface Attempt__Output {
  'number': (number);
  'placedAtMs': (number);
  'startedAtMs': (number);
  'endedAtMs': (number);
  /**
   * succeeded, failed, retried, moved (off a drained or reserved node, or for consolidation), preempted, requeued (by a
   * user, or at its time limit) or cancelled; empty while the attempt is active.
   */
  'outcome': (string);
  'reason': (string);
  'parts': (AttemptPart__Output)[];
  /**
   * The networks that the nodes found between them, the best first; empty if they did not need to search.
   */
  'networks': (AttemptNetwork__Output)[];
  /**
   * When the checkpoint that it restored was saved.
   */
  'resumedFromMs': (number);
  /**
   * Why its ranks may be slow to reach each other, or fail to; only while it runs.
   */
  'networkWarning'?: (string);
  /**
   * Absent if its GPUs were hardly idle, for an attempt whose record lacks it, and for all but the newest 20.
   */
  'idle'?: (IdleTimes__Output | null);
  '_networkWarning'?: "networkWarning";
  '_idle'?: "idle";
}
/**
 * The items of a map. Those of a task count once it has ended.
 */
interface ItemProgress__Output {
  /**
   * The items of all tasks.
   */
  'total': (number);
  /**
   * The items of each task but the last.
   */
  'batch': (number);
  /**
   * The items whose outputs are replicated.
   */
  'done': (number);
  /**
   * The items on which the command failed when it had no others.
   */
  'failed': (number);
  /**
   * The map succeeds with up to so many failed items.
   */
  'maxFailures': (number);
  /**
   * The mean rate so far; 0 until a task has ended.
   */
  'perSecond': (number);
  /**
   * The time that the other items take at this rate; 0 if it is unknown, or if the map has ended.
   */
  'leftMs': (number);
}
interface JobArray__Output {
  /**
   * E.g. 0-999.
   */
  'indexes': (string);
  'members': (number);
  /**
   * The most members that run at one time; 0 for no limit.
   */
  'atOnce': (number);
  'membersByState': ({
    [key: string]: number;
  });
  /**
   * Set for a map.
   */
  'items'?: (ItemProgress__Output | null);
  '_items'?: "items";
}
interface TaskIndexes__Output {
  /**
   * Ascending.
   */
  'indexes': (number)[];
}
interface ArrayMember__Output {
  'arrayId': (number);
  'index': (number);
  /**
   * For an ended task of a map: the number of items in its file work/failed-items.txt.
   */
  'failedItems'?: (number);
  /**
   * Only in a list with `fold`: the tasks for which this one stands, including itself.
   */
  'folded'?: (TaskIndexes__Output | null);
  /**
   * It has more failed items than the whole map allows. Waits and dependencies count it as failed, in any state.
   */
  'hasTooManyFailedItems'?: (boolean);
  '_failedItems'?: "failedItems";
  '_folded'?: "folded";
  '_hasTooManyFailedItems'?: "hasTooManyFailedItems";
}
interface Trial__Output {
  'sweepId': (number);
  'index': (number);
  'parameters': ({
    [key: string]: string;
  });
  /**
   * The newest value of the sweep's metric; absent before the first. It is text, because it may be NaN or Infinity.
   * The learning curve is the job's file usage/metric.csv.
   */
  'value'?: (string);
  /**
   * The step of that value.
   */
  'step'?: (number);
  /**
   * Early stopping ends the trial. Its state becomes cancelled, but it has not failed.
   */
  'stoppedEarly'?: (boolean);
  '_value'?: "value";
  '_step'?: "step";
  '_stoppedEarly'?: "stoppedEarly";
}
interface PythonEnvironment__Output {
  /**
   * conda or venv.
   */
  'kind': (string);
  /**
   * Its absolute path.
   */
  'prefix': (string);
}
interface GitCommit__Output {
  /**
   * The commit's hash.
   */
  'commit': (string);
  /**
   * The checkout has uncommitted changes.
   */
  'dirty': (boolean);
}
/**
 * The command of a job, and where it runs.
 */
interface Invocation__Output {
  /**
   * Without the options that gpumesh gives to launchers.
   */
  'command': (string);
  /**
   * The folder in which the job runs in place; empty if it runs in a folder of its own.
   */
  'workingDirectory': (string);
  /**
   * Each node runs it in a copy of the uploaded folder.
   */
  'onCopy': (boolean);
  'pythonEnvironment': (PythonEnvironment__Output | null);
  'git': (GitCommit__Output | null);
  /**
   * The container's image, and the command line that sets up the job's environment.
   */
  'image': (string);
  'setup': (string);
  /**
   * Appended to the command of an attempt that restores a checkpoint.
   */
  'resumeArgs': (string);
  /**
   * Its nodes get a copy of that environment.
   */
  'environmentUploaded': (boolean);
  /**
   * The jobs whose files it starts with. When a sweep ends, its best trial takes its place.
   */
  'inputsFrom': (number)[];
  /**
   * The digest that all nodes and attempts of a job use, or the id of a local image; absent until the job was prepared.
   */
  'imageDigest'?: (string);
  /**
   * Says that a node has used another image.
   */
  'imageWarning'?: (string);
  /**
   * `image` with that digest, if a registry has it.
   */
  'pinnedImage'?: (string);
  '_imageDigest'?: "imageDigest";
  '_imageWarning'?: "imageWarning";
  '_pinnedImage'?: "pinnedImage";
}
/**
 * The newest checkpoint of a job.
 */
interface CheckpointStatus__Output {
  /**
   * The checkpoint directory as it was submitted; empty if the job has none.
   */
  'directory': (string);
  /**
   * The directory is on shared storage, so the mesh does not copy it.
   */
  'shared': (boolean);
  /**
   * When it was saved; 0 if there is none, and then `why_none` says why.
   */
  'savedAtMs': (number);
  'whyNone': (string);
  'bytes': (number);
  /**
   * The nodes that hold all or a part of it, and those of them that are not in touch with the mesh.
   */
  'nodes': (string)[];
  'lostNodes': (string)[];
  /**
   * Warnings about its checkpoints and its shared folder, each on a line with its cure.
   */
  'problem': (string);
  /**
   * Until when ResumeJob can start from it; 0 if it cannot, or not yet, or if the job has failed on it unread and
   * it is not `declared`. The year 9999 stands for "until it is removed".
   */
  'resumableUntilMs': (number);
  /**
   * The job from whose checkpoint this job started.
   */
  'resumesJobId': (number);
  /**
   * How long the newest large save took to be replicated, and the most that one node had saved. Absent before the first.
   */
  'copyMs'?: (number);
  'copiedBytes'?: (number);
  /**
   * On how many reachable nodes each of its files is, at the least. With separate directories, a node may hold only a part.
   */
  'copies'?: (number);
  /**
   * The exported checkpoint from which the job starts, until it has one of its own.
   */
  'resumesUrl'?: (string);
  /**
   * The size of one save. Only set if old saves make the checkpoint much larger.
   */
  'saveBytes'?: (number);
  /**
   * The job has marked it, has saved it on SIGTERM with savesOnNotice, or has succeeded with it. Any other may hold half a save, or none.
   */
  'declared'?: (boolean);
  /**
   * On shared storage: the job has reported its newest weights, and nodes check the upload of a resume against those.
   */
  'hasFileList'?: (boolean);
  /**
   * The reachable nodes of its partial copy, which lacks the files beside the directory. Only a job that resumes this one uses that.
   */
  'partialNodes': (string)[];
  '_copyMs'?: "copyMs";
  '_copiedBytes'?: "copiedBytes";
  '_copies'?: "copies";
  '_resumesUrl'?: "resumesUrl";
  '_saveBytes'?: "saveBytes";
  '_declared'?: "declared";
  '_hasFileList'?: "hasFileList";
}
/**
 * The ranks on a lost node are frozen, and the mesh waits for that node.
 */
interface JobPause__Output {
  'sinceMs': (number);
  /**
   * When the mesh stops waiting. Time without a quorum postpones it.
   */
  'untilMs': (number);
  /**
   * At most 20.
   */
  'nodes': (string)[];
}
/**
 * An estimate of where the time of jobs went.
 */
interface Goodput__Output {
  'queueMs': (number);
  /**
   * From placement to start, without the restore of a checkpoint.
   */
  'preparationMs': (number);
  'restoreMs': (number);
  'pausedMs': (number);
  /**
   * Work after the last checkpoint of attempts that were interrupted.
   */
  'repeatedMs': (number);
  /**
   * The rest, including the program's own starts and saves.
   */
  'usefulMs': (number);
  /**
   * For the held shares of machines, by their pool's price; 0 without one.
   */
  'cost': (number);
  'usefulCost': (number);
  /**
   * The time for which a single job has been idle, up to now or to its end; absent for none.
   */
  'idleMs'?: (number);
  '_idleMs'?: "idleMs";
}
/**
 * For an array or a sweep, it sums up all jobs, and `url` is the folder above theirs.
 */
interface ExportStatus__Output {
  /**
   * Of the job's own folder in the bucket.
   */
  'url': (string);
  /**
   * The interval for checkpoints.
   */
  'everyMs': (number);
  /**
   * The folders in it with the newest complete copies; empty for none.
   */
  'checkpoint': (string);
  'results': (string);
  /**
   * The job has ended, and its files are not all in the bucket yet.
   */
  'pending': (boolean);
  /**
   * Why the last try has failed; empty if it has not.
   */
  'problem': (string);
  /**
   * Set after a failure that is no outage: its cause, and the command that repairs it.
   */
  'failure'?: (string);
  /**
   * It stays `pending`, but nothing more is tried until ExportJob is called.
   */
  'stopped'?: (boolean);
  '_failure'?: "failure";
  '_stopped'?: "stopped";
}
/**
 * A running job with a readiness check.
 */
interface JobServer__Output {
  /**
   * host:port on the job's first node.
   */
  'address': (string);
  /**
   * Its $PORT.
   */
  'port': (number);
  /**
   * When it passed its check; 0 until then.
   */
  'readyAtMs': (number);
}
/**
 * One of the programs of a job.
 */
interface JobComponent__Output {
  'name': (string);
  /**
   * As users write it: `12+gen`.
   */
  'label': (string);
  /**
   * The number for GetJob, logs, files and tunnels. The main component has that of the job.
   */
  'id': (number);
  /**
   * The number of the job.
   */
  'mainId': (number);
  /**
   * As in Job.
   */
  'pool': (string);
  'nodeCount': (number);
  'gpus'?: (number);
  /**
   * As in Job, or `ended` if its tasks have succeeded and the job still runs.
   */
  'state': (string);
  /**
   * The nodes of its newest attempt; empty while it is queued.
   */
  'nodes': (string)[];
  /**
   * host:port on its first node, and that $PORT; only while it has nodes.
   */
  'address': (string);
  'port': (number);
  /**
   * It has a readiness check.
   */
  'isServer': (boolean);
  /**
   * When the running server passed its check; 0 until then.
   */
  'readyAtMs': (number);
  /**
   * As in Invocation.
   */
  'command': (string);
  '_gpus'?: "gpus";
}
interface Job__Output {
  'id': (number);
  'name': (string);
  'workspace': (string);
  'experiment': (string);
  'pool': (string);
  /**
   * low, normal or high.
   */
  'priority': (string);
  'nodeCount': (number);
  /**
   * queued, starting, running, terminating, succeeded, failed or cancelled.
   */
  'state': (string);
  'submittedAtMs': (number);
  'submittedBy': (string);
  /**
   * When the newest attempt that ran was started.
   */
  'startedAtMs': (number);
  'endedAtMs': (number);
  /**
   * Valid once the state is succeeded or failed.
   */
  'exitCode': (number);
  /**
   * Why the job is in this state, in one line: what it waits for, or what ended it.
   */
  'reason': (string);
  /**
   * Set while the job is queued because no nodes are free for it.
   */
  'wait': (Wait__Output | null);
  /**
   * Newest last. The active attempt, if any, is the last.
   */
  'attempts': (Attempt__Output)[];
  /**
   * The job as the scheduler sees it, with all defaults, as a JSON document. It has only the names of secrets.
   */
  'specJson': (string);
  /**
   * The name of the toolkit block, e.g. customMpi.
   */
  'toolkit': (string);
  /**
   * Set for an array. Its state is that of the most advanced member, and once all have ended, the worst result.
   */
  'array': (JobArray__Output | null);
  /**
   * Set for an array task.
   */
  'member': (ArrayMember__Output | null);
  /**
   * Set for a trial of a sweep.
   */
  'trial': (Trial__Output | null);
  /**
   * The number of the alternative with which it runs or last ran, from 1; 0 for the job's first choice.
   */
  'alternative': (number);
  /**
   * The names of the job's secrets.
   */
  'secrets': (string)[];
  /**
   * When its details and files were removed; 0 if they were not. Then only its number, name and outcome are known.
   */
  'removedAtMs': (number);
  'removedBy': (string);
  /**
   * How often the job lost its nodes before it was done, and for how long its ranks had run for work that was then lost.
   */
  'evictions': (number);
  'lostMs': (number);
  /**
   * How long its ranks have run in all.
   */
  'ranMs': (number);
  /**
   * How long they ran up to the newest save, from the one before it or from their start; 0 if that is not known.
   */
  'saveGapMs': (number);
  /**
   * How long its newest save took; 0 if it has never marked the beginning of one.
   */
  'saveMs': (number);
  /**
   * How often the pool's other recent jobs lost their nodes, and in how much run time of a job of this size. Only GetJob
   * sets them, for a job that has lost work, or is on spot machines where it could.
   */
  'poolEvictions': (number);
  'poolRanMs': (number);
  /**
   * Neither is set for a removed job, and an array has no checkpoint.
   */
  'invocation': (Invocation__Output | null);
  'checkpoint': (CheckpointStatus__Output | null);
  /**
   * The logs and results that were lost with deleted machines, a line for each of the last few; absent for none.
   */
  'lostFiles'?: (string);
  /**
   * The user who holds the job, or `mesh restore`; absent unless it is held. For an array, that of its next task.
   */
  'heldBy'?: (string);
  /**
   * Tunnels into the job follow the rules of user isolation. Only GetJob sets it, for a running job.
   */
  'isolated'?: (boolean);
  /**
   * Absent unless the job is paused. Its state stays `running`, or `terminating` while it copies its outputs.
   */
  'pause'?: (JobPause__Output | null);
  /**
   * Why results on a spot or autoscaled node have no copy.
   */
  'filesAtRisk'?: (string);
  /**
   * Absent for a job that has not run, or whose record lacks it.
   */
  'goodput'?: (Goodput__Output | null);
  /**
   * How long the running attempt has been paused in all, which does not count against its time limit; absent for 0.
   */
  'pausedMs'?: (number);
  /**
   * The GPUs that it has, had or asks for, on all nodes. Absent while it waits for whole nodes.
   */
  'gpus'?: (number);
  /**
   * Absent unless the job is about to be cancelled for its idle GPUs.
   */
  'idleWarning'?: (string);
  /**
   * The work that would be lost if it ended now, in words. Only GetJob sets it, while the job or a task runs.
   */
  'unsavedWork'?: (string);
  /**
   * Absent for a job without an export.
   */
  'export'?: (ExportStatus__Output | null);
  /**
   * All its warnings, each on a line; absent for none. An array that has ended sums up those that nodes gave its tasks.
   */
  'warning'?: (string);
  /**
   * Set while a job with a readiness check runs.
   */
  'server'?: (JobServer__Output | null);
  /**
   * The components of a job that has some, the main one first. Its nodes, GPUs, start and cost are then those of the whole. Its
   * attempts, invocation, logs and files are those of the main component.
   */
  'components': (JobComponent__Output)[];
  /**
   * Set if this is not a job of its own, but another component than the main one. Lists leave these out.
   */
  'component'?: (JobComponent__Output | null);
  /**
   * Set if a word tells users more than `state`: held or paused.
   */
  'displayState'?: (string);
  '_isolated'?: "isolated";
  '_lostFiles'?: "lostFiles";
  '_heldBy'?: "heldBy";
  '_pause'?: "pause";
  '_filesAtRisk'?: "filesAtRisk";
  '_goodput'?: "goodput";
  '_pausedMs'?: "pausedMs";
  '_gpus'?: "gpus";
  '_idleWarning'?: "idleWarning";
  '_unsavedWork'?: "unsavedWork";
  '_export'?: "export";
  '_warning'?: "warning";
  '_server'?: "server";
  '_component'?: "component";
  '_displayState'?: "displayState";
}
/**
 * The disk space that ended jobs take on a node.
 */
interface Leftovers__Output {
  'jobs': (number);
  'bytes': (number);
  /**
   * How much of it are output texts.
   */
  'outputBytes': (number);
  /**
   * The bytes of the largest jobs, running ones included, by job number.
   */
  'largest': ({
    [key: string]: number;
  });
  /**
   * A folder on that disk, and its free bytes.
   */
  'folder': (string);
  'freeBytes': (number);
}
interface Finding__Output {
  /**
   * error, warning or note.
   */
  'grade': (string);
  'what': (string);
  /**
   * The consequence.
   */
  'why': (string);
  /**
   * The next step, with its command if there is one.
   */
  'cure': (string);
}
interface ListFindingsReply__Output {
  /**
   * At most 100, the worst first.
   */
  'findings': (Finding__Output)[];
  /**
   * How many follow.
   */
  'more': (number);
  /**
   * The subjects that were checked.
   */
  'checked': (string)[];
}
interface Voter__Output {
  'name': (string);
  'number': (number);
  /**
   * voter or learner.
   */
  'role': (string);
  'leader': (boolean);
  /**
   * `automatic`, `preferred` or `barred`.
   */
  'wish': (string);
  'failureDomain': (string);
  'spot': (boolean);
  /**
   * As in Node.
   */
  'state': (string);
  /**
   * Up to this index, its log is known to equal the leader's.
   */
  'match': (number);
  /**
   * How many entries it lacks.
   */
  'behind': (number);
  /**
   * How long it has been silent; -1 if it has sent nothing since this daemon started.
   */
  'silentMs': (number);
}
interface ListVotersReply__Output {
  /**
   * By number.
   */
  'members': (Voter__Output)[];
  /**
   * The nodes that should vote.
   */
  'wanted': (string)[];
  /**
   * The leader's next step towards these voters, or what it waits for; empty once they vote.
   */
  'doing': (string);
  /**
   * The index at which the leader's log ends.
   */
  'lastIndex': (number);
  'term': (number);
  /**
   * A voter that has been lost for this long is replaced.
   */
  'voterReplaceAfterMs': (number);
  /**
   * Rises by one with each recovery, and jumps with each restore; then the time of the last one (0 for never).
   */
  'recoveryEpoch': (number);
  'recoveredAtMs': (number);
  /**
   * The members that were excluded at the recovery. They can never return.
   */
  'leftBehind': (string)[];
  /**
   * The most daemons that vote.
   */
  'votersMax': (number);
  /**
   * How many of the voters that answer now may fail before the mesh loses its quorum.
   */
  'toleratedFailures'?: (number);
  '_toleratedFailures'?: "toleratedFailures";
}
interface SweepMetric__Output {
  /**
   * E.g. val_loss.
   */
  'name': (string);
  /**
   * minimize or maximize.
   */
  'goal': (string);
}
interface EarlyStopping__Output {
  /**
   * The step at which trials are first compared.
   */
  'firstRung': (number);
  /**
   * One in this many trials passes a rung. The next rung is at this many times the step.
   */
  'divisor': (number);
}
interface RankedTrial__Output {
  /**
   * The trial's newest job.
   */
  'jobId': (number);
  /**
   * As in Job.
   */
  'name': (string);
  /**
   * As in Job.
   */
  'state': (string);
  /**
   * Its parameters and its value.
   */
  'trial': (Trial__Output | null);
}
interface Sweep__Output {
  'id': (number);
  'name': (string);
  'trials': (number);
  /**
   * The most trials that are queued or run at one time.
   */
  'atOnce': (number);
  /**
   * Counts the submitted trials by the state of their newest job, except those that will be submitted again.
   */
  'trialsByState': ({
    [key: string]: number;
  });
  'submittedAtMs': (number);
  'submittedBy': (string);
  /**
   * Why no more trials are submitted; empty while the sweep goes on.
   */
  'stopped': (string);
  'sweepFile': (string);
  /**
   * As in Job.
   */
  'heldBy'?: (string);
  /**
   * All submitted trials have ended, and no more will follow.
   */
  'ended'?: (boolean);
  /**
   * As in the sweep's file.
   */
  'metric'?: (SweepMetric__Output | null);
  /**
   * As in the sweep's file.
   */
  'earlyStopping'?: (EarlyStopping__Output | null);
  /**
   * As in the sweep's file.
   */
  'maxFailures'?: (number);
  /**
   * How many of the cancelled trials were stopped early.
   */
  'stoppedEarly'?: (number);
  /**
   * The best of the trials that succeeded with a finite value; absent for none.
   */
  'bestJobId'?: (number);
  /**
   * Set if a trial has succeeded and none has reported the metric, or if nodes have different images.
   */
  'warning'?: (string);
  /**
   * The trials that have a value, the best first: those that succeeded or still may, then the others, then NaN.
   */
  'ranking': (RankedTrial__Output)[];
  /**
   * Absent if its trials have no export.
   */
  'export'?: (ExportStatus__Output | null);
  /**
   * Only from StopSweep, as in CancelJobReply.
   */
  'remark'?: (string);
  '_heldBy'?: "heldBy";
  '_ended'?: "ended";
  '_metric'?: "metric";
  '_earlyStopping'?: "earlyStopping";
  '_maxFailures'?: "maxFailures";
  '_stoppedEarly'?: "stoppedEarly";
  '_bestJobId'?: "bestJobId";
  '_warning'?: "warning";
  '_export'?: "export";
  '_remark'?: "remark";
}
interface JobSummary__Output {
  /**
   * Its number.
   */
  'id': (number);
  /**
   * job, array (also for a map) or sweep.
   */
  'kind': (string);
  /**
   * As in Job.
   */
  'name': (string);
  /**
   * The submitter.
   */
  'user': (string);
  /**
   * As in Job. A sweep's follows from its trials as an array's from its tasks, without those that were stopped early.
   */
  'state': (string);
  /**
   * Why it waits, failed or was cancelled.
   */
  'reason': (string);
  /**
   * The request of the job, or of each task or trial, e.g. `2 GPUs`.
   */
  'size': (string);
  /**
   * As in Job.
   */
  'submittedAtMs': (number);
  /**
   * How long its newest attempt has run. For an array or sweep, the time from the first start to the last end.
   */
  'elapsedMs': (number);
  /**
   * As in Job.
   */
  'array': (JobArray__Output | null);
  /**
   * As in Job.
   */
  'member': (ArrayMember__Output | null);
  /**
   * Set for a sweep, with the first trial of its ranking, and without its file.
   */
  'sweep': (Sweep__Output | null);
  /**
   * Its beginning, in one line.
   */
  'command'?: (string);
  /**
   * As in Job; for an array or a sweep, the GPUs of its running jobs.
   */
  'gpus'?: (number);
  'unsavedWork'?: (string);
  /**
   * The beginning of that in Job.
   */
  'warning'?: (string);
  /**
   * As in Job.
   */
  'displayState'?: (string);
  '_command'?: "command";
  '_gpus'?: "gpus";
  '_unsavedWork'?: "unsavedWork";
  '_warning'?: "warning";
  '_displayState'?: "displayState";
}
interface SearchJobsReply__Output {
  /**
   * In the requested order.
   */
  'jobs': (JobSummary__Output)[];
  /**
   * The number of matches on all pages.
   */
  'total': (number);
  /**
   * Counts the matches as if `states` were empty.
   */
  'jobsByState': ({
    [key: string]: number;
  });
  /**
   * How many further matches `with_failed_tasks` gives the state `failed`.
   */
  'partlyFailed'?: (number);
  '_partlyFailed'?: "partlyFailed";
}
/**
 * A running job that has done nothing for long: no output, checkpoint or computation on any of its nodes.
 */
interface IdleJob__Output {
  'jobId': (number);
  'name': (string);
  'user': (string);
  'pool': (string);
  'gpus': (number);
  'sinceMs': (number);
}
/**
 * The allocated GPUs, by their newest readings. A GPU without a reading is in neither count.
 */
interface GpuActivity__Output {
  'computing': (number);
  'idle': (number);
  /**
   * The jobs that hold the idle ones, with the number of these: at most 100, the largest first.
   */
  'idleHolders': (IdleJob__Output)[];
}
interface Mesh__Output {
  'id': (string);
  'leader': (string);
  'term': (number);
  /**
   * Index of the newest applied command.
   */
  'applied': (number);
  'voters': (string)[];
  'nodesByState': ({
    [key: string]: number;
  });
  'jobsByState': ({
    [key: string]: number;
  });
  'gpus': (number);
  'gpusUsed': (number);
  'slots': (number);
  'slotsUsed': (number);
  'version': (string);
  /**
   * The mesh needs the testimony of half of these to give up a lost node. While the set changes, this is the old one.
   */
  'witnesses': (string)[];
  /**
   * At most 100, the largest first.
   */
  'idleJobs': (IdleJob__Output)[];
  /**
   * The caller's role: reader, contributor, operator or owner.
   */
  'role': (string);
  /**
   * The only workspace that the role is for; empty for all.
   */
  'workspace': (string);
  /**
   * Set if `slots_used` is rounded up, because jobs have parts of slots.
   */
  'exactSlotsUsed'?: (number);
  /**
   * The same for jobs without GPUs.
   */
  'idleCpuJobs': (IdleJob__Output)[];
  /**
   * Whether users and workspaces are isolated from each other.
   */
  'userIsolation'?: (boolean);
  /**
   * The number of users and API tokens that may submit jobs, but have no rights on the machines.
   */
  'confinedUsers'?: (number);
  'gpuActivity'?: (GpuActivity__Output | null);
  /**
   * Contributors may change only their own jobs and data sets; absent if they may change all.
   */
  'ownJobsOnly'?: (boolean);
  /**
   * The caller's name.
   */
  'caller'?: (string);
  /**
   * As `nodes_by_state`, but by the `display_state` of the nodes that have one. Empty if the leader does not say.
   */
  'nodesByDisplayState': ({
    [key: string]: number;
  });
  /**
   * The data format in force: the newest that all nodes understand. It rises when the last node is upgraded. Absent if the leader does not say.
   */
  'format'?: (number);
  '_exactSlotsUsed'?: "exactSlotsUsed";
  '_userIsolation'?: "userIsolation";
  '_confinedUsers'?: "confinedUsers";
  '_gpuActivity'?: "gpuActivity";
  '_ownJobsOnly'?: "ownJobsOnly";
  '_caller'?: "caller";
  '_format'?: "format";
}
/**
 * The newest sample of a GPU. Values that the driver does not report are absent.
 */
interface GpuReading__Output {
  'utilizationPercent'?: (number);
  'memoryUsedMib'?: (number);
  'powerWatts'?: (number);
  'powerLimitWatts'?: (number);
  'temperatureCelsius'?: (number);
  /**
   * Memory errors since the driver was loaded.
   */
  'uncorrectableErrors'?: (number);
  /**
   * The slowdowns that the hardware forces, e.g. hw_thermal_slowdown.
   */
  'slowdowns': (string)[];
  /**
   * How long it has computed nothing; 0 while it computes. A kernel that only waits for other ranks computes nothing.
   */
  'idleMs'?: (number);
  '_utilizationPercent'?: "utilizationPercent";
  '_memoryUsedMib'?: "memoryUsedMib";
  '_powerWatts'?: "powerWatts";
  '_powerLimitWatts'?: "powerLimitWatts";
  '_temperatureCelsius'?: "temperatureCelsius";
  '_uncorrectableErrors'?: "uncorrectableErrors";
  '_idleMs'?: "idleMs";
}
/**
 * A GPU, or one MIG device of a split GPU. Each device has its own uuid, memory and jobs.
 */
interface Gpu__Output {
  'index': (number);
  'uuid': (string);
  'name': (string);
  /**
   * 0 if unknown.
   */
  'memoryMib': (number);
  'pciBusId': (string);
  'healthy': (boolean);
  'reasons': (string)[];
  /**
   * The job that uses the GPU, or several jobs that share it; empty if it is free.
   */
  'jobIds': (number)[];
  /**
   * Why jobs cannot get this GPU although it may be healthy. The last of the reasons explains it. foreign: a process
   * that gpumesh did not start uses it. quarantined: it is not proven that all processes of a past job have ended
   * there. Else empty.
   */
  'withheld': (string);
  /**
   * The indexes of the GPUs with the best links to this one; empty if all links are alike or unknown.
   */
  'nearest': (number)[];
  /**
   * When the GPU became unhealthy; 0 while it is healthy.
   */
  'sickSinceMs': (number);
  /**
   * Absent for a MIG device, and if the node has sent none in the last 30 s.
   */
  'reading'?: (GpuReading__Output | null);
  /**
   * Its node sends no heartbeats, so `healthy` and `withheld` are only its last report.
   */
  'unknown'?: (boolean);
  '_reading'?: "reading";
  '_unknown'?: "unknown";
}
interface Interface__Output {
  'name': (string);
  'address': (string);
  'cidr': (string);
  'speedMbps': (number);
  'up': (boolean);
}
interface Drain__Output {
  'sinceMs': (number);
  'by': (string);
  'reason': (string);
  /**
   * When the jobs that still run there are moved; 0 if they may finish.
   */
  'deadlineMs': (number);
  /**
   * The queued jobs that were to start on the node, such as a gang that has left it for a short job.
   */
  'waitingJobs': (number)[];
}
/**
 * The resources that one job uses on one node.
 */
interface HeldShare__Output {
  'jobId': (number);
  'name': (string);
  /**
   * As in Job.
   */
  'state': (string);
  'attempt': (number);
  /**
   * 0 if its ranks have not started.
   */
  'startedAtMs': (number);
  'gpus': (number);
  'slots': (number);
  /**
   * When its time limit or its deadline ends it; 0 if it has neither, or has not started.
   */
  'untilMs': (number);
  /**
   * 0 if the job asks for no amount of memory.
   */
  'memoryMib': (number);
  /**
   * The part of its single GPU, such as 0.5, or a MIG device such as 1g.10gb. Empty if it has whole GPUs.
   */
  'gpuPart': (string);
  /**
   * Set if `slots` is rounded up, because jobs have parts of slots.
   */
  'exactSlots'?: (number);
  /**
   * The user who submitted the job; absent if its workspace is hidden from the caller.
   */
  'user'?: (string);
  /**
   * Set for a component of a job, e.g. `12+gen`. `job_id` is then the `id` of that JobComponent.
   */
  'label'?: (string);
  /**
   * Set if a word tells users more than `state`: paused, or unknown if the job may still run on this lost node.
   */
  'displayState'?: (string);
  '_exactSlots'?: "exactSlots";
  '_user'?: "user";
  '_label'?: "label";
  '_displayState'?: "displayState";
}
interface Reservation__Output {
  /**
   * As in ReserveNodesRequest.
   */
  'forWhom': (string)[];
  'fromMs': (number);
  'untilMs': (number);
  'by': (string);
  'reason': (string);
}
interface Clearing__Output {
  'atMs': (number);
  'by': (string);
  'reason': (string);
}
interface VolumeSupport__Output {
  /**
   * Such as s3, as in the table of docs/jobs/volumes.md.
   */
  'kind': (string);
  /**
   * Why the node cannot mount them: a command that installs what is missing, or what its kernel lacks. Empty if it can.
   */
  'missing': (string);
}
/**
 * A port of an adapter for remote direct memory access.
 */
interface RdmaPort__Output {
  /**
   * As NCCL names it, e.g. `mlx5_0:1`.
   */
  'name': (string);
  /**
   * InfiniBand, EFA or RoCE.
   */
  'kind': (string);
  /**
   * 0 if the driver does not report it.
   */
  'rateGbps': (number);
  'up': (boolean);
}
interface Node__Output {
  'name': (string);
  'number': (number);
  /**
   * joining, preparing, idle, busy, draining, unhealthy or lost.
   */
  'state': (string);
  'reason': (string);
  'address': (string);
  'pool': (string);
  'spot': (boolean);
  'version': (string);
  /**
   * voter, learner or client. `leader` says whether it leads.
   */
  'raftRole': (string);
  'leader': (boolean);
  'cpus': (number);
  'memoryMib': (number);
  'slots': (number);
  'slotsUsed': (number);
  'driver': (string);
  'gpus': (Gpu__Output)[];
  'interfaces': (Interface__Output)[];
  'jobs': (number)[];
  'sinceMs': (number);
  /**
   * Set while the node is drained and takes no new jobs.
   */
  'drain': (Drain__Output | null);
  /**
   * The time since the node last renewed its lease; -1 if it is not known, or if no renewal is expected.
   */
  'silentMs': (number);
  /**
   * The resources that each job uses on this node, in the order of `jobs`.
   */
  'shares': (HeldShare__Output)[];
  /**
   * KEY=VALUE. Jobs can choose nodes by their labels.
   */
  'labels': (string)[];
  /**
   * Set until the reservation is over.
   */
  'reservation': (Reservation__Output | null);
  /**
   * The last confirmation that the node was checked, see ClearNodes.
   */
  'cleared': (Clearing__Output | null);
  /**
   * The part of memory_mib that jobs can get, and the part that is reserved for the present jobs.
   */
  'memoryForJobsMib': (number);
  'memoryUsedMib': (number);
  /**
   * How much memory each process of a job may lock; -1 for all of it. Network cards need locked memory for direct access.
   */
  'lockableMemoryKib': (number);
  /**
   * Which kinds of volumes it can mount; empty if its daemon does not say.
   */
  'volumes': (VolumeSupport__Output)[];
  /**
   * Set if `slots_used` is rounded up, because jobs have parts of slots.
   */
  'exactSlotsUsed'?: (number);
  'rdmaPorts': (RdmaPort__Output)[];
  /**
   * Whether the daemon is root and may mount.
   */
  'canMount'?: (boolean);
  /**
   * Of its CPUs: x64 or arm64. Empty if its daemon does not say.
   */
  'architecture': (string);
  /**
   * Its HTTPS port, such as https://10.0.0.4:7481. Absent if it has none, or if its daemon does not say.
   */
  'httpsUrl'?: (string);
  /**
   * Set if a word tells users more than `state`: drained (it is draining, and has no jobs) or reserved (it is idle).
   */
  'displayState'?: (string);
  /**
   * Set if there is more to say than `reason`: the deadline of its drain, or its reservation.
   */
  'displayReason'?: (string);
  '_exactSlotsUsed'?: "exactSlotsUsed";
  '_canMount'?: "canMount";
  '_httpsUrl'?: "httpsUrl";
  '_displayState'?: "displayState";
  '_displayReason'?: "displayReason";
}
interface Quota__Output {
  'workspace': (string);
  'pool': (string);
  'gpus'?: (number);
  'jobs'?: (number);
  'jobsUsed': (number);
  'gpusUsed': (number);
  /**
   * In the quota of a user, which has no workspace.
   */
  'user': (string);
  '_gpus'?: "gpus";
  '_jobs'?: "jobs";
}
/**
 * The use of a pool by a workspace, or by a user in all workspaces.
 */
interface Share__Output {
  'pool': (string);
  'workspace'?: (string);
  'user'?: (string);
  'slots': (number);
  /**
   * The recent use. Each midnight (UTC), all earlier use is halved.
   */
  'gpuHours': (number);
  'slotHours': (number);
  /**
   * Its part of the penalty of its jobs, which the queue treats as if they had been submitted later. The parts of a
   * job's user, workspace and size add up, and the sum is damped to less than a week.
   */
  'lagSeconds': (number);
  /**
   * In use now; half a GPU counts as 0.5.
   */
  'gpus': (number);
  /**
   * Set if `slots` is rounded up, because jobs have parts of slots.
   */
  'exactSlots'?: (number);
  /**
   * How much of `lag_seconds` is for what a user holds now. The rest is for recent use.
   */
  'heldLagSeconds': (number);
  'holder'?: "workspace" | "user";
  '_exactSlots'?: "exactSlots";
}
/**
 * The usage of jobs, including removed ones. A job counts on the day on which it ended, and today until then.
 */
interface UsageLine__Output {
  /**
   * The values of what was asked for, in its order: names, days such as 2026-05-04 (for a week, its Monday), months such as
   * 2026-05. Names are empty for jobs that were removed on days with more than 100 different ones.
   */
  'by': (string)[];
  'jobs': (number);
  'succeeded': (number);
  'gpuHours': (number);
  'slotHours': (number);
  /**
   * The share of the sampled GPU time in which the GPUs computed nothing, from 0 to 1; absent without samples.
   */
  'idleShare'?: (number);
  'goodput'?: (Goodput__Output | null);
  /**
   * The time for which machines of pools were paid and had no job. Only in lines by pool or time.
   */
  'idleMachineHours'?: (number);
  'idleMachineCost'?: (number);
  '_idleShare'?: "idleShare";
  '_goodput'?: "goodput";
  '_idleMachineHours'?: "idleMachineHours";
  '_idleMachineCost'?: "idleMachineCost";
}
/** One fault of an input: its place, what was found there, and what is allowed. */
interface Fault {
  /** Where in the document, e.g. `properties.customMpiSettings.processCount`; empty for the whole. */
  readonly path: string;
  readonly found: string;
  readonly allowed: string;
}
/**
 * Something that still depends on the old key.
 */
interface PendingInRotation__Output {
  /**
   * node, machine, user or api-token.
   */
  'kind': (string);
  'name': (string);
  /**
   * The leader is about to update it, and nobody has to act.
   */
  'automatic': (boolean);
  /**
   * The next step, as text for users.
   */
  'advice': (string);
}
/**
 * The newest rotation.
 */
interface CaRotation__Output {
  /**
   * 1 for the first rotation of a mesh; 0 before it.
   */
  'number': (number);
  /**
   * none, rotating (both keys are trusted) or retired (the old key is refused).
   */
  'stage': (string);
  /**
   * When this stage began.
   */
  'sinceMs': (number);
  'pending': (PendingInRotation__Output)[];
  /**
   * The user of each client key that got a certificate while both keys were trusted.
   */
  'certifiedUsers': (string)[];
}
/**
 * Without `source` and `ended_as`, nothing has happened for some seconds: call again with `after`.
 */
interface AwaitCheckpointReply__Output {
  /**
   * As in the request, or the number that its absence has meant.
   */
  'after': (number);
  /**
   * The next declared save that the job has. The job has replaced those between `after` and this one.
   */
  'number': (number);
  /**
   * That save as a job file's `data.from` takes it, such as `job://12@save3/out/checkpoint-800`.
   */
  'source': (string);
  /**
   * The state of a job that has ended, and has no further save.
   */
  'endedAs': (string);
}
interface BackupSchedule__Output {
  /**
   * Empty if there is no schedule.
   */
  'folder': (string);
  'everyMs': (number);
  'keep': (number);
  /**
   * When the newest backup was written, and on which node; 0 and empty before the first.
   */
  'writtenAtMs': (number);
  'writtenOn': (string);
  /**
   * Why the newest try failed; empty if it did not.
   */
  'failure': (string);
}
/**
 * One way for a pool to get machines. An absent field is as in the pool's plan.
 */
interface PoolChoice {
  'size'?: (string);
  'gpus'?: (number);
  'gpuName'?: (string);
  'cpus'?: (number);
  'memoryMib'?: (number);
  'pricePerHour'?: (number | string);
  'spotPricePerHour'?: (number | string);
  /**
   * For the provider, such as region, zone or reservation.
   */
  'options'?: ({
    [key: string]: string;
  });
  /**
   * Only in replies, as the next.
   */
  'name'?: (string);
  /**
   * The provider's last refusal; empty for none.
   */
  'trouble'?: (string);
  '_size'?: "size";
  '_gpus'?: "gpus";
  '_gpuName'?: "gpuName";
  '_cpus'?: "cpus";
  '_memoryMib'?: "memoryMib";
  '_pricePerHour'?: "pricePerHour";
  '_spotPricePerHour'?: "spotPricePerHour";
}
/**
 * One way for a pool to get machines. An absent field is as in the pool's plan.
 */
interface PoolChoice__Output {
  'size'?: (string);
  'gpus'?: (number);
  'gpuName'?: (string);
  'cpus'?: (number);
  'memoryMib'?: (number);
  'pricePerHour'?: (number);
  'spotPricePerHour'?: (number);
  /**
   * For the provider, such as region, zone or reservation.
   */
  'options': ({
    [key: string]: string;
  });
  /**
   * Only in replies, as the next.
   */
  'name': (string);
  /**
   * The provider's last refusal; empty for none.
   */
  'trouble': (string);
  '_size'?: "size";
  '_gpus'?: "gpus";
  '_gpuName'?: "gpuName";
  '_cpus'?: "cpus";
  '_memoryMib'?: "memoryMib";
  '_pricePerHour'?: "pricePerHour";
  '_spotPricePerHour'?: "spotPricePerHour";
}
interface PoolChoices {
  /**
   * By preference, at most 32.
   */
  'list'?: (PoolChoice)[];
}
interface PoolChoices__Output {
  /**
   * By preference, at most 32.
   */
  'list': (PoolChoice__Output)[];
}
interface PoolPlan {
  /**
   * The provider that makes the machines. By default the only provider that the mesh has.
   */
  'provider'?: (string);
  /**
   * The provider's name for such a machine.
   */
  'size'?: (string);
  'gpus'?: (number);
  /**
   * For example NVIDIA A100 80GB PCIe.
   */
  'gpuName'?: (string);
  'cpus'?: (number);
  'memoryMib'?: (number);
  'pricePerHour'?: (number | string);
  /**
   * How many machines the mesh makes at least and at most.
   */
  'dedicatedLeast'?: (number);
  'dedicatedMost'?: (number);
  'spotLeast'?: (number);
  'spotMost'?: (number);
  /**
   * A machine that no job needs for this long goes.
   */
  'idleSeconds'?: (number);
  /**
   * Users with a role for another workspace cannot use the pool. Empty if everybody can.
   */
  'workspace'?: (string);
  /**
   * The VM image, as the provider names it. Here and below, an empty value restores the provider's default.
   */
  'image'?: (string);
  /**
   * The size of the boot disk.
   */
  'diskGib'?: (number);
  /**
   * Azure: PUBLISHER:PRODUCT:NAME of a marketplace image with terms.
   */
  'imagePlan'?: (string);
  /**
   * Azure: Standard or TrustedLaunch.
   */
  'securityType'?: (string);
  /**
   * Azure: the name of a flexible scale set in the VMs' resource group.
   */
  'scaleSet'?: (string);
  /**
   * Azure: use SR-IOV for Ethernet.
   */
  'acceleratedNetworking'?: (boolean);
  /**
   * The folder on each VM for jobs and artifacts.
   */
  'scratch'?: (string);
  /**
   * Azure: the name of an availability set in the VMs' resource group. Not for spot VMs.
   */
  'availabilitySet'?: (string);
  /**
   * By default the same as price_per_hour.
   */
  'spotPricePerHour'?: (number | string);
  /**
   * In a shortage, idle machines stay for so long while a gang waits for more. 0 gives a part of a new gang back at once.
   */
  'gangWaitSeconds'?: (number);
  /**
   * A change replaces all of them.
   */
  'choices'?: (PoolChoices | null);
  /**
   * A new machine powers off after so long without a leader; 0 for never.
   */
  'powerOffAfterSeconds'?: (number);
  '_provider'?: "provider";
  '_size'?: "size";
  '_gpus'?: "gpus";
  '_gpuName'?: "gpuName";
  '_cpus'?: "cpus";
  '_memoryMib'?: "memoryMib";
  '_pricePerHour'?: "pricePerHour";
  '_dedicatedLeast'?: "dedicatedLeast";
  '_dedicatedMost'?: "dedicatedMost";
  '_spotLeast'?: "spotLeast";
  '_spotMost'?: "spotMost";
  '_idleSeconds'?: "idleSeconds";
  '_workspace'?: "workspace";
  '_image'?: "image";
  '_diskGib'?: "diskGib";
  '_imagePlan'?: "imagePlan";
  '_securityType'?: "securityType";
  '_scaleSet'?: "scaleSet";
  '_acceleratedNetworking'?: "acceleratedNetworking";
  '_scratch'?: "scratch";
  '_availabilitySet'?: "availabilitySet";
  '_spotPricePerHour'?: "spotPricePerHour";
  '_gangWaitSeconds'?: "gangWaitSeconds";
  '_choices'?: "choices";
  '_powerOffAfterSeconds'?: "powerOffAfterSeconds";
}
interface PoolPlan__Output {
  /**
   * The provider that makes the machines. By default the only provider that the mesh has.
   */
  'provider'?: (string);
  /**
   * The provider's name for such a machine.
   */
  'size'?: (string);
  'gpus'?: (number);
  /**
   * For example NVIDIA A100 80GB PCIe.
   */
  'gpuName'?: (string);
  'cpus'?: (number);
  'memoryMib'?: (number);
  'pricePerHour'?: (number);
  /**
   * How many machines the mesh makes at least and at most.
   */
  'dedicatedLeast'?: (number);
  'dedicatedMost'?: (number);
  'spotLeast'?: (number);
  'spotMost'?: (number);
  /**
   * A machine that no job needs for this long goes.
   */
  'idleSeconds'?: (number);
  /**
   * Users with a role for another workspace cannot use the pool. Empty if everybody can.
   */
  'workspace'?: (string);
  /**
   * The VM image, as the provider names it. Here and below, an empty value restores the provider's default.
   */
  'image'?: (string);
  /**
   * The size of the boot disk.
   */
  'diskGib'?: (number);
  /**
   * Azure: PUBLISHER:PRODUCT:NAME of a marketplace image with terms.
   */
  'imagePlan'?: (string);
  /**
   * Azure: Standard or TrustedLaunch.
   */
  'securityType'?: (string);
  /**
   * Azure: the name of a flexible scale set in the VMs' resource group.
   */
  'scaleSet'?: (string);
  /**
   * Azure: use SR-IOV for Ethernet.
   */
  'acceleratedNetworking'?: (boolean);
  /**
   * The folder on each VM for jobs and artifacts.
   */
  'scratch'?: (string);
  /**
   * Azure: the name of an availability set in the VMs' resource group. Not for spot VMs.
   */
  'availabilitySet'?: (string);
  /**
   * By default the same as price_per_hour.
   */
  'spotPricePerHour'?: (number);
  /**
   * In a shortage, idle machines stay for so long while a gang waits for more. 0 gives a part of a new gang back at once.
   */
  'gangWaitSeconds'?: (number);
  /**
   * A change replaces all of them.
   */
  'choices'?: (PoolChoices__Output | null);
  /**
   * A new machine powers off after so long without a leader; 0 for never.
   */
  'powerOffAfterSeconds'?: (number);
  '_provider'?: "provider";
  '_size'?: "size";
  '_gpus'?: "gpus";
  '_gpuName'?: "gpuName";
  '_cpus'?: "cpus";
  '_memoryMib'?: "memoryMib";
  '_pricePerHour'?: "pricePerHour";
  '_dedicatedLeast'?: "dedicatedLeast";
  '_dedicatedMost'?: "dedicatedMost";
  '_spotLeast'?: "spotLeast";
  '_spotMost'?: "spotMost";
  '_idleSeconds'?: "idleSeconds";
  '_workspace'?: "workspace";
  '_image'?: "image";
  '_diskGib'?: "diskGib";
  '_imagePlan'?: "imagePlan";
  '_securityType'?: "securityType";
  '_scaleSet'?: "scaleSet";
  '_acceleratedNetworking'?: "acceleratedNetworking";
  '_scratch'?: "scratch";
  '_availabilitySet'?: "availabilitySet";
  '_spotPricePerHour'?: "spotPricePerHour";
  '_gangWaitSeconds'?: "gangWaitSeconds";
  '_choices'?: "choices";
  '_powerOffAfterSeconds'?: "powerOffAfterSeconds";
}
/**
 * With this a script may call the HTTPS port.
 */
interface ApiToken__Output {
  /**
   * Jobs that the script submits go by this name.
   */
  'name': (string);
  /**
   * As for a user.
   */
  'role': (string);
  'sinceMs': (number);
  'expiresAtMs': (number);
  'madeBy': (string);
  'workspace': (string);
}
interface CreateApiTokenReply__Output {
  'kept': (ApiToken__Output | null);
  /**
   * The script sends it as `Authorization: Bearer TOKEN`.
   */
  'token': (string);
  /**
   * Where to call, such as https://10.0.0.4:7481. The mesh's authority has signed the port's certificate.
   */
  'url': (string);
}
/**
 * A join token without its secret, which the mesh does not know.
 */
interface KeptJoinToken__Output {
  'id': (string);
  'expiresAtMs': (number);
  'pool': (string);
  'spot': (boolean);
  'uses': (number);
  'node': (string);
  /**
   * How many machines have joined with it.
   */
  'used': (number);
  'madeBy': (string);
}
interface CreateJoinTokenReply__Output {
  'token': (string);
  'expiresAtMs': (number);
  /**
   * The line that installs gpumesh on an empty machine and lets it join. Empty if the leader serves no installer.
   */
  'joinLine': (string);
  /**
   * The token as the mesh keeps it.
   */
  'kept': (KeptJoinToken__Output | null);
}
interface EnvironmentFolder__Output {
  /**
   * The absolute path at which the job finds it.
   */
  'path': (string);
  /**
   * A private tree that the same user has stored.
   */
  'content': (Content__Output | null);
}
interface UploadedEnvironment__Output {
  /**
   * Of the machine that it comes from: x64 or arm64.
   */
  'architecture': (string);
  /**
   * The environment itself, a venv's base interpreter, and editable installs; at most 64.
   */
  'folders': (EnvironmentFolder__Output)[];
  /**
   * The import roots of editable installs that are in the job's code, relative to it.
   */
  'importPaths': (string)[];
  /**
   * The submitter's working directory. A job cannot write there if its node has that path only for the environment.
   */
  'submittedFrom'?: (string);
  '_submittedFrom'?: "submittedFrom";
}
interface DataFolder__Output {
  /**
   * The data set's relative path, such as data/images.
   */
  'path': (string);
  /**
   * From PutTree, or a tar file from PutContent.
   */
  'content': (Content__Output | null);
  /**
   * The path is a single file. The content has it under the path's last name.
   */
  'isFile'?: (boolean);
  '_isFile'?: "isFile";
}
interface UploadedData__Output {
  'folders': (DataFolder__Output)[];
}
/**
 * The items of a map. A task's command line gets its batch as "$@".
 */
interface Items__Output {
  /**
   * From PutContent, or from PutTree: then the bytes of its files, joined in the order of their paths.
   * Each batch has two sections: its items, each ended by NUL, and a tar file that is unpacked in the
   * task's working directory, or nothing. A table follows with the offset of each section and of itself, each as 6
   * bytes, big-endian.
   */
  'content': (Content__Output | null);
  /**
   * The number of items, at most a million.
   */
  'count': (number);
  /**
   * The number of items in each batch but the last.
   */
  'batch': (number);
  /**
   * The map succeeds with up to so many failed items. No task starts once more items, or more tasks, have failed.
   */
  'maxFailures': (number);
  /**
   * Put before each item, after the job's variables in it are replaced.
   */
  'prefix': (string);
  /**
   * One failed item makes the map fail. `max_failures` then only stops its tasks; give `count` to run all items.
   */
  'allMustSucceed'?: (boolean);
  /**
   * The pattern by which the items were found in the working directory. A task fails if its job's chain brings further
   * files that match it into a folder that has items.
   */
  'over'?: (string);
  '_allMustSucceed'?: "allMustSucceed";
  '_over'?: "over";
}
interface UnixAccount__Output {
  'name': (string);
  'uid': (number);
}
interface FindFolderReply__Output {
  /**
   * The first of those nodes on which the folder is missing, or closed to the user.
   */
  'lacking': (string)[];
  /**
   * Those that did not answer, if the request asks for them apart.
   */
  'silent': (string)[];
  /**
   * The account of the caller's job on the first of the nodes that has the folder.
   */
  'account'?: (UnixAccount__Output | null);
  '_account'?: "account";
}
/**
 * The GPUs that one attempt held on one node.
 */
interface GpuAllocation__Output {
  'jobId': (number);
  'name': (string);
  'user': (string);
  'node': (string);
  'gpuIndexes': (number)[];
  'fromMs': (number);
  /**
   * 0 while it lasts.
   */
  'untilMs': (number);
  /**
   * `preempted` or `moved` if the attempt ended so, and the text of that event, which has the reason; else absent.
   */
  'outcome'?: (string);
  'reason'?: (string);
  '_outcome'?: "outcome";
  '_reason'?: "reason";
}
interface GpuHistory__Output {
  /**
   * The time that the reply covers. It begins later than asked if the events do, or if there are too many allocations.
   */
  'fromMs': (number);
  'untilMs': (number);
  /**
   * The 2000 that ended last, sorted by their beginning.
   */
  'allocations': (GpuAllocation__Output)[];
  /**
   * Jobs of workspaces that are hidden from the caller are left out.
   */
  'hasHiddenJobs'?: (boolean);
  '_hasHiddenJobs'?: "hasHiddenJobs";
}
interface AuditEntry__Output {
  'atMs': (number);
  /**
   * Empty if nobody is known by what the caller showed.
   */
  'user': (string);
  /**
   * The caller's address.
   */
  'from': (string);
  /**
   * The name of the call in api.proto, or method and path of Batch AI's API.
   */
  'call': (string);
  /**
   * The object of the call, such as `job 12`.
   */
  'subject': (string);
  /**
   * Why the mesh did not do it; empty if it did.
   */
  'refusal': (string);
  /**
   * The node whose daemon was called.
   */
  'node': (string);
}
interface ListAuditReply__Output {
  /**
   * Oldest first.
   */
  'entries': (AuditEntry__Output)[];
  /**
   * The nodes whose entries are missing because they did not answer.
   */
  'silentNodes': (string)[];
}
interface DataSet__Output {
  'name': (string);
  'files': (number);
  /**
   * The size of its files; that of their tar file if it was put without `file_bytes`.
   */
  'bytes': (number);
  'putBy': (string);
  'putAtMs': (number);
  /**
   * The nodes that keep it. Other nodes have it while they run jobs that read it, and some days longer.
   */
  'nodes': (string)[];
  /**
   * The jobs that name it and have not ended.
   */
  'jobs': (number)[];
  /**
   * Only jobs of this workspace read it; absent if all share it.
   */
  'workspace'?: (string);
  /**
   * The digest of its content, as in the `specJson` of the jobs that read it.
   */
  'version'?: (string);
  '_workspace'?: "workspace";
  '_version'?: "version";
}
interface FileServer__Output {
  'name': (string);
  'node': (string);
  'path': (string);
  'madeBy': (string);
  'madeAtMs': (number);
}
interface ListJobsReply__Output {
  /**
   * Newest first.
   */
  'jobs': (Job__Output)[];
  /**
   * How many older jobs follow. This is exact on the first page. On later pages it only says whether any follow.
   */
  'more': (number);
  /**
   * The cursor for the next page; 0 if there is none. Each job is listed once, even if other jobs start and end
   * meanwhile.
   */
  'cursor': (number);
}
interface Person__Output {
  /**
   * A DNS label.
   */
  'name': (string);
  /**
   * reader, contributor, operator or owner.
   */
  'role': (string);
  'sinceMs': (number);
  /**
   * The user who gave the access.
   */
  'addedBy': (string);
  /**
   * The only workspace that the role is for; empty for all.
   */
  'workspace': (string);
  /**
   * The existing account of the nodes that runs the user's jobs, if the user is mapped to one.
   */
  'account'?: (string);
  /**
   * The uid of the user's jobs, if they run under an account that the mesh has made.
   */
  'uid'?: (number);
  '_account'?: "account";
  '_uid'?: "uid";
}
interface PoolMachine__Output {
  /**
   * Also the name of its node.
   */
  'name': (string);
  'spot': (boolean);
  /**
   * asked, made, joined or unwanted; unrecorded if only the provider lists it.
   */
  'state': (string);
  'sinceMs': (number);
  /**
   * Why it goes; empty while it is wanted.
   */
  'reason': (string);
  /**
   * Since when no job needs it; 0 while one does.
   */
  'idleSinceMs': (number);
  /**
   * The name of its choice.
   */
  'choice'?: (string);
  /**
   * Why it stays without a job beyond its pool's idle time, what it costs, and how to end that.
   */
  'stays'?: (string);
  '_choice'?: "choice";
  '_stays'?: "stays";
}
interface ExemptJobs__Output {
  /**
   * Empty for jobs of a hidden workspace.
   */
  'user': (string);
  /**
   * For example `has a deadline`.
   */
  'reason': (string);
  'gpus': (number);
  /**
   * How many jobs they are, and up to three of their numbers.
   */
  'jobs': (number);
  'jobIds': (number)[];
}
/**
 * The GPUs that the jobs of a pool hold. Half a GPU counts as 0.5.
 */
interface BusyGpus__Output {
  'total': (number);
  /**
   * Those of jobs that resume, and that `preemption: fair` may therefore stop.
   */
  'resumable': (number);
  /**
   * The other jobs, by user and reason: the 20 groups with the most GPUs.
   */
  'exempt': (ExemptJobs__Output)[];
}
interface Pool__Output {
  'name': (string);
  'nodes': (number);
  /**
   * How many of these nodes take jobs.
   */
  'ready': (number);
  'gpus': (number);
  /**
   * The command line of its set-up task; empty for none.
   */
  'setupTask': (string);
  /**
   * The names of its health checks.
   */
  'healthChecks': (string)[];
  /**
   * Which machines the mesh makes for the pool; absent if it makes none.
   */
  'plan': (PoolPlan__Output | null);
  'machines': (PoolMachine__Output)[];
  /**
   * Why the pool gets no machines at present; empty if it does.
   */
  'trouble': (string);
  /**
   * The pool goes with its last machine.
   */
  'leaving': (boolean);
  /**
   * Where jobs find what its nodes mount for all of them, below GPUMESH_MOUNT_ROOT.
   */
  'volumes': (string)[];
  /**
   * need or arrival: whether the size of a job counts in the order of the queue.
   */
  'order': (string);
  /**
   * How many of its GPUs are allocated, in whole or in part.
   */
  'gpusUsed'?: (number);
  /**
   * The defaults of the pool file as a JSON object, and its limits as text; absent without both.
   */
  'defaultsJson'?: (string);
  'limits'?: (string);
  /**
   * `fair`, and the minimum run time of an attempt, if the pool has `preemption: fair`; else absent.
   */
  'preemption'?: (string);
  'minRunSeconds'?: (number);
  /**
   * Absent while no job holds a GPU.
   */
  'busyGpus'?: (BusyGpus__Output | null);
  /**
   * The names of the variables that it gives to its jobs.
   */
  'variables': (string)[];
  /**
   * Its jobs may have secrets with `expand`. False only if the mesh's `format` is too old for that.
   */
  'expandsSecrets': (boolean);
  /**
   * The pool has a drain that ResumeNodes ends. The own drains of its nodes do not count.
   */
  'drained'?: (boolean);
  /**
   * Of its present machines, each at the price of its kind and choice. Absent if a price is not known.
   */
  'costPerHour'?: (number);
  '_gpusUsed'?: "gpusUsed";
  '_defaultsJson'?: "defaultsJson";
  '_limits'?: "limits";
  '_preemption'?: "preemption";
  '_minRunSeconds'?: "minRunSeconds";
  '_busyGpus'?: "busyGpus";
  '_drained'?: "drained";
  '_costPerHour'?: "costPerHour";
}
/**
 * See `gpumesh provider azure --help`. Empty fields have their defaults.
 */
interface AzureAccount {
  'subnet'?: (string);
  'resourceGroup'?: (string);
  'location'?: (string);
  'tenant'?: (string);
  'client'?: (string);
  'image'?: (string);
  'diskGib'?: (number);
  'sshKey'?: (string);
  'endpoint'?: (string);
  'authority'?: (string);
  /**
   * Log in as the leader's VM, without a tenant or a secret.
   */
  'managedIdentity'?: (boolean);
  'metadataUrl'?: (string);
  '_managedIdentity'?: "managedIdentity";
  '_metadataUrl'?: "metadataUrl";
}
/**
 * See `gpumesh provider azure --help`. Empty fields have their defaults.
 */
interface AzureAccount__Output {
  'subnet': (string);
  'resourceGroup': (string);
  'location': (string);
  'tenant': (string);
  'client': (string);
  'image': (string);
  'diskGib': (number);
  'sshKey': (string);
  'endpoint': (string);
  'authority': (string);
  /**
   * Log in as the leader's VM, without a tenant or a secret.
   */
  'managedIdentity'?: (boolean);
  'metadataUrl'?: (string);
  '_managedIdentity'?: "managedIdentity";
  '_metadataUrl'?: "metadataUrl";
}
/**
 * Programs that make, delete and list machines, as described in docs/operating/providers.md.
 */
interface Provider {
  'name'?: (string);
  'create'?: (string);
  'delete'?: (string);
  'list'?: (string);
  /**
   * Secrets of the mesh that the programs get as variables: the secret of each variable.
   */
  'secrets'?: ({
    [key: string]: string;
  });
  /**
   * Instead of the programs. `secrets` then has AZURE_CLIENT_SECRET.
   */
  'azure'?: (AzureAccount | null);
}
/**
 * Programs that make, delete and list machines, as described in docs/operating/providers.md.
 */
interface Provider__Output {
  'name': (string);
  'create': (string);
  'delete': (string);
  'list': (string);
  /**
   * Secrets of the mesh that the programs get as variables: the secret of each variable.
   */
  'secrets': ({
    [key: string]: string;
  });
  /**
   * Instead of the programs. `secrets` then has AZURE_CLIENT_SECRET.
   */
  'azure': (AzureAccount__Output | null);
}
interface KeptSecret__Output {
  'name': (string);
  'setBy': (string);
  'setAtMs': (number);
  /**
   * Whose it is; empty if it is everybody's.
   */
  'workspace': (string);
  /**
   * `shared`, `personal` for the caller's own, or `provider` for a cloud provider's key, which no job gets.
   */
  'kind': (string);
}
interface Subscription__Output {
  'name': (string);
  'on': (string)[];
  'user': (string);
  'way': (string);
  /**
   * The host of the URL, or the address; empty for a command.
   */
  'shown': (string);
  'setBy': (string);
  'setAtMs': (number);
  /**
   * Why the last message did not arrive, when that was, and how often it has failed; empty and 0 if it did.
   */
  'failure': (string);
  'failedAtMs': (number);
  'failures': (number);
}
interface OpenExport__Output {
  'jobId': (number);
  /**
   * No permanent node can write to its bucket, and one of these machines does.
   */
  'needsMachines': (boolean);
  /**
   * As in ExportStatus, as the next.
   */
  'problem': (string);
  'stopped': (boolean);
}
interface PlanPoolDeletionReply__Output {
  /**
   * The artifacts that only the machines of these pools have.
   */
  'lastCopies': (string)[];
  /**
   * Of the whole mesh: those of ended jobs, and those of running jobs that need these machines. At most 1000.
   */
  'exports': (OpenExport__Output)[];
  /**
   * How many jobs run on these machines, and how many are queued for these pools.
   */
  'runningJobs'?: (number);
  'queuedJobs'?: (number);
  '_runningJobs'?: "runningJobs";
  '_queuedJobs'?: "queuedJobs";
}
interface PlannedMachine__Output {
  /**
   * Empty for one that is not ordered yet.
   */
  'name': (string);
  'spot': (boolean);
  /**
   * order, wait (until it has joined), keep or delete.
   */
  'action': (string);
  /**
   * When it is deleted; 0 for now, or for never.
   */
  'atMs': (number);
  'reason': (string);
}
interface PlanPoolReply__Output {
  'machines': (PlannedMachine__Output)[];
  /**
   * Why the pool gets no machines at present; empty if it does.
   */
  'trouble': (string);
  /**
   * The first jobs that wait in the pool and for which it makes no machine; 0 for the job of the request.
   */
  'unserved': (number)[];
  /**
   * Of one dedicated machine; absent if it is not known.
   */
  'pricePerHour'?: (number);
  /**
   * All faults of the job in the request. If there are any, the other fields are empty.
   */
  'faults': (Fault__Output)[];
  /**
   * As in Pool, for the machines that it would have.
   */
  'costPerHour'?: (number);
  '_pricePerHour'?: "pricePerHour";
  '_costPerHour'?: "costPerHour";
}
interface MachineCount__Output {
  'atMs': (number);
  'dedicated': (number);
  'spot': (number);
}
interface Eviction__Output {
  'atMs': (number);
  'machine': (string);
}
/**
 * The machines that the mesh made for a pool. Each counts from when it is made until it is gone.
 */
interface PoolHistory__Output {
  /**
   * The time that the reply covers. It begins later than asked if the events do.
   */
  'fromMs': (number);
  'untilMs': (number);
  /**
   * At `from_ms`, and after each change.
   */
  'counts': (MachineCount__Output)[];
  /**
   * The spot machines that their cloud took away, oldest first.
   */
  'evictions': (Eviction__Output)[];
  'machineHours': (number);
  /**
   * At the pool's present price; absent if it has none.
   */
  'cost'?: (number);
  '_cost'?: "cost";
}
interface ProviderCheck__Output {
  /**
   * Such as a pool and one of its choices.
   */
  'subject': (string);
  /**
   * "secret", "keys", "list", "create dedicated" or "create spot".
   */
  'check': (string);
  /**
   * "ok", "failed" or "skipped".
   */
  'result': (string);
  /**
   * Why it is not ok.
   */
  'message': (string);
}
interface KeptUpload__Output {
  /**
   * The digest of its tree.
   */
  'id': (string);
  /**
   * Of its data set.
   */
  'name': (string);
  /**
   * The size of one copy.
   */
  'bytes': (number);
  /**
   * When the nodes delete it at the latest (Unix ms); 0 while another job needs it.
   */
  'untilMs': (number);
}
interface ResumeTestStop__Output {
  /**
   * How the processes ended: `exit` by themselves, `sigterm`, `sigkill`, `unknown` if a script or launcher has hidden their
   * exit code, or `lost` with a node.
   */
  'ending': (string);
  /**
   * The job has saved between the order to stop and its own exit.
   */
  'savedOnNotice': (boolean);
  /**
   * Roughly the time from the order to the end of that save; 0 without one.
   */
  'saveMs': (number);
  /**
   * When the newest save was made; 0 if there is none.
   */
  'savedAtMs': (number);
  /**
   * That save is declared, as in CheckpointStatus.
   */
  'declared': (boolean);
  /**
   * The size of its snapshot, without uploaded files and known logs; absent without a snapshot.
   */
  'savedBytes'?: (number);
  /**
   * The run time after the attempt's last declared save.
   */
  'unsavedMs': (number);
  '_savedBytes'?: "savedBytes";
}
/**
 * The evidence of a job's newest test so far.
 */
interface ResumeTest__Output {
  /**
   * The attempt that the test has stopped.
   */
  'attempt': (number);
  /**
   * `replicated`, `shared` for a checkpoint directory on shared storage, or `none` without a directory.
   */
  'storage': (string);
  /**
   * The job has declared that it saves at SIGTERM.
   */
  'savesOnNotice': (boolean);
  /**
   * The job's grace period.
   */
  'graceMs': (number);
  /**
   * Absent until the attempt has ended.
   */
  'stop'?: (ResumeTestStop__Output | null);
  /**
   * The next attempt's use of the restored files: `read`, `unread` so far, `ignored` once it has saved again or ended
   * without a read, or `unseen` if its nodes cannot tell. Empty before their first report.
   */
  'reading': (string);
  /**
   * Why fair preemption spares the running job now; empty if nothing always protects it.
   */
  'spared': (string);
  '_stop'?: "stop";
}
/**
 * What TestResume would do now.
 */
interface ResumeTestPlan__Output {
  /**
   * The attempt that it would stop.
   */
  'attempt': (number);
  /**
   * The work at risk, in sentences.
   */
  'risks': (string)[];
  /**
   * Why the job cannot be stopped yet; empty if it can.
   */
  'waitsFor': (string);
}
/**
 * Only for `from`.
 */
interface SetDataSetReply__Output {
  'content': (Content__Output | null);
  'files': (number);
  /**
   * The version that it has taken, such as `job://12@save3/out/best`.
   */
  'source': (string);
  /**
   * Names the files that the job had in that folder, and that the data set lacks, and inherited ones among its own.
   */
  'warning': (string);
}
interface SetPersonReply__Output {
  'person': (Person__Output | null);
  /**
   * Empty without `login`.
   */
  'token': (string);
  'expiresAtMs': (number);
  /**
   * With `login`: the pin of the key with which the token's daemon serves the client. Absent if it serves none.
   */
  'clientPin'?: (string);
  '_clientPin'?: "clientPin";
}
interface StorageUse__Output {
  'name': (string);
  'copies': (number);
  'bytes': (number);
}
interface ArtifactAtRisk__Output {
  /**
   * Such as `the code of job 12`.
   */
  'title': (string);
  /**
   * `degraded`: it has too few copies. `unavailable`: none of its holders answers. `lost`: no member has it.
   * `stuck`: it keeps a pool from deleting a machine, because no other node takes it.
   * `pending`: results of a recent job that wait for their second copy.
   */
  'state': (string);
  'holders': (string)[];
}
interface CheckpointProblem__Output {
  'jobId': (number);
  'problem': (string);
}
interface DiskShare__Output {
  'name': (string);
  'bytes': (number);
  /**
   * Its bytes by kind.
   */
  'kinds': (DiskShare__Output)[];
  /**
   * Of a job.
   */
  'jobId'?: (number);
  'user'?: (string);
  '_jobId'?: "jobId";
  '_user'?: "user";
}
interface NodeDisk__Output {
  'name': (string);
  'bytes': (number);
  'kinds': (DiskShare__Output)[];
  /**
   * Absent if the node has not answered.
   */
  'freeBytes'?: (number);
  /**
   * Why the sizes are old or incomplete; empty if they are not.
   */
  'note': (string);
  '_freeBytes'?: "freeBytes";
}
/**
 * The space that the mesh's files take on the nodes' disks. Each list begins with the largest.
 */
interface DiskUse__Output {
  'kinds': (DiskShare__Output)[];
  /**
   * The name is empty for files of no user or workspace.
   */
  'users': (DiskShare__Output)[];
  'workspaces': (DiskShare__Output)[];
  /**
   * The 20 largest.
   */
  'jobs': (DiskShare__Output)[];
  'nodes': (NodeDisk__Output)[];
  /**
   * How many more nodes there are. At most 64 are asked, first those that store the most copies.
   */
  'nodesLeftOut': (number);
}
interface Storage__Output {
  /**
   * Each copy counts. Logs have no size here, and results that were never copied are left out.
   */
  'kinds': (StorageUse__Output)[];
  /**
   * The name is empty for what all workspaces share.
   */
  'workspaces': (StorageUse__Output)[];
  'nodes': (StorageUse__Output)[];
  /**
   * The artifacts that lack a copy, those with the fewest first; 100 at most.
   */
  'atRisk': (ArtifactAtRisk__Output)[];
  /**
   * How many there are in all.
   */
  'atRiskCount': (number);
  /**
   * The running jobs that a restart may set back; 100 at most.
   */
  'checkpointProblems': (CheckpointProblem__Output)[];
  /**
   * By the user of the job or data set; the name is empty for the rest.
   */
  'users': (StorageUse__Output)[];
  'diskUse'?: (DiskUse__Output | null);
  '_diskUse'?: "diskUse";
}
interface CommandEnd__Output {
  /**
   * The exit code as a shell reports it.
   */
  'code': (number);
  'reason': (string);
}
/** How a client reaches a mesh: the authority that it trusts, its own credentials, and the daemons to try. */
interface ClientContext {
  readonly meshId: string;
  /** `host:port`, 1 to 64 of them. */
  readonly addresses: readonly string[];
  /** They are forwarded ports, so the addresses that the mesh names are of no use here. */
  readonly forwarded?: true;
  /** PEM, as the two below. */
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
}
/** A context that cannot be used. The message names the file and the next command. */
export declare class ContextError extends Error {
  readonly name = "ContextError";
}
/** The folder of the context: the one given, else `$GPUMESH_CONTEXT`, else `~/.config/gpumesh`. */
export declare function contextFolder(given: string | undefined, environment: Readonly<Record<string, string | undefined>>): string;
/**
 * Reads `ca.pem`, `client.pem`, `client.key` and `context.json` of a folder. Rejects with a `ContextError`.
 *
 * @param now the time for which the certificate must be valid
 * @param environment tells whether the caller is a job
 */
export declare function readContext(folder: string, now?: Date, environment?: Readonly<Record<string, string | undefined>>): Promise<ClientContext>;
/**
 * Replaces the addresses of a folder's context, so that clients still find the mesh when the first daemons are gone.
 * Keeps the first 64 addresses. An empty list changes nothing. A crash leaves the old file or the new one.
 *
 * @param areChosen the user has named them, so they also replace forwarded ports
 * @returns whether the file was written
 */
export declare function updateAddresses(folder: string, addresses: readonly string[], areChosen?: boolean): Promise<boolean>;
/** What `addressesOf` needs to know about a node. */
interface KnownNode {
  readonly address: string;
  readonly state: string;
  readonly raftRole: string;
}
/** The nodes' addresses, the ones that most likely answer first. Lost nodes come last, and voters before others. */
export declare function addressesOf(nodes: readonly KnownNode[]): readonly string[];
interface CaRotationCalls {
  /** The newest rotation of the CA key, with everything that still depends on the old key. */
  caRotation(): Promise<CaRotation__Output>;
  /** Makes a new key, which is trusted beside the old one. `number` is one more than that of the newest rotation. */
  beginCaRotation(number: number): Promise<CaRotation__Output>;
  /** Retires the old key. Without `force`, it is refused while anything is pending. */
  finishCaRotation(number: number, options?: {
    readonly force?: boolean;
  }): Promise<CaRotation__Output>;
}
/** The passphrase never leaves this process. */
interface BackupCalls {
  /** The content of a file for `gpumesh mesh restore`. */
  backup(passphrase: string): Promise<Uint8Array>;
  /** Has the leader write backups into a folder of its machine; null ends that. */
  scheduleBackups(schedule: {
    readonly folder: string;
    readonly everyMs: number;
    readonly keep: number;
    readonly passphrase: string;
  } | null): Promise<void>;
  backupSchedule(): Promise<BackupSchedule__Output>;
}
/** New values for a job. An absent one stays. */
interface JobUpdate {
  /** low, normal, high, or -1000 to 1000. */
  readonly priority?: string | number;
  /** The time limit: `12h`, `+2h` to extend the present one, or `none`. */
  readonly time?: string;
  readonly name?: string;
  readonly pool?: string;
  /** A time with its zone, a duration from now, or `now`. */
  readonly begin?: string;
  /** How many tasks of an array, or trials of a sweep, may run at one time; `none` lifts the limit of an array. */
  readonly atOnce?: string | number;
  /** For queued jobs, as the next two. Each replaces the variable or secret of its name. */
  readonly env?: readonly {
    readonly name: string;
    readonly value: string;
    readonly literal?: boolean;
    readonly hidden?: boolean;
  }[];
  /** The names of variables and secrets to remove. */
  readonly unset?: readonly string[];
  /** Replaces the dependencies: `12`, `afternotok:13`. */
  readonly after?: readonly string[];
  /** Replaces the ports that colleagues may reach, also of running jobs: `6006,8265`, or `none`. */
  readonly expose?: string;
}
/** Each takes the number of a job, an array or a sweep. */
interface ChangeCalls {
  /** Keeps queued jobs from starting. They keep their position in the queue. */
  holdJob(id: number, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  /** After a restore, `onRemark` gets the nodes that have not reported their checkpoints. */
  releaseJob(id: number, options?: {
    readonly requestId?: string;
    readonly onRemark?: (remark: string) => void;
  }): Promise<void>;
  /** Changes jobs in place. `pool` and `begin` apply only to queued jobs. `onRemark` gets a planned stop within a new `time`. */
  updateJob(id: number, update: JobUpdate, options?: {
    readonly requestId?: string;
    readonly onRemark?: (remark: string) => void;
  }): Promise<void>;
  /** Adds or repairs an export, also after the end. `to` is as a job file's `export`; without it, the present one is tried again. */
  exportJob(id: number, to?: Readonly<Record<string, string>>, options?: {
    readonly requestId?: string;
    readonly secrets?: Readonly<Record<string, string>>;
  }): Promise<{
    readonly warning?: string;
  }>;
  /** Queues a running or ended job again under its number. This counts as no failure. */
  requeueJob(id: number, options?: {
    readonly requestId?: string;
    readonly hold?: boolean;
    /** As for `cancel`. */
    readonly onRemark?: (remark: string) => void;
  }): Promise<void>;
}
/** A file, link or folder to upload. Its parents need not be listed. */
interface TreeFile {
  readonly type: "file" | "symlink" | "directory";
  /** Relative to the uploaded folder. */
  readonly path: string;
  /** Of a link. */
  readonly target?: string;
}
interface PutProgress {
  /** Bytes of the content that the mesh has now, whether or not they were sent. */
  readonly bytes: number;
  readonly sentBytes: number;
  /** For a tree: the bytes that were really sent, after compression and with the manifest. */
  readonly wireBytes?: number;
  /** For a tree that one node has whole: the bytes that it has passed on to the second. */
  readonly replicatedBytes?: number;
}
interface PutTreeOptions {
  /** Only jobs of this user may use it, as their environment. */
  readonly isPrivate?: boolean;
  /** It is for `SubmitOptions.code`, and text is sent compressed. */
  readonly isCode?: boolean;
  /** A folder in which uploads remember digests, so that they do not read unchanged files again. */
  readonly cacheFolder?: string | undefined;
  readonly onProgress?: (progress: PutProgress) => void;
  /** Is called before a node gets the first block, with the free space of its disk. */
  readonly onTarget?: ((target: {
    readonly node: string;
    readonly freeBytes: number;
  }) => void) | undefined;
}
interface UploadedTree extends Content__Output {
  readonly tree: true;
}
interface ContentCalls {
  /**
   * Stores files of a folder on two nodes, for `setDataSet` or a job: up to three million, of any size. Only blocks that the mesh lacks
   * are sent, also after an interruption.
   */
  putTree(folder: string, files: readonly TreeFile[], options?: PutTreeOptions): Promise<UploadedTree>;
  /**
   * Stores a content on two nodes of the mesh, for `SubmitOptions.code`. Only what the mesh lacks is sent.
   *
   * @param open gives the content from its beginning; called again after a broken connection
   */
  putContent(open: () => AsyncIterable<Uint8Array>, onProgress?: (progress: PutProgress) => void): Promise<Content__Output>;
  /** The same as a tree, for `SubmitOptions.items`. */
  putItems(open: () => AsyncIterable<Uint8Array>, onProgress?: (progress: PutProgress) => void): Promise<UploadedTree>;
  /**
   * The space that artifacts take, and those that lack a copy.
   *
   * @param options.measure also asks the nodes, or only `node`, what fills their disks
   */
  storage(options?: {
    readonly measure?: boolean;
    readonly node?: string;
  }): Promise<Storage__Output>;
  /** Like `nodesWithout`, but lists the nodes that did not answer apart. */
  findFolder(folder: string, nodes: readonly string[], options?: {
    readonly runAs?: string;
  }): Promise<FindFolderReply__Output>;
  /** The first of these nodes, up to 64, that do not have the folder or do not let jobs enter it. */
  nodesWithout(folder: string, nodes: readonly string[], options?: {
    readonly runAs?: string;
  }): Promise<readonly string[]>;
}
/** Which events; all that are given must fit. */
interface EventsOptions {
  /** A job, or an array with its members. */
  readonly job?: number;
  readonly node?: string;
  readonly pool?: string;
  /** Unix ms. */
  readonly sinceMs?: number;
  /** Only this many, the newest; at most 1000, which is also the default. */
  readonly limit?: number;
}
interface EventCalls {
  /** What has happened to jobs, nodes, pools and the lead, the oldest first. */
  events(options?: EventsOptions): Promise<readonly Event__Output[]>;
  /** The same, and then each new event within about a second, also after the leader has changed. Ends on abort. */
  followEvents(options?: EventsOptions & {
    readonly signal?: AbortSignal;
  }): AsyncIterable<Event__Output>;
}
/** A file that a job has written on one of its nodes. */
interface JobFile {
  /** Empty for a file of a checkpoint. */
  readonly node: string;
  /** Begins with `code/`, `logs/`, `work/`, `home/` or `outputs/ID/`, except in a checkpoint. */
  readonly path: string;
  readonly size: number;
  /** Unix ms. */
  readonly changedAtMs: number;
  /** Where a symbolic link leads, as the job wrote it; empty for a file. */
  readonly link: string;
  /** The permission bits; 0 or absent if they are not known. */
  readonly mode?: number;
  /** Identifies the part of the checkpoint that has it, so that all files of a list are read from the same checkpoint. */
  readonly checkpoint?: string;
  /** Only of a file that may still change. It is `saving` while a save in the checkpoint directory is not over, and empty if any whole version will do. */
  readonly version?: string;
}
interface JobFileList {
  /** The listed attempt. Give it to the calls that read the files, because the job may restart. Absent for a checkpoint. */
  readonly attempt?: number;
  readonly files: readonly JobFile[];
  /** The nodes whose files are not all known, with the reason. */
  readonly faults: readonly {
    readonly node: string;
    readonly reason: string;
  }[];
  /** The nodes that rebooted during the attempt: their newest files may be truncated or missing. Absent for none. */
  readonly rebooted?: readonly string[];
  /** The files that were changed on their node after the attempt. Absent for none. */
  readonly edited?: readonly Pick<JobFile, "node" | "path">[];
  /** The job neither ran in place, nor had code or inputs. */
  readonly startedEmpty?: true;
  /** Only of a main component: the job's other components, whose files are listed and read by their own numbers. */
  readonly sidecars?: readonly {
    readonly id: number;
    readonly name: string;
  }[];
  /** The working directory of a job that ran in place. Only its checkpoint directory is listed. */
  readonly inPlace?: {
    readonly path: string;
    readonly nodes: readonly string[];
  };
}
interface JobDownload {
  readonly file: JobFile;
  /** A file of this machine, whose folder exists. If the file exists too, the download goes on at its end. */
  readonly to: string;
}
interface DownloadOptions<D> {
  readonly attempt?: number;
  readonly signal?: AbortSignal;
  readonly onBytes?: (bytes: number) => void;
  readonly onComplete?: (download: D) => void;
}
interface FileCalls {
  /**
   * The files that a running or ended job has written into its own folders on its nodes, in the newest attempt by
   * default. With `checkpoint`, the files of its newest replicated checkpoint.
   */
  jobFiles(id: number, options?: {
    readonly attempt?: number;
    readonly checkpoint?: boolean;
    readonly checkpointName?: string;
    /** First wait up to 20 s for the end of a save, so that the listed files belong to one. */
    readonly awaitSave?: boolean;
  }): Promise<JobFileList>;
  /**
   * One whole version of one of these files from `offset`, or a log as far as it is, however often the connection breaks.
   * It waits for a save of the file to end, and fails with ABORTED if the job changes the file meanwhile.
   */
  readJobFile(id: number, file: Pick<JobFile, "node" | "path" | "checkpoint">, options?: {
    readonly attempt?: number;
    readonly offset?: number;
    /** Read a damaged or changing file as it is, instead of failing. */
    readonly unchecked?: boolean;
    /** Take no other version than this listed one, so that several files belong to one save. */
    readonly version?: string;
    /** Read a changing file as far as it is. */
    readonly tail?: boolean;
    /** Gets the version that is read, before its first bytes. */
    readonly onVersion?: (version: string) => void;
  }): AsyncIterable<Uint8Array>;
  /**
   * The job's uploaded code as a tar file, for its user and for operators. It has no bytes if the job has no code. With
   * `data`, it is the uploaded folder of that name instead.
   */
  readJobUpload(id: number, options?: {
    readonly data?: string;
    readonly offset?: number;
    readonly signal?: AbortSignal;
  }): AsyncIterable<Uint8Array>;
  /** The digest of each 4 MiB of a result; none if its node has none. */
  jobFileDigests(id: number, file: JobFile, options?: {
    readonly attempt?: number;
  }): Promise<readonly string[]>;
  /**
   * Downloads files of one node, or of one checkpoint, straight from the node that has them. Returns those that are left
   * for `readJobFile`, for example because this machine cannot reach that node.
   */
  downloadJobFiles<D extends JobDownload>(id: number, downloads: readonly D[], options?: DownloadOptions<D>): Promise<readonly D[]>;
}
interface FileServerCalls {
  /**
   * Lets jobs mount a folder of a node by this name. Jobs that were submitted before keep the folder that they have.
   *
   * @param place null removes the file server, and leaves its files where they are
   */
  setFileServer(name: string, place: {
    readonly node: string;
    readonly path: string;
  } | null, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  fileServers(): Promise<readonly FileServer__Output[]>;
}
interface ForwardOptions {
  /** Where the job's server listens, on the node of its rank. 0 is the `$PORT` of a job with `ready`, also after a restart. */
  readonly port: number;
  /** Default: 0. */
  readonly rank?: number;
  /** Instead of a rank: a node of the job, which may have no rank. */
  readonly node?: string;
  /** On this machine's loopback address; 0 for any free one. Default: the same as `port`. */
  readonly localPort?: number;
  /** Called with the reason when a connection cannot be made, or breaks. */
  readonly onFailure?: (error: Error) => void;
}
/** A port of this machine that leads to a port of a job. */
interface Forward {
  readonly localPort: number;
  /** Ends all its connections. Safe to call twice. */
  close(): void;
}
type LogStreamName = "stdout" | "stderr";
/** A part of a job's logs. */
type LogPiece = {
  readonly kind: "data";
  /** Set in the logs of a job with components. */
  readonly component?: string;
  readonly attempt: number;
  /** E.g. `task-0`. */
  readonly command: string;
  readonly stream: LogStreamName;
  /** Position of the first byte of `data` in that command's stream. */
  readonly offset: number;
  readonly data: Uint8Array;
  /** With `timestamps`: when the job wrote `data` (Unix ms), or up to 1 s later. Absent if that is not known. */
  readonly writtenAtMs?: number;
  /** Output before this piece was dropped at the log limit, and `data` is a line that says so. */
  readonly afterGap?: true;
} |
/** The rest of this log is lost: nothing more of it will come. */
{
  readonly kind: "lost";
  /** Set in the logs of a job with components. */
  readonly component?: string;
  readonly attempt: number;
  readonly command: string;
  readonly stream: LogStreamName;
  /** The node that held it. */
  readonly node: string;
  /** One line. */
  readonly reason: string;
  /** The log was read to the end of a copy, or of what a reboot has left. Whether the job wrote more is not known. */
  readonly fromCopy?: true;
};
interface LogsOptions {
  /** Continue until the job has ended, through all its attempts. Default: end with the output that exists now. */
  readonly follow?: boolean;
  /** Only this attempt. Default: the newest that started; with `follow` also all after it. */
  readonly attempt?: number;
  /** Only this component of the job. Default: all, but the main one with `commands`. */
  readonly component?: string;
  /** Only these commands, e.g. `["task-0"]`. Default: all of the attempt. */
  readonly commands?: readonly string[];
  /** Default: both. */
  readonly stream?: LogStreamName | "both";
  /** Begin with so many last lines of each log. With `follow`, later attempts come whole. Default: all. */
  readonly tail?: number;
  /** Called for each log whose last lines are cut at the front: they exceed 64 MiB together, and 1 KiB on average. */
  readonly onTailCut?: () => void;
  /** Begin with what was written after this time (Unix ms), or up to 1 s before it. With `tail`, the later start counts. */
  readonly sinceMs?: number;
  /** Gives each piece its `writtenAtMs`. */
  readonly timestamps?: boolean;
  /** Gives a command's stored stdout and stderr in the order in which it wrote them, to about 1 s. */
  readonly inOrder?: boolean;
  readonly signal?: AbortSignal;
}
type JoinToken = CreateJoinTokenReply__Output;
interface JoinTokenOptions {
  /** 0 or left out: one hour; at most 7 days. */
  readonly validMs?: number;
  /** The pool of the machines that join with it, unless they name their own. */
  readonly pool?: string;
  /** The machines are spot VMs, unless they say otherwise. */
  readonly spot?: boolean;
  /** How many machines may join with it. Default: any number. */
  readonly uses?: number;
  /** The only node that may join with it. */
  readonly node?: string;
  readonly requestId?: string;
}
interface RemovalOptions {
  /** Refuse the node before its jobs have stopped. They start elsewhere once it is proven that they have ended. */
  readonly atOnce?: boolean;
  /** Called with what the removal waits for, whenever that changes. */
  readonly onProgress?: (doing: string) => void;
  readonly requestId?: string;
}
interface MembershipCalls {
  createJoinToken(options?: JoinTokenOptions): Promise<JoinToken>;
  /** The tokens that still admit machines, without their secrets. */
  joinTokens(): Promise<readonly KeptJoinToken__Output[]>;
  /** Ends a token at once. Machines that have joined with it stay. */
  revokeJoinToken(id: string): Promise<void>;
  /**
   * Removes a node from the mesh for good. Resolves when no daemon accepts anything of it any more. If nobody waits, the
   * mesh goes on by itself.
   */
  removeNode(node: string, options?: RemovalOptions): Promise<{
    /** Its disk holds a copy of the mesh's state, and with it the key of the mesh's authority. */
    readonly holdsKey: boolean;
    /** The first of the artifacts whose last copy went with it. */
    readonly lost: readonly string[];
    /** The pool that has ordered its machine; absent if a user has joined it. */
    readonly pool?: string;
  }>;
}
interface DrainOptions {
  /** The reason, shown to everybody who looks at the node. */
  readonly reason?: string;
  /**
   * After this time, jobs that still run there are ended as a whole and start elsewhere; 1 for at once. Default: they
   * finish.
   */
  readonly deadlineAfterMs?: number;
  readonly requestId?: string;
}
interface ReserveOptions {
  /** Users by name, workspaces as `workspace:NAME`. */
  readonly forWhom: readonly string[];
  /** Unix ms. Default: now. */
  readonly fromMs?: number;
  /** Unix ms. */
  readonly untilMs: number;
  /** The reason, shown to everybody who looks at the node. */
  readonly reason?: string;
  /** Called with each possible mistake, such as a name that nobody has. */
  readonly onRemark?: (remark: string) => void;
  readonly requestId?: string;
}
interface NodeCalls {
  nodes(): Promise<readonly Node__Output[]>;
  /** Lets the nodes take no new jobs from now on: all of the nodes, or none. Returns the changed nodes. */
  drain(nodes: readonly string[], options?: DrainOptions): Promise<readonly Node__Output[]>;
  /** Lets drained nodes take jobs again. `onRemark` hears of a pool that is still drained. */
  resume(nodes: readonly string[], options?: {
    readonly requestId?: string;
    readonly onRemark?: (remark: string) => void;
  }): Promise<readonly Node__Output[]>;
  /**
   * Reserves the nodes for some users: all of the nodes, or none. Returns the changed nodes. Rejects if a node is
   * reserved for others. For the same users, the new times replace the old ones.
   */
  reserve(nodes: readonly string[], options: ReserveOptions): Promise<readonly Node__Output[]>;
  /** Lets reserved nodes take everybody's jobs again. */
  release(nodes: readonly string[], options?: {
    readonly requestId?: string;
  }): Promise<readonly Node__Output[]>;
  /** Moves a node without jobs to another pool, and returns it. `onRemark` hears what that means for the pools. */
  moveNode(node: string, pool: string, options?: {
    readonly requestId?: string;
    readonly onRemark?: (remark: string) => void;
  }): Promise<readonly Node__Output[]>;
  /**
   * Says that somebody has repaired or checked the nodes, and what was done. Jobs that failed there, and GPUs that the
   * nodes have lost, no longer count against them. Returns the changed nodes.
   */
  clear(nodes: readonly string[], reason: string, options?: {
    readonly requestId?: string;
  }): Promise<readonly Node__Output[]>;
  /** Resets GPUs that no job holds, and waits for the end. `gpus` are indexes, UUIDs or PCI bus ids; by default all. */
  resetGpus(node: string, options?: {
    readonly gpus?: readonly string[];
    readonly mig?: "on" | "off" | undefined;
    readonly requestId?: string;
  }): Promise<{
    readonly kind: "reset";
  } | {
    readonly kind: "failed";
    readonly reason: string;
  }>;
  /**
   * Says that a silent machine is off, or runs nothing of the mesh. Its jobs then start again elsewhere. Rejects if the
   * mesh still hears the node.
   */
  confirmDead(node: string, options?: {
    readonly requestId?: string;
  }): Promise<void>;
}
interface PersonOptions {
  /** `reader`, `contributor`, `operator` or `owner`. Default: the present one; a new user is a contributor. */
  readonly role?: string;
  /** The only workspace that the role is for; empty for all. Default: the present one, and for a new user all. */
  readonly workspace?: string;
  /** An existing account of the nodes for the user's jobs; empty to end the mapping. Default: the present one. */
  readonly account?: string;
  /** Accept a system account as `account`, other than root. */
  readonly allowSystemAccount?: boolean;
  /** Make a token with which the user can log in on one more machine. */
  readonly login?: boolean;
  /** How long that token is valid; 0 or left out: one day; at most 7 days. */
  readonly validMs?: number;
  readonly requestId?: string;
}
interface ApiTokenOptions {
  /** The token acts as the caller, see `CreateApiTokenRequest`. */
  readonly personal?: boolean;
  /** The token is only good for one link to the dashboard: `URL/#link=TOKEN`. */
  readonly asLink?: boolean;
  /** `reader`, `contributor`, `operator` or `owner`. */
  readonly role: string;
  /** The only workspace that the role is for; left out: all. */
  readonly workspace?: string;
  /** 0 or left out: 90 days; at most 366 days. */
  readonly validMs?: number;
  readonly requestId?: string;
}
interface AuditOptions {
  /** Only what this user or token did. */
  readonly user?: string;
  /** Only what happened since (Unix ms). */
  readonly sinceMs?: number;
  /** The most entries, the newest ones; 0 or left out: 1000. */
  readonly limit?: number;
}
interface PeopleCalls {
  /** Gives somebody access to the mesh, or changes what that user may do. */
  setPerson(name: string, options?: PersonOptions): Promise<SetPersonReply__Output>;
  people(): Promise<readonly Person__Output[]>;
  /** Ends a user's access and connections at once. Jobs go on. */
  removePerson(name: string, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  /** Makes a token with which a script may call the mesh over HTTPS. */
  createApiToken(name: string, options: ApiTokenOptions): Promise<CreateApiTokenReply__Output>;
  apiTokens(): Promise<readonly ApiToken__Output[]>;
  /** Ends a token at once. */
  revokeApiToken(name: string, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  /** Who changed what, and who was refused, the oldest first. */
  audit(options?: AuditOptions): Promise<ListAuditReply__Output>;
}
interface HistoryCalls {
  /** The jobs that held the GPUs of at most 200 nodes, as far back as the events go. */
  gpuHistory(nodes: readonly string[], options?: {
    readonly sinceMs?: number;
  }): Promise<GpuHistory__Output>;
  /** The machines that the mesh made for the pool over time, with evictions and cost. */
  poolHistory(pool: string, options?: {
    readonly sinceMs?: number;
  }): Promise<PoolHistory__Output>;
}
/** One setting that differs between two versions of a record. A side that lacks it is undefined. */
interface SettingChange {
  readonly path: readonly string[];
  readonly before: unknown;
  readonly after: unknown;
}
interface PoolFileOptions {
  readonly requestId?: string;
  /** Hears of defaults that the pool's nodes cannot meet. */
  readonly onWarning?: (warning: string) => void;
  /** Hears which settings have changed. */
  readonly onChanges?: (changes: readonly SettingChange[]) => void;
}
interface OwnDrainListener {
  /** Hears of each node that keeps its own drain. */
  readonly onRemark?: (remark: string) => void;
}
interface PoolCalls {
  /** Replaces all settings of a pool. Returns all faults of the file. If there are any, nothing changes. */
  setPool(pool: string, poolFile: string, options?: PoolFileOptions): Promise<readonly Fault[]>;
  /** The same for single settings, such as `limits.time=72h`; `limits.time=null` removes one. The others stay. */
  editPoolFile(pool: string, settings: readonly string[], options?: PoolFileOptions): Promise<readonly Fault[]>;
  /** The present settings of a pool, as YAML that `setPool` takes. */
  poolFile(pool: string): Promise<string>;
  pools(): Promise<readonly Pool__Output[]>;
  /** Has the mesh make machines for the pool when jobs need them. */
  createPool(pool: string, plan: PoolPlan, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  /** What is absent stays as it is. */
  changePool(pool: string, change: PoolPlan, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  /** With `now`, jobs that run there are queued again; else they may finish. `onLost` hears of each last copy that goes. */
  deletePool(pool: string, options?: {
    readonly onLost?: (title: string) => void;
    readonly now?: boolean;
    /** The pool stays until its provider lists no unrecorded machine either. */
    readonly awaitsList?: boolean;
    readonly requestId?: string;
  }): Promise<void>;
  /** The files and exports that depend on the machines of these pools. */
  planPoolDeletion(pools: readonly string[]): Promise<PlanPoolDeletionReply__Output>;
  /** What the mesh would do now for a pool whose machines it makes: for the queue, or if this job were in it too. */
  planPool(pool: string, job?: {
    readonly jobFile: string;
    readonly array?: string;
    readonly secrets?: Readonly<Record<string, string>>;
  }): Promise<PlanPoolReply__Output>;
  /** Drains all nodes of the pool, and has the mesh make no machines for it. Returns its nodes. */
  drainPool(pool: string, options?: DrainOptions & OwnDrainListener): Promise<readonly Node__Output[]>;
  resumePool(pool: string, options?: {
    readonly requestId?: string;
  } & OwnDrainListener): Promise<readonly Node__Output[]>;
  /** Sets the programs that make machines; null removes them. */
  setProvider(name: string, provider: Omit<Provider, "name"> | null, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  /** Tries the provider and each choice of its pools, without renting anything. */
  checkProvider(name: string): Promise<readonly ProviderCheck__Output[]>;
  providers(): Promise<readonly Provider__Output[]>;
}
interface DataCalls {
  /**
   * Names a folder as a data set, which jobs read with `data` in their job file. Jobs that were submitted before go on
   * with the version that they have.
   *
   * @param content from `putTree`, or a tar file from `putContent`; null removes the data set
   * @param options.files how many files it has, for display
   * @param options.fileBytes the size of those files together
   * @param options.workspace the only workspace whose jobs read it; under user isolation, by default that of the caller
   */
  setDataSet(name: string, content: Content__Output | null, options?: {
    readonly files?: number;
    readonly fileBytes?: number;
    readonly workspace?: string | undefined;
    readonly requestId?: string;
  }): Promise<void>;
  /**
   * Names a folder of a job as a data set. The nodes copy it among themselves.
   *
   * @param from such as `job://12/out/best`
   */
  putDataSetFromJob(name: string, from: string, options?: {
    readonly workspace?: string | undefined;
    readonly requestId?: string;
  }): Promise<SetDataSetReply__Output>;
  /**
   * Waits for a declared save of a job, and has the job keep it and the later ones for some minutes. Without `source`, the job
   * has ended.
   *
   * @param after the `number` of the last one that the caller has taken, or 0; by default the job's newest
   */
  waitForCheckpoint(id: number, after?: number): Promise<AwaitCheckpointReply__Output>;
  dataSets(): Promise<readonly DataSet__Output[]>;
}
interface EndedJobsOptions {
  /** Jobs, arrays and sweeps. Rejects if one of them has not ended. Default: all ended jobs. */
  readonly ids?: readonly number[];
  /** Unix ms. */
  readonly endedBeforeMs?: number;
  /** Some of `succeeded`, `failed` and `cancelled`. Default: all. */
  readonly states?: readonly string[];
}
interface FreedRoom {
  readonly bytes: number;
  /** Nodes that did not answer in time. They remove the files once they are back. */
  readonly away: readonly string[];
  /** After a removal: the uploaded data folders that stay on the nodes; absent for none. */
  readonly kept?: readonly KeptUpload__Output[];
}
interface RemovalCalls {
  /** What ended jobs take on the disk of a node. Rejects if the node does not count it in time. */
  leftovers(node: string): Promise<Leftovers__Output>;
  /**
   * The ended jobs whose details and files are still there, with the members of arrays and the trials of sweeps.
   *
   * @param options.user a name, `me` or `all`. Default: `all` with `ids`, else `me`.
   */
  endedJobs(options?: EndedJobsOptions & {
    readonly user?: string;
  }): Promise<readonly number[]>;
  /** The same for all users, with the user of each. */
  endedJobsByUser(options?: EndedJobsOptions): Promise<readonly {
    readonly id: number;
    readonly user: string;
  }[]>;
  /** What the files of these jobs take on the disks of their nodes. */
  roomOfJobs(ids: readonly number[], options?: {
    readonly onProgress?: (jobs: number) => void;
  }): Promise<FreedRoom>;
  /**
   * Removes the details and files of ended jobs. Their numbers, names and outcomes stay. Goes on in parts, so if it
   * rejects, some of the jobs may be removed: call it again.
   */
  removeJobs(ids: readonly number[], options?: {
    readonly onProgress?: (jobs: number) => void;
  }): Promise<FreedRoom>;
}
interface ResumeTestCalls {
  /** The work that `testResume` would put at risk now. Throws for a job that cannot be tested. */
  planResumeTest(id: number): Promise<ResumeTestPlan__Output>;
  /** Stops the attempt as fair preemption would, and restarts the job on its nodes. A job that is not at its mark runs on. */
  testResume(id: number, attempt: number, options?: {
    readonly requestId?: string;
  }): Promise<{
    readonly isStopped: boolean;
  }>;
  /** The evidence of the job's newest test so far. */
  resumeTest(id: number): Promise<ResumeTest__Output>;
}
/** What the caller will do with the jobs. */
declare const PURPOSES: {
  readonly read: {
    readonly states: readonly ["queued", "starting", "running", "terminating", "succeeded", "failed", "cancelled"];
    readonly component: "itself";
    readonly name: "newest job";
  };
  readonly logs: {
    readonly states: readonly ["queued", "starting", "running", "terminating", "succeeded", "failed", "cancelled"];
    readonly component: "itself";
    readonly takesSweeps: true;
    readonly name: "newest job";
  };
  readonly wait: {
    readonly states: readonly ["queued", "starting", "running", "terminating", "succeeded", "failed", "cancelled"];
    readonly component: "job";
    readonly takesSweeps: true;
    readonly name: "newest";
  };
  readonly change: {
    readonly states: readonly ["queued", "starting", "running", "terminating"];
    readonly takesSweeps: true;
    readonly isOwn: true;
    readonly name: "only unended";
  };
  readonly requeue: {
    readonly states: readonly ["queued", "starting", "running", "terminating", "succeeded", "failed", "cancelled"];
    readonly statesOfUser: readonly ["queued", "starting", "running", "terminating"];
    readonly isOwn: true;
    readonly name: "only unended";
  };
  readonly remove: {
    readonly states: readonly ["succeeded", "failed", "cancelled"];
    readonly takesSweeps: true;
    readonly isOwn: true;
    readonly staysInRange: true;
    readonly name: "newest job";
  };
};
/** As `SelectJobsRequest` in job-search.proto describes it. */
interface Selection {
  readonly words?: readonly string[] | undefined;
  readonly states?: readonly string[] | undefined;
  readonly user?: string | undefined;
  readonly purpose?: keyof typeof PURPOSES | undefined;
}
interface Selected {
  readonly id: number;
  /** As users write it: `12`, `12_7` or `12+gen`. */
  readonly label: string;
  readonly isSweep: boolean;
}
interface SelectedJobs {
  readonly jobs: readonly Selected[];
  /** Lines for the user on what the selection leaves out. */
  readonly notes: readonly string[];
}
interface SelectionCalls {
  /**
   * The jobs, arrays and sweeps that words and filters mean, as on the command line: `{ words: ["exp*"], purpose: "wait" }`.
   * Rejects if a word means none.
   */
  selectJobs(selection: Selection): Promise<SelectedJobs>;
}
interface SecretCalls {
  /**
   * Stores a value that jobs and set-up tasks refer to by this name; null removes it. With a workspace, only that
   * workspace's jobs get it. A personal secret is only for the caller's jobs; a contributor's is always personal.
   */
  setSecret(name: string, value: string | null, options?: {
    readonly workspace?: string;
    readonly personal?: boolean;
    readonly requestId?: string;
  }): Promise<{
    readonly personal: boolean;
  }>;
  /** The mesh's secrets and the caller's personal ones, without their values. */
  secrets(): Promise<readonly KeptSecret__Output[]>;
}
type Submitted = {
  readonly kind: "submitted";
  readonly jobId: number;
  readonly warning?: string;
} |
/** All faults of the job file. Nothing was queued. */
{
  readonly kind: "faults";
  readonly faults: readonly Fault[];
};
/** One job of several that were submitted together. */
type SubmittedTogether = Submitted |
/** The job has no faults. It was not queued because another one has faults. */
{
  readonly kind: "heldBack";
};
interface SubmitOptions {
  readonly requestId?: string;
  /** One job for each of these indexes, e.g. `0-999%50`, instead of the job file's `array`. */
  readonly array?: string;
  /** Values, by name, for the secrets that have no value in the job file. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** A folder from `putTree`, or a tar file from `putContent`. Each node gets a copy, in which the job's commands start. */
  readonly code?: Content__Output;
  /** Without `code`: the real, absolute path of the submit's folder. A job that starts empty passes its files on as a copy of it does. */
  readonly submittedFrom?: string;
  /** The checkout from which the job is submitted; `dirty` if it has uncommitted changes. */
  readonly git?: {
    readonly commit: string;
    readonly dirty?: boolean;
  };
  /** The environment on its nodes in which the job runs, unless it has a container or `setup`. */
  readonly pythonEnvironment?: {
    readonly kind: "conda" | "venv";
    readonly prefix: string;
  };
  /** A copy of that environment for nodes that lack it, as private trees from `putTree`. */
  readonly uploadedEnvironment?: UploadedEnvironment__Output;
  /** Folders from `putTree`, for the job file's `data` with `upload`. */
  readonly uploadedData?: UploadedData__Output;
  /** Makes the job a map over these items. `array` must then be `batches`. */
  readonly items?: Items__Output;
}
interface RerunOptions {
  /** Resumes from the checkpoint that was kept for this attempt, instead of the newest. */
  readonly attempt?: number;
  readonly requestId?: string;
  /** Start from the last checkpoint of the earlier job, which has ended, and with its paths. */
  readonly resume?: boolean;
  /** Shell words that replace the job's `resumeArgs`. Implies `resume`. */
  readonly resumeArgs?: string;
  /** You are about to cancel the earlier job, so the rerun is refused if another job waits to resume that. */
  readonly replaces?: boolean;
  /** Of an array: submit a new array with the indexes of its failed tasks. */
  readonly failed?: boolean;
  /** Properties of a job file, each as after `--set`: `time=2h`. */
  readonly set?: readonly string[];
  /**
   * Each replaces the job's variable or secret of its name. With `literal`, a `$` in the value names no variable.
   * It is a secret with `hidden`, in place of a secret, or with a credential's name.
   */
  readonly env?: readonly {
    readonly name: string;
    readonly value: string;
    readonly literal?: boolean;
    readonly hidden?: boolean;
  }[];
  /** A shell command line that replaces the job's command. */
  readonly command?: string;
  /** For a job with `hf://` data sets: the caller's `HF_TOKEN` and `HF_ENDPOINT`. */
  readonly hubToken?: string;
  readonly hubEndpoint?: string;
}
/** As `DryRunRequest` on the wire. */
type DryRunRequest = {
  readonly submitJobs: {
    readonly jobs: (SubmitOptions & Record<"requestId" | "jobFile", string>)[];
  };
} | {
  readonly mayBeRepeat?: boolean;
  readonly createSweep: Omit<SubmitOptions, "array" | "items"> & Record<"requestId" | "sweepFile", string>;
} | {
  readonly setDataSet: Record<"requestId" | "name", string> & {
    readonly content: Content__Output;
    readonly workspace?: string;
  };
};
interface SubmitCalls {
  /** Queues a job. All tries carry the same request id (8 to 64 of `[A-Za-z0-9-]`), so the job is queued only once. */
  submit(jobFile: string, options?: SubmitOptions): Promise<Submitted>;
  /**
   * Queues 1 to 1000 jobs with one call, with at most 3 MiB of job files: all of them, or none if one has faults. The
   * answers are in the order of the jobs. A job without a request id gets one here. The jobs may name each other in
   * `after` and `inputsFrom`.
   */
  submitAll(jobs: readonly (Omit<SubmitOptions, "array"> & {
    readonly jobFile: string;
  })[]): Promise<readonly SubmittedTogether[]>;
  /** Checks a request before its files are uploaded. Rejects as the request would, or has the faults of each job. */
  dryRun(request: DryRunRequest): Promise<readonly (readonly Fault[])[]>;
  /** Queues a new job like an earlier one, with the same code, secrets and data. */
  rerun(id: number, options?: RerunOptions): Promise<Submitted>;
  /** The JSON Schema of the job files that this mesh accepts. */
  jobSchema(): Promise<Readonly<Record<string, unknown>>>;
}
/** Who is told of which events. */
interface SubscriptionWish {
  /** Kinds as in `MeshEvent`, or their groups: `job`, `node`, `pool`, `mesh`. */
  readonly on: readonly string[];
  /** Only the jobs of this user. */
  readonly user?: string;
  readonly way: "webhook" | "mail" | "command";
  /** A URL, an address, or a command line for the leader's machine. */
  readonly place: string;
}
interface SubscriptionCalls {
  /** Has the leader tell somebody of events from now on; null ends that. */
  subscribe(name: string, wish: SubscriptionWish | null, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  /** All of them, without URLs and command lines, but with the last failure. */
  subscriptions(): Promise<readonly Subscription__Output[]>;
}
/** As for a job. Every trial gets the code and the environment. */
type SweepOptions = Omit<SubmitOptions, "array">;
type SubmittedSweep = {
  readonly kind: "submitted";
  readonly jobId: number;
  /** An earlier call with the same request id made the sweep; this call changed nothing. */
  readonly wasThere: boolean;
  readonly warning?: string;
} |
/** All faults of the sweep file. Nothing was submitted. */
{
  readonly kind: "faults";
  readonly faults: readonly Fault[];
};
/** Some sweeps, the newest first, and the number of older ones that are not in the list. */
interface SweepList {
  readonly sweeps: readonly Sweep__Output[];
  readonly more: number;
}
interface SweepCalls {
  /** Submits a sweep. `jobId` in the answer is its number. */
  createSweep(sweepFile: string, options?: SweepOptions): Promise<SubmittedSweep>;
  /** @param options.ranked how many of the best trials `ranking` holds, up to 1000. Default: none */
  sweep(id: number, options?: {
    readonly ranked?: number;
  }): Promise<Sweep__Output>;
  /** The sweep now and about once a second, until it has ended. */
  watchSweep(id: number, options?: {
    readonly signal?: AbortSignal;
  }): AsyncIterable<Sweep__Output>;
  /** Resolves with the sweep once it has ended. */
  waitForSweep(id: number, options?: {
    readonly signal?: AbortSignal;
  }): Promise<Sweep__Output>;
  /**
   * The newest sweeps, without their files.
   *
   * @param options.limit only this many. Default: all
   */
  sweeps(options?: {
    readonly limit?: number;
  }): Promise<SweepList>;
  stopSweep(id: number, options?: {
    readonly requestId?: string;
  }): Promise<Sweep__Output>;
  /** Submits the failed and cancelled trials again. */
  resubmitSweep(id: number, options?: {
    readonly requestId?: string;
  }): Promise<Sweep__Output>;
}
/** Some jobs, the newest first, and the number of older ones that are not in the list. */
type JobList = Pick<ListJobsReply__Output, "jobs" | "more">;
interface JobsOptions {
  readonly states?: readonly string[];
  /** Only this many, the newest. Default: all. */
  readonly limit?: number;
  /** Only the members of this array. Default: the arrays, and all jobs that are not members of one. */
  readonly array?: number;
  /** Only the newest job of each trial of this sweep. */
  readonly sweep?: number;
  /** Only jobs with this number or a lower one. */
  readonly upTo?: number;
  /** As in `ListJobsRequest`. */
  readonly filter?: {
    readonly users?: string[];
    readonly names?: string[];
    readonly namePatterns?: string[];
    readonly sinceMs?: number;
    readonly command?: string;
  };
  readonly fold?: boolean;
  /** Lets the mesh leave `specJson` and `secrets` empty. */
  readonly withoutSpec?: boolean;
}
interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}
interface CommandOptions {
  /** A line for the shell. */
  readonly commandLine: string;
  /** Runs the command in a terminal of this size and type (`TERM`). Then all of its output is standard output. */
  readonly terminal?: TerminalSize & {
    readonly type: string;
  };
  /** Processes that the command leaves behind go on until the job ends, and `stop` only hangs up, as with ssh. */
  readonly keepsChildren?: boolean;
  /** Called with each piece of output. The next piece comes when the promise has resolved. */
  readonly onOutput: (stream: "stdout" | "stderr", data: Uint8Array) => Promise<void>;
}
interface ExecOptions extends CommandOptions {
  /** The rank beside which the command runs, with all that the rank has. Default: 0. */
  readonly rank?: number;
  /** Instead of a rank: a node of the job, which may have no rank. */
  readonly node?: string;
  /** Gives the command the variables of a job that runs it on every node, such as torchrun's. */
  readonly launcher?: {
    /** 0 for one process for each GPU. */
    readonly processesPerNode: number;
  };
}
/**
 * A command that the user runs in a job or on a node. If the connection to it breaks, the client connects again,
 * through another daemon. The command runs on meanwhile, and no byte of its input or output is lost or comes twice.
 */
interface UserCommand {
  /**
   * How the command ended. Rejects with `ApiError` if it cannot run or ends with its job, and with `MeshUnreachable`.
   */
  readonly exit: Promise<CommandEnd__Output>;
  /** Takes up to 1 MiB of input. Resolves when more may come. */
  write(data: Uint8Array): Promise<void>;
  /** Ends the command's input. */
  end(): void;
  resize(size: TerminalSize): void;
  /** Ends the command with a signal, and by force after 2 seconds. */
  stop(): void;
}
/** The mesh refused a call. `code` is the name of the gRPC status; the message says what to do. */
export declare class ApiError extends Error {
  readonly name = "ApiError";
  readonly code: ApiErrorCode;
  constructor(code: ApiErrorCode, message: string);
}
/** The statuses that `api.proto` names, and those that gRPC itself may add. */
type ApiErrorCode = "INVALID_ARGUMENT" | "NOT_FOUND" | "ALREADY_EXISTS" | "FAILED_PRECONDITION" | "PERMISSION_DENIED" | "UNAUTHENTICATED" | "RESOURCE_EXHAUSTED" | "ABORTED" | "OUT_OF_RANGE" | "UNIMPLEMENTED" | "INTERNAL" | "UNAVAILABLE" | "DATA_LOSS" | "DEADLINE_EXCEEDED" | "CANCELLED" | "UNKNOWN";
/** One address of the mesh, and how the newest try there ended. */
interface TriedAddress {
  readonly address: string;
  /** One line. */
  readonly error: string;
  /** True if a daemon answered there, but could not carry out the call. Usually there is no leader then. */
  readonly answered: boolean;
}
/** No daemon of the mesh confirmed the call in time. The call may still have had its effect. */
export declare class MeshUnreachable extends Error {
  readonly name = "MeshUnreachable";
  readonly tried: readonly TriedAddress[];
  readonly forMs: number;
  constructor(meshId: string, tried: readonly TriedAddress[], forMs: number);
}
/** True for a job that can never run again. */
export declare function hasEnded(job: {
  readonly state: string;
}): boolean;
/** The API's messages, as `api.proto` describes them; times are Unix milliseconds. */
export type Job = Job__Output;
export type Explanation = Explanation__Output;
export type Node = Node__Output;
export type Sweep = Sweep__Output;
export type Quota = Quota__Output;
export type Share = Share__Output;
export type UsageLine = UsageLine__Output;
export type Leftovers = Leftovers__Output;
export type MeshStatus = Mesh__Output;
export type MeshEvent = Event__Output;
export type StoredContent = Content__Output;
export type Voters = ListVotersReply__Output;
/** Whether a node should vote; with `automatic` the mesh decides. */
export type VoteWish = "automatic" | "preferred" | "barred";
export interface ConnectOptions {
  /** A context, or the folder that holds one. Default: `$GPUMESH_CONTEXT`, else `~/.config/gpumesh`. */
  readonly context?: ClientContext | string;
  /** How long a call is repeated, on all addresses in turn, before `MeshUnreachable`. Default: 30 s. */
  readonly retryForMs?: number;
  /** The same while no daemon has answered at all. Each address is tried at least once. Default: `retryForMs`. */
  readonly unansweredForMs?: number;
  /**
   * Called when a call has failed for 3 s, with the time left for more tries. Called once for calls that fail together.
   */
  readonly onTrouble?: (remainingMs: number) => void;
  /** Called every few seconds while the mesh copies a job's folder for a call, and with null when any call is over. */
  readonly onProgress?: (text: string | null) => void;
  /**
   * Called at each reply with the address that gave it, followed by others of the mesh. With this option the client
   * also uses these addresses; without it, only those of its context.
   */
  readonly onAddresses?: (addresses: readonly string[]) => void;
  /**
   * The folder in which the credentials are renewed when the mesh rotates its CA key. By default the folder of `context`,
   * and none if that is an object.
   */
  readonly renewIn?: string;
  /** Closes the connection when aborted. */
  readonly signal?: AbortSignal;
}
/** A limit that is left out stays as it is; null removes it. */
export interface QuotaLimits {
  /** Give a workspace or a user. */
  readonly workspace?: string;
  readonly user?: string;
  readonly pool: string;
  readonly gpus?: number | null;
  /** Counts jobs that are starting, running or being stopped. */
  readonly jobs?: number | null;
}
/**
 * A client of one mesh, through any daemon that answers. Every method rejects with `ApiError` if the mesh refuses the
 * call, with `MeshUnreachable` if no daemon could carry it out in time, and with the signal's reason if a signal was
 * aborted.
 */
export interface Mesh extends BackupCalls, ChangeCalls, ResumeTestCalls, ContentCalls, DataCalls, EventCalls, FileCalls, FileServerCalls, MembershipCalls, CaRotationCalls, NodeCalls, PeopleCalls, HistoryCalls, PoolCalls, RemovalCalls, SecretCalls, SelectionCalls, SubmitCalls, SubscriptionCalls, SweepCalls {
  readonly meshId: string;
  /** The name by which the mesh knows the caller, as in `Job.submittedBy`. */
  readonly user: string;
  /** `host:port` of the daemon that is asked next. After a call that succeeded, it is the one that has answered. */
  readonly address: string;
  job(id: number): Promise<Job>;
  /** Sets what the jobs of a workspace may hold of a pool at one time. */
  setQuota(quota: QuotaLimits, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  quotas(): Promise<readonly Quota[]>;
  /**
   * How much of each pool users and workspaces have used lately, and how much later their jobs stand in the queue for
   * it.
   */
  shares(): Promise<readonly Share[]>;
  /**
   * What jobs have used since a day, removed ones included.
   *
   * @param by what to add up by: `user`, `workspace`, `pool`, `name`, `day`, `week` or `month`
   */
  usage(by: readonly string[], options?: {
    readonly sinceMs?: number;
  }): Promise<readonly UsageLine[]>;
  /** Why a job waits, and which single changes would start it now. */
  why(id: number): Promise<Explanation>;
  /** What would happen to a job if it were submitted now. Nothing is queued. */
  plan(jobFile: string, options?: Omit<SubmitOptions, "requestId">): Promise<Explanation>;
  /** Jobs page by page, the newest first. Each job comes once, even while others are submitted or end. */
  jobPages(options?: JobsOptions): AsyncIterable<JobList>;
  /** All pages as one list. */
  jobs(options?: JobsOptions): Promise<JobList>;
  /**
   * Ends a job, an array or a sweep. A job has 30 s to save its work. `now` ends it at once, even within these
   * 30 s.
   */
  cancel(id: number, options?: {
    readonly now?: boolean;
    /** Refuses a job that has started meanwhile. Of an array, it cancels only the queued tasks. */
    readonly onlyQueued?: boolean;
    /** A new job takes its place. The advice in the remark then has `NEW_JOB` for that job's number. */
    readonly isReplaced?: boolean;
    readonly requestId?: string;
    /** Learns the user and the unsaved work of another user's job. */
    readonly onRemark?: (remark: string) => void;
    /** With `now`: learns that the job keeps its outcome, as in "has already succeeded, and ...". */
    readonly onTooLate?: (text: string) => void;
  }): Promise<void>;
  /** Says that a running job has just saved its work. */
  checkpointed(id: number): Promise<void>;
  /** One page of jobs in short, with a row for each array and sweep. */
  searchJobs(search: Pick<JobsOptions, "filter" | "limit"> & {
    readonly states?: string[];
    readonly arrayId?: number;
    readonly withFailedTasks?: boolean;
  }): Promise<SearchJobsReply__Output>;
  status(): Promise<MeshStatus>;
  /** The members of raft, and the change to them that is under way. */
  voters(): Promise<Voters>;
  /** The findings of `gpumesh doctor`. */
  findings(): Promise<ListFindingsReply__Output>;
  /** Says whether a node should vote. The mesh changes its voters afterwards. */
  setVote(node: string, wish: VoteWish, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  /** Makes another voter the leader: the named one, or the one with most of the log. Returns the new leader's name. */
  transferLeader(node?: string): Promise<string>;
  /**
   * Changes the settings that are given.
   *
   * @param settings.voterReplaceAfterMs how long a voter must be lost before another replaces it; 1 s to 30 days
   * @param settings.votersMax the largest number of voters; 3 or 5
   * @param settings.userIsolation whether users and workspaces are isolated from each other
   * @param settings.nodeTimeoutMs how long jobs stay paused for a lost node at the most; up to 1 h, or -1 for the defaults
   */
  configure(settings: {
    readonly voterReplaceAfterMs?: number;
    readonly votersMax?: number;
    readonly userIsolation?: boolean;
    /** Whether contributors may change only their own jobs and data sets. */
    readonly ownJobsOnly?: boolean;
    readonly nodeTimeoutMs?: number;
  }, options?: {
    readonly requestId?: string;
  }): Promise<void>;
  /** Yields the job now and after each change until it has ended, even if the leader changes. It may skip states. */
  watch(id: number, options?: {
    readonly signal?: AbortSignal;
  }): AsyncIterable<Job>;
  /** The job once it has ended. */
  wait(id: number, options?: {
    readonly signal?: AbortSignal;
  }): Promise<Job>;
  /**
   * The bytes of the job's logs. Each byte of each command and stream comes once and in order, whatever breaks
   * meanwhile. With `follow` it continues with the next attempt when the job is tried again, and ends when the job has
   * ended and all its logs are complete. A log that was lost with its node gives one `lost` piece. If output
   * was dropped at the log limit before it was read, the rest comes, and then an `ApiError` with the code `DATA_LOSS`.
   * The pieces of a job with components say whose they are.
   */
  logs(id: number, options?: LogsOptions): AsyncIterable<LogPiece>;
  /**
   * The last lines that a command of the job's newest attempt wrote to standard error. Rejects if its node does not
   * answer.
   */
  lastLines(id: number, command: string, count: number): Promise<readonly string[]>;
  /**
   * Connects a port of this machine to one on the node of a job's rank, even after the job has started again elsewhere.
   */
  forward(id: number, options: ForwardOptions): Promise<Forward>;
  /**
   * Carries one stream to and from a port on the node of a job's first rank. Resolves when it is closed.
   *
   * @param stream a Duplex of node:stream, which is not named here so that callers need no types of Node
   */
  connectPort(id: number, port: number, stream: AsyncIterable<Uint8Array>): Promise<void>;
  /** Runs a command beside a rank of a running job, with the user, environment, folder, GPUs and limits of the rank. */
  exec(id: number, options: ExecOptions): UserCommand;
  /** Runs a command on a node itself, outside its jobs, as the user of its daemon. */
  execOnNode(node: string, options: CommandOptions): UserCommand;
  close(): void;
}
/** Reads the context and makes a client for its mesh. The first call connects. Rejects with `ContextError`. */
export declare function connectMesh(options?: ConnectOptions): Promise<Mesh>;
export type { ApiErrorCode, Attempt__Output as Attempt, AttemptPart__Output as AttemptPart, ClientContext, CommandOptions, DrainOptions, EndedJobsOptions, ExecOptions, Fault, Forward, ForwardOptions, FreedRoom, Gpu__Output as Gpu, HeldShare__Output as HeldShare, JobComponent__Output as JobComponent, JobFile, JobFileList, JobList, JobUpdate, JobsOptions, JoinToken, JoinTokenOptions, LogPiece, LogStreamName, LogsOptions, PutProgress, RemovalOptions, RerunOptions, ReserveOptions, ResumeTest__Output as ResumeTest, Selected, SelectedJobs, Selection, SubmitOptions, Submitted, SubmittedSweep, SubmittedTogether, SweepList, SweepOptions, TriedAddress, UserCommand };