/** The texts of each recording that differ on gpumesh. Each has a row in docs/from-slurm.md. */
export const DIFFERENCES: Readonly<Record<string, readonly (readonly [slurm: string, gpumesh: string])[]>> = {
  defaults: [["SLURM_TMPDIR=(unset)", "SLURM_TMPDIR=<folder>"]],
  "five-tasks": [
    ["tasks 4,1, CPUs 4,1", "tasks 3,2, CPUs 3(x2)"],
    ["3: node 0, local 3\n4: node 1, local 0", "3: node 1, local 0\n4: node 1, local 1"],
  ],
  "kill-srun": [
    ["==> USR1-0", "==> TERM-0 <==\ncaught\n\n==> TERM-1 <==\ncaught\n\n==> USR1-0"],
    ["TERM: 137", "TERM: 4"],
  ],
  "killed-script": [["FAILED 0:9", "FAILED 137:0"]],
  "site-options": [["--auto-resume: 255\n", "--auto-resume: 0\n"]],
  "step-export": [
    [
      "SEED=2\n0: model=large seed=1 rate=\n1: model=large seed=1",
      "SEED=2\n0: model=large seed=2 rate=\n1: model=large seed=2",
    ],
  ],
  "step-layouts": [
    ["'-N 1'\nexit 1", "'-N 1'\n0: node 0 of 1, local 0, 2 tasks\n1: node 0 of 1, local 1, 2 tasks\nexit 0"],
    [
      `'--ntasks-per-node=1'
0: node 0 of 2, local 0, 4 tasks
1: node 0 of 2, local 1, 4 tasks
2: node 1 of 2, local 0, 4 tasks
3: node 1 of 2, local 1, 4 tasks`,
      "'--ntasks-per-node=1'\n0: node 0 of 2, local 0, 2 tasks\n1: node 1 of 2, local 0, 2 tasks",
    ],
  ],
  "three-tasks": [["CPUs 2,1", "CPUs 2(x2)"]],
};
