/**
 * What users of other batch systems type, and its counterpart here. The advice for an unknown command, option or field comes
 * from this table, and so do the tables in the pages "Coming from": run `npm run docs` after a change.
 */

/** Where the names come from. `others` are common guesses, which no page lists. */
export const SOURCES = {
  slurm: "Slurm",
  sky: "SkyPilot",
  skyFile: "SkyPilot",
  dstack: "dstack",
  hq: "HyperQueue",
  others: "other tools",
} as const;

export type Source = keyof typeof SOURCES;

/** Each source has its names with commas between them. */
export interface Counterpart extends Readonly<Partial<Record<Source, string>>> {
  /** With an example of its value. */
  readonly option?: string;
  /** As after `--set`. */
  readonly field?: string;
  /** Without the word gpumesh. */
  readonly command?: string;
  readonly note?: string;
  /** gpumesh has no such feature. The row names the nearest way. */
  readonly lacks?: true;
  /** Their option has the name of one of ours. Such a value shows that the user meant theirs. */
  readonly theirValue?: RegExp;
}

// prettier-ignore
const JOB: readonly Counterpart[] = [
  // The command
  { slurm: "--job-name, -J", sky: "--name, -n", skyFile: "name", dstack: "name", hq: "--name", option: "--name train", field: "name=train" },
  { slurm: "--wrap", skyFile: "run", dstack: "commands", others: "cmd, script, commandLine, program, executable, args", field: "command=python train.py", command: "run -- python train.py" },
  { skyFile: "setup", others: "init, install, requirements, pip", option: "--setup 'pip install -r requirements.txt'", field: "setup=pip install -r requirements.txt" },
  { slurm: "--ntasks, -n", others: "np", option: "--mpi --processes 8", field: "processes=8", note: "needs mpi" },
  { slurm: "--ntasks-per-node", others: "nproc-per-node, all-nodes", option: "--every-node", field: "everyNode=true", note: "starts one process on each node; a launcher such as torchrun starts more" },
  { slurm: "--array, -a", sky: "--num-jobs", hq: "--array", option: "--array 0-99%10", field: "array=0-99%10" },
  { hq: "--each-line, --from-json", command: "map --lines FILE -- COMMAND {items}", note: "one item on each line" },
  { others: "interactive, -it, tty", option: "--pty" },

  // Resources
  { slurm: "--nodes, -N", sky: "--num-nodes", skyFile: "num_nodes", dstack: "nodes", hq: "--nodes", others: "nnodes, replicas, max-nodes", option: "--nodes 2", field: "nodes=2" },
  { slurm: "--gpus-per-node, --gpus-per-task", hq: "--resource", others: "num-gpus, ngpus, gpu-count", option: "--gpus 4", field: "gpus=4", note: "on each node" },
  { slurm: "--gres", sky: "--gpus", skyFile: "resources.accelerators", dstack: "resources.gpu", others: "accelerator, gpu-type, gpu-model, gpu-memory, vram", option: "--gpu A100:4", field: "gpu=A100:4", theirValue: /[a-z]/i },
  { slurm: "--gpus, -G", field: "totalGpus=16", note: "our --gpus counts the GPUs of each node" },
  { slurm: "--cpus-per-task, -c, --cpus-per-gpu, --mincpus", sky: "--cpus", skyFile: "resources.cpus", dstack: "resources.cpu", hq: "--cpus", others: "cores, ncpus, num-cpus, vcpus, cpus-per-node, threads", option: "--slots 8", field: "slots=8", note: "reserves CPUs on each node" },
  { slurm: "--mem, --mem-per-cpu, --mem-per-gpu", sky: "--memory", skyFile: "resources.memory", dstack: "resources.memory", others: "ram", option: "--memory 64GB", field: "memory=64GB", note: "on each node, and also a limit" },
  { dstack: "resources.shm_size", others: "shm", field: "containerSettings.shmSize=16GB" },
  { slurm: "--exclusive", field: "wholeNodes=true" },
  { slurm: "--oversubscribe, -s", option: "--gpus 0.5", field: "gpus=0.5", note: "jobs share a GPU by fractions" },
  { slurm: "--time, -t", dstack: "max_duration", hq: "--time-limit", others: "timeout, walltime, max-time, duration, max-runtime", option: "--time 12h", field: "time=12h" },

  // Placement
  { slurm: "--partition, -p", sky: "--pool, -p, --cluster, -c", dstack: "fleets", others: "queue, fleet", option: "--pool research", field: "pool=research" },
  { sky: "--infra, --cloud, --region, --zone, --instance-type, -t", skyFile: "resources.infra, resources.instance_type", dstack: "backends, regions, availability_zones, instance_types", others: "machine-type", option: "--pool research", field: "pool=research", note: "a pool decides the cloud, region and size of its machines" },
  { slurm: "--nodelist, -w", dstack: "instances", others: "node, host, hosts, node-name, include", option: "--nodelist gpu-1,gpu-2", field: 'nodelist=["gpu-1"]', note: "the job runs on no other nodes" },
  { slurm: "--exclude, -x", others: "exclude-node", option: "--exclude-nodes gpu-3", field: 'excludeNodes=["gpu-3"]', note: "files are left out by .gpumeshignore" },
  { slurm: "--constraint, -C", others: "node-selector, features", field: "nodeLabels.disk=nvme" },
  { slurm: "--switches", field: "sameLabel=switch" },
  { slurm: "--segment", field: "sameLabel=nvlink", note: "all nodes are in one segment" },
  { slurm: "--prefer", skyFile: "resources.ordered, resources.any_of", field: 'alternatives=[{"gpu":"H100:4"}]' },
  { sky: "--use-spot", skyFile: "resources.use_spot", dstack: "spot_policy", others: "preemptible", field: "spot=only", note: "or prefer, or never" },
  { sky: "--no-use-spot", others: "on-demand", field: "spot=never" },
  { slurm: "--reservation", command: "node reserve NODE --for USER --until 8h", note: "that user's jobs then need no option" },

  // The queue
  { slurm: "--account, -A", others: "project, team, namespace", option: "--workspace vision", field: "workspace=vision" },
  { slurm: "--nice", option: "--priority low", field: "priority=-100", note: "a higher one starts first" },
  { slurm: "--priority, --qos, -q", dstack: "priority", hq: "--priority", option: "--priority 100", field: "priority=100", note: "a higher one starts first" },
  { slurm: "--dependency", others: "depends-on, depends, dependencies, needs, after-ok", option: "--after 12", field: "after=[12]", note: "also afternotok:12, aftercorr:12 and others; singleton is a field of its own" },
  { slurm: "--begin, -b", others: "start-time, start-at, delay, at", option: "--begin 2h", field: "begin=2026-12-24T18:00:00Z" },
  { slurm: "--deadline", field: "deadline=2026-12-24T18:00:00Z" },
  { slurm: "--hold, -H", field: "hold=true" },
  { slurm: "--test-only", sky: "--dryrun", command: "job plan FILE" },
  { slurm: "--wait, -W", hq: "--wait, --progress", others: "follow, attach, sync, watch", option: "--wait", note: "run waits unless it has -d" },
  { slurm: "--parsable", sky: "--detach-run, --async", others: "background, no-wait", option: "--detach", note: "prints only the job's number on stdout, as job submit always does" },
  { sky: "--yes, -y", note: "not needed: a submit asks no questions" },
  { sky: "--retry-until-up, -r", note: "not needed: a job stays queued until its nodes are there" },
  { slurm: "--kill-on-invalid-dep", note: "not needed: such a job is always cancelled" },

  // Environment and files
  { sky: "--env", skyFile: "envs", dstack: "env", hq: "--env", others: "environment, variables, env-vars", option: "--env NAME=VALUE", field: "env.NAME=VALUE" },
  { slurm: "--export", option: "--env NAME=VALUE", field: "env.NAME=VALUE", note: "our --export names a bucket", theirValue: /^(?:ALL|NONE|[A-Z_]\w*(?:[=,]|$))/ },
  { others: "--export, results, artifacts, fetch", option: "--download ckpt", note: "it fetches results when the job ends; later, use gpumesh job files get 12", theirValue: /^(?:[.~/]|[a-z][\w./-]*$)/ },
  { slurm: "--export-file", option: "--env-file .env", note: "write one NAME=VALUE on each line, where Slurm's file has NUL between them" },
  { sky: "--env-file, --secret-file", others: "dotenv", option: "--env-file .env" },
  { sky: "--secret", skyFile: "secrets", option: "--secret HF_TOKEN", field: 'secrets=["HF_TOKEN"]', note: "it takes the value from your environment, or from gpumesh secret set" },
  { slurm: "--chdir, -D", sky: "--workdir", skyFile: "workdir", dstack: "working_dir", hq: "--cwd", others: "directory, dir", option: "--workdir /data/project", field: "workdir=/data/project", note: "a relative folder is uploaded" },
  { dstack: "files, repos", others: "code, upload", option: "--upload", field: "workdir=.", note: "uploads your working directory" },
  { skyFile: "file_mounts", others: "dataset, datasets, inputs", option: "--data ./images", field: 'data=[{"name":"images"}]', note: "for buckets, use volumes" },
  { skyFile: "volumes", dstack: "volumes", others: "mount, mounts, bucket, volume", option: "--volume in=s3://bucket/images", field: "volumes.in=s3://bucket/images" },
  { slurm: "--container-image, --container", sky: "--image-id", skyFile: "resources.image_id", dstack: "image", others: "docker-image", option: "--image pytorch/pytorch", field: "image=pytorch/pytorch" },
  { dstack: "registry_auth", field: 'containerSettings.imageSourceRegistry.credentials={"username":"ann","secret":"TOKEN"}' },
  { dstack: "python, nvcc", others: "conda, venv, upload-env", option: "--upload-env", note: "it sends your active environment" },
  { slurm: "--uid", dstack: "user", field: "runAs=ann" },
  { slurm: "--error, -e", hq: "--stdout, --stderr, --stream", others: "log, log-file, log-dir", field: "stdOutErrPathPrefix=/logs", command: "job logs 12" },
  { slurm: "--output, -o", field: "stdOutErrPathPrefix=/logs", command: "job logs 12", note: "our --output is table or json", theirValue: /^(?!table$|json$|yaml$|wide$)/ },
  { hq: "--task-dir", note: "not needed: each job has $GPUMESH_JOB_TEMP" },
  { sky: "--ports", skyFile: "resources.ports", dstack: "ports", others: "port, publish", command: "job forward 12 8888" },
  { sky: "--config", option: "--set stopGrace=2m" },
  { dstack: "type", note: "not needed: a job file is a task" },

  // Restarts
  { sky: "--job-recovery", skyFile: "resources.job_recovery", dstack: "retry", others: "max-restarts, max-restarts-on-errors, restarts, restart, backoff-limit, attempts", option: "--retries 3", field: "retries=3", note: "a job that loses a node restarts even without --retries" },
  { slurm: "--requeue", field: "requeue=true", note: "the default" },
  { slurm: "--no-requeue", field: "requeue=false", note: "with onNodeLost: fail, the job never runs twice" },
  { hq: "--crash-limit", field: "onNodeLost=fail", note: "by default, a job restarts after the loss of a node" },
  { slurm: "--signal", option: "--saves-on-notice", field: "savesOnNotice=true", note: "the signal is SIGTERM; onPreempt can send another" },
  { dstack: "stop_duration", others: "grace-period, grace", field: "stopGrace=2m" },
  { dstack: "utilization_policy", option: "--on-hang fail", field: "onHang=fail", note: "a pool's limits.idle ends jobs with idle GPUs" },
  { slurm: "--mail-type, --mail-user", hq: "--on-notify", others: "notify, email, mail, webhook", command: "notify add NAME --user me --mail ADDRESS", note: "covers all your jobs" },

  // Machines
  { sky: "--idle-minutes-to-autostop, -i, --down", skyFile: "resources.autostop", dstack: "idle_duration", command: "pool autoscale POOL --idle 10m" },
  { sky: "--disk-size", skyFile: "resources.disk_size", dstack: "resources.disk", command: "pool update POOL --disk 256" },

  { lacks: true, dstack: "schedule", others: "cron", note: "call gpumesh job submit from cron, or delay one job with --begin" },
  { lacks: true, slurm: "--comment", skyFile: "resources.labels", dstack: "tags", others: "label, description", field: "experiment=ablation", note: "groups jobs" },
  { lacks: true, slurm: "--time-min", hq: "--time-request", option: "--time 1h", field: "time=1h", note: "a short job often starts sooner; with onTimeLimit: requeue it continues" },
  { lacks: true, slurm: "--tmp", field: "nodeLabels.disk=large", note: "label the nodes that have the space" },
  { lacks: true, slurm: "--licenses, -L", command: "quota set WORKSPACE --jobs 4" },
  { lacks: true, slurm: "--input, -i", hq: "--stdin", note: "redirect in the command: 'python train.py < input.txt'" },
  { lacks: true, slurm: "--gpu-bind, --hint", hq: "--pin", note: "call taskset or numactl in the command" },
  { slurm: "hetjob, packjob", dstack: "groups, startup_order, stop_criteria", others: "roles, replicaSpecs, replicatedJobs", field: "components.train.command=python train.py", note: "programs that run together; those with ready start first, and the job ends with the others" },
  { hq: "--max-fails", option: "--max-failures 5", field: "maxFailures=5", note: "an array succeeds with up to that many failed tasks" },
  { lacks: true, hq: "--job", note: "an array cannot grow: submit another" },
  { lacks: true, hq: "--directives", note: "#HQ lines are not read: write a job file" },
  { lacks: true, sky: "--git-url, --git-ref", option: "--upload", field: "workdir=.", note: "clone the repository first" },
  { lacks: true, sky: "--no-setup, --fast", note: "nodes cache the result of a setup, and skip it by themselves" },
  { lacks: true, sky: "--disk-tier, --network-tier", skyFile: "resources.disk_tier, resources.network_tier", dstack: "max_price", option: "--pool research", field: "pool=research", note: "make a pool of such machines" },
  { lacks: true, skyFile: "service", note: "run the server as a job, and reach it with gpumesh job forward" },
  { lacks: true, dstack: "privileged, docker", note: "run without an image; a pool file gives containers mounts and devices" },
  { lacks: true, dstack: "shell", note: "name the shell in the command: zsh -c '...'" },
];

