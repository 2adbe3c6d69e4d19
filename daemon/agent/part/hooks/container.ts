import { errorMessage } from "../../../../runtime/errors.ts";
import { ImageError, OutageError } from "../../../executor/containers/outage.ts";
import type { RegistryLogin } from "../../../executor/executor.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, type PreparationHook, type Readiness } from "./hook.ts";

/**
 * Makes the job's container. The image may have to be pulled.
 *
 * @param mountsAreThere the pull does not wait for it
 */
export function containerOf(
  { executor }: Pick<PartContext, "executor">,
  { handle, setup }: PartPlan,
  login: () => RegistryLogin | undefined,
  mountsAreThere: Promise<void>,
): PreparationHook {
  return {
    begin: async (_, signal) => {
      if (setup.container === undefined) return READY;
      const aborted = Promise.withResolvers<void>();
      signal.addEventListener("abort", () => aborted.resolve(), { once: true });
      try {
        const container = await executor.openContainer(
          handle,
          signal,
          login(),
          Promise.race([mountsAreThere, aborted.promise]),
        );
        const image = container?.resolved;
        return image ? { kind: "prepared", image } : READY;
      } catch (error) {
        return {
          ...toRefusal(error),
          ...(error instanceof OutageError && { outage: error.outage }),
        };
      }
    },
    activity: () => executor.pullOf(handle),
  };
}

/** Tells the leader also whether the job's image is to blame. */
export function toRefusal(error: unknown): Extract<Readiness, { readonly kind: "refused" }> {
  const isOfImage = error instanceof ImageError;
  return { kind: "refused", reason: errorMessage(error), ...(isOfImage && { blame: error.blame }) };
}
