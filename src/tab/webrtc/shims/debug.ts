/** Discards the debug log. The real package reads `localStorage` on import, and Node warns about that. */
function createLogger(): () => void {
  return () => undefined;
}

export { createLogger as 'module.exports' };
