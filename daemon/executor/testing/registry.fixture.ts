import { execFileSync, spawn } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Docker from "dockerode";

export interface TestRegistry {
  /** Its address, with which the names of its images begin. */
  readonly host: string;
  /** Resolves when half of the image `slow` has been sent. */
  readonly halfway: Promise<void>;
  /** Sends the other half. */
  finish(): void;
  close(): void;
}

/** What it says to callers that it does not know. */
export const REFUSAL = "ask ann for an account";
const LARGE_BYTES = 8_000_000;

/**
 * A registry that has one image of the engine under every name, for callers with this login. The image `slow` has one
 * more layer, which is large and stops halfway.
 */
export async function openRegistry(image: string, login: string): Promise<TestRegistry> {
  const { config, layers } = await savedImage(image);
  const large = largeLayer();
  const rootfs = { ...config.rootfs, diff_ids: [...config.rootfs.diff_ids, digestOf(large)] };
  const blobs = new Map<string, Buffer>();
  const manifest = publish(config, layers, blobs);
  const slow = publish({ ...config, rootfs }, [...layers, large], blobs);
  const [halfway, rest] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];

  const server = createServer(({ url = "", headers }, response) => {
    const [kind = "", reference = ""] = url.split("/").slice(-2);
    if (headers.authorization !== `Basic ${Buffer.from(login).toString("base64")}`) {
      const errors = [{ code: "UNAUTHORIZED", message: REFUSAL }];
      response.writeHead(401, {
        "www-authenticate": 'Basic realm="test"',
        "content-type": "application/json",
      });
      response.end(JSON.stringify({ errors }));
    } else if (url === "/v2/") response.end();
    else if (kind === "manifests") {
      response.writeHead(200, { "content-type": MANIFEST_TYPE });
      response.end(JSON.stringify(url.includes("/slow/") ? slow : manifest));
    } else if (reference === digestOf(large)) {
      response.setHeader("content-length", large.length);
      response.write(large.subarray(0, LARGE_BYTES / 2), () => halfway.resolve());
      void rest.promise.then(() => response.end(large.subarray(LARGE_BYTES / 2)));
    } else response.end(blobs.get(reference));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    halfway: halfway.promise,
    finish: rest.resolve,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

const MANIFEST_TYPE = "application/vnd.docker.distribution.manifest.v2+json";

/** The part of an image's description that names its layers. */
interface ImageConfig {
  readonly rootfs: { readonly diff_ids: readonly string[] };
}

/** Adds what the image consists of to the blobs, and gives its manifest. */
function publish(config: ImageConfig, layers: readonly Buffer[], blobs: Map<string, Buffer>) {
  const add = (content: Buffer, mediaType: string) => {
    const digest = digestOf(content);
    blobs.set(digest, content);
    return { mediaType, size: content.length, digest };
  };
  return {
    schemaVersion: 2,
    mediaType: MANIFEST_TYPE,
    config: add(Buffer.from(JSON.stringify(config)), "application/vnd.docker.container.image.v1+json"),
    layers: layers.map((layer) => add(layer, "application/vnd.docker.image.rootfs.diff.tar.gzip")),
  };
}

function digestOf(content: Buffer): string {
  return `sha256:${createHash("sha256").update(content).digest("hex")}`;
}

/** What `docker save` writes. */
async function savedImage(
  image: string,
): Promise<{ readonly config: ImageConfig; readonly layers: readonly Buffer[] }> {
  const dir = mkdtempSync(join(tmpdir(), "gm-image-"));
  const unpacking = spawn("tar", ["-C", dir, "-x"], { stdio: ["pipe", "ignore", "inherit"] });
  (await new Docker().getImage(image).get()).pipe(unpacking.stdin);
  await once(unpacking, "exit");
  const read = (path: string): Buffer => readFileSync(join(dir, path));
  const json = (path: string): unknown => JSON.parse(read(path).toString());
  const [saved] = json("manifest.json") as [{ readonly Config: string; readonly Layers: readonly string[] }];
  const config = json(saved.Config) as ImageConfig;
  const layers = saved.Layers.map(read);
  rmSync(dir, { recursive: true });
  return { config, layers };
}

/** An archive with one file that no engine has. */
function largeLayer(): Buffer {
  const dir = mkdtempSync(join(tmpdir(), "gm-layer-"));
  writeFileSync(join(dir, "large"), randomBytes(LARGE_BYTES));
  const layer = execFileSync("tar", ["-C", dir, "-c", "large"], { maxBuffer: 2 * LARGE_BYTES });
  rmSync(dir, { recursive: true });
  return layer;
}
