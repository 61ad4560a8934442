import { checkValue } from '../../../shared/base/text-checks.ts';
import { RESERVED } from '../../../core/kv/reserved.ts';
import { ScopeIndex } from '../../../node/contract/scope-index.ts';
import { parseSchemas } from '../api/options.ts';
import { validate } from '../../../tab/api/schemas.ts';
import { toJson } from '../../../tab/api/to-json.ts';
import { Mirror } from '../data/views/mirror.ts';
import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';
import { createViewItems } from '../data/views/view-items.ts';
import { viewScopeOf, withSpareKeys } from '../data/views/view-scope.ts';
import { startView } from '../data/views/view-start.ts';
import { addEraser } from '../data/views/view-store.ts';
import { WriteOverlay } from '../data/transactions/write-overlay.ts';
import { openScope } from '../data/transactions/transaction-scope.ts';
import type { SharedClock } from '../topics/shared-clock.ts';
import type { PeerTopics } from '../../../tab/supervisor/topics.ts';
import { SEAM_ADDITIONS, type CommonSeam } from './seam.ts';

/**
 * The internal objects that implement a `Seam`. They are exposed under the property `TAB_PARTS` for the test kits,
 * the simulator and the devtools only.
 */
export interface TabParts<Data, Topics = PeerTopics> {
  readonly data: Data;
  readonly topics: Topics;
  readonly sharedClock: SharedClock;
}

export const TAB_PARTS: unique symbol = Symbol.for('tabraft/tab-parts/1');

const ALL_KEYS = [{ prefix: '' }, { prefix: RESERVED }];

export function createCommonSeam(
  { data, topics, sharedClock }: TabParts<ReadableData<unknown>>,
  { clock, limits }: Pick<CommonSeam, 'clock' | 'limits'>,
): Omit<CommonSeam, 'noteVersion' | 'remedyForMembers'> {
  const { valueBytes } = data.deps.config.limits;
  return {
    additions: SEAM_ADDITIONS,
    clock,
    limits,
    clusterTime: () => sharedClock.estimate(),
    failure: () => data.failure,
    defaultTimeoutMs: () => data.longTimeoutMs,
    transferAdvancedAt: () => data.progress.advancedAt,
    extendTimeouts: (since) => data.progress.extend(since),
    openWrites: data.openWrites,
    beginWait: () => data.waits.begin('executor'),

    page: () => topics.page,
    send: (page, topic, body) => topics.deliver(page, topic, body),
    listen: (topic, listener) => topics.on(topic, listener),

    read: (of, options) => data.items(of, options),
    mirror: (scope, listener) => new Mirror(data, scope, listener),
    untilShown: (revision, deadline, keys) =>
      data.untilShown(keys?.map((key) => ({ key })) ?? ALL_KEYS, revision, deadline),
    createView(options, source) {
      const { scope, range } = withSpareKeys(viewScopeOf(data, options));
      const view = startView(data, { ...options, predict: true });
      return {
        scope,
        items: createViewItems({ scope, range }, source),
        ...view,
      };
    },
    addEraser: (eraser) => addEraser(data, eraser),
    createScopeIndex: () => new ScopeIndex(),

    parse: (key, value) => validate(data.schemas ?? {}, key, value),
    replaceSchemas: (schemas) => data.replaceSchemas(parseSchemas(schemas)),
    onSchemas: (listener) => void data.schemaListeners.add(listener),

    layer: (below, writes) => new WriteOverlay(below, writes),
    openScope: (source, options) => openScope(data, source, options),
    warnOnce: (problem) => data.warnOnce('', problem),
    toJson,
    checkText: (text, maxBytes = valueBytes) =>
      typeof text === 'string' ? checkValue(text, maxBytes) : 'expected a string',
  };
}
