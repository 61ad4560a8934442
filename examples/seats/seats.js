/** Tries to get a seat for a buyer. Resolves with what the buyer should be told. */
export async function buy(cluster, seat, buyer) {
  const name = seat.replace('/', ' ');
  try {
    // The check and the write are one step, so no other tab can get in between.
    const { applied } = await cluster.transact({
      if: [{ key: seat, value: null }], // nobody has it
      then: [{ put: seat, value: buyer }],
    });
    return applied ? `You have ${name}.` : `Somebody else has ${name}.`;
  } catch (error) {
    // A write that got no answer may still take effect. The live view will show it.
    if (error.outcome === 'unknown')
      return `Your booking of ${name} is unconfirmed. Wait for the seat to show a name.`;
    return error.message;
  }
}
