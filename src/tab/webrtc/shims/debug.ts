/** Replaces the `debug` package with a no-op. That package reads `localStorage` on import, which makes Node warn. */
function createLogger(): () => void {
  return () => undefined;
}

export { createLogger as 'module.exports' };
