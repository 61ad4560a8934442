/** Calls `act` now if somebody can see the page, else once it is shown. */
export function whenVisible(act: () => void): void {
  if (!document.hidden) {
    act();
    return;
  }
  const look = (): void => {
    if (document.hidden) return;
    document.removeEventListener('visibilitychange', look);
    act();
  };
  document.addEventListener('visibilitychange', look);
}
