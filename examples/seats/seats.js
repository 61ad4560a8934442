/** Tries to get a seat for a buyer. Resolves with what the buyer should be told. */
export async function buy(cluster, seat, buyer) {
  if (buyer.trim() === '') return 'Enter your name first.';
  // The check and the write are one step, so no other tab can get in between.
  const { applied } = await cluster.transact({
    if: [{ key: seat, value: null }], // nobody has it
    then: [{ put: seat, value: buyer }],
  });
  if (applied) return `You have ${nameOf(seat)}.`;
  const owner = await cluster.get(seat, { consistency: 'local' });
  return soldText(seat, owner?.value, buyer);
}

/** Only a view that the other tabs have confirmed can tell that a seat is free. */
export function ownerText(seat, { entries, loaded, stale }) {
  const entry = entries.find(({ key }) => key === seat);
  if (entry) return entry.value;
  return loaded && !stale ? 'free' : 'unknown';
}

export function soldText(seat, owner, buyer) {
  return owner === buyer ? `Your name is on ${nameOf(seat)}.` : `Somebody else has ${nameOf(seat)}.`;
}

export function errorText(seat, error) {
  // A write that got no answer may still take effect. The live view will show it.
  if (error.outcome === 'unknown')
    return `Your booking of ${nameOf(seat)} is unconfirmed. Wait for the seat to show a name.`;
  // The error's own message is for developers. The status tells the buyer what is wrong.
  return `Your booking of ${nameOf(seat)} has failed. Please try again later.`;
}

function nameOf(seat) {
  return seat.replace('/', ' ');
}
