import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { SPOT_ORDER } from "../../daemon/cloud/providers/testing/examples.fixture.ts";
import { ADDRESS, isolatedCloud, PORT } from "./isolated-cloud.ts";

const { signal } = new AbortController();

// moto ignores client tokens, so it cannot show a repeated creation.
it("the example creates, lists and deletes with the real AWS CLI, beside an instance without a name", async () => {
  const { provider, folder, env } = await isolatedCloud("aws", ["moto_server", "--port", PORT], {
    AWS_ENDPOINT_URL: `http://${ADDRESS}`,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_REGION: "eu-central-1",
    AWS_ACCESS_KEY_ID: "test",
    AWS_SECRET_ACCESS_KEY: "test",
  });
  const ec2 = async (line: string): Promise<string> => {
    const words = `ec2 ${line} --output text`.split(" ");
    return (await promisify(execFile)(join(folder, "aws"), words, { env })).stdout.trim();
  };
  const image = await ec2("describe-images --query Images[0].ImageId");
  const order = { ...SPOT_ORDER, size: "g5.xlarge", image, diskGib: 300 };
  expect(await provider.create(order, signal)).toMatchObject({ problem: { kind: "invalid" } });

  await ec2("create-launch-template --launch-template-name gpumesh --launch-template-data EbsOptimized=true");
  expect(await provider.create(order, signal)).toEqual({ kind: "done" });
  expect(await ec2("describe-instances --query Reservations[].Instances[].[ImageId,InstanceLifecycle]")).toBe(
    `${image}\tspot`,
  );
  expect(await ec2("describe-volumes --query Volumes[].Size")).toContain("300");

  const tags = "--tag-specifications ResourceType=instance,Tags=[{Key=gpumesh,Value=m1}]";
  const nameless = {
    name: await ec2(`run-instances --image-id ${image} ${tags} --query Instances[0].InstanceId`),
  };
  expect(await provider.list("m1", signal)).toMatchObject({ machines: [{ name: "gpus-1" }, nameless] });
  expect(await provider.delete("gpus-1", "m1", signal)).toEqual({ kind: "done" });
  expect(await provider.list("m1", signal)).toMatchObject({ machines: [nameless] });
});
