import type { CDPSession } from 'playwright';
import { placeFar, type FarServer } from './far-server.ts';

/** An emulated network between any two tabs. */
export interface Link {
  readonly roundTripMs: number;
  /** The share of packets that each end drops. */
  readonly lossPercent: number;
}

/** The network between people who are far apart. */
export const FAR: Link = { roundTripMs: 200, lossPercent: 0 };

/** The line of a person who opens an app. */
export const HOME_LINE = { roundTripMs: 150, lossPercent: 0, mbitPerSecond: 10 } as const;

/** Puts a server at the other end of a `HOME_LINE`. */
export async function openHomeLine(serverPort: number): Promise<FarServer> {
  const { roundTripMs, mbitPerSecond } = HOME_LINE;
  return placeFar(serverPort, roundTripMs / 2, {
    bytesPerMs: (mbitPerSecond * 1000) / 8,
    // TCP and TLS take a round trip each before the upgrade.
    socketDelayMs: 2 * roundTripMs,
  });
}

/** Sets one tab's end of its WebRTC links. */
export async function emulateLink(session: CDPSession, { roundTripMs, lossPercent }: Link): Promise<void> {
  await session.send('Network.enable');
  await session.send('Network.emulateNetworkConditions', {
    offline: false,
    // Both ends delay a packet, on its way there and on its way back.
    latency: roundTripMs / 4,
    packetLoss: lossPercent,
    downloadThroughput: -1,
    uploadThroughput: -1,
  });
}
