import { expect, it } from "vitest";
import { ownSecrets } from "./own-secrets.ts";

it.each([{}, { after: ["prepare"] }, { inputsFrom: ["prepare"] }])(
  "a job with %j takes its secrets and its volume's from the shell",
  async (dependency) => {
    const volumes = { in: { url: "s3://images", user: "ann", secret: "KEY" } };
    const file = JSON.stringify({ command: "true", secrets: { TOKEN: null }, volumes, ...dependency });
    const environment = { TOKEN: "mine", KEY: "my key", OTHER: "not asked for" };
    expect(await ownSecrets({ environment }, file)).toEqual({ TOKEN: "mine", KEY: "my key" });
  },
);
