import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';

let isForgotten = false;

/** Clears the saved form inputs, so that the tab reloads with the defaults. Call this right before the reload. */
export function forgetInputs(): void {
  isForgotten = true;
  const prefix = STORAGE_KEYS.labInputs.key('');
  for (const key of Object.keys(sessionStorage)) if (key.startsWith(prefix)) sessionStorage.removeItem(key);
}

/** True after `forgetInputs`. Components must then not save their inputs when the page unloads. */
export function areInputsForgotten(): boolean {
  return isForgotten;
}
