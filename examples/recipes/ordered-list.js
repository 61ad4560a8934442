// An ordered list. Each item has its own key, and another key holds the order of their IDs.

async function readOrder(tx) {
  const entry = await tx.get('list/order');
  return entry === null ? [] : JSON.parse(entry.value);
}

/** Puts `id` in front of `nextId`, or at the end if the list has no such item. */
function place(tx, order, id, nextId) {
  const ids = order.filter((other) => other !== id);
  ids.splice(ids.includes(nextId) ? ids.indexOf(nextId) : ids.length, 0, id);
  tx.put('list/order', JSON.stringify(ids));
}

/** @param {import('tabraft').Cluster} room */
export function insertItem(room, id, text, nextId = null) {
  return room.runTransaction(async (tx) => {
    const order = await readOrder(tx);
    if (order.includes(id)) return;
    tx.put(`list/item/${id}`, text);
    place(tx, order, id, nextId);
  });
}

/** @param {import('tabraft').Cluster} room */
export function moveItem(room, id, nextId = null) {
  return room.runTransaction(async (tx) => {
    const order = await readOrder(tx);
    if (order.includes(id) && id !== nextId) place(tx, order, id, nextId);
  });
}

/** @param {import('tabraft').Cluster} room */
export function deleteItem(room, id) {
  return room.runTransaction(async (tx) => {
    const order = await readOrder(tx);
    tx.put('list/order', JSON.stringify(order.filter((other) => other !== id)));
    tx.delete(`list/item/${id}`);
  });
}

/** @param {import('tabraft').Cluster} room */
export function showItems(room, show) {
  const view = room.live({ prefix: 'list/' });
  view.subscribe(({ entries }) => {
    const values = new Map(entries.map(({ key, value }) => [key, value]));
    const order = JSON.parse(values.get('list/order') ?? '[]');
    show(order.map((id) => ({ id, text: values.get(`list/item/${id}`) })));
  });
  return view;
}
