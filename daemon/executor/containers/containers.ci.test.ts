import { mkdtempSync, rmSync } from "node:fs";
import * as http from "node:http";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { Containers, environmentInside } from "./containers.ts";

it.skipIf(process.getuid?.() !== 0)(
  "a job that ends does not wait for an engine that hangs (as root)",
  async (context) => {
    const dir = mkdtempSync(join(tmpdir(), "gm-engine-"));
    const asked = Promise.withResolvers<void>();
    const engine = createServer(() => asked.resolve());
    await new Promise<void>((resolve) => engine.listen(join(dir, "sock"), resolve));
    vi.stubEnv("DOCKER_HOST", `unix://${join(dir, "sock")}`);
    context.onTestFinished(() => {
      vi.unstubAllEnvs();
      engine.close();
      rmSync(dir, { recursive: true });
    });
    const setup = { container: { image: "small", folders: [], gpus: [] } };
    const part = { id: "12.1", dir, token: "token-of-an-attempt", deadlineFile: "", setup };
    const ending = new AbortController();
    const entering = new Containers({ stateDir: dir, cgroupBaseName: "test" }).enter(part, ending.signal);
    await asked.promise;
    ending.abort(new Error("the job ends"));
    await expect(entering).rejects.toThrow("the job ends");
  },
);

it.skipIf(process.getuid?.() !== 0)(
  "the next daemon removes the container of a part that the last one has forgotten (as root)",
  async ({ onTestFinished }) => {
    const dir = mkdtempSync(join(tmpdir(), "gm-engine-"));
    const calls: string[] = [];
    const engine = http.createServer(({ method, url = "" }, reply) => {
      calls.push(`${method} ${url.split("?")[0]}`);
      if (url.startsWith("/containers/json"))
        reply.end('[{"Id": "left", "Labels": {"gpumesh.part": "12.1"}}]');
      else reply.writeHead(method === "DELETE" ? 204 : 500).end();
    });
    await new Promise<void>((resolve) => engine.listen(join(dir, "sock"), resolve));
    vi.stubEnv("DOCKER_HOST", `unix://${join(dir, "sock")}`);
    onTestFinished(() => {
      vi.unstubAllEnvs();
      engine.close();
      rmSync(dir, { recursive: true });
    });
    const startDaemon = () => new Containers({ stateDir: dir, cgroupBaseName: "test" });
    const setup = { container: { image: "small", folders: [], gpus: [] } };
    const part = { id: "12.1", dir, token: "token-of-an-attempt", deadlineFile: "", setup };
    await expect(startDaemon().enter(part)).rejects.toThrow("the container engine says");
    expect(calls).not.toContain("GET /containers/json");
    startDaemon();
    await expect.poll(() => calls).toContain("DELETE /containers/left");
  },
);

it("a variable's value may refer to variables of the image", () => {
  const inside = { pid: 1, environment: { PATH: "/of/image", HOME: "/of/user" } };
  const own = { PATH: "/first:$PATH", CACHE: "${HOME}/cache", PRICE: "$5 $OTHER" };
  expect(environmentInside(inside, own)).toEqual({
    PATH: "/first:/of/image",
    HOME: "/of/user",
    CACHE: "/of/user/cache",
    PRICE: "$5 $OTHER",
  });
});

it("a literal value stays as it is", () => {
  const own = { A: "$A:a$PATH" };
  expect(environmentInside({ environment: { PATH: "/bin" } }, own, ["A"])).toMatchObject(own);
});
