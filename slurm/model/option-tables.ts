import { optionTable, type OptionTable } from "./getopt.ts";

// The options of sbatch(1) and srun(1) in Slurm 26.11, of pyxis, of some sites, and gpumesh's own. Each is done, without
// effect, or refused. docs/reference/sbatch.md lists them.

export type Command = "sbatch" | "srun";

/** Words as `optionTable` reads them. */
type Words = Readonly<Partial<Record<Command | "both", string>>>;

const DONE: Words = {
  both: `nodes,N= ntasks,n= ntasks-per-node,tasks-per-node= ntasks-per-gpu= cpus-per-task,c= cpus-per-gpu= mincpus= gres=
    gpus,G= gpus-per-node= gpus-per-task= tres-per-task= gpu-bind= tres-bind= mem= mem-per-cpu= mem-per-gpu= exclusive?
    overcommit,O use-min-nodes distribution,m= nodelist,w= exclude,x= constraint,C= segment= partition,p= time,t= begin,b=
    deadline= dependency,d= hold,H nice? signal= job-name,J= comment= chdir,D= input,i= output,o= error,e= open-mode=
    export= quiet,Q test-only container-image= container-mounts= container-workdir= container-env= container-name=
    container-entrypoint no-container-entrypoint container-mount-home no-container-mount-home no-container-remap-root
    container-writable upload no-upload upload-env no-upload-env order-only`,
  sbatch: `array,a= max-failures= wrap= parsable wait,W requeue? no-requeue image= wait-all-nodes= kill-on-invalid-dep= ignore-pbs`,
  srun: `label,l unbuffered,u kill-on-bad-exit,K? wait,W= overlap relative,r= mpi= jobid= pty? exact preserve-env,E
    cpu-bind= disable-status,X quit-on-interrupt`,
};

/** container/job-container.ts names these as without effect, because it also finds them in the script's steps. */
const NAMED_BY_CONTAINER: Words = { both: "container-remap-root container-readonly" };

/** They say how many tasks a step has, and what each one gets. A job passes them on to its steps. */
export const TASK_OPTIONS =
  namesIn(`ntasks ntasks-per-node ntasks-per-gpu cpus-per-task cpus-per-gpu gres gpus gpus-per-node
  gpus-per-task gpu-bind distribution overcommit`);

const DONE_EVERYWHERE = [
  ...TASK_OPTIONS,
  ...namesIn(`nodes use-min-nodes nodelist exclude mincpus exclusive tres-per-task tres-bind time job-name test-only exact overlap
    unbuffered cpu-bind disable-status quit-on-interrupt`),
];

const DONE_FOR_TASKS = [
  ...namesIn("chdir input output error open-mode export label kill-on-bad-exit wait mpi preserve-env"),
  // container/entry.ts compares these with the job's container.
  ...[...optionTable(`${DONE.both} ${NAMED_BY_CONTAINER.both}`).values()]
    .map(({ name }) => name)
    .filter((name) => name.includes("container-")),
];

const DONE_IN_QUEUE =
  namesIn(`mem mem-per-cpu mem-per-gpu constraint segment partition begin deadline dependency nice upload
  no-upload upload-env no-upload-env order-only`);

/**
 * The options that srun does as a step in a job, as a job of its own, and as a shell (`--pty`). It names each other one as
 * without effect. node/srun.test.ts checks that each option of a step changes something.
 */
export const DONE_BY_SRUN = {
  step: new Set([...DONE_EVERYWHERE, ...DONE_FOR_TASKS, "relative", "jobid", "quiet"]),
  job: new Set([...DONE_EVERYWHERE, ...DONE_FOR_TASKS, ...DONE_IN_QUEUE, "hold", "signal", "comment"]),
  shell: new Set([...DONE_EVERYWHERE, ...DONE_IN_QUEUE, "pty"]),
};

