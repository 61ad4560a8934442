import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdir, realpath, rm } from 'node:fs/promises';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

// A command holds its profile by listening on a local socket, which also takes the requests of other commands. The system closes the
// socket when the process dies, so a lock is never stale.

const IN_USE =
  'The profile is in use by another tabraft keep. Wait for it to exit, stop it, or use a different --profile.';
/** How long a client may stay silent before it is disconnected. */
const SILENCE_MS = 2000;
const IS_WINDOWS = process.platform === 'win32';

/**
 * Locks the profile. Each command listens before it looks for others, so if two start together, at least one sees the
 * other. `answer` handles a one-line request, and must not reject.
 *
 * The lock cannot detect an orphaned browser in another container.
 */
export async function lockProfile(
  folder: string,
  answer: (request: string) => Promise<string>,
): Promise<Server> {
  const own = IS_WINDOWS ? await pipeOf(folder) : join(folder, `keep-${randomBytes(4).toString('hex')}.sock`);
  const server = createServer((socket) => {
    // Ignore socket errors, because a client may disconnect before it has read the response.
    socket.on('error', () => undefined);
    void requestOf(socket).then(async (request) => socket.end(await answer(request)));
  });
  try {
    await once(server.listen(own), 'listening');
    for (const other of await socketsOf(folder)) {
      if (other === own) continue;
      const socket = await reach(other);
      socket?.destroy();
      if (socket !== null) throw new Error(IN_USE);
      await rm(other, { force: true });
    }
    return server;
  } catch (error) {
    server.close();
    throw (error as NodeJS.ErrnoException).code === 'EADDRINUSE' ? new Error(IN_USE) : error;
  }
}

/** Reads a one-line request. Stays pending if the client sends none. */
function requestOf(socket: Socket): Promise<string> {
  return new Promise((resolve) => {
    let received = '';
    socket.setTimeout(SILENCE_MS, () => socket.destroy());
    socket.setEncoding('utf8').on('data', (chunk: string) => {
      received += chunk;
      if (!received.endsWith('\n')) return;
      socket.setTimeout(0);
      resolve(received.trim());
    });
  });
}

/**
 * Sends a request to the lock's holder, or returns null if there is none. A `timeoutMs` of 0 disables the timeout, for
 * tasks that the holder times out itself.
 */
export async function askHolder(folder: string, request: string, timeoutMs: number): Promise<string | null> {
  for (const path of await socketsOf(folder)) {
    const socket = await reach(path);
    if (socket === null) continue;
    socket.setTimeout(timeoutMs, () => socket.destroy(new Error('The keeper is not responding.')));
    socket.write(`${request}\n`);
    return text(socket);
  }
  return null;
}

async function socketsOf(folder: string): Promise<string[]> {
  if (IS_WINDOWS) return [await pipeOf(folder)];
  const names = await readdir(folder);
  return names.filter((name) => /^keep-[\da-f]{8}\.sock$/.test(name)).map((name) => join(folder, name));
}

async function pipeOf(folder: string): Promise<string> {
  const path = await realpath(folder);
  return `\\\\.\\pipe\\tabraft-keep-${createHash('sha256').update(path).digest('hex')}`;
}

/** Connects to the socket. Returns null if no process is listening on it. */
async function reach(path: string): Promise<Socket | null> {
  const socket = connect(path);
  try {
    await once(socket, 'connect');
    return socket;
  } catch (error) {
    if (['ECONNREFUSED', 'ECONNRESET', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? ''))
      return null;
    throw error;
  }
}
