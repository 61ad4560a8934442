/**
 * The delay before the blob URL is revoked. Safari reads the file some time after the click, and saves nothing if the
 * URL has been revoked by then.
 */
const ADDRESS_LIFE_MS = 60_000;

/** Downloads `text` as a file. */
export function saveText(text: string, name: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), ADDRESS_LIFE_MS);
}
