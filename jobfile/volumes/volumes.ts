import { ACCOUNT_PLACEHOLDER, KEY_PLACEHOLDER } from "../batch-ai/placeholders.ts";
import type { z } from "zod";
import { defined } from "../../model/defined.ts";
import type { Fault } from "../../model/fault.ts";
import { FIRST_PART_FOLDER, POOL_FOLDER, type S3Settings, type Volume } from "../../model/job/volume.ts";
import { FILE_SERVER_FOLDER } from "../../model/data/file-server.ts";
import { volumeSecretName } from "../../model/secrets/secret.ts";
import type { mountVolumes } from "../schema/resource-schema.ts";
import {
  areMountOptions,
  bucketAddress,
  MOUNT_OPTIONS_ALLOWED,
  type volume,
  type volumes,
} from "./volume-schema.ts";
import { parseVolumeUrl } from "./volume-url.ts";

/** A volume without its password. It has exactly one of `url`, `rclone` and `command`. */
export interface NormalisedVolume extends S3Settings {
  readonly url?: string;
  readonly rclone?: string;
  readonly command?: string;
  readonly endpoint?: string;
  readonly user?: string;
  readonly secret?: string;
  readonly identity?: true;
  readonly readOnly?: true;
  readonly options?: string;
}

/** The volumes as a job file writes them, in gpumesh's own form and in Batch AI's. */
export interface GivenVolumes {
  readonly volumes?: z.infer<typeof volumes> | undefined;
  readonly mountVolumes?: z.infer<typeof mountVolumes> | undefined;
}

type GivenVolume = z.infer<typeof volume> & {
  /** Where it stands in the file. */
  readonly place: string;
  readonly path: string;
};

const SECRET_DEFAULT = "VOLUME_PASSWORD";
const KEY_SECRET = "AZURE_BATCHAI_STORAGE_KEY";

/** By the folders on which they are mounted; undefined without volumes. */
export function volumesOf(file: GivenVolumes): Readonly<Record<string, NormalisedVolume>> | undefined {
  const given = givenIn(file);
  if (given.length === 0) return undefined;
  return Object.fromEntries(
    given.map(({ path, url, rclone, command, endpoint, user, password, secret, ...others }) => {
      const needsPassword = password !== undefined || (user !== undefined && rclone === undefined);
      const known = secret ?? (needsPassword ? SECRET_DEFAULT : undefined);
      const readOnly = others.readOnly === true ? (true as const) : undefined;
      const { region, encryption, addressing, options } = others;
      return [
        path,
        defined({
          url,
          rclone,
          command,
          endpoint,
          region,
          encryption,
          addressing,
          user,
          secret: known,
          identity: others.identity || undefined,
          readOnly,
          options,
        }),
      ];
    }),
  );
}

/** The passwords that the file itself contains, by the names of `volumeSecretName`. */
export function volumePasswordsOf(file: GivenVolumes): readonly (readonly [string, string])[] {
  return givenIn(file).flatMap((volume) =>
    volume.password === undefined ? [] : [[volumeSecretName(volume), volume.password] as const],
  );
}

/** The volumes for the nodes. Their passwords refer to secrets of the mesh until the caller gives them other values. */
export function toVolumes(volumes: Readonly<Record<string, NormalisedVolume>>): readonly Volume[] {
  return Object.entries(volumes).map(([path, volume]) => {
    const { url, rclone = "", command, secret, ...given } = volume;
    const what =
      url !== undefined
        ? parseVolumeUrl(url)
        : command === undefined
          ? ({ kind: "rclone", source: rclone } as const)
          : ({ kind: "command", source: command } as const);
    if (what === null) throw new Error(`a normalised job is checked, and has no volume ${url}`);
    return { ...what, ...given, path, ...(secret !== undefined && { password: { kept: secret } }) };
  });
}

/** @param property of the job file. No volume has an absolute path, so this names its secret. */
export function toBucket(property: string, written: string | z.infer<typeof volume>): Volume {
  const [bucket] = toVolumes(volumesOf({ volumes: { [property]: written } }) ?? {});
  if (bucket === undefined) throw new Error(`a normalised job has a bucket in ${property}`);
  return { ...bucket, path: `/${property}` };
}

/** What is wrong with the volumes together, or with one whose properties do not fit each other. */
export function faultsOfVolumes(file: GivenVolumes): readonly Fault[] {
  const given = givenIn(file);
  return given.flatMap((volume, nth) => {
    const { place, path, url, rclone, command, password, secret, options } = volume;
    const fault = (found: string, allowed: string): readonly Fault[] => [{ path: place, found, allowed }];
    const what = [url, rclone, command].filter((each) => each !== undefined).length;
    if (what !== 1)
      return fault(what === 0 ? "nothing to mount" : "several", "one of url, rclone and command");
    if (path === "") return fault("no folder", "a folder below the mount root, such as data");
    if (isWithin(path, FIRST_PART_FOLDER)) return fault(path, "another folder: gpumesh uses this name");
    if (isWithin(path, POOL_FOLDER))
      return fault(path, "another folder: this one is reserved for the pool's volumes");
    if (volume.identity && (!bucketAddress.safeParse(url).success || (password ?? secret) !== undefined))
      return fault("identity", "it only for a bucket without a password or secret");
    if (password !== undefined && secret !== undefined) return fault("password and secret", "one of the two");
    if (password !== undefined && rclone === undefined && /[\r\n]/.test(password))
      return fault("a password of several lines", "one line");
    if (url !== undefined && parseVolumeUrl(url) === null)
      return fault(url, "the URL of a file share, such as https://ACCOUNT.file.core.windows.net/SHARE");
    if (options !== undefined && !areMountOptions(options)) return fault(options, MOUNT_OPTIONS_ALLOWED);
    const other = given.slice(0, nth).find((each) => isWithin(each.path, path) || isWithin(path, each.path));
    if (other === undefined) return [];
    return fault(path, `a folder that does not overlap ${other.path}, where another volume is mounted`);
  });
}

