import type { Command } from "commander";
import { note, print, withMesh, type Bind } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { wholeNumber } from "../whole-number.ts";

const RETRY_FOR_MS = 10_000;
const PORT_MAX = 65_535;

/** `gpumesh dashboard` */
export function addDashboardCommand(program: Command, bind: Bind): void {
  const command = program
    .command("dashboard")
    .description("nodes, GPUs and jobs in your browser, until Ctrl-C")
    .option("--port <number>", "the port on this machine (default: any free one)");
  bind<{ readonly port?: string }>(command, (cli, options) => {
    const port = wholeNumber("--port", options.port) ?? 0;
    if (port > PORT_MAX) throw new CliError(`--port ${port}: the last port is ${PORT_MAX}`, EXIT.usage);
    return withMesh(cli, options, async (mesh, folder) => {
      // If the mesh cannot be reached, the user learns it here and not in the browser.
      await mesh.status();
      const { readContext } = await import("../../client/context.ts");
      const { Connection } = await import("../../client/connection.ts");
      const { servePage } = await import("./page-server.ts");
      const connection = new Connection(await readContext(folder), { retryForMs: RETRY_FOR_MS });
      const stopped = Promise.withResolvers<void>();
      const release = cli.onInterrupt(stopped.resolve);
      try {
        const page = await servePage(connection, port).catch((error: unknown) => {
          throw new CliError(
            `cannot listen on port ${port}: ${String(error)}; choose another --port`,
            EXIT.failed,
          );
        });
        await print(cli, `${page.link}\n`);
        note(
          cli,
          "Open this link in your browser. The page uses your credentials until you press Ctrl-C in this terminal.",
        );
        await stopped.promise;
        page.close();
        return EXIT.ok;
      } finally {
        release();
        connection.close();
      }
    });
  });
}
