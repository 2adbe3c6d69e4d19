import { z } from "zod";
import { VARIABLES_MAX } from "../../model/text/environment-limits.ts";
import { SECRET_NAME_PATTERN } from "../../model/secrets/secret.ts";
import { SHM_BYTES_MAX } from "../limits.ts";
import { sizeBytes } from "../memory-size.ts";
import {
  absolutePath,
  filledText,
  list,
  readable,
  record,
  relativePath,
  resourceName,
  text,
} from "./schema-parts.ts";
import { parseHubAddress } from "../../model/data/hub.ts";

/** What a job needs from its nodes besides processes: folders, volumes, a container image, secrets. */

const resourceId = record({ id: filledText("a resource id, or only its last segment") });

/** GPUMESH_URL, GPUMESH_TOKEN and GPUMESH_CA_FILE are the settings of a client, which a job may run. */
export const environmentName = z
  .string(environmentNameMessage())
  .max(256, environmentNameMessage())
  .regex(
    /^(?!GPUMESH_(?!(?:URL|TOKEN|CA_FILE|STDIN)$)|AZ_BATCH|CUDA_VISIBLE_DEVICES$)[A-Za-z_][A-Za-z0-9_]*$/,
    environmentNameMessage(),
  );

function environmentNameMessage(): string {
  return (
    "a variable name: letters, digits and _, not starting with a digit; GPUMESH_*, AZ_BATCH* and " +
    "CUDA_VISIBLE_DEVICES are reserved for gpumesh"
  );
}

const value = text('the variable\'s value, "" for an empty one,');

export const environmentList = list(record({ name: environmentName, value }));
const literal = z
  .boolean("true or false")
  .describe("If true, `$NAME` in the value is not expanded.")
  .optional();
export const nativeVariable = record({ name: environmentName, value, literal });
export const nativeEnvironmentList = list(nativeVariable);
export const environmentMap = z.record(environmentName, value, "a map of variable names to values");

const SECRET_URL = "the URL of a secret in a key vault, such as https://VAULT.vault.azure.net/secrets/NAME";
const keyVaultSecret = record({
  sourceVault: resourceId,
  secretUrl: z.string(SECRET_URL).regex(/^https:\/\/[^/\s]+\/secrets\/[-\w]{1,127}(?:\/\w*)?$/, SECRET_URL),
});

const SECRET_NAME = "the name of a secret: 1 to 127 letters, digits, - and _";
/** The name of a secret of the submitting user's environment or of the mesh. */
const secretByName = { secret: z.string(SECRET_NAME).regex(SECRET_NAME_PATTERN, SECRET_NAME).optional() };

const secret = {
  name: environmentName,
  value: value.optional(),
  valueSecretReference: keyVaultSecret.optional(),
};
export const secretList = list(record(secret));
const expand = z
  .boolean("true or false")
  .describe("If true, `$NAME` in the value is expanded, as in a variable of `env`. Default: false.")
  .optional();
export const nativeSecrets = secretsWith({ expand });
/** A pool's set-up task expands no variable. */
export const literalSecrets = secretsWith({});

function secretsWith<Fields extends z.ZodRawShape>(fields: Fields) {
  const named = record({ ...secret, ...secretByName, ...fields });
  const inMap = record({ ...secretByName, value: secret.value, ...fields });
  return z.union(
    [
      list(z.union([named, environmentName], "a variable's name, or {name, value}")),
      z
        .record(environmentName, z.union([value, z.null(), inMap], "text, nothing, or {secret}"))
        .refine((map) => Object.keys(map).length <= VARIABLES_MAX, `at most ${VARIABLES_MAX} secrets`),
    ],
    "a list of names or of {name, value}, or a map of names to values",
  );
}

/** The id becomes the end of a variable's name. */
const directoryId = z
  .string("an id of letters, digits and _")
  .max(64, "an id of at most 64 characters")
  .regex(/^\w+$/, "an id of letters, digits and _");

export const inputDirectories = list(record({ id: directoryId, path: absolutePath("the input directory") }));

const DATA_PATH = "a path such as /data or ./images, without .., of at most 1024 characters";
const DATA_SOURCE = "hf://ORG/MODEL[@REVISION], hf://datasets/ORG/NAME[@REVISION] or job://JOB/FOLDER";
export const dataSets = list(
  record({
    name: resourceName("a data set"),
    path: z
      .string(DATA_PATH)
      .max(1_024, DATA_PATH)
      .regex(/^(?![$~])(?:\.?\/)?(?:(?!\.{1,2}(?:\/|$))[^/\0]+(?:\/|$))+$/, DATA_PATH)
      .describe(
        "The path at which the job finds the data set, either absolute or relative to the working directory. Default: the path in the variable $GPUMESH_DATA_NAME, where NAME is the data set's name.",
      )
      .optional(),
    upload: z
      .boolean("true or false")
      .describe(
        "If true, `path` is the relative path of a folder or file on your machine. It is uploaded with the job, and used instead of a stored data set.",
      )
      .optional(),
    from: z
      .string(DATA_SOURCE)
      .max(1_024, DATA_SOURCE)
      .refine((from) => /^job:\/\/./.test(from) || parseHubAddress(from) !== undefined, DATA_SOURCE)
      .describe(
        "The source of the files, instead of a stored data set: `hf://ORG/MODEL[@REVISION]` or `hf://datasets/ORG/NAME[@REVISION]` on the Hugging Face hub, or `job://JOB/FOLDER` for a folder of another job.",
      )
      .optional(),
    include: list(filledText("a pattern such as *.safetensors"))
      .describe("For `hf://`: only the files that match one of these patterns. Default: all files.")
      .optional(),
    exclude: list(filledText("a pattern such as original/*"))
      .describe("For `hf://`: leaves out the files that match one of these patterns.")
      .optional(),
  }),
);

