/** A place in a component, such as `components.gen.gpus`. Without a component it is the place in the job. */
export function componentPath(component: string | undefined, path: string): string {
  return component === undefined ? path : `components.${component}${path && "."}${path}`;
}

/** The reverse of `componentPath`. */
export function splitComponentPath(whole: string): { readonly component?: string; readonly path: string } {
  const [, component, path = ""] = /^components\.([^.=]+)\.(.*)$/s.exec(whole) ?? [];
  return component === undefined ? { path: whole } : { component, path };
}
