import type { JobStorage } from "../part/job-storage.ts";
import { ready } from "../part/steps/step.ts";
import { noVolumes } from "./no-volumes.fixture.ts";

/** Has everything that a job asks for. */
export const fullStorage: JobStorage = {
  bringCode: async () => ready,
  bringInput: async () => ready,
  bringData: async () => ready,
  volumes: noVolumes,
  keepResults: async () => null,
  checkpoints: {
    restore: async () => ready,
    watch: () => undefined,
    stopping: async () => undefined,
    finish: async () => undefined,
  },
};
