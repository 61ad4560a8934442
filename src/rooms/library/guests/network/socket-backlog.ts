/** Tracks how many bytes are buffered for each peer on a shared socket, which itself reports only the total. */
export class SocketBacklog {
  /** The frames that the socket may not have sent yet, oldest first. */
  readonly #frames: { readonly peer: string; readonly bytes: number }[] = [];
  #totalBytes = 0;
  readonly #bytesByPeer = new Map<string, number>();

  bytesOf(peer: string): number {
    return this.#bytesByPeer.get(peer) ?? 0;
  }

  add(peer: string, bytes: number): void {
    this.#frames.push({ peer, bytes });
    this.#count(peer, bytes);
  }

  /**
   * Removes the frames that the socket has sent. It sends in order, so the oldest frame has been sent if the later
   * frames add up to at least `bufferedBytes`.
   */
  forgetSent(bufferedBytes: number): void {
    for (;;) {
      const [oldest] = this.#frames;
      if (oldest === undefined || this.#totalBytes - oldest.bytes < bufferedBytes) return;
      this.#frames.shift();
      this.#count(oldest.peer, -oldest.bytes);
    }
  }

  #count(peer: string, bytes: number): void {
    this.#totalBytes += bytes;
    const sum = this.bytesOf(peer) + bytes;
    if (sum === 0) this.#bytesByPeer.delete(peer);
    else this.#bytesByPeer.set(peer, sum);
  }
}
