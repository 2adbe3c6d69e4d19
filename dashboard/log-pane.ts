import { Component, createRef, h, type ComponentChild } from "preact";
import type { Line, Span } from "./terminal.ts";
import { count } from "./words.ts";

const PAGE_LINES = 500;

interface Props {
  readonly title: string;
  readonly lines: readonly Line[];
  /** Only lines with this text are shown, in any case. */
  readonly filter: string;
}

interface State {
  /** The newest line that is shown. */
  readonly lastId: number;
  readonly length: number;
}

const FOLLOWING: State = { lastId: Infinity, length: PAGE_LINES };

/** The newest lines of a stream. They stand still while the user has scrolled up. */
export class LogPane extends Component<Props, State> {
  override state = FOLLOWING;
  /** Its CSS reverses the direction, so `scrollTop` is 0 at the end and negative above. */
  readonly #scroller = createRef<HTMLDivElement>();

  render({ title, lines, filter }: Props, { lastId, length }: State): ComponentChild {
    const pattern = filter === "" ? null : new RegExp(`(${RegExp.escape(filter)})`, "i");
    const found = lines.filter(({ id, text }) => id <= lastId && (pattern?.test(text) ?? true));
    if (found.at(-1)?.text === "") found.pop();
    const rows = found.slice(-length).map(({ id, spans }) =>
      h(
        "div",
        { key: id },
        spans.map((span) => spanView(span, pattern)),
      ),
    );
    const follow = (): void => this.#scroller.current?.scrollTo(0, 0);
    const extend = (): void => this.setState({ length: length + PAGE_LINES });
    return h(
      "div",
      { class: "log-pane" },
      h(
        "div",
        { class: "log-title" },
        h("b", null, title),
        count(found.length, pattern === null ? "line" : "matching line"),
        lastId !== Infinity && h("button", { onClick: follow }, "Jump to end"),
      ),
      h(
        "div",
        {
          class: "log-lines",
          role: "region",
          "aria-label": title,
          tabIndex: 0,
          ref: this.#scroller,
          onScroll: () => this.#scrolled(),
        },
        h("samp", null, rows),
        found.length > length && h("button", { onClick: extend }, "Show earlier lines"),
      ),
    );
  }

  #scrolled(): void {
    if ((this.#scroller.current?.scrollTop ?? 0) > -1) this.setState(FOLLOWING);
    else if (this.state.lastId === Infinity) this.setState({ lastId: this.props.lines.at(-1)?.id ?? 0 });
  }
}

function spanView({ text, style }: Span, pattern: RegExp | null): ComponentChild {
  const content =
    pattern === null
      ? text
      : text.split(pattern).map((piece, nth) => (nth % 2 === 0 ? piece : h("mark", null, piece)));
  const css = {
    "--ink": style.colour,
    "--tint": style.background,
    fontWeight: style.isBold ? "bold" : undefined,
    fontStyle: style.isItalic ? "italic" : undefined,
    textDecoration: style.isUnderlined ? "underline" : undefined,
  };
  return h("span", { style: css }, content);
}
