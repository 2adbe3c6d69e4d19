import { whyNotInEnvironment } from "../../../../model/job/uploaded-environment.ts";
import { canMount } from "../../../executor/processes/own-mounts.ts";
import type { PartContext } from "../part-context.ts";
import { bringToCache } from "./data.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { formatBytes } from "../../../../runtime/byte-size.ts";

/** Brings the folders of an uploaded environment into the node's cache. */
export function bringEnvironment({ storage }: Pick<PartContext, "storage">): PreparationHook {
  /** Null while none is on its way. */
  let bytes: number | null = null;
  const onBytes = (more: number): void => void (bytes = (bytes ?? 0) + more);
  return {
    begin: async (entry, signal) => {
      const { spec, attempt } = entry;
      if (spec.uploadedEnvironment === undefined) return READY;
      // This node may have joined after the job was admitted.
      const why = whyNotInEnvironment(spec, {
        architecture: process.arch,
        canMount: canMount(),
      });
      if (why !== null) return readyUnless(`this node ${why}: use --setup instead of --upload-env`);
      const { owner, folders } = spec.uploadedEnvironment;
      const gang = attempt.parts.map(({ node }) => node);
      bytes = 0;
      try {
        for (const { path, content } of folders) {
          const result = await bringToCache(
            storage,
            entry,
            { name: path, content, owner, gang, onBytes },
            signal,
          );
          if (result.kind === "refused") return result;
        }
        return READY;
      } finally {
        bytes = null;
      }
    },
    activity: () =>
      bytes === null ? null : `is fetching the job's environment: ${formatBytes(bytes)} so far`,
  };
}
