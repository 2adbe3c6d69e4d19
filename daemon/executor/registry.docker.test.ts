// Needs: root, network namespaces, docker
import Docker from "dockerode";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import { PrivateEngine } from "./testing/engine.fixture.ts";
import { listImageFolders, makeContainer, prefetchImage, removeContainers } from "./containers/engine.ts";
import { PulledImages } from "./containers/pulled-images.ts";
import type { RegistryLogin } from "./executor.ts";
import { openRegistry, type TestRegistry } from "./testing/registry.fixture.ts";

const part = { id: "12.1", dir: "/", token: "token-of-an-attempt" };
const login = "ann:se:cret";
const ann = { username: "ann", password: "se:cret" };

describe("an image of a registry that wants credentials", () => {
  const config = mkdtempSync(join(tmpdir(), "gm-config-"));
  let engine: PrivateEngine;
  let registry: TestRegistry;
  beforeAll(async () => {
    engine = await PrivateEngine.open();
    registry = await openRegistry("small", login);
    vi.stubEnv("DOCKER_CONFIG", config);
  });
  afterAll(async () => {
    registry?.close();
    await engine?.close();
    vi.unstubAllEnvs();
    rmSync(config, { recursive: true });
  });

  const make = (image: string, signal?: AbortSignal) =>
    makeContainer(
      {
        daemon: "made",
        part,
        setup: { image: `${registry.host}/${image}`, folders: [], gpus: [] },
        user: null,
      },
      signal,
    );
  const logIn = (words: string): void => {
    const auths = { [registry.host]: { auth: Buffer.from(words).toString("base64") } };
    writeFileSync(join(config, "config.json"), JSON.stringify({ auths }));
  };

  it("is pulled with those that docker login has stored, and with no others", async () => {
    await expect(make("a/b:1")).rejects.toThrow(/^image .*\/a\/b:1 cannot be pulled without credentials: .+/);
    logIn("ann:wrong");
    await expect(make("a/b:1")).rejects.toThrow(/pulled with this node's credentials: .*unauthorized/i);
    logIn(login);
    expect(await make("a/b:1")).toMatchObject({ environment: { FROM_IMAGE: "yes" } });
    expect(await listImageFolders()).toContain(join(engine.root, "data"));
    await removeContainers("made", () => true);
  });

  it("is prefetched by its digest, which sets no tag", async () => {
    const docker = new Docker();
    const name = `${registry.host}/next/job:1`;
    const hooks = {
      mustHaveSpace: async () => undefined,
      onPull: () => undefined,
      onPulled: async () => undefined,
    };
    await prefetchImage(
      { name, digest: undefined, alwaysPulls: false, login: ann },
      hooks,
      AbortSignal.timeout(HANG_MS),
    );
    const images = await docker.listImages();
    expect(images.flatMap(({ RepoDigests }) => RepoDigests ?? []).join()).toContain(
      `${registry.host}/next/job@sha256:`,
    );
    expect(images.flatMap(({ RepoTags }) => RepoTags ?? [])).not.toContain(name);
  });

  it("is not waited for when its job is cancelled", async () => {
    const cancelled = new AbortController();
    const making = make("slow/image", cancelled.signal);
    await registry.halfway;
    cancelled.abort(new Error("cancelled"));
    await expect(making).rejects.toThrow("cancelled");
  });

  const pulled = new PulledImages(join(config, "state"));
  const run = async (image: string, own?: RegistryLogin): Promise<string> => {
    const plan = { daemon: "private", part, setup: { image, folders: [], gpus: [] }, user: null, login: own };
    const { resolved } = await makeContainer(plan, undefined, undefined, pulled);
    await removeContainers("private", () => true);
    return resolved?.id ?? "";
  };

  it("stays open to all jobs if the node had it before, as a local build that was pushed", async () => {
    const id = await run(`${registry.host}/pushed/build:1`, ann);
    expect(await run(id)).toBe(id);
  });

  it("is closed to other jobs after a pull with a job's own credentials", async () => {
    // Unlike the others, this image is new to the engine.
    const image = `${registry.host}/slow/private:1`;
    rmSync(join(config, "config.json"), { force: true });
    registry.finish();
    const id = await run(image, ann);

    await expect(run(image)).rejects.toThrow("cannot be pulled without credentials");
    await expect(run(image, { ...ann, password: "wrong" })).rejects.toThrow("with the job's credentials");
    await expect(run(id)).rejects.toThrow("another job's credentials");
    logIn(login);
    expect(await run(image)).toBe(id);
    registry.close();
    expect(await run(image, ann)).toBe(id);
    await expect(run(image, { ...ann, password: "next" })).rejects.toMatchObject({ outage: "registry" });
  });
});
