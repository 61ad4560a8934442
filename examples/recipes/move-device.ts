// Two actions that move a guest's answer to another device, with a code that works once.
// Anyone who has the code and the guest link can take the answer.

import type { ActionScope } from 'tabraft/actions';

type Tx = ActionScope<any, any>; // or your app's types, such as ActionScope<Json, typeof schemas>

export function createCode(tx: Tx) {
  const code = `${tx.caller}.${crypto.randomUUID()}`;
  tx.put(`codes/${tx.invitation?.id}/${tx.caller}`, code); // replaces this guest's previous code
  return code;
}

export async function redeemCode(tx: Tx, code: unknown) {
  if (await tx.get(`answers/${tx.caller}`)) throw new Error('This device already has an answer.');
  const oldId = typeof code === 'string' ? /^guest-[\w-]{22}/.exec(code)?.[0] : undefined;
  const stored = oldId && (await tx.get(`codes/${tx.invitation?.id}/${oldId}`));
  if (!stored || stored.value !== code) throw new Error('This code is not valid.');

  const answer = await tx.get(`answers/${oldId}`);
  if (answer) tx.put(`answers/${tx.caller}`, answer.value);
  tx.delete(`answers/${oldId}`);
  tx.delete(stored.key);
}
