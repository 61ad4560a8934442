// These run in each frame before the app's scripts, under the same rules as `installAgent`.

/** The browser would send each logged object to the command, and keep it alive. Warnings and errors still arrive. */
export function muteConsole(scope = globalThis): void {
  const methods = [
    'log',
    'info',
    'debug',
    'dir',
    'dirxml',
    'table',
    'trace',
    'group',
    'groupCollapsed',
    'timeLog',
  ];
  for (const method of methods) Reflect.set(scope.console, method, () => undefined);
}

/** A service worker would serve the old app after a deploy. The app gets one that is active, and controls nothing. */
export function fakeServiceWorker(scope = globalThis): void {
  if (!('serviceWorker' in scope.navigator)) return;
  const { origin } = scope.location;
  const active = Object.assign(new EventTarget(), {
    state: 'activated',
    scriptURL: `${origin}/`,
    postMessage(): void {
      // No worker runs.
    },
  });
  const registration = Object.assign(new EventTarget(), {
    scope: `${origin}/`,
    active,
    installing: null,
    waiting: null,
    pushManager: {
      getSubscription() {
        return Promise.resolve(null);
      },
      subscribe() {
        return Promise.reject(new DOMException('A keeper gets no push messages.', 'NotAllowedError'));
      },
    },
    update(): Promise<unknown> {
      return ready;
    },
    unregister() {
      return Promise.resolve(true);
    },
  });
  const ready = Promise.resolve(registration);
  Object.defineProperty(scope.navigator.serviceWorker, 'ready', { value: ready });
  for (const method of ['register', 'getRegistration'])
    Reflect.set(scope.navigator.serviceWorker, method, () => ready);
}
