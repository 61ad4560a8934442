/** Calls `act` as soon as the page is visible. */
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
