if (import.meta.env.PROD && 'serviceWorker' in navigator) {
  const { serviceWorker } = navigator;
  const button = document.getElementById('update');
  button.addEventListener('click', () => location.reload());

  let isFirstInstallation = serviceWorker.controller === null;
  serviceWorker.addEventListener('controllerchange', () => {
    if (!isFirstInstallation) button.hidden = false;
    isFirstInstallation = false;
  });
  serviceWorker.register('/sw.js');

  // The browser looks for a deploy when a page loads, but an installed app may stay open for days.
  document.addEventListener('visibilitychange', async () => {
    if (document.hidden) return;
    const registration = await serviceWorker.ready;
    await registration.update().catch(() => {}); // fails while offline
  });
}
