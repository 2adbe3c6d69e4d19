import { lineAt, type Complaint, type SourceFile } from "./source-file.ts";

const MODULE = "runtime/node-files.ts";
const ON_NODES = /^(?:daemon|runtime|slurm\/node)\//;
const OF_TESTS = /\.(?:test|fixture)\.ts$|\/testing\//;
const WRITES =
  /\b(?:writeFile|appendFile|copyFile|cp|createWriteStream)(?:Sync)?\(|\bO_CREAT\b|\bopen(?:Sync)?\([^;]*?, "[wa]x?\+?"/;

/** Files of `daemon/` that write something else than a node's own records. */
const EXCEPTIONS = {
  "interfaces of the kernel": [
    "executor/processes/cgroup",
    "executor/processes/limit-groups",
    "volumes/mount-point",
  ],
  "the raft log, which has its own checksums": ["raft/log/synced-mark"],
  "users' bytes, in bulk": [
    "artifacts/blobs/content-store",
    "artifacts/logs/log-copies",
    "artifacts/streams/check-out-tree",
    "artifacts/trees/earlier-version",
    "artifacts/trees/read-only-file",
    "artifacts/trees/write-tree",
    "checkpoints/snapshots/pinned-files",
  ],
  "files for a job, in its own folder or container": [
    "agent/metrics/watch-trial",
    "agent/part/hooks/files",
    "agent/part/usage-log",
    "artifacts/results/reboot-mark",
    "executor/accounts",
  ],
  "output of programs, for operators to read": ["agent/pool/pool-hooks", "node/own-log", "setup/start"],
  "files that only a process of this boot reads": ["artifacts/trees/journal", "executor/shim/nameless-file"],
};
const EXEMPT = new Set(
  Object.values(EXCEPTIONS).flatMap((names) => names.map((name) => `daemon/${name}.ts`)),
);

/** Each file that a node writes for itself is durable or disposable, so that a power cut leaves nothing unforeseen. */
export function writerComplaints({ path, text }: SourceFile): readonly Complaint[] {
  if (!ON_NODES.test(path) || OF_TESTS.test(path) || path === MODULE) return [];
  const found = WRITES.exec(text);
  if (EXEMPT.has(path)) {
    const remedy = "Remove its exception from test/tidy/file-writers.ts";
    return found === null ? [{ path, line: 1, what: "writes no file", remedy }] : [];
  }
  if (found === null) return [];
  const remedy = `Write it as a durable or a disposable file, with ${MODULE}`;
  return [{ path, line: lineAt(text, found.index), what: `writes a file: ${found[0]}`, remedy }];
}
