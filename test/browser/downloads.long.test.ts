// Needs: chromium, python
// Covers: dashboard
import { describe } from "vitest";
import { downloadCases } from "./cases/downloads.ts";

describe("100 downloads by each client", () => downloadCases(25));
