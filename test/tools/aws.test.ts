// Needs: root, network namespaces, tools
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { SPOT_ORDER } from "../../daemon/cloud/providers/testing/examples.fixture.ts";
import { ADDRESS, isolatedCloud, PORT } from "./isolated-cloud.ts";

const { signal } = new AbortController();

async function start() {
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
  return { provider, ec2 };
}

// moto ignores client tokens, so it cannot show a repeated creation.
it("the example creates, lists and deletes with the real AWS CLI, beside an instance without a name", async () => {
  const { provider, ec2 } = await start();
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

// moto has no shortages and no reservations, but the CLI checks each request against the API's description.
it("each choice's machine is made in its zone, and found again in its region", async () => {
  const { provider, ec2 } = await start();
  const choices = [{ zone: "eu-central-1b" }, { zone: "us-west-2c", reservation: "cr-0123456789abcdef0" }];
  for (const options of choices) {
    const there = (line: string) => ec2(`${line} --region ${options.zone.slice(0, -1)}`);
    await there(
      "create-launch-template --launch-template-name gpumesh --launch-template-data EbsOptimized=true",
    );
    const image = await there("describe-images --query Images[0].ImageId");
    const order = {
      ...SPOT_ORDER,
      name: options.zone,
      spot: false,
      size: "g5.xlarge",
      options: { ...options, image },
    };
    expect(await provider.create(order, signal)).toEqual({ kind: "done" });
    expect(
      await there("describe-instances --query Reservations[].Instances[].Placement.AvailabilityZone"),
    ).toBe(options.zone);
  }
  expect(await provider.list("m1", signal, choices)).toMatchObject({
    machines: choices.map(({ zone }) => ({ name: zone })),
  });
  expect(await provider.delete("us-west-2c", "m1", signal, choices)).toEqual({ kind: "done" });
  expect(await provider.list("m1", signal, choices)).toMatchObject({ machines: [{ name: "eu-central-1b" }] });
});
