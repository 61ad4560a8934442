import { execFileSync } from 'node:child_process';
import { Namespace } from '../../../tools/bench/namespace.ts';
import { ip } from './own-network.ts';

/** The address of the server, which is this process. The range is reserved for documentation. */
export const SERVER_ADDRESS = '198.51.100.1';

/** Every router has these two on its inner side, so a device that moves to another one notices nothing. */
const GATEWAY = { address: '192.168.0.1', mac: '02:00:00:00:00:01' };

/** What a router does to outgoing connections. Each router drops all that no device of its own has asked for. */
const ROUTERS = {
  home: { allowed: '', ports: '' },
  /** Each destination sees another port, so a STUN server's response is useless. */
  carrier: { allowed: '', ports: 'fully-random' },
  office: { allowed: 'tcp dport { 80, 443 }', ports: '' },
};

/** Where a device is, and what its Wi-Fi does to it. */
export interface Place {
  /** The index of its router. */
  readonly router: number;
  /** Applies to all devices behind this router. Absent: `home`. */
  readonly kind?: keyof typeof ROUTERS;
  /** The device reaches no other isolated one of its Wi-Fi. */
  readonly isIsolated?: boolean;
  /** The device receives no multicast, and so no mDNS. */
  readonly lacksMulticast?: boolean;
}

/**
 * Devices behind NAT routers, each in a network namespace. This process's namespace has the switches and the server. It
 * must be one of its own.
 */
export class Internet {
  private constructor(
    readonly devices: readonly Namespace[],
    private readonly routers: readonly Namespace[],
  ) {}

  /** There are as many routers as devices. */
  static async build(count: number): Promise<Internet> {
    addSwitch('backbone');
    ip('address', 'add', `${SERVER_ADDRESS}/24`, 'dev', 'backbone');
    const create = (): Promise<Namespace[]> =>
      Promise.all(Array.from({ length: count }, () => Namespace.create()));
    const devices = await create();
    const routers = await create();
    for (const [at, router] of routers.entries()) {
      addSwitch(`wifi${at}`);
      router.addWire(`outer${at}`, 'wan', `198.51.100.${10 + at}/24`);
      router.addWire(`inner${at}`, 'lan', `${GATEWAY.address}/24`);
      ip('link', 'set', `outer${at}`, 'master', 'backbone');
      ip('link', 'set', `inner${at}`, 'master', `wifi${at}`);
      router.run('ip', 'link', 'set', 'lan', 'address', GATEWAY.mac);
      router.run('sh', '-c', 'echo 1 >/proc/sys/net/ipv4/ip_forward');
    }
    for (const [at, device] of devices.entries()) {
      device.addWire(`device${at}`, 'eth0', `192.168.0.${10 + at}/24`);
      device.run('ip', 'route', 'add', 'default', 'via', GATEWAY.address);
    }
    return new Internet(devices, routers);
  }

  /** Moves the devices while their browsers run. */
  arrange(places: readonly Place[]): void {
    for (const [at, { router, kind = 'home', isIsolated, lacksMulticast }] of places.entries()) {
      const port = ['link', 'set', `device${at}`];
      ip(...port, 'master', `wifi${router}`);
      const flags = ['isolated', isIsolated ? 'on' : 'off', 'mcast_flood', lacksMulticast ? 'off' : 'on'];
      ip(...port, 'type', 'bridge_slave', ...flags);
      this.routers[router]?.run('nft', rulesOf(ROUTERS[kind]));
    }
  }

  close(): void {
    for (const namespace of [...this.devices, ...this.routers]) namespace.close();
  }
}

/** Why this machine cannot build an `Internet`, apart from namespaces. Null: it can. */
export function missingForInternet(): string | null {
  try {
    execFileSync('nft', ['--version']);
    return null;
  } catch {
    return 'this machine has no nftables';
  }
}

function addSwitch(name: string): void {
  // A switch takes the lowest address of its ports unless it has one, so its address would change with them.
  ip('link', 'add', name, 'address', '02:00:00:00:00:02', 'type', 'bridge', 'mcast_snooping', '0');
  ip('link', 'set', name, 'addrgenmode', 'none');
  ip('link', 'set', name, 'up');
}

/** A packet that the router itself accepted would occupy the port that a device is about to punch a hole with. */
function rulesOf({ allowed, ports }: (typeof ROUTERS)['home']): string {
  return `flush ruleset
    table ip router {
      chain translate {
        type nat hook postrouting priority srcnat
        oifname "wan" masquerade ${ports}
      }
      chain forward {
        type filter hook forward priority filter; policy drop
        iifname "lan" ${allowed} accept
        iifname "wan" ct state established accept
      }
      chain input {
        type filter hook input priority filter; policy drop
      }
    }`;
}
