import type { BrowserContext } from '@playwright/test';

/** Gives a device this round trip to the others. It has only the relay then, whose messages a page can delay. */
export async function slowDown(device: BrowserContext, roundTripMs: number): Promise<BrowserContext> {
  await device.addInitScript((delayMs) => {
    Reflect.set(window, 'RTCPeerConnection', undefined);
    window.WebSocket = class extends WebSocket {
      override send(data: Parameters<WebSocket['send']>[0]): void {
        const kept = structuredClone(data);
        setTimeout(() => this.readyState === WebSocket.OPEN && super.send(kept), delayMs);
      }
    };
  }, roundTripMs);
  return device;
}