// prettier-ignore
const JOB_UPDATE: readonly Counterpart[] = [
  { slurm: "TimeLimit, EndTime", option: "--time +2h" },
  { slurm: "JobName", option: "--name train" },
  { slurm: "Partition", others: "queue", option: "--pool research" },
  { slurm: "Priority, QOS", option: "--priority 100" },
  { slurm: "Nice", option: "--priority low" },
  { slurm: "StartTime, EligibleTime", option: "--begin now" },
  { slurm: "Dependency", option: "--after 11" },
  { slurm: "ArrayTaskThrottle", option: "--at-once 10" },
  { slurm: "MailType, MailUser", command: "notify add NAME --user me --mail ADDRESS" },
  { others: "hold", command: "job hold 12" },
  { lacks: true, slurm: "NumNodes, NumCPUs, Gres, MinMemoryNode, Features, ReqNodeList, ExcNodeList, Deadline, Requeue", command: "job rerun 12 --cancel --set gpus=4", note: "the new job goes to the end of the queue" },
  { lacks: true, slurm: "Account, WorkDir, StdOut", note: "cancel the job, and submit it again" },
];

// prettier-ignore
const JOB_LIST: readonly Counterpart[] = [
  { sky: "--all, -a", hq: "--all", option: "--limit all" },
  { sky: "--skip-finished, -s", hq: "--filter", others: "states, status, running, pending", option: "--state queued starting running" },
  { sky: "--all-users, -u", others: "me, mine", option: "--user me", note: "without it, the list has all users' jobs" },
  { sky: "--verbose, -v", command: "job show 12" },
  { sky: "--refresh, -r", option: "--watch", note: "each list is up to date" },
];

