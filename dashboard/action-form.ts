import { h, type ComponentChild } from "preact";
import { actionButton, may, type Action } from "./actions.ts";

interface FormAction extends Omit<Action, "request"> {
  /** The title of the button that opens the form. No two forms of a page have the same. */
  readonly opener: string;
  readonly heading: string;
  /** @param filled the fields that are not empty, by name */
  readonly request: (filled: Readonly<Record<string, string>>) => object;
}

/** A button that opens a form for an action. After a refusal the form stays open, as it was filled. */
export function formButton(action: FormAction, fields: ComponentChild, done: () => void): ComponentChild {
  const id = `form-${action.opener.toLowerCase().replaceAll(" ", "-")}`;
  const form = (): HTMLFormElement | undefined => document.forms.namedItem(id) ?? undefined;
  const submit: Action = {
    ...action,
    request: () => {
      const entries = [...new FormData(form())] as [string, string][];
      return action.request(Object.fromEntries(entries.filter(([, value]) => value !== "")));
    },
    answered: (reply) => {
      form()?.reset();
      form()?.hidePopover();
      action.answered?.(reply);
    },
  };
  return (
    may(action.needs) && [
      h("button", { popoverTarget: id, popoverTargetAction: "show" }, action.opener),
      h(
        "form",
        { id, class: "action-form", popover: "auto", onSubmit: (event: Event) => event.preventDefault() },
        h("h2", null, action.heading),
        fields,
        actionButton(submit, done),
      ),
    ]
  );
}

export function textField(name: string, label: string, placeholder: string): ComponentChild {
  return h(
    "label",
    null,
    label,
    h("input", { name, placeholder, autocomplete: "off", autocapitalize: "off" }),
  );
}
