// Runs in workerd. Each path is a room. A message is a JSON object of keys and their values.

export default {
  /** @param {Request} request */
  fetch(request, { ROOMS }) {
    const id = ROOMS.idFromName(new URL(request.url).pathname);
    return ROOMS.get(id).fetch(request);
  },
};

export class Room {
  /** @param {DurableObjectState} state */
  constructor(state) {
    this.state = state;
  }

  /** A new client gets all entries without asking for them. */
  async fetch() {
    const { 0: client, 1: socket } = new WebSocketPair();
    this.state.acceptWebSocket(socket);
    socket.send(JSON.stringify(Object.fromEntries(await this.state.storage.list())));
    return new Response(null, { status: 101, webSocket: client });
  }

  /**
   * workerd holds outgoing messages back until the write is stored. The sender's copy is its confirmation.
   * @param {WebSocket} _sender
   * @param {string} message
   */
  async webSocketMessage(_sender, message) {
    await this.state.storage.put(JSON.parse(message));
    for (const socket of this.state.getWebSockets()) socket.send(message);
  }

  /** @param {WebSocket} socket */
  webSocketClose(socket) {
    socket.close();
  }
}
