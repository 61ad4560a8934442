/**
 * Returns advice for a file of the library that has failed to load, if Vite's dev server takes it from outside the
 * project. Vite 8.4 serves the worker from there, but not the files that the worker loads.
 */
export function adviceForLinkedFile(file: URL): string | null {
  if (!file.pathname.includes('/@fs/')) return null;
  return 'Vite does not serve all files from outside the project. Add the plugin of tabraft/vite, or add the folder of tabraft to server.fs.allow.';
}
