import { expect, it } from "vitest";
import type { MeshEvent } from "../../../model/events/mesh-event.ts";
import { pageOfEvents } from "./event-calls.ts";

const events = Array.from({ length: 1_500 }, (_, nth): MeshEvent => ({
  id: `${nth + 1}.0`,
  at: 0,
  kind: "job.submitted",
  text: "",
}));

function page(request: { readonly after: string; readonly limit: number }) {
  const reply = pageOfEvents(events, request, "2000.0");
  return [reply.events?.[0]?.id, reply.events?.length, reply.newest];
}

it("gives a follower the oldest events of a flood, and the place at which to go on", () => {
  expect(page({ after: "0.0", limit: 0 })).toEqual(["1.0", 1_000, "1000.0"]);
});

it("gives any other caller the newest events", () => {
  expect(page({ after: "", limit: 0 })).toEqual(["501.0", 1_000, "2000.0"]);
  expect(page({ after: "0.0", limit: 10 })).toEqual(["1491.0", 10, "2000.0"]);
});
