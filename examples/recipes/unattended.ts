import type { AnyRoom } from 'tabraft/guest';

const CHECK_EVERY_MS = 60_000;

/** Reloads a page that nobody operates, such as a wall display, until it runs the current deploy. */
export function reloadWhenOutdated(room: AnyRoom) {
  async function check() {
    const { status } = room;
    // The advice changes if a reload has not helped, but a guest's code stays until the new build has arrived.
    const isOutdated = status.advice === 'reload' || ('code' in status && status.code === 'version');
    if (!isOutdated) return;
    // A reload while the site is down would leave the browser's error page on the screen.
    const response = await fetch(location.href, { cache: 'reload' }).catch(() => null);
    if (response?.ok) location.reload();
  }

  setInterval(() => void check(), CHECK_EVERY_MS);
}
