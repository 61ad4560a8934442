/** Resolves with the time of each round trip to a WebSocket server that returns what it gets. */
export async function timeEchoes(url: string, count: number): Promise<number[]> {
  const socket = new WebSocket(url);
  const next = (type: 'open' | 'message'): Promise<unknown> =>
    new Promise((resolve, reject) => {
      socket.addEventListener(type, resolve, { once: true });
      socket.onclose = () => reject(new Error(`The connection to ${url} has closed.`));
    });
  await next('open');
  const times: number[] = [];
  while (times.length < count) {
    const start = performance.now();
    socket.send('echo');
    await next('message');
    times.push(performance.now() - start);
  }
  socket.close();
  return times;
}
