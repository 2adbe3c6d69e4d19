import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import {
  containerOptions,
  deviceRequest,
  findFabricDevices,
  makeContainer,
  startContainer,
} from "./engine.ts";
import { hasContainerToolkit } from "./toolkit.ts";

const part = { id: "12.1", dir: "/", token: "token-of-an-attempt" };
const setup = { image: "small", folders: ["/tmp", "/usr", "/tmp", "/not there"], gpus: [] };
const plan = { daemon: "gpumesh-test", part, setup, user: null };
const gpus = ["GPU-1", "GPU-2"];

afterEach(() => vi.unstubAllEnvs());

/** A pull first asks which images the engine has. */
function answersImageList({ url = "" }: IncomingMessage, response: ServerResponse): boolean {
  const isAsked = url.includes("/images/json");
  if (isAsked) response.writeHead(200, { "content-type": "application/json" }).end("[]");
  return isAsked;
}

/** Returns the calls that the engine has got, as they come. An answer of null breaks the connection. */
async function serveEngine(answer: (call: string, body: string) => [number, object?] | null) {
  const calls: string[] = [];
  const server = createServer((request, response) => {
    if (answersImageList(request, response)) return;
    const call = `${request.method} ${request.url?.replace(/\?.*/, "").split("/").at(-1)}`;
    calls.push(call);
    void request.toArray().then((pieces) => {
      const [status, body] = answer(call, pieces.join("")) ?? [];
      if (status === undefined) return response.destroy();
      return response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    });
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  vi.stubEnv("DOCKER_HOST", `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
  return calls;
}

describe("the container of a part", () => {
  it("has the node's folders that exist, once each, and no GPU that it was not given", () => {
    const { Env, HostConfig } = containerOptions(plan, null);
    expect(HostConfig?.Mounts).toEqual(
      ["/tmp", "/usr"].map((path) => ({ Type: "bind", Source: path, Target: path })),
    );
    expect(HostConfig?.DeviceRequests).toEqual([]);
    expect(Env).toContain("NVIDIA_VISIBLE_DEVICES=void");
  });

  it("has single files of the node read-only, without their folders", () => {
    const files = ["/etc/hostname", "", "/etc/not-there"];
    const { HostConfig } = containerOptions({ ...plan, setup: { ...setup, files, folders: [] } }, null);
    const path = "/etc/hostname";
    expect(HostConfig?.Mounts).toEqual([{ Type: "bind", Source: path, Target: path, ReadOnly: true }]);
  });

  it("gives the image's own program no more rights than the job has", () => {
    const user = { name: "ann", uid: 4321, gid: 4322, home: "/" };
    expect(containerOptions({ ...plan, user }, null)).toMatchObject({
      User: "4321:4322",
      HostConfig: { CapDrop: ["ALL"], SecurityOpt: ["no-new-privileges"] },
    });
  });

  it("gets the GDRCopy and IMEX devices with its GPUs, and no empty folder", () => {
    const dev = mkdtempSync(join(tmpdir(), "dev-"));
    const [gdrdrv, imex] = [join(dev, "gdrdrv"), join(dev, "nvidia-caps-imex-channels")];
    for (const folder of [imex, join(dev, "infiniband")]) mkdirSync(folder);
    for (const file of [gdrdrv, join(imex, "channel0")]) writeFileSync(file, "");
    expect([findFabricDevices(true, dev), findFabricDevices(false, dev)]).toEqual([[gdrdrv, imex], []]);
    rmSync(dev, { recursive: true });
  });

  it("gets its GPUs by CDI where the engine reads a specification that names each of them", () => {
    const dir = mkdtempSync(join(tmpdir(), "cdi-"));
    writeFileSync(
      join(dir, "nvidia.yaml"),
      "kind: nvidia.com/gpu\ndevices: [{name: GPU-1}, {name: GPU-2}]\n",
    );
    const byDriver = { Driver: "nvidia", DeviceIDs: gpus, Capabilities: [["gpu"]] };
    const byCdi = { Driver: "cdi", DeviceIDs: ["nvidia.com/gpu=GPU-1", "nvidia.com/gpu=GPU-2"] };
    writeFileSync(join(dir, "nvidia.yaml.bak"), "kind: nvidia.com/gpu # GPU-1 GPU-2 GPU-3");
    mkdtempSync(join(dir, "old"));
    expect(deviceRequest({ CDISpecDirs: ["/not there", dir] }, gpus)).toEqual(byCdi);
    expect(deviceRequest({ CDISpecDirs: [dir] }, [...gpus, "GPU-3"])).toMatchObject({ Driver: "nvidia" });
    for (const info of [{}, { CDISpecDirs: null }]) expect(deviceRequest(info, gpus)).toEqual(byDriver);
    rmSync(dir, { recursive: true });
  });

  it("has an image that is pulled with the job's own credentials, if the job has some", async () => {
    const shown: string[] = [];
    const server = createServer((request, response) => {
      if (answersImageList(request, response)) return;
      const { method, headers } = request;
      if (method === "POST") shown.push(String(headers["x-registry-auth"]));
      response.writeHead(method === "POST" ? 200 : 404).end('{"error":"denied"}\n');
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    vi.stubEnv("DOCKER_HOST", `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
    const login = { username: "ann", password: "se:cret" };
    await expect(makeContainer({ ...plan, login })).rejects.toThrow(
      "image small cannot be pulled with the job's credentials: denied",
    );
    expect(shown.map((text) => JSON.parse(Buffer.from(text, "base64").toString()) as unknown)).toEqual([
      login,
    ]);
    server.close();
  });

  it("waits for a registry if the engine reports too many requests during the pull", async () => {
    const said = { errorDetail: { message: "toomanyrequests: slow down" } };
    const server = createServer((request, response) => {
      if (answersImageList(request, response)) return;
      response.writeHead(request.method === "POST" ? 200 : 404).end(`${JSON.stringify(said)}\n`);
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    vi.stubEnv("DOCKER_HOST", `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
    const message = expect.stringMatching(/^image small .*: toomanyrequests: slow down$/);
    await expect(makeContainer(plan)).rejects.toMatchObject({ outage: "registry", message });
    server.close();
  });

  it.each([true, false])("names --pull missing in an outage if the node has the image: %s", async (has) => {
    const image = { Id: "sha256:1", RepoDigests: ["small@sha256:2"] };
    // The engine is asked for the container first.
    const calls = await serveEngine((call) => {
      if (call === "POST create") return [500, { message: "connection refused" }];
      return has && calls.length > 1 ? [200, image] : [404, {}];
    });
    const latest = { ...setup, refresh: true, checksTag: true } as const;
    await expect(makeContainer({ ...plan, setup: latest })).rejects.toMatchObject({
      outage: "registry",
      message: expect.stringMatching(has ? /refused.*--pull missing$/ : /refused\s*$/),
    });
  });

  it.each(["ubuntu 22.04", "ubuntu\r", "my–image", "ubuntu#22", "docker://ubuntu", "./ubuntu.sif"])(
    "blames the job for the image name %j",
    async (image) => {
      await serveEngine(() => [404, {}]);
      await expect(makeContainer({ ...plan, setup: { ...setup, image } })).rejects.toMatchObject({
        blame: "image",
        message: expect.stringContaining("invalid name"),
      });
    },
  );

  it("blames the engine for a broken request only if a ping fails too", async () => {
    await serveEngine((call) => (call === "GET _ping" ? [200, {}] : null));
    await expect(makeContainer(plan)).rejects.toMatchObject({ outage: "registry" });
    await serveEngine(() => null);
    await expect(makeContainer(plan)).rejects.toMatchObject({ outage: "engine" });
  });

  it("cannot be made without an engine, and the reason says what to do", async () => {
    vi.stubEnv("DOCKER_HOST", "unix:///not/there");
    await expect(makeContainer(plan)).rejects.toMatchObject({
      code: "no-container",
      outage: "engine",
      message: expect.stringMatching(/ENOENT .*: start it, or .*install/),
    });
  });
});

describe("a container with GPUs", () => {
  const withGpus = { ...plan, setup: { ...setup, gpus } };

  it.skipIf(hasContainerToolkit())(
    "is refused before the pull (on a machine without NVIDIA's toolkit)",
    async () => {
      const calls = await serveEngine((call) => (call === "GET info" ? [200, {}] : [404, {}]));
      await expect(makeContainer(withGpus)).rejects.toThrow("cannot give GPUs to containers");
      expect(calls).not.toContain("POST create");
    },
  );

  it.each(["nvidia.runtime-hook", "nvidia"])(
    "gets them by the driver %s if the CDI specification is stale",
    async (Driver) => {
      let DeviceRequests = [{ Driver: "cdi" }];
      await serveEngine((call, body) => {
        if (call === "GET json")
          return [200, { HostConfig: { DeviceRequests }, State: { Running: true, Pid: 7 } }];
        if (call === "POST start" && DeviceRequests[0]?.Driver !== Driver) return [500, { message: "stale" }];
        if (call !== "POST create") return [204];
        ({ DeviceRequests } = JSON.parse(body).HostConfig);
        return [201, { Id: "second" }];
      });
      expect(await startContainer(withGpus)).toBe(7);
      expect(DeviceRequests).toMatchObject([{ Driver, DeviceIDs: gpus }]);
    },
  );
});
