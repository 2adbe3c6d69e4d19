import { writeFileSync } from "node:fs";
import { REFERENCE_PAGES } from "./reference.ts";

// `npm run docs`
for (const [path, render] of Object.entries(REFERENCE_PAGES))
  writeFileSync(new URL(`../../${path}`, import.meta.url), await render());
