import { z } from "zod";

const text = z.string().trim().max(2_000);

export const vmOptions = z.object({
  image: text.regex(/^[^\s-]\S*$/, "must be one word").exactOptional(),
  /** The purchase plan of a marketplace image. */
  imagePlan: text.regex(/^[^\s:]+(?::[^\s:]+){2}$/, "must be PUBLISHER:PRODUCT:NAME").exactOptional(),
  diskGib: z.int().min(10, "give 10 GiB or more").max(65_536, "give at most 65536 GiB").exactOptional(),
  scratch: text.regex(/^\/\P{Cc}*$/u, "must be an absolute path").exactOptional(),
  securityType: z.enum(["Standard", "TrustedLaunch"], "must be Standard or TrustedLaunch").exactOptional(),
  scaleSet: text
    .regex(/^\w[\w.-]*$/, "must be the name of a scale set in the VMs' resource group")
    .exactOptional(),
  availabilitySet: text
    .regex(/^\w[\w.-]*$/, "must be the name of an availability set in the VMs' resource group")
    .exactOptional(),
  acceleratedNetworking: z.boolean().exactOptional(),
  /** The minimum outlasts a reboot of the only voter. */
  powerOffAfterSeconds: z
    .int()
    .min(600, "give 10 minutes or more")
    .max(30 * 86_400, "give at most 30 days")
    .exactOptional(),
});

/** A pool's choices for its new machines. The provider has a default for each. */
export type VmOptions = Readonly<z.infer<typeof vmOptions>>;

/** Without the fields that are empty, 0 or false: on the wire these stand for the default. */
export function withoutDefaults(fields: object): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => Boolean(value)));
}
