import { execFileSync, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import { createInterface } from 'node:readline';
import { Namespace } from '../namespace.ts';
import { FIBRE, Shaper, type Line } from './line.ts';

export const SUBNET = '10.78.0';
export const SERVER_ADDRESS = `${SUBNET}.1`;
/** Holds a burst of packets while this process is busy. */
const SOCKET_BUFFER_BYTES = 4 * 2 ** 20;

/** `relayed`: devices can reach only the server and their local network. */
export type Route = 'direct' | 'relayed';

export interface Host {
  readonly namespace: Namespace;
  readonly uplink: Shaper;
  line: Line;
}

type PacketSink = (packet: Buffer) => void;

/**
 * Routes IP packets between a server in this process's namespace, and hosts in their own. It shapes them in user space,
 * because only netem can delay packets in the kernel, and the kernels of some virtual machines lack it.
 */
export class ShapedNetwork {
  readonly #sinks = new Map<string, PacketSink>();
  readonly #hosts = new Map<string, { readonly uplink: Shaper; readonly inject: PacketSink }>();

  private constructor(private readonly route: Route) {}

  static async create(route: Route): Promise<ShapedNetwork> {
    if (Object.keys(networkInterfaces()).length > 0)
      throw new Error('A shaped network needs an empty network namespace. Use npm run bench -- uplink.');
    const network = new ShapedNetwork(route);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    network.#sinks.set(SERVER_ADDRESS, await openTun('eth0', (packet) => network.#forward(packet)));
    for (const args of setupOf('eth0', SERVER_ADDRESS)) execFileSync('ip', args);
    return network;
  }

  /** Adds a host on fibre, or in the local network of `neighbour`, whose uplink it shares. Calls must not overlap. */
  async addHost(neighbour?: Host): Promise<Host> {
    const name = `eth${this.#sinks.size}`;
    const address = `${SUBNET}.${this.#sinks.size + 1}`;
    const uplink = neighbour?.uplink ?? new Shaper('upMbps', (packet) => this.#forward(packet));
    const host: Host = { namespace: await Namespace.create(), uplink, line: FIBRE };
    const inject = await openTun(name, (packet) => {
      const receiver = this.#hosts.get(destinationOf(packet));
      if (receiver?.uplink === uplink) receiver.inject(packet);
      else if (this.route === 'direct' || destinationOf(packet) === SERVER_ADDRESS)
        uplink.send(packet, host.line);
    });
    const downlink = new Shaper('downMbps', inject);
    host.namespace.adopt(name);
    for (const args of setupOf(name, address)) host.namespace.run('ip', ...args);
    this.#sinks.set(address, (packet) => downlink.send(packet, host.line));
    this.#hosts.set(address, { uplink, inject });
    return host;
  }

  #forward(packet: Buffer): void {
    this.#sinks.get(destinationOf(packet))?.(packet);
  }
}

function destinationOf(ipv4Packet: Buffer): string {
  return ipv4Packet.subarray(16, 20).join('.');
}

/** The `ip` commands that bring an interface up. */
function setupOf(name: string, address: string): string[][] {
  return [
    // An IPv6 address would appear later, and the browser would then abort its requests.
    `link set ${name} addrgenmode none`,
    `address add ${address}/32 dev ${name}`,
    `link set ${name} up`,
    // Most devices use CUBIC, which fills the modem's queue. This machine's default may be BBR, which does not.
    `route add default dev ${name} congctl cubic`,
  ].map((command) => command.split(' '));
}

/**
 * Creates a TUN interface, and returns a function that injects packets into it. Node cannot open one, so socat passes
 * each packet as a datagram over loopback.
 */
async function openTun(name: string, onPacket: PacketSink): Promise<PacketSink> {
  const socket = createSocket({ type: 'udp4', recvBufferSize: SOCKET_BUFFER_BYTES });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  socket.on('message', onPacket);
  const { port } = socket.address();
  const udp = `UDP4:127.0.0.1:${port},bind=127.0.0.2:${port},rcvbuf=${SOCKET_BUFFER_BYTES}`;
  const { stderr } = spawn('socat', ['-d', '-d', `TUN,tun-name=${name},iff-no-pi`, udp]);
  const log: string[] = [];
  return new Promise((resolve, reject) => {
    createInterface(stderr)
      .on('line', (text) => {
        log.push(text);
        if (text.includes('starting data transfer'))
          resolve((packet) => socket.send(packet, port, '127.0.0.2'));
      })
      .on('close', () => reject(new Error(`socat could not create a TUN interface:\n${log.join('\n')}`)));
  });
}
