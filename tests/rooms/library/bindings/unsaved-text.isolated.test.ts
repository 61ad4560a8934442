// @vitest-environment jsdom
import { createElement as h } from 'react';
import { flushSync } from 'react-dom';
import { expect, test } from 'vitest';
import { ClusterProvider, useField } from '../../../../src/rooms/library/bindings/guest-react.ts';
import { openGuest } from '../../../../src/rooms/library/guest.ts';
import { play } from '../../../support/play-block.ts';
import { createNetwork, createScreen, probe } from './support.ts';
import { recipeScript } from '../../../support/recipes.ts';

const options = { app: 'a', signaling: '/signaling' };

test('a revoked guest’s sign-out removes unsaved text from the field', async () => {
  const network = createNetwork();
  const [{ cluster: host }] = await network.openTabs(1, options);
  const invitation = await host.invite({ read: ['title'] });
  network.openTab().makeCurrent();
  const guest = await openGuest({ ...options, invitation });
  const { Probe, last } = probe(() => useField('title', () => Promise.reject(new Error('No.'))));
  createScreen()(h(ClusterProvider, { cluster: guest }, h(Probe)));
  await guest.ready();
  flushSync(() => last().onChange('secret'));
  await host.revoke(invitation);
  await network.until(() => guest.status.phase === 'revoked');
  expect(last().value).toBe('secret');
  await flushSync(() => guest.forget());
  expect(last().value).toBe('');
});

test('the manual’s bindField keeps its text during an outage and saves it afterwards, but drops it at a sign-out', async () => {
  const recipe = recipeScript('bind-field.ts');
  const network = createNetwork();
  const [voter, tab] = await network.openTabs(2, options);
  const room = tab.cluster;
  const input = document.createElement('input');
  const errors: unknown[] = [];
  const save = (text: string) => room.put('title', text);
  const field = { room, key: 'title', save, onError: (error: unknown) => errors.push(error) };
  await play(recipe, { input, field, AbortController }, 'bindField(input, field)');

  await network.isolate(voter);
  input.value = 'party';
  input.dispatchEvent(new Event('input'));
  await network.sleep(60_000);
  expect([input.value, errors.length > 1]).toEqual(['party', true]);
  await network.heal();
  await network.sleep(30_000);
  expect((await voter.cluster.get('title'))?.value).toBe('party');

  await network.isolate(voter);
  input.value = 'secret';
  input.dispatchEvent(new Event('input'));
  await tab.deleteAllClusters({ ...options, force: true });
  expect(input.value).toBe('');
});
