// Stores files in chunks, in a room with the default codec. One large transaction would delay the tab's later calls on a
// slow network, so this uploads one chunk at a time under a new prefix, and then points the file's key at that prefix.

const CHUNK_BYTES = 49_152; // 65,536 characters of base64

/**
 * Runs `change` in one tab at a time. It first removes the chunks of an interrupted upload.
 *
 * @param {import('tabraft').Cluster} room
 */
function changeFiles(room, change) {
  return room.locks.request('files', async (lock) => {
    async function write(...changes) {
      const guarded = { if: [{ lock: lock.name, token: lock.token }], then: changes };
      const { applied } = await room.transact(guarded);
      if (!applied) throw new Error('This tab has lost the lock.');
    }
    const upload = await room.get('upload');
    if (upload !== null) await write({ deletePrefix: upload.value }, { delete: 'upload' });
    await change(write);
  });
}

async function removalOf(room, name) {
  const file = await room.get(`file/${name}`);
  return file === null ? [] : [{ deletePrefix: JSON.parse(file.value).prefix }, { delete: file.key }];
}

export async function saveFile(room, name, blob) {
  const bytes = new Uint8Array(await blob.arrayBuffer());
  const prefix = `chunk/${crypto.randomUUID()}/`;
  await changeFiles(room, async (write) => {
    await write({ put: 'upload', value: prefix });
    for (let start = 0; start < bytes.length; start += CHUNK_BYTES) {
      const value = btoa(String.fromCharCode(...bytes.subarray(start, start + CHUNK_BYTES)));
      await write({ put: prefix + String(start).padStart(9, '0'), value });
    }
    const removal = await removalOf(room, name);
    const value = JSON.stringify({ prefix, type: blob.type });
    await write(...removal, { put: `file/${name}`, value }, { delete: 'upload' });
  });
}

export function deleteFile(room, name) {
  return changeFiles(room, async (write) => write(...(await removalOf(room, name))));
}

/** @param {import('tabraft').Cluster} room */
export function loadFile(room, name) {
  return room.runTransaction(async (tx) => {
    const file = await tx.get(`file/${name}`);
    if (file === null) return null;
    const { prefix, type } = JSON.parse(file.value);
    const chunks = await tx.entries({ prefix });
    const parts = chunks.map(({ value }) => Uint8Array.from(atob(value), (char) => char.charCodeAt(0)));
    return new Blob(parts, { type });
  });
}

/** Call this when the page loads. */
export function removeLeftovers(room) {
  return changeFiles(room, () => {});
}
