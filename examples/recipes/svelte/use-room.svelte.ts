import { onDestroy } from 'svelte';
import type { Snapshot } from 'tabraft';
import type { AnyRoom } from 'tabraft/guest';

interface View<T> {
  getSnapshot: () => T;
  subscribe: (listener: (snapshot: T) => void) => () => void;
  close: () => void;
}

function onStatus(room: AnyRoom, listener: () => void) {
  room.addEventListener('change', listener);
  onDestroy(() => room.removeEventListener('change', listener));
}

export function useStatus(room: AnyRoom) {
  let status = $state.raw(room.status);
  onStatus(room, () => (status = room.status));
  return () => status;
}

/**
 * Follows a view until the component is destroyed. It replaces the view when state that `open` reads changes, and retries
 * a `forbidden` view when the status changes, because the guest's link may have gained permissions.
 */
export function useLive<T extends Snapshot<unknown>>(
  room: AnyRoom,
  open: (replaces?: View<Snapshot<unknown>>) => View<T>,
) {
  let snapshot = $state.raw<T>();
  let retries = $state(0);
  let view: View<T> | undefined;
  $effect.pre(() => {
    void retries; // reruns this effect on a retry
    view = open(view);
    view.subscribe((next) => (snapshot = next));
    return view.close;
  });
  onStatus(room, () => {
    if (snapshot?.error?.code === 'forbidden') retries += 1;
  });
  return () => snapshot as T; // the effect has set it before the first render
}
