import { READY } from "../part/hooks/hook.ts";
import type { VolumeMounts } from "../part/hooks/volumes.ts";

/** For nodes whose jobs have no volumes. */
export const noVolumes: VolumeMounts = {
  mount: async () => READY,
  setDeadline: async () => undefined,
  kill: async () => undefined,
  activity: () => null,
  listEmpty: async () => [],
  save: async () => null,
  free: async () => undefined,
  leaveSharedFolder: async () => undefined,
  unmount: async () => undefined,
  clean: async () => undefined,
};
