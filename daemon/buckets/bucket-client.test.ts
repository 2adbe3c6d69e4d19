import { expect, it } from "vitest";
import { BucketClient, BucketError } from "./bucket-client.ts";
import { toContent } from "./serve-objects.ts";

/** With this script in rclone's place. */
function upload(script: string) {
  const client = new BucketClient(
    { kind: "s3", source: "", path: "" },
    "",
    new AbortController().signal,
    () => ["sh", "-c", script],
  );
  return client.upload("models", new Map([["a", toContent(Buffer.of())]]));
}
const logFailure = (cause: string) => `echo "2026/01/01 00:00:00 ERROR : a: Failed to copy: ${cause}" >&2`;

it.each(["kill -9 $$", "exit 143"])(
  "an rclone that a signal has ended is tried again: %s",
  async (script) => {
    await expect(upload(script)).rejects.toMatchObject({ isOutage: true });
  },
);

it("an outage of the bucket ends rclone, and is told without the signature", async () => {
  const script = `${logFailure("Put http://bucket/a?X-Amz-Signature=1 dial tcp")}; exec sleep 600`;
  await expect(upload(script)).rejects.toMatchObject({
    isOutage: true,
    message: "Failed to copy: Put http://bucket/a dial tcp",
  });
});

it("a failure of the source does not end rclone", async () => {
  await expect(upload(logFailure("Get $RCLONE_HTTP_URL: EOF"))).resolves.toEqual(new Map());
});

it("names the file that the bucket refuses", async () => {
  const summary = 'echo "2026/01/01 00:00:00 Failed to copy: AccessDenied" >&2; exit 1';
  await expect(upload(`${logFailure("AccessDenied")}; ${summary}`)).rejects.toThrow(/^a: .*AccessDenied/);
});

it("gives rclone a folder with a final slash", async () => {
  const echo = (argv: readonly string[]) => ["echo", ...argv.slice(-1)];
  const client = new BucketClient(
    { kind: "s3", source: "", path: "" },
    "",
    new AbortController().signal,
    echo,
  );
  expect(await client.list("models//a")).toEqual(["bucket:models/a/"]);
});

it.each(["forbidden.txt", "Error 403", "status code: 503", "deadline exceeded", "ServiceCode=1"])(
  "a file named %s decides no diagnosis",
  (name) => {
    const fail = (cause: string) =>
      new BucketError(`2026/01/01 00:00:00 ERROR : ${name}: Failed to copy: ${cause}\n`);
    const full = fail(`write /staging/${name}: no space left on device`);
    expect(full).toMatchObject({ isDenied: false, isOutage: false, files: [name] });
    expect(full.message).toContain("no space");
    expect(fail(`Put "http://s3/${encodeURI(name)}": EOF`)).toMatchObject({
      isDenied: false,
      isOutage: true,
    });
    expect(fail("AccessDenied\n\tstatus code: 403")).toMatchObject({ isDenied: true, isOutage: false });
  },
);
