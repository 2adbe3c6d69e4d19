import { z } from "zod";
import type { ProviderOptions } from "./choice.ts";
import { withoutDefaults } from "./vm-options.ts";

const SUBNET_ID =
  /^\/subscriptions\/([^/]+)\/resourceGroups\/([^/]+)\/providers\/Microsoft\.Network\/virtualNetworks\/[^/]+\/subnets\/[^/]+$/i;
const IMAGE = /^(?:\/(?:subscriptions|CommunityGalleries|SharedGalleries)\/\S+|[^\s:]+(?::[^\s:]+){3})$/i;
const HPC_IMAGES = "microsoft-dsvm:ubuntu-hpc:";
/** A disk cannot be smaller than its image: see packer/source.pkr.hcl in Azure/azhpc-images. */
export const DISK_GIB = { min: 30, minForHpc: 64, max: 4_095 } as const;
const text = z.string().max(2_000);
const word = text.regex(/^[\w.()-]+$/, "must be one word");
const origin = text.regex(/^https:\/\/[^/\s]+$/, "must be https://HOST");

const schema = z.object({
  subnet: text.regex(
    SUBNET_ID,
    "must be the full id of a subnet, as `az network vnet subnet show --query id` prints it",
  ),
  /** Where the machines are made; by default where the subnet is. */
  resourceGroup: word.optional(),
  location: word,
  /** The directory of the service principal. */
  tenant: word.default(""),
  /** The application id of the service principal, or the client id of a user-assigned identity. */
  client: word.default(""),
  /** Log in as the leader's VM, and not as a service principal. */
  managedIdentity: z.boolean().exactOptional(),
  metadataUrl: z
    .url({ protocol: /^https?$/, error: "must be such as http://127.0.0.1:8080" })
    .exactOptional(),
  /** The defaults for pools. */
  image: text.default(`${HPC_IMAGES}2204:latest`),
  diskGib: z.int().default(128),
  /** Azure makes no Linux machine without a way to log in. gpumesh does not use it. */
  sshKey: text.regex(
    /^ssh-(?:rsa|ed25519) \S+(?: .*)?$/,
    "must be a public key for ssh, such as id_ed25519.pub",
  ),
  /** For Azure's national clouds. */
  endpoint: origin.default("https://management.azure.com"),
  authority: origin.default("https://login.microsoftonline.com"),
});

/** Where and how the mesh makes machines in Azure. */
export type AzureAccount = Readonly<z.infer<typeof schema> & { resourceGroup: string; subscription: string }>;

/** The account with its defaults, or its faults in one line. Empty values count as left out. */
export function azureAccountOf(given: object): AzureAccount | { readonly fault: string } {
  const { data, error } = schema.safeParse(withoutDefaults(given));
  if (data === undefined)
    return { fault: error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`).join("; ") };
  const fault = findLoginFault(data) ?? findImageFault(data);
  if (fault !== null) return { fault };
  const [, subscription = "", group = ""] = SUBNET_ID.exec(data.subnet) ?? [];
  return { ...data, subscription, resourceGroup: data.resourceGroup ?? group };
}

/** Why Azure would refuse this image on this disk; null if no reason is known. */
export function findImageFault({ image, diskGib }: Pick<AzureAccount, "image" | "diskGib">): string | null {
  if (!IMAGE.test(image)) return "image: must be PUBLISHER:OFFER:SKU:VERSION, or the id of an image";
  const min = image.toLowerCase().startsWith(HPC_IMAGES) ? DISK_GIB.minForHpc : DISK_GIB.min;
  return diskGib >= min && diskGib <= DISK_GIB.max
    ? null
    : `diskGib: give ${min} to ${DISK_GIB.max} GiB for ${image}`;
}

function findLoginFault({
  managedIdentity,
  metadataUrl,
  tenant,
  client,
}: z.infer<typeof schema>): string | null {
  if (managedIdentity === true)
    return tenant === "" ? null : "tenant: must not be set with a managed identity";
  if (metadataUrl !== undefined) return "metadataUrl: needs --managed-identity";
  return tenant === "" || client === "" ? "give --tenant and --client, or --managed-identity" : null;
}

/** Why Azure would refuse a choice with these options; null if no reason is known. */
export function findOptionFault({ location }: AzureAccount, options: ProviderOptions): string | null {
  const { region = location, subnet, zone = "1", reservation: _, ...others } = options;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined)
    return `unknown option ${unknown}; Azure takes region, zone, subnet and reservation`;
  if (!/^\d$/.test(zone)) return "zone must be a number, such as 1";
  const isFit = subnet === undefined ? region === location : SUBNET_ID.test(subnet);
  return isFit ? null : `give subnet=ID, the full id of a subnet in ${region}`;
}
