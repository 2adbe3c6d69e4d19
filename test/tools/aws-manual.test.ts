// Needs: root, network namespaces, tools
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { environmentFor } from "../manual/shell.ts";
import { ADDRESS, isolatedCloud, PORT } from "./isolated-cloud.ts";

const root = join(import.meta.dirname, "../..");

/** The commands of each numbered step below a heading. */
function readSteps(heading: string): string[][] {
  const page = readFileSync(join(root, "docs/operating/aws.md"), "utf8").replaceAll(/\\\n */g, "");
  const section = page.split("\n## ").find((text) => text.startsWith(heading)) ?? "";
  const steps = section.split(/^\d+\. /m).slice(1);
  return steps.map((step) => step.match(/(?<=^ +)(?:aws|gpumesh) .*/gm) ?? []);
}

/** A shell with an empty account. A development mesh takes the place of the first VM, which moto does not boot. */
async function openShell() {
  const { folder } = await isolatedCloud("aws", ["moto_server", "--port", PORT], {
    AWS_EC2_METADATA_DISABLED: "true",
    MOTO_EC2_LOAD_DEFAULT_AMIS: "false",
  });
  const env = {
    ...environmentFor({ dir: folder, contextDir: join(folder, "home/.gpumesh-dev/context") }),
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_REGION: "eu-central-1",
    AWS_ACCESS_KEY_ID: "administrator",
    AWS_SECRET_ACCESS_KEY: "test",
  };
  const aws = `#!/bin/sh\nexec ${folder}/aws --endpoint-url http://${ADDRESS} "$@"\n`;
  writeFileSync(join(folder, "bin/aws"), aws, { mode: 0o700 });
  mkdirSync(join(env.HOME, ".ssh"));
  writeFileSync(join(env.HOME, ".ssh/id_ed25519.pub"), "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5");
  symlinkSync(join(root, "examples"), join(env.HOME, "examples"));
  const type = async (line: string) =>
    (await promisify(execFile)("bash", ["-ec", line], { env, cwd: env.HOME })).stdout.trim();
  onTestFinished(async () => void (await type("gpumesh up --stop")));
  await type("gpumesh up --dev 1");
  return type;
}

it("aws.md leads to a rented machine in six steps, and to an empty account in two", async () => {
  const [there, back] = [readSteps("From an account"), readSteps("And back")];
  expect([there.length, back.length]).toEqual([6, 2]);
  const type = await openShell();
  const ec2 = (words: string) => type(`aws ec2 ${words} --output text`);
  const instances = () =>
    ec2(`describe-instances --query "Reservations[].Instances[?State.Name!='terminated'][].InstanceType"`);
  let key = { AccessKeyId: "", SecretAccessKey: "" };
  const follow = async (steps: string[][]) => {
    let output = "";
    for (const line of steps.flat()) {
      output = await type(
        line
          .replace("YOUR-IP", "203.0.113.7")
          .replace("KEY-ID", key.AccessKeyId)
          .replace("set aws-key", `$& <<<${key.AccessKeyId}`)
          .replace("set aws-secret", `$& <<<${key.SecretAccessKey}`)
          .replace("gpumesh run", "$& -d")
          .replace("delete --all", "$& --yes"),
      );
      if (line.includes("create-access-key"))
        key = (JSON.parse(output) as { AccessKey: typeof key }).AccessKey;
    }
    return output;
  };

  expect(await follow(there.slice(0, 5))).toMatch(/create spot +ok/);
  expect(await instances()).toBe("m6i.large");
  await follow(there.slice(5));
  await expect.poll(instances, { timeout: 90_000, interval: 2_000 }).toBe("m6i.large\tg5.2xlarge");

  await follow(back.slice(0, 1));
  expect(await instances()).toBe("m6i.large");
  // moto's CloudFormation has no deletion for these (ec2/models/route_tables.py and internet_gateways.py).
  const gateways = await ec2(
    "describe-internet-gateways --query 'InternetGateways[].[InternetGatewayId,Attachments[0].VpcId]'",
  );
  const [gateway, network] = gateways.split("\t");
  const routes = await ec2(
    `describe-route-tables --filters Name=route.gateway-id,Values=${gateway} --query RouteTables[].RouteTableId`,
  );
  await ec2(`delete-route-table --route-table-id ${routes}`);
  await ec2(`detach-internet-gateway --internet-gateway-id ${gateway} --vpc-id ${network}`);
  await ec2(`delete-internet-gateway --internet-gateway-id ${gateway}`);
  await follow(back.slice(1));
  const left = await Promise.all([
    instances(),
    ec2("describe-volumes"),
    ec2("describe-launch-templates"),
    ec2("describe-vpcs --query 'Vpcs[?!IsDefault]'"),
    type("aws iam list-users --output text"),
  ]);
  expect(left.join("")).toBe("");
});
