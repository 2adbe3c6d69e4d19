import { expect, it } from "vitest";
import { Mask } from "./mask.ts";

const PEM = "-----BEGIN KEY-----\nMIIEvQIBADANBgkq\nhkiG9w0BAQEFAASC\nAQ==\n-----END KEY-----\n";

it.each([
  ["as it is", "made-up-key", "made-up-key"],
  ["with letters of several bytes", "schlüssel", "schlüssel"],
  ["in JSON", 'made"up\\key', JSON.stringify('made"up\\key').slice(1, -1)],
  ["in a URL", "made/up+key=", "made%2Fup%2Bkey%3D"],
  ["with its lines joined by an exception", PEM, PEM.trim().replaceAll("\n", String.raw`\n`)],
  ["of which one line is printed", PEM, "hkiG9w0BAQEFAASC"],
])("a value %s becomes as many stars as it has bytes", (_, value, printed) => {
  expect(new Mask([value]).text(`<${printed}>`)).toBe(`<${"*".repeat(Buffer.byteLength(printed))}>`);
});

it("output that was cut off in a value does not show its beginning", () => {
  expect(new Mask(["made-up-key"]).text("key made-up")).toBe("key *******");
});

it("of a report only the free texts are masked", () => {
  const report = (said: string) => ({
    kind: "prepared",
    exits: [{ reason: said }, { reason: null }],
    reading: { otherNames: [said] },
  });
  expect(new Mask(["prepared"]).report(report("prepared"))).toEqual(report("********"));
});

it("a short value stays, because ordinary output has it too", () => {
  expect(new Mask(["1", "true", "/a/b/c", ""]).text("1 true /a/b/c")).toBe("1 true /a/b/c");
});