// prettier-ignore
const JOB_LOGS: readonly Counterpart[] = [
  { sky: "--follow", option: "--follow" },
  { sky: "--no-follow", note: "not needed: it is the default" },
  { sky: "--name", command: "job logs NAME" },
  { sky: "--controller", command: "events --job 12" },
  { sky: "--sync-down, -s", command: "job files get 12" },
  { others: "lines", option: "--tail 100" },
  { others: "previous", option: "--attempt 1" },
];

// prettier-ignore
const JOB_CANCEL: readonly Counterpart[] = [
  { sky: "--all, -a", others: "me, -u", option: "--user me" },
  { sky: "--name, -n", command: "job cancel NAME" },
  { sky: "--yes, -y", note: "not needed: it asks no questions" },
  { others: "force, -f, kill, abort", option: "--now" },
];

/** The last word of each name is what a user types after `gpumesh` or `gpumesh job`. */
// prettier-ignore
const COMMANDS: readonly Counterpart[] = [
  { slurm: "sbatch", sky: "sky launch, sky jobs launch", dstack: "dstack apply", hq: "hq submit, hq job submit-file", others: "qsub, bsub, start, create", command: "job submit FILE", note: "for a command, use gpumesh run" },
  { slurm: "srun", sky: "sky exec", others: "run", command: "run -- COMMAND" },
  { slurm: "salloc", others: "shell, interactive, dev", command: "shell" },
  { slurm: "squeue, sacct", sky: "sky queue, sky jobs queue", dstack: "dstack ps", hq: "hq job list", others: "qstat, bjobs, ls, jobs, history", command: "job list" },
  { slurm: "scontrol", hq: "hq job info", others: "describe, inspect, get, status", command: "job show 12", note: "to change a job, use gpumesh job update" },
  { sky: "sky logs, sky jobs logs", dstack: "dstack logs, dstack attach", hq: "hq job cat", others: "tail, output", command: "job logs -f 12" },
  { slurm: "scancel", sky: "sky cancel, sky jobs cancel", dstack: "dstack stop", hq: "hq job cancel", others: "kill, qdel, bkill, terminate, abort", command: "job cancel 12" },
  { dstack: "dstack delete", hq: "hq job forget", others: "rm", command: "job remove 12", note: "for a job that has not ended, use gpumesh job cancel" },
  { hq: "hq job wait, hq job progress", command: "job wait 12" },
  { others: "resubmit, retry, restart", command: "job rerun 12" },
  { others: "edit, modify, extend, move", command: "job update 12 --time +2h" },
  { others: "suspend, pause", command: "job requeue --hold 12", note: "gpumesh job release lets it start again" },
  { others: "cp, download, results, artifacts, rsync", command: "job files get 12" },
  { others: "ssh", command: "job exec 12 -- bash", note: "for ssh itself, see gpumesh ssh-config" },
  { others: "port-forward, tunnel", command: "job forward 12 8888" },
  { slurm: "sinfo", sky: "sky show-gpus", dstack: "dstack offer", hq: "hq worker", others: "gpus, machines", command: "node list" },
  { sky: "sky status", hq: "hq job summary", command: "status" },
  { sky: "sky jobs pool", dstack: "dstack fleet", hq: "hq alloc", others: "cluster, partition", command: "pool list" },
  { sky: "sky down", command: "pool resize POOL --dedicated 0" },
  { sky: "sky check", command: "doctor" },
  { sky: "sky dashboard", hq: "hq dashboard", others: "ui", command: "dashboard" },
  { dstack: "dstack metrics", command: "top" },
  { slurm: "sshare, sprio", command: "shares" },
  { slurm: "sreport", sky: "sky cost-report", command: "usage" },
  { slurm: "sacctmgr", command: "quota list", note: "for accounts, use gpumesh user" },
  { others: "version", command: "--version" },
  { lacks: true, sky: "sky serve", command: "job forward 12 8888", note: "reaches a server that runs as a job" },
];

