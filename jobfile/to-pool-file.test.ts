import { expect, it } from "vitest";
import { describeChange } from "../model/text/setting-changes.ts";
import { parsePoolFile, poolFile } from "./pool-file.ts";
import { comparePoolFiles, formatPoolFile, toPoolFile } from "./to-pool-file.ts";

function settingsIn(text: string) {
  const parsed = parsePoolFile(text);
  if (parsed.kind === "faults") throw new Error(`${JSON.stringify(parsed.faults)} in\n${text}`);
  const { kind: _, warning: __, ...settings } = parsed;
  return settings;
}

function expectRoundTrip(file: object): void {
  const settings = settingsIn(JSON.stringify(file));
  expect(settingsIn(formatPoolFile(toPoolFile(settings)))).toEqual(settings);
}

const WHOLE = {
  order: "arrival",
  preemption: "fair",
  minRunTime: "61m1s",
  defaults: { time: "4h", gpus: 1, resources: { memory: "8GiB" }, export: "s3://results/team" },
  limits: { time: "49h", priority: 10, idle: "90m" },
  setupTask: {
    commandLine: "set -e\napt-get update\n",
    environmentVariables: { B: "3.10", A: "no" },
    secrets: { KEY: null, OTHER: { secret: "licence" } },
    timeoutSeconds: 5,
  },
  healthChecks: [
    { name: "disk", commandLine: "true" },
    { name: "ib", commandLine: "ibstat", intervalSeconds: 7, timeoutSeconds: 8 },
  ],
  volumes: { "team/data": "/srv/data" },
  mountVolumes: {
    azureFileShares: [{ azureFileUrl: "https://acc.file.core.windows.net/share", relativeMountPath: "afs" }],
    azureBlobFileSystems: [{ containerName: "blobs", relativeMountPath: "bfs" }],
    unmanagedFileSystems: [{ mountCommand: "mount -t lustre a:/b", relativeMountPath: "lustre" }],
  },
  env: [
    { name: "A", value: "1" },
    { name: "A", value: "2" },
  ],
  mounts: ["/opt/a", "/opt/b:ro", "/opt/c:/c:ro", "/opt/d:/d:rw"],
  devices: ["/dev/fuse"],
  prolog: "true",
  epilog: { commandLine: "false", timeoutSeconds: 9 },
  gpuIds: "index",
  cloudIdentity: true,
  constrainGpus: false,
};

it("every property of a pool file comes back from the printed file", () => {
  expect(Object.keys(WHOLE).toSorted()).toEqual(Object.keys(poolFile.shape).toSorted());
  expectRoundTrip(WHOLE);
  expectRoundTrip({});
});

it.each([
  "s3://bucket",
  "gs://bucket/a b/",
  "azblob://account/container/folder",
  "https://account.blob.core.chinacloudapi.cn/container",
  "https://account.file.core.windows.net/share/folder",
  "smb://ann@server:1445/share",
  "//server/share",
  "nfs://server",
  "nfs://[fd00::1]/export/a:/b",
  "node://n1/srv",
  { url: "smb://server/share", user: "ann@corp", options: "vers=3.0", readOnly: true },
  { url: "azblob://account/container", secret: "key" },
  { url: "azblob://account/container", identity: true },
  { url: "s3://b", user: "id", secret: "key", region: "eu-1", endpoint: "http://s:9000", addressing: "path" },
  { url: "s3://b", user: "id", identity: true, encryption: "AES256" },
  { rclone: "drive:sets", user: "ann" },
  { command: "mount -t x y", user: "ann" },
])("so does the volume %j", (data) => expectRoundTrip({ volumes: { data } }));

it.each([
  " a\n  b\n\n",
  "a \n\tb",
  "a\r\nb",
  "# a: 'b' \"c\"",
  "null",
  "0x1F",
  "1_000",
  "a\u001B[2J\u007F\u0085",
  "\uFEFFa\u00A0b\u2028\nc \u201Cd\u201D",
  "---\n...\n",
])("so does the text %j", (text) => expectRoundTrip({ prolog: text, env: { A: text } }));

it("a comparison names single settings, and health checks by their names", () => {
  const [before, after] = [
    "{limits: {time: 48h, idle: 1h}, healthChecks: [{name: a, commandLine: x y}, {name: b, commandLine: z}]}",
    "{limits: {time: 3d}, devices: [/dev/fuse], healthChecks: [{name: b, commandLine: z}]}",
  ].map((text) => toPoolFile(settingsIn(text)));
  expect(comparePoolFiles(before!, after!).map(describeChange)).toEqual([
    "changed limits.time: 2d -> 3d",
    "removed limits.idle: 1h",
    'removed healthChecks.a.commandLine: "x y"',
    'added devices: ["/dev/fuse"]',
  ]);
});
