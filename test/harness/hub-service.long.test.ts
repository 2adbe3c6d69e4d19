// Needs: frameworks
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { makeFileTree } from "../../runtime/file-tree.fixture.ts";
import { runFrameworksPython } from "./frameworks-python.ts";
import { HubService } from "./hub-service.ts";

const WEIGHTS = randomBytes(12_000_000);
const FILES = { "config.json": "{}", "model.safetensors": WEIGHTS, "extra/a b#1.txt": "a", empty: "" };

async function start() {
  const hub = await HubService.start();
  onTestFinished(() => hub.close());
  const env = { HF_ENDPOINT: hub.url, HF_HOME: makeFileTree({}).root };
  return { hub, python: (code: string) => runFrameworksPython(`import huggingface_hub as hf\n${code}`, env) };
}

describe("the real huggingface_hub with the stand-in hub", () => {
  it("downloads each byte of a gated model once, from a paged listing, and sends the CDN no token", async () => {
    const { hub, python } = await start();
    const commit = hub.add("org/model", { access: "gated", readers: ["hf_a"] }).commit(FILES);
    hub.pageSize = 2;

    const folder = await python(`print(hf.snapshot_download("org/model", token="hf_a"))`);

    expect(folder).toMatch(new RegExp(`/${commit}$`));
    for (const [path, content] of Object.entries(FILES)) {
      expect(readFileSync(`${folder}/${path}`).equals(Buffer.from(content)), path).toBe(true);
    }
    expect(hub.bytesServed).toBe(WEIGHTS.length + 3);
    expect(hub.requests.filter(({ url }) => url.includes("/tree/"))).toHaveLength(3);
    expect(hub.requests.some(({ server }) => server === "cdn")).toBe(true);
    expect(hub.tokensAtCdn).toEqual([]);
  });

  it("follows the branches and tags of a data set, and accepts its checksums", async () => {
    const { hub, python } = await start();
    const repository = hub.add("datasets/org/name");
    repository.refs.set("v1", repository.commit({ "rows.txt": "old" }));
    repository.commit({ "rows.txt": "new", "rows.parquet": "large" });
    repository.commit({ "rows.txt": "proposed" }, "refs/pr/1");

    const output = await python(`
for revision in ["v1", "refs/pr/1", None]:
    print(open(hf.snapshot_download("org/name", repo_type="dataset", revision=revision) + "/rows.txt").read())
result = hf.HfApi().verify_repo_checksums("org/name", repo_type="dataset")
print(result.checked_count, result.mismatches)`);

    expect(output.split("\n")).toEqual(["old", "proposed", "new", "2 []"]);
  });

  it("tells the refusals apart", async () => {
    const { hub, python } = await start();
    hub.add("org/gated", { access: "gated", readers: ["hf_a"] }).commit(FILES);
    hub.add("org/private", { access: "private", readers: ["hf_a"] }).commit(FILES);

    const output = await python(`
def attempt(call, *args, **options):
    try:
        call(*args, **options)
        print("ok")
    except hf.errors.HfHubHTTPError as error:
        print(error.response.status_code, error.response.headers.get("X-Error-Code") and type(error).__name__)
attempt(hf.list_repo_files, "org/gated")
attempt(hf.auth_check, "org/gated")
attempt(hf.auth_check, "org/gated", token="hf_b")
attempt(hf.auth_check, "org/gated", token="hf_a")
attempt(hf.model_info, "org/private")
attempt(hf.model_info, "org/private", token="hf_b")
attempt(hf.model_info, "org/private", token="hf_a", revision="v9")
attempt(hf.hf_hub_download, "org/private", "absent", token="hf_a")`);

    expect(output.split("\n")).toEqual([
      "ok",
      "401 GatedRepoError",
      "403 GatedRepoError",
      "ok",
      "401 None",
      "404 RepositoryNotFoundError",
      "404 RevisionNotFoundError",
      "404 RemoteEntryNotFoundError",
    ]);
  });

  it("waits out a rate limit, and resumes after a cut and a stall", async () => {
    const { hub, python } = await start();
    hub.add("org/model").commit(FILES);
    hub.faults.push(
      { kind: "rate limit", seconds: 1 },
      { kind: "cut", at: 11_000_000 },
      { kind: "stall", at: 11_500_000 },
    );

    const path = await python(`
from huggingface_hub import constants
constants.HF_HUB_DOWNLOAD_TIMEOUT = 1
print(hf.hf_hub_download("org/model", "model.safetensors"))`);

    expect(readFileSync(path).equals(WEIGHTS)).toBe(true);
    expect(hub.faults).toEqual([]);
    expect(hub.requests.filter(({ range }) => range !== undefined).length).toBeGreaterThanOrEqual(2);
  });

  it("meets an expired link and a wrong byte", async () => {
    const { hub, python } = await start();
    hub.add("org/model").commit(FILES);
    hub.faults.push({ kind: "expired link" }, { kind: "wrong byte", at: 300_000 });
    const download = () => python(`print(hf.hf_hub_download("org/model", "model.safetensors"))`);

    await expect(download()).rejects.toThrow("403");
    const received = readFileSync(await download());

    expect(
      received
        .keys()
        .filter((index) => received[index] !== WEIGHTS[index])
        .toArray(),
    ).toEqual([300_000]);
  });
});
