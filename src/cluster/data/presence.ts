import { sleep } from '../../runtime/clock.ts';
import { invalid } from '../cluster-error.ts';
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
  let isWriting = false;
  let isClosed = false;
  let writing = Promise.resolve();

  const changeOf = (value: V | null): Change<V> =>
    value === null ? { delete: key } : { put: key, value, ephemeral: true };

  const write = async (): Promise<void> => {
    isWriting = true;
    while (isDirty && data.calls.stop === null) {
      isDirty = false;
      const stale = [...former];
      try {
        await data.transact({ then: [...stale.map((old) => ({ delete: old })), changeOf(wanted)] });
        for (const old of stale) former.delete(old);
        isDirty ||= isMissing();
      } catch {
        // `set` has checked the value, so the cause is one that may pass.
        isDirty = true;
        await sleep(data.deps.platform.clock, RETRY_MS);
      }
    }
    isWriting = false;
  };
  const store = (): Promise<void> => {
    isDirty = true;
    if (!isWriting) writing = write();
    return writing;
  };
  const isMissing = (): boolean => {
    const { loaded, entries } = view.getSnapshot();
    return wanted !== null && loaded && !entries.some((entry) => entry.key === key);
  };
  const onChange = (): void => {
    const member = memberOf();
    if (member !== null && key !== `${name}/${member}`) {
      if (wanted !== null) former.add(key);
      key = `${name}/${member}`;
      isDirty = wanted !== null;
    }
    if (!isWriting && (isDirty || isMissing())) void store();
  };
  view.subscribe(onChange);

  const set = async (value: V | null): Promise<void> => {
    const { codec, config, schemas } = data.deps;
    if (isClosed) throw invalid('This presence was closed.');
    const [change] = instructionsOf({ then: [changeOf(value)] }, codec, config.limits, schemas);
    // This is a copy, which the caller cannot change. A value that the view would leave out throws here.
    wanted = change?.op === 'OWN' ? data.decode(key, change.val) : null;
    await store();
  };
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