// prettier-ignore
const POOL_FILE: readonly Counterpart[] = [
  { others: "MaxTime, max_duration, time-limit, walltime", field: "limits.time=48h" },
  { others: "DefaultTime", field: "defaults.time=4h" },
  { others: "setup, run, init, startup-script", field: "setupTask.commandLine=./install.sh" },
  { others: "envs, environment, environmentVariables", field: "env.NAME=VALUE" },
  { others: "PreemptMode, fair-share", field: "preemption=fair" },
  { others: "nodes, min-nodes, max-nodes, workers, autoscale, idle_duration", command: "pool autoscale POOL --dedicated 0-4 --idle 10m" },
  { others: "quota, quotas, max-gpus, MaxJobs", command: "quota set WORKSPACE --gpus 16" },
];

// prettier-ignore
const SWEEP_FILE: readonly Counterpart[] = [
  { others: "method, algorithm, strategy, sampler", field: "search=random" },
  { others: "run_cap, num_samples, n_trials, max-trials", field: "trials=50" },
  { others: "parallelism, concurrency, max-concurrent, max-concurrent-trials", field: "atOnce=8" },
  { others: "early_terminate, pruner", field: "earlyStopping.firstRung=5" },
  { others: "max-fails", field: "maxFailures=5" },
  { others: "params, param_space, matrix", field: "parameters.LR.values=[0.1,0.01]" },
];

