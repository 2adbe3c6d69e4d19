import { expect, it } from "vitest";
import { browser, faultsOf, link } from "../site.ts";

/** What each page has to show, by its route. */
const pages = {
  "": "of 4 GPUs in use",
  jobs: "1 CPU slot each",
  "job/1": "loss=1",
  "job/2": "Nodes considered",
  "node/n1": "node n1 takes jobs",
  "pool/default": "take jobs",
  "sweep/3": "0.01",
  nodes: "draining",
  pools: "joined by hand",
  usage: "By week",
  storage: "Workspaces",
  events: "of the newest",
  settings: "Your role",
  "compare?jobs=1,2": "Differences",
  "search?q=n": "train",
};

const VIEWPORTS = { desk: { width: 1280, height: 800 }, phone: { width: 390, height: 844 } };

/** @param colorSchemes the one to test on each device */
export function accessibilityCases(colorSchemes: Record<keyof typeof VIEWPORTS, "light" | "dark">): void {
  it.each(["desk", "phone"] as const)("each page is whole and accessible on a %s", async (device) => {
    const context = await browser.newContext({
      viewport: VIEWPORTS[device],
      colorScheme: colorSchemes[device],
    });
    const page = await context.newPage();
    const troubles: string[] = [];
    page.on("pageerror", (error) => troubles.push(error.message));
    page.on("console", (message) => message.type() === "error" && troubles.push(message.text()));
    page.on("dialog", (dialog) => (troubles.push(`dialog ${dialog.message()}`), void dialog.dismiss()));
    await page.goto(link);
    for (const [route, text] of Object.entries(pages)) {
      await page.evaluate(`location.hash = "#/${route}"`);
      await page.getByText(text).first().waitFor();
      for (const fault of await faultsOf(page)) troubles.push(`${route}: ${fault}`);
    }
    expect(troubles).toEqual([]);
    await context.close();
  });
}
