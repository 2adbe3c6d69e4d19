import { h, type ComponentChild } from "preact";
import { COMPARE_PLACE } from "./compare-page.ts";
import { param, setParams } from "./route.ts";

/** The jobs of the ticked trials. They are in the URL, so Back and a bookmark keep them. */
export function pickedTrials(): ReadonlySet<number> {
  return new Set(param("trials").match(/\d+/g)?.map(Number));
}

export function trialCheckbox(jobId: number): ComponentChild {
  const onChange = (): void =>
    setParams({ trials: [...pickedTrials().symmetricDifference(new Set([jobId]))].join() });
  return h(
    "label",
    null,
    h("input", { type: "checkbox", checked: pickedTrials().has(jobId), onChange }),
    h("span", { class: "unseen" }, `Select ${jobId}`),
  );
}

export function selectionBar(): ComponentChild {
  const picked = [...pickedTrials()];
  const compare = (): void => location.assign(`${COMPARE_PLACE}?jobs=${picked.join()}`);
  return (
    picked.length > 0 &&
    h(
      "div",
      { class: "list-tools selection" },
      h("b", null, `${picked.length} selected`),
      picked.length > 1 && h("button", { onClick: compare }, "Compare"),
      h("button", { onClick: () => setParams({ trials: "" }) }, "Clear"),
    )
  );
}
