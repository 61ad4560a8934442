// `tabraft keep` holds an app's page open for weeks, and runs these functions in each frame before the app's scripts.
// Playwright sends their source text, so they can use nothing from outside. Their inner functions are methods or
// anonymous, because a compiler may wrap other named functions in a helper.

/** Drops logs below warnings. The browser would send each logged object to the command, and keep it alive. */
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

/**
 * Gives the app a registration that looks active and controls nothing, so that an app that awaits it still starts. Real
 * service workers are blocked, because they would serve the old app after a deploy.
 */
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
        return Promise.reject(new DOMException('A keeper cannot receive push messages.', 'NotAllowedError'));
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
