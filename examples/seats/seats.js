/** Tries to get a seat for a guest. Resolves with what the guest should be told. */
export async function buy(cluster, seat, guest) {
  const name = seat.replace('/', ' ');
  try {
    const { applied } = await cluster.transact({
      if: [{ key: seat, value: null }], // nobody has it
      then: [{ put: seat, value: guest }],
    });
    return applied ? `You have ${name}.` : `Somebody else has ${name}.`;
  } catch (error) {
    return error.outcome === 'unknown' ? `Did you get ${name}? Wait until it shows a name.` : error.message;
  }
}
