import { expect, it } from 'vitest';
import { FaultsInForce } from '../../../../src/instruments/proxy/faults-in-force.ts';

function inject(...names: string[]) {
  const faults = new FaultsInForce();
  const ended: string[] = [];
  const ends = names.map((name) => faults.add(() => ended.push(name)));
  return { faults, ended, ends };
}

it('a fault is ended only once, whether individually or together with the others', () => {
  const { faults, ended, ends } = inject('a', 'b', 'c');
  ends[1]?.();
  faults.endAll();
  expect(ended).toEqual(['b', 'a', 'c']);
  for (const end of ends) end();
  faults.endAll();
  expect(ended).toEqual(['b', 'a', 'c']);
});

it('repair() ends faults in reverse order, and after an error leaves the rest for the next call', async () => {
  const { faults, ended } = inject('a', 'b');
  faults.add(() => Promise.reject(new Error('The tab is gone.')));
  faults.add(() => Promise.resolve().then(() => ended.push('late')));
  await expect(faults.repair()).rejects.toThrow('The tab is gone.');
  expect(ended).toEqual(['late']);
  await faults.repair();
  expect(ended).toEqual(['late', 'b', 'a']);
});
