// Needs: chromium
// Covers: dashboard
import { describe, expect, it, onTestFinished } from "vitest";
import { expectLive, logIn, mesh, newContext, open, press, useOwnMesh } from "./own-mesh.ts";

useOwnMesh(3);

it("the login form speaks of no header, a new tab is logged in, and a log-out ends all tabs", async () => {
  const { url, token } = await mesh.client.createApiToken("viewer", { role: "reader" });
  const context = await newContext();
  const first = await context.newPage();
  await first.goto(url);
  await logIn(first, "gmt_wrong");
  expect(await first.getByRole("alert").innerText()).toMatch(/^the mesh does not know this token; copy/);
  await logIn(first, token);
  const opened = context.waitForEvent("page");
  await first.getByRole("link", { name: "Pools" }).click({ modifiers: ["Control"] });
  const second = await opened;
  await second.getByRole("link", { name: "default" }).waitFor();
  await press(second, "Log out");
  for (const tab of [first, second]) await tab.getByRole("heading", { name: "Log in" }).waitFor();
});

describe("the page is back within seconds", () => {
  it("of a majority that died and returned", async () => {
    const { page } = await open("jobs");
    await page.getByLabel("Filter by").waitFor();
    const leader = await mesh.leader();
    const dead = [leader, ...mesh.daemons.filter((daemon) => daemon !== leader).slice(0, 1)];
    await Promise.all(dead.map((daemon) => daemon.kill()));
    await page.getByText("Waiting for the mesh").or(page.getByRole("alert")).waitFor();
    await Promise.all(dead.map((daemon) => daemon.start()));
    await expectLive([page], "returned");
  });

  it("of the election after a leader froze, also on a follower's HTTPS port", async () => {
    await mesh.untilWhole();
    const { token } = await mesh.client.createApiToken("watcher", { role: "reader" });
    const leader = await mesh.leader();
    const follower = (await mesh.client.nodes()).find(({ name }) => name !== leader.name);
    const [{ page }, served] = [await open("jobs"), await (await newContext()).newPage()];
    await served.goto(`${follower?.httpsUrl}/#/jobs`);
    await logIn(served, token);
    for (const one of [page, served]) await one.getByRole("button", { name: /^all \d/ }).waitFor();
    leader.pause();
    onTestFinished(() => leader.resume());
    await mesh.untilAnotherLeads(leader);
    await expectLive([page, served], "elected");
  });
});
