import { expect, it } from 'vitest';
import { pingMember, type PingDeps } from '../../../../../src/lab/real/api/operations.ts';

const deps: PingDeps = {
  ping: async (name) =>
    Promise.resolve(name === 'A' ? { ok: true, rttMs: 2 } : { ok: false, reason: `no link to ${name}` }),
  between: (name) => (name === 'E' || name === 'F' ? { id: 'member-a', name: 'A' } : null),
  pingFrom: async ({ name: from }, name) =>
    Promise.resolve({
      kind: 'answered',
      answer: name === 'E' ? { ok: true, rttMs: 3 } : { ok: false, reason: `${from} does not hear ${name}` },
    }),
};

it.each([
  ['A', { ok: true, rttMs: 2 }],
  ['B', { ok: false, reason: 'no link to B' }],
  ['E', { ok: true, rttMs: 5 }],
  ['F', { ok: false, reason: 'A does not hear F' }],
])('a ping to %s is routed through a voter if there is no direct link', async (name, result) => {
  expect(await pingMember(deps, name)).toEqual(result);
});

it('a ping fails if the voter’s tab does not respond', async () => {
  const silent = { kind: 'silent', reason: 'A is frozen' } as const;
  expect(await pingMember({ ...deps, pingFrom: async () => Promise.resolve(silent) }, 'E')).toEqual({
    ok: false,
    reason: 'A is frozen',
  });
});
