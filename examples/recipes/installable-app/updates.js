/** How long a reload waits for a deploy before it starts the cached build. */
const RELOAD_WAIT_MS = 5000;

if (import.meta.env.PROD && 'serviceWorker' in navigator) {
  const { serviceWorker } = navigator;
  const button = document.getElementById('update');
  button.addEventListener('click', () => location.reload());

  let isFirstInstallation = serviceWorker.controller === null;
  const [load] = performance.getEntriesByType('navigation');
  let isWaiting =
    !isFirstInstallation && load instanceof PerformanceNavigationTiming && load.type === 'reload';
  serviceWorker.addEventListener('controllerchange', () => {
    if (isWaiting) location.reload();
    else if (!isFirstInstallation) button.hidden = false;
    isFirstInstallation = false;
  });
  serviceWorker.register('/sw.js');

  const lookForDeploy = async () => {
    const registration = await serviceWorker.ready;
    await registration.update().catch(() => {}); // fails while offline
    return registration.installing !== null;
  };

  // The browser looks for a deploy when a page loads, but an installed app may stay open for days.
  document.addEventListener('visibilitychange', () => {
    if (!document.hidden) lookForDeploy();
  });

  // A reload gets the cached build. Do not start it if there is a deploy, because the user expects the new one.
  if (isWaiting) {
    const timeout = new Promise((resolve) => setTimeout(resolve, RELOAD_WAIT_MS));
    const hasFoundDeploy = await Promise.race([lookForDeploy(), timeout]);
    if (hasFoundDeploy) await timeout;
    isWaiting = false;
  }
}
