import type { Mutant } from "./mutant.ts";

/** Bugs in the handling of real files, which no simulator has. */
export const FILE_MUTANTS: readonly Mutant[] = [
  {
    bug: "unseen-rewrite",
    what: "a file that is rewritten with the same size counts as unchanged",
    edits: [
      { file: "daemon/artifacts/trees/scan-folder.ts", find: " ${size} ${ctimeMs}`", put: " ${size}`" },
    ],
    unitTests: "daemon/checkpoints/snapshots/checkpoint-directory.ci.test.ts",
  },
  {
    bug: "succeeds-before-sync",
    what: "a job succeeds although its node was lost before it had synced the results",
    edits: [{ file: "state/nodes/node-loss.ts", find: 'current.outcome.kind !== "succeed";', put: "true;" }],
    unitTests: "state/nodes/unsynced-results.test.ts",
  },
  {
    bug: "early-marker",
    what: "an export is marked as complete before its files are there",
    edits: [
      {
        file: "daemon/buckets/export-copy.ts",
        find: ".files`]:",
        put: ".complete`]:",
      },
    ],
    unitTests: "daemon/buckets/layout.test.ts",
  },
  {
    bug: "pruned-stranger",
    what: "all files in an old export's folder are deleted",
    edits: [
      {
        file: "daemon/buckets/layout.ts",
        find: "client.readLines(`${folder}/${name}.files`)",
        put: "client.list(`${folder}/${name}`)",
      },
    ],
    unitTests: "daemon/buckets/layout.test.ts",
  },
  {
    bug: "half-save-resumed",
    what: "a bucket keeps and resumes its newest checkpoints, finished or not",
    edits: [
      {
        file: "model/job/saves.ts",
        find: 'kindOf(copy) === "finished"',
        put: "kindOf(copy) !== undefined",
      },
    ],
    unitTests: "daemon/buckets/layout.test.ts",
  },
  {
    bug: "release-before-reports",
    what: "after a restore, a job starts before the nodes have reported their checkpoints",
    edits: [{ file: "state/apply/backups.ts", find: "owesReport: true", put: "" }],
    unitTests: "state/artifacts/awaited-reports.test.ts",
  },
  {
    bug: "writable-data-cache",
    what: "a node that cannot mount lets jobs write to its cache of data sets",
    edits: [
      {
        file: "daemon/agent/part/part-plan.ts",
        find: "couldChangeCache ? withoutCache : paths",
        put: "paths",
      },
    ],
    unitTests: "test/caches/second-run.ci.test.ts",
  },
  {
    bug: "setup-loses-home",
    what: "a setup is cached although it has written to its home or a VOLUME",
    edits: [
      {
        file: "daemon/agent/part/code-setup/setup.sh",
        find: " && left_all_else_unchanged; then",
        put: "; then",
      },
    ],
    unitTests: "daemon/agent/part/code-setup/setup.ci.test.ts",
  },
  {
    bug: "setup-under-a-job",
    what: "a setup runs on top of an environment that a job uses",
    edits: [{ file: "daemon/agent/part/code-setup/setup.sh", find: "if is_in_use;", put: "if false;" }],
    unitTests: "test/caches/used-node.test.ts",
    testNamePattern: "each sees its own build",
  },
  {
    bug: "shared-environment",
    what: "jobs write to the cached environment of their setup",
    edits: [{ file: "daemon/agent/part/preparation.ts", find: "protectSetupCache(context, plan),", put: "" }],
    unitTests: "test/caches/used-node.test.ts",
    testNamePattern: "each sees only its own writes",
  },
  {
    bug: "environments-pile-up",
    what: "a replaced environment stays after its last job",
    edits: [
      { file: "daemon/agent/part/code-setup/clean-setups.ts", find: "is_used || is_current", put: "true" },
    ],
    unitTests: "test/caches/used-node.test.ts",
    testNamePattern: "one environment stays",
  },
  {
    bug: "unreserved-copies",
    what: "copies of a data set begin without the space for them",
    edits: [
      {
        file: "daemon/disk-space/copy-space.ts",
        find: "while (!this.#fits(wanted)) {",
        put: "while (false) {",
      },
    ],
    unitTests: "test/caches/used-node.test.ts",
    testNamePattern: "copies of a data set leave space",
  },
  {
    bug: "trusted-tmpfs",
    what: "an upload trusts the time stamps of tmpfs",
    edits: [{ file: "transfer/digest-cache.ts", find: "[0xef53, ", put: "[0x01021994, 0xef53, " }],
    unitTests: "test/caches/second-run.ci.test.ts",
  },
  {
    bug: "stored-summary",
    what: "a rotation of the CA key writes an ended job's summary over its record",
    edits: [
      {
        file: "state/apply/ca-rotation.ts",
        find: ".filter(isLive)",
        put: "",
      },
    ],
    unitTests: "daemon/api/secrets/reseal.test.ts",
  },
];
