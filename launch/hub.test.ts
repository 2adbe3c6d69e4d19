import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync, readdirSync, readlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import type { JobSpec } from "../model/job/job.ts";
import { launchPart } from "./launch.ts";
import { launchInput } from "./testing/launch-scenario.ts";

const ENDPOINT = "http://127.1.2.3:299/secret";
const hub = { endpoint: "https://hub.example", commit: "c".repeat(40), key: "key", files: 1, bytes: 1 };
const PINNED = "tmp/.hf-hub/models--org--pinned";

function makeFolders(...paths: readonly string[]): string {
  const root = mkdtempDisposableSync(`${tmpdir()}/gm-hub-`);
  onTestFinished(() => root.remove());
  for (const path of paths) mkdirSync(`${root.path}/${path}`, { recursive: true });
  return root.path;
}

/** Returns the variables of a command, for a job with these, and an image with those. */
function start(
  root: string,
  variables: Record<string, string>,
  spec: Partial<JobSpec> = {},
  ofImage: Record<string, string> = {},
) {
  const environment = Object.entries(variables).map(([name, value]) => ({ name, value }));
  const data = [{ name: "pinned", from: "hf://org/pinned", hub }];
  const input = launchInput({
    toolkit: { kind: "customToolkit", commandLine: "true" },
    spec: { data, environment, workingDirectory: root, ...spec },
  });
  const launch = launchPart({
    ...input,
    paths: { ...input.paths, attemptDir: root, home: `${root}/home`, hubEndpoint: ENDPOINT },
  });
  if (launch.kind === "refused") throw new Error(launch.reason);
  const [program = "", ...words] = launch.activation;
  const output = execFileSync(program, [...words, "/usr/bin/env"], {
    env: { ...ofImage, ...launch.environment },
    cwd: root,
    encoding: "utf8",
  });
  return Object.fromEntries(output.split("\n").map((line) => line.split("=", 2))) as Record<string, string>;
}

it.each([
  [{}, "home/.cache/huggingface/hub"],
  [{ XDG_CACHE_HOME: "$HOME/x" }, "home/x/huggingface/hub"],
  [{ HF_HOME: "~/a b", XDG_CACHE_HOME: "/x" }, "home/a b/hub"],
  [{ HF_HUB_CACHE: "models", HF_HOME: "/x" }, "models"],
])("with %j, the job also finds the other repositories in %s, each time", (variables, own) => {
  const others = ["models--org--pinned/blobs", "models--org--other/refs", "blobs", ".locks"];
  const root = makeFolders(`${PINNED}/refs`, ...others.map((path) => `${own}/${path}`));

  start(root, variables);
  const cache = start(root, variables)["HF_HUB_CACHE"] ?? "";

  expect(readdirSync(cache)).toEqual([".locks", "models--org--other", "models--org--pinned"]);
  expect(readlinkSync(`${cache}/models--org--other`)).toBe(`${root}/${own}/models--org--other`);
  expect(readdirSync(`${root}/${PINNED}`)).toEqual(["refs"]);
  expect(readdirSync(`${cache}/models--org--other`)).toEqual(["refs"]);
});

it("in a container, the image's HF_HOME names that cache", () => {
  const root = makeFolders(PINNED, "image/hub/models--org--baked");

  const found = start(root, {}, { container: { image: "trainer" } }, { HF_HOME: `${root}/image` });

  expect(readdirSync(found["HF_HUB_CACHE"] ?? "")).toContain("models--org--baked");
});

it("other requests go to the job's own HF_ENDPOINT, or else to the hub of its models", () => {
  const root = makeFolders();

  expect(start(root, {})).toMatchObject({
    HF_ENDPOINT: ENDPOINT,
    GPUMESH_HF_ENDPOINT: "https://hub.example",
  });
  expect(start(root, { HF_ENDPOINT: "https://mirror.example" })).toMatchObject({
    HF_ENDPOINT: ENDPOINT,
    GPUMESH_HF_ENDPOINT: "https://mirror.example",
  });
});

const HOSTS = "127.1.2.3,datasets-server.127.1.2.3";

it.each([
  [{}, HOSTS, undefined],
  [{ NO_PROXY: "a", no_proxy: "b" }, `a,${HOSTS}`, `b,${HOSTS}`],
  [{ NO_PROXY: "*", no_proxy: HOSTS }, "*", HOSTS],
])("with %j, no proxy gets the requests to the node", (variables, upper, lower) => {
  const found = start(makeFolders(), variables);

  expect([found["NO_PROXY"], found["no_proxy"]]).toEqual([upper, lower]);
});

it("each version of a data set has its own cache of tables, below the user's", () => {
  const cacheOf = (key: string, variables = {}) => {
    const data = [{ name: "rows", from: "hf://datasets/org/rows", hub: { ...hub, key } }];
    return start("/tmp", variables, { data })["HF_DATASETS_CACHE"];
  };
  expect(cacheOf("old", { HF_HOME: "/a b" })).toBe("/a b/datasets/gpumesh/rows-old");
  expect(cacheOf("new", { HF_DATASETS_CACHE: "/tables" })).toBe("/tables/gpumesh/rows-new");
  expect(start("/tmp", {})["HF_DATASETS_CACHE"]).toBeUndefined();
});
