import { expect, it } from "vitest";
import { isServerDown } from "./outage.ts";

const volume = { source: "10.0.0.4:/home", path: "a" };

it.each([
  "couldn't list files: 503 Service Unavailable",
  "googleapi: got HTTP response code 502 with body",
  "mount.nfs: Connection refused",
  "mount.nfs: Connection timed out",
  "mount error(111): could not connect to 10.0.0.4Unable to find suitable address.",
  "mount error(112): Host is down",
  'Propfind "http://127.0.0.1:9/": dial tcp 127.0.0.1:9: connect: connection refused',
  "n2: No connection established. Last error: connect ECONNREFUSED 127.0.0.1:9",
  "it does not answer within 60 s",
])("a job waits after %s", (error) => {
  expect(isServerDown(error, volume)).toBe(true);
});

it.each([
  "mount.nfs: access denied by server while mounting 10.0.0.4:/home",
  "mount error(2): No such file or directory",
  "mount: /mounts/503.1/a: special device /data/run-502 does not exist.",
  "mount error(13): Permission denied",
  "InvalidAccessKeyId: The AWS Access Key Id you provided does not exist in our records.",
  "dial tcp: lookup nowhere.example on 10.0.0.2:53: no such host",
])("a job is refused after %s", (error) => {
  expect(isServerDown(error, volume)).toBe(false);
});

it.each(["run 503", "error 503", "slowdown", "Connection refused", "refused", "does not answer/a"])(
  "a folder named %s neither makes an outage nor hides one",
  (name) => {
    const named = { source: `nas:/data/${name}`, path: name };
    const start = `volume ${name} cannot be mounted: ${named.source}: mount: /mounts/${name}:`;
    expect(isServerDown(`${start} special device /data/${name} does not exist.`, named)).toBe(false);
    expect(isServerDown(`${start} Connection refused`, named)).toBe(true);
  },
);
