import { ClusterError, invalid } from '../cluster-error.ts';
import type { Change, Presence } from '../types.ts';
import { instructionsOf } from './instructions.ts';
import { createLiveView } from './live.ts';
import type { SharedData } from './shared-data.ts';

const RETRY_MS = 1000;

/** `onChange` must be called when this tab's member may be another one. */
export interface OwnPresence<V> {
  readonly presence: Presence<V>;
  onChange(): void;
}

/**
 * One ephemeral key for each tab, named after its member. A reloaded tab has the same member and replaces its former entry.
 * A duplicated tab has another one.
 */
export function createPresence<V>(
  data: SharedData<V>,
  name: string,
  memberOf: () => string | null,
  onClose: () => void,
): OwnPresence<V> {
  const view = createLiveView(data, { prefix: `${name}/` });
  let key = `${name}/${memberOf()}`;
  let wanted: V | null = null;
  /** The keys of this tab's earlier members, which the next write deletes. */
  const former = new Set<string>();
  let isDirty = false;
  let writing: Promise<void> | null = null;

  const changeOf = (value: V | null): Change<V> =>
    value === null ? { delete: key } : { put: key, value, ephemeral: true };

  const write = async (): Promise<void> => {
    while (isDirty && data.calls.stop === null) {
      isDirty = false;
      const stale = [...former];
      try {
        await data.transact({ then: [...stale.map((old) => ({ delete: old })), changeOf(wanted)] });
        for (const old of stale) former.delete(old);
        isDirty ||= isMissing();
      } catch (error) {
        if (!(error instanceof ClusterError) || error.code === 'invalid') throw error;
        isDirty = true;
        await new Promise<void>((resolve) => data.deps.platform.clock.after(RETRY_MS, resolve));
      }
    }
  };
  const store = (): Promise<void> => {
    isDirty = true;
    return (writing ??= write().finally(() => (writing = null)));
  };
  const isMissing = (): boolean => {
    const { loaded, entries, error } = view.getSnapshot();
    return wanted !== null && loaded && error === null && !entries.some((entry) => entry.key === key);
  };
  const onChange = (): void => {
    const member = memberOf();
    if (member !== null && key !== `${name}/${member}`) {
      if (wanted !== null) former.add(key);
      key = `${name}/${member}`;
      isDirty = wanted !== null;
    }
    // `set` has reported a value that cannot be stored.
    if (writing === null && (isDirty || isMissing())) store().catch(() => undefined);
  };
  view.subscribe(onChange);

  const set = async (value: V | null): Promise<void> => {
    const { codec, config, schemas } = data.deps;
    if (isClosed) throw invalid('This presence was closed.');
    instructionsOf({ then: [changeOf(value)] }, codec, config.limits, schemas); // throws for a bad value
    wanted = value;
    await store();
  };
  let isClosed = false;
  const close = (): void => {
    if (isClosed) return;
    if (wanted !== null) void set(null);
    isClosed = true;
    view.close();
    onClose();
  };
  return {
    onChange,
    presence: {
      ...view,
      set: set as Presence<V>['set'],
      close,
      get key() {
        return key;
      },
    },
  };
}
