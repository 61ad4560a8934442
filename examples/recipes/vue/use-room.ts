import type { Snapshot } from 'tabraft';
import type { AnyRoom } from 'tabraft/guest';
import { onScopeDispose, ref, shallowRef, watch, watchEffect } from 'vue';

interface View<T> {
  getSnapshot: () => T;
  subscribe: (listener: (snapshot: T) => void) => () => void;
  close: () => void;
}

export function useStatus(room: AnyRoom) {
  const status = shallowRef(room.status);
  const update = () => (status.value = room.status);
  room.addEventListener('change', update);
  onScopeDispose(() => room.removeEventListener('change', update));
  return status;
}

/**
 * Follows a view until the component unmounts. It replaces the view when a reactive value that `open` reads changes, and
 * retries a `forbidden` view when the status changes, because the guest's link may have gained permissions.
 */
export function useLive<T extends Snapshot<unknown>>(
  room: AnyRoom,
  open: (replaces?: View<Snapshot<unknown>>) => View<T>,
) {
  const snapshot = shallowRef<T>();
  const retries = ref(0);
  let view: View<T> | undefined;
  watchEffect((onCleanup) => {
    void retries.value; // reruns this effect on a retry
    view = open(view);
    view.subscribe((next) => (snapshot.value = next));
    onCleanup(view.close);
  });
  watch(useStatus(room), () => {
    if (snapshot.value?.error?.code === 'forbidden') retries.value += 1;
  });
  return snapshot;
}
