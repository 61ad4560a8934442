import '../../src/rooms/library/worker/worker.ts';

/** An app's worker whose databases a test closes as a browser does: without being asked, and with an event. */

const databases = new Set<IDBDatabase>();
const factory = IDBFactory.prototype;
// oxlint-disable-next-line typescript/unbound-method -- called with its factory below
const { open } = factory;
factory.open = function (this: IDBFactory, ...asked) {
  const request = open.apply(this, asked);
  request.addEventListener('success', () => databases.add(request.result));
  return request;
};

new BroadcastChannel('close-databases').addEventListener('message', () => {
  for (const database of databases) {
    database.close();
    database.dispatchEvent(new Event('close'));
  }
  databases.clear();
});
