import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import type { StunCounts } from './counts.ts';
import { limitKeyOf } from '../requests/ip-address.ts';
import { messageOf } from '../requests/log.ts';
import type { SignalingLimits, StunAddress } from '../options/options.ts';
import { bindingResponse, parseBindingRequest } from './stun-messages.ts';

/** Tells pages the address at which the internet sees them, so that tabs in different networks can connect directly. */
export class StunResponder {
  /** The UDP port, or null while the responder is not listening. */
  port: number | null = null;
  #socket: Socket | null = null;
  /**
   * The number of responses to each address in the current second. The server-wide rate limit bounds the map's size.
   */
  readonly #responses = new Map<string, number>();
  #answersOfAll = 0;
  #secondEndsAtMs = 0;

  constructor(
    private readonly limits: Readonly<SignalingLimits>,
    private readonly counts: StunCounts,
  ) {}

  /** Rejects with an error that names the port and the cause. */
  async listen({ port, host }: StunAddress): Promise<void> {
    try {
      await this.#bind(port, host ?? '::').catch(async (error: unknown) => {
        // Fall back to IPv4, in case this machine has no IPv6. Any other error recurs in the second attempt.
        if (host !== null) throw error;
        await this.#bind(port, '0.0.0.0');
      });
    } catch (error) {
      throw new Error(`STUN cannot listen on UDP port ${port}: ${messageOf(error)}`, { cause: error });
    }
  }

  close(): void {
    this.#socket?.close();
    this.#socket = null;
    this.port = null;
  }

  async #bind(port: number, address: string): Promise<void> {
    const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4').unref();
    this.#socket = socket;
    socket.on('message', (packet, source) => this.#onPacket(socket, packet, source));
    // An error of one packet must not end the process.
    socket.on('error', () => undefined);
    try {
      const listening = once(socket, 'listening');
      socket.bind({ port, address, exclusive: true });
      await listening;
      this.port = socket.address().port;
    } catch (error) {
      this.close();
      throw error;
    }
  }

  #onPacket(socket: Socket, packet: Buffer, { address, port }: RemoteInfo): void {
    const request = parseBindingRequest(packet);
    if (request === null || port === 0) {
      this.counts.ignored += 1;
    } else if (this.#mayRespond(limitKeyOf(address))) {
      this.counts.answered += 1;
      socket.send(bindingResponse(request, address, port), port, address);
    } else {
      this.counts.limited += 1;
    }
  }

  #mayRespond(source: string): boolean {
    const nowMs = performance.now();
    if (nowMs >= this.#secondEndsAtMs) {
      this.#secondEndsAtMs = nowMs + 1000;
      this.#responses.clear();
      this.#answersOfAll = 0;
    }
    const responses = this.#responses.get(source) ?? 0;
    if (responses >= this.limits.stunAddressRequestsPerSecond) return false;
    if (this.#answersOfAll >= this.limits.stunServerRequestsPerSecond) return false;
    this.#responses.set(source, responses + 1);
    this.#answersOfAll += 1;
    return true;
  }
}
