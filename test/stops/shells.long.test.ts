// Needs: root, python
import { describeStops } from "./stops-suite.ts";
import { makeTable } from "./table.ts";

describeStops(makeTable("shells"));
