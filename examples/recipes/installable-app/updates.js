if (import.meta.env.PROD && 'serviceWorker' in navigator) {
  const { serviceWorker } = navigator;
  const button = document.getElementById('update');
  button.addEventListener('click', () => location.reload());

  // A reload starts the cached build. If it finds a deploy, reload once more, unless the user has begun to work.
  let mayReload = performance.getEntriesByType('navigation')[0]?.type === 'reload';
  for (const type of ['pointerdown', 'keydown', 'input']) {
    addEventListener(type, () => (mayReload = false), { capture: true });
  }

  let isFirstInstallation = serviceWorker.controller === null;
  serviceWorker.addEventListener('controllerchange', () => {
    if (isFirstInstallation) isFirstInstallation = false;
    else if (mayReload) location.reload();
    else button.hidden = false;
  });
  serviceWorker.register('/sw.js');

  const lookForDeploy = async () => {
    const registration = await serviceWorker.ready;
    await registration.update().catch(() => {}); // fails while offline
    if (registration.installing === null && registration.waiting === null) mayReload = false;
  };
  if (mayReload) lookForDeploy();

  // The browser looks for a deploy when a page loads, but an installed app may stay open for days.
  document.addEventListener('visibilitychange', () => {
    if (!document.hidden) lookForDeploy();
  });
}
