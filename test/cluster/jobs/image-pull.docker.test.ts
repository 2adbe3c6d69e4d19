// Needs: root, network namespaces, docker
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { describeJob } from "../../../cli/commands/job/describe-job.ts";
import { PrivateEngine, USES_CONTAINERD_STORE } from "../../../daemon/executor/testing/engine.fixture.ts";
import {
  openRegistry,
  REFUSAL,
  type TestRegistry,
} from "../../../daemon/executor/testing/registry.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const login = "ann:secret";

describe("job show, of a job whose image is pulled", () => {
  let engine: PrivateEngine;
  let registry: TestRegistry;
  let mesh: TestMesh;
  beforeAll(async () => {
    engine = await PrivateEngine.open();
    registry = await openRegistry("small", login);
    mesh = await TestMesh.start({ daemons: 1, environment: () => ({ DOCKER_CONFIG: engine.root }) });
  });
  afterAll(async () => {
    await mesh?.stop();
    registry?.close();
    await engine?.close();
  });

  const submit = (image: string): Promise<number> =>
    mesh.submit({
      containerSettings: { imageSourceRegistry: { image: `${registry.host}/${image}` } },
      customToolkitSettings: { commandLine: "echo $FROM_IMAGE" },
    });
  const firstLine = async (id: number): Promise<string> =>
    describeJob(await mesh.client.job(id)).split("\n", 1)[0] ?? "";
  const logIn = (words: string): void => {
    const auths = { [registry.host]: { auth: Buffer.from(words).toString("base64") } };
    writeFileSync(join(engine.root, "config.json"), JSON.stringify({ auths }));
  };

  it("gives the registry's reason for a refusal, and says whether the node has credentials", async () => {
    const refusal = async (): Promise<string> => {
      const id = await submit("a/b:1");
      await mesh.client.wait(id);
      return firstLine(id);
    };
    const image = `image ${registry.host}/a/b:1 cannot be pulled`;
    expect(await refusal()).toMatch(
      new RegExp(`: n1: ${image} without credentials: .*no basic auth credentials`),
    );
    logIn("ann:wrong");
    // The containerd image store asks with HEAD, whose answer has no text.
    const reason = USES_CONTAINERD_STORE ? ".*401 Unauthorized" : `unauthorized: ${REFUSAL}`;
    expect(await refusal()).toMatch(new RegExp(`: n1: ${image} with this node's credentials: ${reason}$`));
  });

  it("shows the progress of the pull until the job runs", async () => {
    logIn(login);
    const id = await submit("slow/image:1");
    await registry.halfway;
    // The containerd image store leaves out the layer that it has. Docker may not have begun the small layer.
    const progress =
      /^job \d+ \(job\) is starting: node n1 is pulling \S+\/slow\/image:1: \d\.\d of (?:10\.1|(?:at least )?8\.0) MB$/;
    await expect.poll(() => firstLine(id)).toMatch(progress);
    registry.finish();
    await mesh.succeeded(id);
    expect(await mesh.log(id)).toBe("yes\n");
  });
});
