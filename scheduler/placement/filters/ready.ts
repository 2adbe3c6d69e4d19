import { formatInstant } from "../../../model/text/instant.ts";
import { illnessOf } from "../../../model/node/node.ts";
import type { Filter } from "../filter.ts";

const AWAITS_SETUP = "being prepared: its pool's setup task has not finished";

/** Only a node whose daemon is in touch, and whose machine is healthy, takes work. */
export const ready: Filter = {
  name: "ready",
  check: ({ isReady }) => isReady,
  explain: ({ record }) => {
    const { state, awaitsSetup, lacksVolumes } = record;
    switch (state.kind) {
      case "joining":
        return `joining since ${formatInstant(state.since)}: its daemon has not registered yet`;
      case "lost":
        return `lost since ${formatInstant(state.since)}: ${state.reason}`;
      case "ready": {
        const illness = illnessOf(record);
        if (state.silence !== null)
          return `silent since ${formatInstant(state.silence.since)}: ${state.silence.reason}`;
        if (illness !== null) return `unhealthy since ${formatInstant(illness.since)}: ${illness.reason}`;
        if (awaitsSetup === true) return AWAITS_SETUP;
        return lacksVolumes ?? "ready";
      }
    }
  },
  cause: ({ record }) => {
    const { state, awaitsSetup, lacksVolumes = "ready" } = record;
    if (state.kind !== "ready") return state.kind;
    if (state.silence !== null) return "silent";
    const illness = illnessOf(record);
    if (illness !== null) return `unhealthy: ${illness.reason}`;
    return awaitsSetup === true ? AWAITS_SETUP : lacksVolumes;
  },
  isPerNode: true,
};
