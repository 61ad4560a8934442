import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';

let isForgotten = false;

/** The tab's next page starts with the default inputs. Call this right before a reload. */
export function forgetInputs(): void {
  isForgotten = true;
  const prefix = STORAGE_KEYS.labInputs.key('');
  for (const key of Object.keys(sessionStorage)) if (key.startsWith(prefix)) sessionStorage.removeItem(key);
}

/** True: components must not save their inputs again when the page unloads. */
export function areInputsForgotten(): boolean {
  return isForgotten;
}
