import { z } from "zod";
import { MACHINES_MAX } from "../../../model/pool/machine.ts";
import { mountVolumes } from "./mount-volumes.ts";

export const text = z.string("must be a string").min(1, "is empty").max(4_096);
const nodes = z
  .int("must be a whole number")
  .min(0, "must be at least 0")
  .max(MACHINES_MAX, `must be at most ${MACHINES_MAX}`);
export const resourceReference = z.object({ id: text });

const scaleSettings = z
  .object({
    manual: z
      .object({
        targetNodeCount: nodes,
        nodeDeallocationOption: z
          .enum(
            ["requeue", "terminate", "waitforjobcompletion"],
            "must be requeue, terminate or waitforjobcompletion",
          )
          .default("requeue"),
      })
      .optional(),
    autoScale: z
      .object({ minimumNodeCount: nodes, maximumNodeCount: nodes, initialNodeCount: nodes.default(0) })
      .refine(
        (range) => range.minimumNodeCount <= range.maximumNodeCount,
        "minimumNodeCount is more than maximumNodeCount",
      )
      .optional(),
  })
  .refine(
    ({ manual, autoScale }) => (manual === undefined) !== (autoScale === undefined),
    "must have either manual or autoScale, not both",
  );
export type ScaleSettings = z.infer<typeof scaleSettings>;

export const userAccountSettings = z.object({
  adminUserName: text,
  adminUserSshPublicKey: text.optional(),
  adminUserPassword: text.optional(),
});

const secret = z.looseObject({ name: text, value: z.string("must be a string").optional() });
export const nodeSetup = z.object({
  setupTask: z
    .looseObject({
      commandLine: z.string("must be a string"),
      secrets: z.array(secret).optional(),
      stdOutErrPathPrefix: text,
      stdOutErrPathSuffix: text.optional(),
    })
    .optional(),
  mountVolumes: mountVolumes.optional(),
  performanceCountersSettings: z.looseObject({}).optional(),
});

export type NodeSetup = z.infer<typeof nodeSetup>;

/** What a cluster is made from. Nested settings whose form only their user knows are kept as they are. */
export const clusterBody = z.object({
  properties: z.object({
    vmSize: text,
    vmPriority: z.enum(["dedicated", "lowpriority"], "must be dedicated or lowpriority").default("dedicated"),
    scaleSettings: scaleSettings.default({
      manual: { targetNodeCount: 0, nodeDeallocationOption: "requeue" },
    }),
    virtualMachineConfiguration: z.looseObject({}).optional(),
    nodeSetup: nodeSetup.optional(),
    userAccountSettings,
    subnet: resourceReference.optional(),
  }),
});
export type ClusterProperties = z.infer<typeof clusterBody>["properties"];

/** Nothing else of a cluster can change. */
export const clusterChange = z.object({ properties: z.object({ scaleSettings: scaleSettings.optional() }) });
