import type { Mutant } from "./mutant.ts";

/** Bugs in the handling of real files, which no simulator has. */
export const FILE_MUTANTS: readonly Mutant[] = [
  {
    bug: "unseen-rewrite",
    what: "a file that is rewritten with the same size counts as unchanged",
    edits: [
      { file: "daemon/artifacts/trees/scan-folder.ts", find: " ${size} ${ctimeMs}`", put: " ${size}`" },
    ],
    unitTests: "daemon/checkpoints/checkpoint-directory.test.ts",
  },
  {
    bug: "succeeds-before-sync",
    what: "a job succeeds although its node was lost before it had synced the results",
    edits: [{ file: "scheduler/state/pause.ts", find: 'supports(attempt, "syncedResults") || ', put: "" }],
    unitTests: "scheduler/state/nodes/unsynced-results.test.ts",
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
    bug: "stored-summary",
    what: "a rotation of the CA key writes an ended job's summary over its record",
    edits: [
      {
        file: "scheduler/state/apply/ca-rotation.ts",
        find: ".filter(isLive)",
        put: "",
      },
    ],
    unitTests: "scheduler/state/apply.test.ts",
  },
];
