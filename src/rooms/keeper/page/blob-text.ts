import type { JSHandle } from 'playwright';

/** Reads a page's blob, and disposes of its handle. It reads in chunks, because a message from the browser has a size limit. */
export async function takeText(blob: JSHandle<Blob>): Promise<string> {
  const reader = await blob
    .evaluateHandle((file) => file.stream().pipeThrough(new TextDecoderStream()).getReader())
    .finally(() => blob.dispose());
  try {
    let text = '';
    for (;;) {
      const chunk = await reader.evaluate((stream) => stream.read());
      if (chunk.done) return text;
      text += chunk.value;
    }
  } finally {
    await reader.dispose();
  }
}
