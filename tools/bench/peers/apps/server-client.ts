/** The page of the Durable Object. It needs no library. */

import { openBoard, socketUrl } from './board.ts';

openBoard(async (show) => {
  const values = new Map<string, string>();
  const confirmations = new Map<string, () => void>();
  const socket = new WebSocket(socketUrl());
  socket.onmessage = ({ data }: MessageEvent<string>) => {
    for (const [key, value] of Object.entries(JSON.parse(data) as Record<string, string>)) {
      values.set(key, value);
      confirmations.get(key)?.();
      confirmations.delete(key);
    }
    show(Array.from(values, ([key, value]) => ({ key, value })));
  };
  await new Promise((resolve, reject) => {
    socket.onopen = resolve;
    socket.onerror = () => reject(new Error('The Durable Object cannot be reached.'));
  });
  return {
    write: (key, value) =>
      new Promise<void>((resolve) => {
        confirmations.set(key, resolve);
        socket.send(JSON.stringify({ [key]: value }));
      }),
  };
});
