import { Readable } from "node:stream";
import type { JobStorage } from "../part/job-storage.ts";
import { READY } from "../part/hooks/hook.ts";
import { noVolumes } from "./no-volumes.fixture.ts";

/** Has everything that a job asks for. */
export const fullStorage: JobStorage = {
  bringCode: async () => READY,
  readUpload: () => Readable.from([]),
  bringInput: async () => READY,
  listBatch: async () => READY,
  findFurtherItems: async () => [],
  bringBatch: async () => READY,
  bringData: async () => READY,
  measureCopy: async () => 0,
  withSpace: (_, copy) => copy(),
  freeBytes: () => undefined,
  volumes: noVolumes,
  warn: async () => undefined,
  folderReports: { report: async () => null, forget: async () => undefined },
  folders: { pids: () => [], hold: async () => undefined, finish: async () => undefined },
  hashResults: () => undefined,
  keepResults: async () => null,
  checkpoints: {
    findMarkedFile: async () => null,
    restore: async () => READY,
    restoreBeside: async () => READY,
    adopt: () => undefined,
    watch: () => undefined,
    activity: () => null,
    settle: async () => undefined,
    stopping: async () => undefined,
    finish: async () => undefined,
  },
};