function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}

function givenIn({ volumes = {}, mountVolumes = {} }: GivenVolumes): readonly GivenVolume[] {
  const own = Object.entries(volumes).map(([path, volume]) => ({
    place: `volumes.${path}`,
    path: plainPath(path),
    ...(typeof volume === "string" ? { url: volume } : volume),
  }));
  const { azureFileShares, azureBlobFileSystems, fileServers, unmanagedFileSystems } = mountVolumes;
  const placed = <T extends { readonly relativeMountPath: string }>(
    kind: keyof typeof mountVolumes,
    list: readonly T[] = [],
    read: (volume: T) => Omit<GivenVolume, "place" | "path">,
  ): readonly GivenVolume[] =>
    list.map((volume, index) => ({
      place: `mountVolumes.${kind}[${index}]`,
      path: plainPath(volume.relativeMountPath),
      ...read(volume),
    }));
  const all = [
    ...own,
    ...placed("azureFileShares", azureFileShares, (share) => ({
      url: shareUrl(share.azureFileUrl),
      user: share.accountName ?? /^https?:\/\/([^/.]+)\.file\./.exec(share.azureFileUrl)?.[1],
      options: modesOf(share.fileMode, share.directoryMode),
      ...accountKeyOf(share.credentials),
    })),
    ...placed("azureBlobFileSystems", azureBlobFileSystems, (blobs) => ({
      url: `azblob://${blobs.accountName ?? ACCOUNT_PLACEHOLDER}/${blobs.containerName}`,
      readOnly: isReadOnly(wordsOf(blobs.mountOptions)),
      ...accountKeyOf(blobs.credentials),
    })),
    ...placed("fileServers", fileServers, ({ fileServer, sourceDirectory = "", mountOptions }) => {
      const words = wordsOf(mountOptions);
      const server = fileServer.id.split("/").findLast((segment) => segment !== "") ?? "";
      const folder = sourceDirectory.startsWith("/")
        ? sourceDirectory
        : `${FILE_SERVER_FOLDER}/${sourceDirectory}`;
      const options = words.filter((word) => !withoutEffect.has(word)).join(",") || undefined;
      const isNode = fileServer.id.startsWith("node://");
      const url = `${isNode ? "node" : "nfs"}://${server}${folder.replace(/\/\.?$/, "")}`;
      return { url, options: isNode ? undefined : options, readOnly: isReadOnly(words) };
    }),
    ...placed("unmanagedFileSystems", unmanagedFileSystems, ({ mountCommand }) => ({
      command: mountCommand,
    })),
  ];
  return all;
}

/** Servers other than Azure's have no URL of their own for a share. */
function shareUrl(url: string): string {
  return url.replace(/^https?:/, /\.file\.[\w.-]+\//.test(url) ? "https:" : "smb:");
}

/** Options of mount(8) and nfs(5) that change nothing for a job, which waits until its volumes are mounted. */
const withoutEffect: ReadonlySet<string> = new Set(
  "rw ro defaults auto noauto fg bg intr nointr async nosuid nodev _netdev nofail".split(" "),
);

/** The options of a mount command: `rw,hard`, `-o ro -o allow_other`. */
function wordsOf(options = ""): readonly string[] {
  return options
    .split(/[\s,]+/)
    .map((word) => word.replace(/^-o/, ""))
    .filter((word) => word !== "");
}

function isReadOnly(words: readonly string[]): boolean {
  return words.includes("ro");
}

function modesOf(file = "0777", directory = "0777"): string | undefined {
  const areDefault = [file, directory].every((mode) => /^0?777$/.test(mode));
  return areDefault ? undefined : `file_mode=${file},dir_mode=${directory}`;
}

function accountKeyOf(
  credentials:
    | {
        readonly accountKey?: string | undefined;
        readonly accountKeySecretReference?: { secretUrl: string } | undefined;
      }
    | undefined,
): Pick<GivenVolume, "password" | "secret"> {
  const { accountKey, accountKeySecretReference: reference } = credentials ?? {};
  if (accountKey !== undefined && accountKey !== KEY_PLACEHOLDER) return { password: accountKey };
  return { secret: /\/secrets\/([-\w]+)/.exec(reference?.secretUrl ?? "")?.[1] ?? KEY_SECRET };
}

/** The path without what does not matter in it. */
function plainPath(path: string): string {
  return path
    .split("/")
    .filter((segment) => segment !== "" && segment !== ".")
    .join("/");
}
