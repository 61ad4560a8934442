import { TextDecoder, TextEncoder } from 'node:util';

/** Adds what the library needs and jsdom lacks. It replaces nothing. */
export function completeGlobals(): void {
  const globals = globalThis as Record<string, unknown>;
  globals['TextEncoder'] ??= TextEncoder;
  globals['TextDecoder'] ??= TextDecoder;
  (Blob.prototype as Partial<Blob>).arrayBuffer ??= function (this: Blob) {
    return new Promise((resolve, reject) => {
      const reader = new FileReader();
      reader.onload = () => resolve(reader.result as ArrayBuffer);
      reader.onerror = () => reject(new Error('The Blob cannot be read.', { cause: reader.error }));
      reader.readAsArrayBuffer(this);
    });
  };
}
