import type { SecretValue } from "../secrets/secret.ts";

/** The image whose files a job's commands see in place of the node's own. */
export interface ContainerImage {
  /** As `docker pull` takes it. */
  readonly image: string;
  /** Nodes ask the registry even if they have an image of this name. */
  readonly pull?: "always";
  /** Like `pull`, but a node keeps an image that no registry has, such as a local build. The default if `isLatest`. */
  readonly checksTag?: true;
  /** The nodes of a gang may have different local builds. */
  readonly allowsOwnBuilds?: true;
  /** Size of /dev/shm; absent for each node's default. */
  readonly shmBytes?: number;
  /** Commands get the environment that the image's entry point sets up. */
  readonly entrypoint?: true;
  /** Credentials for the image's registry; absent if each node uses its own. */
  readonly login?: { readonly username: string; readonly password: SecretValue };
}

/** Whether the name has the tag `latest` or none, and no digest. A colon before a slash belongs to the registry's port. */
export function isLatest(image: string): boolean {
  return !/@|:[^/]*$/.test(image.replace(/:latest$/, ""));
}
