import { expect, test } from 'vitest';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { changesOneKey, isKnownOp, OPS } from '../../../../src/core/kv/ops.ts';

const RELEASED = [
  ['ASSERT', 1],
  ['SET', 1],
  ['ASSERT_REVISION', 2],
  ['ASSERT_VERSION', 2],
  ['ASSERT_LOCK', 2],
  ['ELSE', 2],
  ['OWN', 2],
  ['LOCK', 2],
  ['UNLOCK', 2],
  ['DISOWN', 2],
  ['ASSERT_JSON', 4],
  ['DELETE_PREFIX', 5],
  ['ASSERT_RANGE', 6],
];

test('tags are consecutive, so no two instructions share one', () => {
  const tags = Object.values(OPS).map(({ tag }) => tag);
  expect(tags).toEqual([...tags.keys()]);
});

test('cluster versions 1 to 6 keep exactly their released instructions, in tag order', () => {
  const released = Object.entries(OPS).filter(([, { version }]) => version <= 6);
  expect(released.map(([op, { version }]) => [op, version])).toEqual(RELEASED);
});

test('this release can read every instruction', () => {
  for (const { version } of Object.values(OPS)) expect(version).toBeLessThanOrEqual(CLUSTER_VERSION);
});

test('only SET and OWN change exactly one key', () => {
  const ops = Object.keys(OPS).filter(isKnownOp);
  expect(ops.filter((op) => changesOneKey({ op }))).toEqual(['SET', 'OWN']);
});