/** The rows for each place where a user may type a name. `job` stands for job files and all commands that submit a job. */
export const COUNTERPARTS = {
  commands: COMMANDS,
  job: JOB,
  "job update": JOB_UPDATE,
  "job list": JOB_LIST,
  "job logs": JOB_LOGS,
  "job cancel": JOB_CANCEL,
  pool: POOL_FILE,
  sweep: SWEEP_FILE,
} as const;

/** Elsewhere, `outputs` names the files to fetch. */
export const OUTPUTS_ALLOWED =
  "only keep, a number of copies; to fetch results, use gpumesh job submit --wait --download PATH, or later gpumesh job files get";

/** Words that mean the same. One of them is advised wherever it exists beside the unknown one: among commands, options or fields. */
export const SYNONYMS: readonly string[] = [
  "list ls",
  "show describe inspect info get status",
  "remove delete rm del destroy revoke",
  "create add new set put upload",
  "update set edit modify",
  "cancel stop kill",
  "drain cordon",
  "resume uncordon undrain",
  "resize scale",
  "arguments args",
  "commandLine command cmd script run",
  "processCount processes np ntasks",
  "processesPerNode nproc_per_node num_processes ntasks_per_node",
  "pyTorchSettings pytorch torch",
  "tensorFlowSettings tensorflow",
  "horovodSettings horovod",
  "customMpiSettings mpi openmpi mpirun",
  "timeoutSeconds timeout",
  "intervalSeconds interval",
  "start min low",
  "end max high",
  "values choices",
  "scale distribution",
  "goal direction mode",
  "slots cpus cores",
  "yes force -y",
];
