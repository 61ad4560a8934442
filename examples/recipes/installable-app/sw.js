// build-sw.js puts the constants VERSION and FILES above this line.
const cacheName = `build-${VERSION}`;

async function install() {
  // If a file is missing or belongs to another build, the installation fails, and the old build stays.
  const requests = FILES.map(({ url, integrity }) => new Request(url, { integrity, cache: 'no-cache' }));
  const cache = await caches.open(cacheName);
  await cache.addAll(requests);
  await self.skipWaiting();
}

async function activate() {
  await self.clients.claim();
  for (const name of await caches.keys()) {
    if (name.startsWith('build-') && name !== cacheName) await caches.delete(name);
  }
}

async function respond(request) {
  const wanted = request.mode === 'navigate' ? '/' : request;
  return (await caches.match(wanted, { cacheName, ignoreVary: true })) ?? fetch(request);
}

self.addEventListener('install', (event) => event.waitUntil(install()));
self.addEventListener('activate', (event) => event.waitUntil(activate()));
self.addEventListener('fetch', (event) => event.respondWith(respond(event.request)));
