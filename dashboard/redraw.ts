let draw = (): void => undefined;

export function onRedraw(drawPage: () => void): void {
  draw = drawPage;
}

/** Shows a change that needs no reply of the mesh. Until a page is drawn again, its buttons do what they did before. */
export function redraw(): void {
  draw();
}
