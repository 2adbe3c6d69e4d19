// Needs: chromium, python
// Covers: dashboard
import { describe } from "vitest";
import { accessibilityCases } from "./cases/accessibility.ts";
import { chartCases } from "./cases/charts.ts";
import { fleetCases } from "./cases/fleet.ts";
import { listCases } from "./cases/lists.ts";
import { numberCases } from "./cases/numbers.ts";
import { navigationCases } from "./cases/navigation.ts";
import { storageCases } from "./cases/storage.ts";

describe("colours", () => accessibilityCases({ desk: "dark", phone: "light" }));
describe("navigation", navigationCases);
describe("fleet", fleetCases);
describe("lists", listCases);
describe("numbers", numberCases);
describe("charts", chartCases);
describe("storage", storageCases);
