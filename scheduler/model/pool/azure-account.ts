import { z } from "zod";

const SUBNET_ID =
  /^\/subscriptions\/([^/]+)\/resourceGroups\/([^/]+)\/providers\/Microsoft\.Network\/virtualNetworks\/[^/]+\/subnets\/[^/]+$/i;
const text = z.string().max(2_000);
const word = text.regex(/^[\w.()-]+$/, "must be one word");
const origin = text.regex(/^https:\/\/[^/\s]+$/, "must be https://HOST");

const schema = z.object({
  subnet: text.regex(
    SUBNET_ID,
    "must be the whole id of a subnet, as `az network vnet subnet show --query id` prints it",
  ),
  /** Where the machines are made; by default where the subnet is. */
  resourceGroup: word.optional(),
  location: word,
  /** The service principal: its directory and application id. */
  tenant: word,
  client: word,
  image: text
    .regex(
      /^(?:\/subscriptions\/\S+|[^\s:]+(?::[^\s:]+){3})$/,
      "must be PUBLISHER:OFFER:SKU:VERSION, or the id of an image",
    )
    .default("microsoft-dsvm:ubuntu-hpc:2204:latest"),
  diskGib: z.int().min(30).max(4_095).default(128),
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

/** The account with its defaults, or all faults in one line. Empty values count as left out. */
export function azureAccountOf(given: object): AzureAccount | { readonly fault: string } {
  const set = Object.entries(given).filter(([, value]) => value !== "" && value !== 0);
  const { data, error } = schema.safeParse(Object.fromEntries(set));
  if (data === undefined)
    return { fault: error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`).join("; ") };
  const [, subscription = "", group = ""] = SUBNET_ID.exec(data.subnet) ?? [];
  return { ...data, subscription, resourceGroup: data.resourceGroup ?? group };
}