const outputDirectory = {
  id: directoryId,
  pathPrefix: absolutePath("the parent folder of the job's output folder"),
  pathSuffix: relativePath("folder inside the job's output folder").optional(),
  createNew: z
    .boolean("true or false")
    .describe(
      "Make a new folder for each attempt. If false, the job writes directly to the path that you give. Default: true.",
    )
    .optional(),
};

export const outputDirectories = list(record(outputDirectory));

/** Before 2018-05-01, Batch AI asked for the purpose of a folder and displayed it. */
export const typedOutputDirectories = list(
  record({ ...outputDirectory, type: text("the kind of output").optional() }),
);

const relativeMountPath = relativePath("the mount path under the mount root");
const octalMode = z.string("an octal file mode").regex(/^0?[0-7]{3}$/, "an octal file mode such as 0777");

const storageCredentials = record({
  accountKey: filledText("a storage account key").optional(),
  accountKeySecretReference: keyVaultSecret.optional(),
});

/** `accountName` and `credentials` may be missing: in Batch AI's own recipes, the command line adds them. */
const azureFileShare = record({
  accountName: filledText("a storage account").optional(),
  azureFileUrl: filledText("URL of the file share"),
  credentials: storageCredentials.optional(),
  relativeMountPath,
  fileMode: octalMode.optional(),
  directoryMode: octalMode.optional(),
});

const azureBlobFileSystem = record({
  accountName: filledText("a storage account").optional(),
  containerName: filledText("a blob container"),
  credentials: storageCredentials.optional(),
  relativeMountPath,
  mountOptions: text("mount options").optional(),
});

const fileServer = record({
  fileServer: resourceId,
  sourceDirectory: text("a directory of the file server").optional(),
  relativeMountPath,
  mountOptions: text("mount options").optional(),
});

const unmanagedFileSystem = record({
  mountCommand: filledText("a mount command without its mount path"),
  relativeMountPath,
});

export const mountVolumes = record({
  azureFileShares: list(azureFileShare).optional(),
  azureBlobFileSystems: list(azureBlobFileSystem).optional(),
  fileServers: list(fileServer).optional(),
  unmanagedFileSystems: list(unmanagedFileSystem).optional(),
}).describe("Volumes in the format of Azure Batch AI. See docs/jobs/volumes.md.");

const registryCredentials = {
  username: filledText("the registry's user"),
  password: text("the registry's password").optional(),
  passwordSecretReference: keyVaultSecret.optional(),
};

const SHM_SIZE = "a size above 0, such as 16gb, at most 1024000gb";

function shmBytesOf(text: string): number | null {
  const bytes = sizeBytes(text) ?? 0;
  return bytes < 1 || bytes > SHM_BYTES_MAX ? null : bytes;
}

export const pullPolicy = z.enum(["missing", "always"], "missing or always");

function containerSettingsWith<Credentials extends z.ZodType>(credentials: Credentials) {
  return record({
    imageSourceRegistry: record({
      serverUrl: text("the registry's URL")
        .describe(
          "Accepted for Batch AI's files, but does not choose the registry. Put the registry at the start of the image's name instead.",
        )
        .optional(),
      image: filledText("a container image"),
      credentials: credentials.optional(),
    }),
    shmSize: readable(shmBytesOf, () => SHM_SIZE)
      .describe("The size of /dev/shm, such as 16GB. Default: half of the node's memory.")
      .optional(),
    pull: pullPolicy
      .describe(
        "When nodes pull the image: if it is missing, or always. Default: missing, but nodes check the registry for the tag latest or no tag, and a gang's nodes must have the same build.",
      )
      .optional(),
    entrypoint: z
      .boolean("true or false")
      .describe(
        "Run the image's entry point once on each node, and give the job the environment that it sets up. Default: false.",
      )
      .optional(),
  }).describe("The container in which the job runs. Default: none. See docs/jobs/containers.md.");
}

export const containerSettings = containerSettingsWith(record(registryCredentials));
export const nativeContainerSettings = containerSettingsWith(
  record({ ...registryCredentials, ...secretByName }),
);

export const cluster = resourceId;
