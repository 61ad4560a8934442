/** Tabs of different releases share this channel, so its name and message format must never change. */
const CHANNEL = 'tabraft/deleted';

export function announceDeletion(id: string): void {
  const channel = new BroadcastChannel(CHANNEL);
  channel.postMessage(id);
  channel.close();
}

export function onDeletion(listener: (id: string) => void): () => void {
  const channel = new BroadcastChannel(CHANNEL);
  channel.onmessage = ({ data }) => listener(String(data));
  return () => channel.close();
}