/** They change who pays, or when and how fast a job runs, but not what it computes. */
const WITHOUT_EFFECT: Words = {
  both: `account,A= qos,q= prefer= reservation= wckey= mcs-label= licenses,L= resources= extra= clusters,M=
    cluster-constraint= priority= mail-type= mail-user= time-min= tmp= hint= ntasks-per-core= threads-per-core=
    ntasks-per-socket= cores-per-socket= sockets-per-node= extra-node-info,B= core-spec,S= thread-spec= cpu-freq= gpu-freq=
    mem-bind= mem-update= oom-kill-step? gres-flags= oversubscribe,s contiguous spread-job switches= consolidate-segments
    spread-segments network= resv-ports? stepmgr power= profile= acctg-freq= propagate? no-kill,k? reboot delay-boot=
    verbose,v module=`,
  sbatch: "get-user-env?",
  srun: `accel-bind= auto-resume= whole immediate,I? bcast? bcast-exclude= compress? send-libs? msg-timeout= slurmd-debug=
    threads,T= treewidth=`,
};

/** Options that are done, except with these values. */
export const VALUES_WITHOUT_EFFECT: Readonly<Record<string, RegExp>> = {
  exclusive: /^(?:user|mcs)$/i,
  requeue: /^expedite$/i,
  "kill-on-invalid-dep": /^no$/i,
  "gpu-bind": /closest/i,
  "cpu-bind": /^(?!(?:(?:q|quiet|no|none)(?:,|$))+$)/i,
};

/** gpumesh's way to the purpose of an option without effect. */
export const COUNTERPARTS: Readonly<Record<string, string>> = {
  "mail-type": "for mail: gpumesh notify add NAME --user me --mail ADDRESS",
  priority: "for a priority: --nice",
  reservation: "a job uses the nodes that are reserved for its user without an option",
};

/** Options that would change the result and cannot be honoured, with the way out. */
const REFUSED: readonly (readonly [Words, advice: string])[] = [
  [{ sbatch: "uid= gid=" }, "jobs run under the account of the user who submits them"],
  [{ sbatch: "batch=" }, "write --constraint, which holds for all nodes"],
  [{ sbatch: "export-file=" }, "export the variables, or name them in --export"],
  [{ both: "nodefile,F=" }, "write --nodelist"],
  [{ both: "gpus-per-socket=" }, "write --gpus-per-node"],
  [{ both: "container= container-id= runtime=" }, "give an image from a registry with --container-image"],
  [{ both: "container-save=" }, "build the image beforehand, and push it to a registry"],
  [{ both: "bb= bbf=" }, "copy the files in the script"],
  [{ both: "help,h usage version,V" }, "it works only as the first argument, and written in full"],
  [{ srun: "multi-prog" }, "let one script choose the program by $SLURM_PROCID"],
  [
    { srun: "het-group,pack-group=" },
    "write a job file with components:, and submit it with gpumesh job submit",
  ],
  [{ srun: "prolog= epilog= task-prolog= task-epilog=" }, "call that program from the script"],
  [{ srun: "x11?" }, "forward a port instead: gpumesh job forward"],
  [{ srun: "async parsable" }, "start srun with &, and end the script with wait"],
  [{ srun: "external-launcher" }, "write --overlap"],
  [{ srun: "ignore-signals=" }, "let the tasks ignore those signals"],
  [{ srun: "wait-for-children" }, "let each task wait for its children"],
  [{ srun: "no-allocate,Z" }, "every task runs in a job, so write only --nodelist"],
];

export interface OptionTables {
  readonly all: OptionTable;
  readonly withoutEffect: OptionTable;
  /** The way out, by the option's name. */
  readonly refused: ReadonlyMap<string, string>;
}

export const TABLES = { sbatch: tablesOf("sbatch"), srun: tablesOf("srun") };

function tablesOf(command: Command): OptionTables {
  const table = (...all: readonly Words[]): OptionTable =>
    optionTable(all.flatMap((words) => [words.both, words[command]]).join(" "));
  return {
    all: table(DONE, NAMED_BY_CONTAINER, WITHOUT_EFFECT, ...REFUSED.map(([words]) => words)),
    withoutEffect: table(WITHOUT_EFFECT),
    refused: new Map(
      REFUSED.flatMap(([words, advice]) => [...table(words).values()].map(({ name }) => [name, advice])),
    ),
  };
}

function namesIn(text: string): readonly string[] {
  return text.split(/\s+/);
}
