/** How many bytes each peer has in the buffer of a socket that all share. The socket reports only their sum. */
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

  /** A socket sends in order, so a frame has been sent once the later frames account for all buffered bytes. */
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
