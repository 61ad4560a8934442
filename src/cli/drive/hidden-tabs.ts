import { once } from 'node:events';
import type { ConnectOverCDPTransport } from 'playwright';
import { WebSocket } from 'ws';

/** The fields of a DevTools protocol message that this file reads. */
interface Message {
  readonly method?: string;
  readonly sessionId?: string;
  readonly params?: {
    readonly sessionId?: string;
    readonly targetInfo?: { readonly browserContextId?: string };
  };
  readonly result?: { readonly browserContextId?: string };
}

/**
 * Connects to the browser's DevTools port, and turns off Playwright's focus emulation in the default context. That
 * emulation makes every tab visible, and only the session that has enabled it could disable it again.
 */
export async function connectWithHiddenTabs(port: string): Promise<ConnectOverCDPTransport> {
  const response = await fetch(`http://127.0.0.1:${port}/json/version`);
  const { webSocketDebuggerUrl } = (await response.json()) as { webSocketDebuggerUrl: string };
  // Playwright expects each message in a task of its own. Screenshots and traces can be large.
  const socket = new WebSocket(webSocketDebuggerUrl, {
    allowSynchronousEvents: false,
    maxPayload: 0,
    perMessageDeflate: false,
  });
  await once(socket, 'open');

  // Contexts that Playwright creates keep its defaults, as do their sessions.
  const createdContexts = new Set<string | undefined>();
  const emulatedSessions = new Set<string | undefined>();
  const transport: ConnectOverCDPTransport = {
    send(message: Message): void {
      const isUnwanted =
        message.method === 'Emulation.setFocusEmulationEnabled' && !emulatedSessions.has(message.sessionId);
      socket.send(JSON.stringify(isUnwanted ? { ...message, params: { enabled: false } } : message));
    },
    close: () => socket.close(),
  };
  socket.on('message', (data: Buffer) => {
    const message = JSON.parse(data.toString()) as Message;
    const { method, params, result } = message;
    if (result?.browserContextId !== undefined) createdContexts.add(result.browserContextId);
    if (method === 'Target.attachedToTarget' && createdContexts.has(params?.targetInfo?.browserContextId))
      emulatedSessions.add(params?.sessionId);
    transport.onmessage?.(message);
  });
  socket.on('error', () => undefined); // `close` follows
  socket.on('close', () => transport.onclose?.());
  return transport;
}
