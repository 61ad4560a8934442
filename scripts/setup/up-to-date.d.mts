export function buildUnlessCurrent(
  project: { readonly root: string; readonly inputs: readonly string[]; readonly stampFile: string },
  build: () => number,
): number;
