import mermaidAddress from "@mermaid-js/tiny/dist/mermaid.tiny.js?url";
import { onContentUpdated, type Theme } from "vitepress";
import theme from "vitepress/theme";
import "./style.css";

/** The global that mermaid's script defines. */
declare const mermaid: { initialize(options: object): void; run(): Promise<void> };
let loading: Promise<unknown> | undefined;

export default {
  extends: theme,
  setup: () => onContentUpdated(() => void drawDiagrams()),
} satisfies Theme;

/** The script has 3 MB, so only a page with a diagram loads it. */
async function drawDiagrams(): Promise<void> {
  if (document.querySelector(".mermaid") === null) return;
  loading ??= new Promise((onload) => {
    document.head.append(Object.assign(document.createElement("script"), { src: mermaidAddress, onload }));
  });
  await loading;
  mermaid.initialize({ startOnLoad: false, theme: "neutral" });
  await mermaid.run();
}
