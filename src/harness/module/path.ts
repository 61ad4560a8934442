/** The parts of `PageConfig.algorithm`, which has the form `algorithm/HASH/FILE?VERSION`. */
export function partsOf(path: string): { readonly hash: string; readonly file: string } {
  const [, hash = '', file = ''] = path.split(/[/?]/);
  return { hash, file: decodeURIComponent(file) };
}

export const NO_MODULE = 'There is no algorithm of yours. Start the server with --algorithm FILE.';

/** Identifies the notice about a worker that hangs, which `tabraft client` looks for in the console. */
export const ENDLESS_LOOP = 'may be in an endless loop';

export function aboutHang(path: string): string {
  const remedy = 'To see the line, pause the worker "tabraft" in the browser’s debugger.';
  return `This tab’s node does not answer: ${partsOf(path).file} ${ENDLESS_LOOP}. ${remedy}`;
}
