import fc from 'fast-check';
import { expect, it } from 'vitest';
import { RESERVED } from '../../../../src/core/kv/reserved.ts';
import { contains, scopeId, type KeyScope } from '../../../../src/node/contract/key-scope.ts';
import { ScopeIndex, withoutOverlaps } from '../../../../src/node/contract/scope-index.ts';

const text = fc.array(fc.constantFrom('a', 'b', RESERVED), { maxLength: 3 }).map((parts) => parts.join(''));
const scope = fc.oneof(
  text.map((key): KeyScope => ({ key })),
  text.map((prefix): KeyScope => ({ prefix })),
);

it('the scope index returns the same results as a linear scan, even after deletions', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(scope, fc.boolean())), scope, (added, asked) => {
      const index = new ScopeIndex<number>();
      added.forEach(([each], at) => index.add(each, at));
      added.forEach(([each, isKept], at) => index.delete(each, isKept ? -1 : at));
      const where = (holds: (each: KeyScope) => boolean) =>
        new Set(added.flatMap(([each, isKept], at) => (isKept && holds(each) ? at : [])));
      expect(index.containing(asked)).toEqual(where((each) => contains(each, asked)));
      expect(index.overlapping(asked)).toEqual(
        where((each) => contains(each, asked) || contains(asked, each)),
      );
      expect(index.has(asked)).toBe(where((each) => scopeId(each) === scopeId(asked)).size > 0);
      expect(index.isEmpty).toBe(where(() => true).size === 0);
    }),
    { numRuns: 2000, seed: 1 },
  );
});

it('removing overlaps keeps only the outermost scopes, without duplicates', () => {
  const scopes = [
    { key: 'a/1' },
    { prefix: 'a/' },
    { prefix: 'a/b' },
    { key: 'b' },
    { prefix: 'a/' },
    { key: 'b' },
  ];
  expect(withoutOverlaps(scopes)).toEqual([{ prefix: 'a/' }, { key: 'b' }]);
});
