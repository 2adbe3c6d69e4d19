import { renderApiPage } from "./api-page.ts";
import { renderCliPage } from "./cli-page.ts";
import { COUNTERPART_PAGES } from "./counterpart-pages.ts";
import { renderJobFilePage, renderPoolFilePage } from "./file-pages.ts";
import { renderMetricsPage } from "./metrics-page.ts";

/** The generated pages. Their text depends on the code alone, not on the machine or the user. */
export const REFERENCE_PAGES: Readonly<Record<string, () => string | Promise<string>>> = {
  ...COUNTERPART_PAGES,
  "docs/reference/api.md": renderApiPage,
  "docs/reference/cli.md": renderCliPage,
  "docs/reference/job-file.md": renderJobFilePage,
  "docs/reference/metrics.md": renderMetricsPage,
  "docs/reference/pool-file.md": renderPoolFilePage,
};
