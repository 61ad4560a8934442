import type { Device } from './transfer.ts';
import type { Workload } from './workloads.ts';

/** The state of the remaining member, after it has made a write of its own. */
export interface HandOverResult {
  readonly role: string;
  readonly values: number;
}

/**
 * Lets the only voter of a room of two depart on a slow line. If the actor is a newcomer, the voter calls `close()`
 * during its download. Otherwise, the voter writes the data and then calls `leave()`.
 */
export async function handOver(
  { line, actor, data }: Workload,
  addDevice: () => Promise<Device>,
): Promise<HandOverResult> {
  const first = await addDevice();
  const second = await addDevice();
  const creator = await first.page.evaluateHandle(() => window.openUplinkApp('', 'dynamic'));
  const invitation = await creator.evaluate(({ room }) => room.invitation);
  first.host.line = line;
  if (actor === 'newcomer') await creator.evaluate((tab, what) => tab.upload(what), data);
  const partner = await second.page.evaluateHandle((link) => window.openUplinkApp(link), invitation);
  if (actor === 'newcomer') {
    await first.page.waitForFunction(({ room }) => room.status.members.length === 2, creator);
    await creator.evaluate(({ room }) => room.close());
  } else {
    await partner.evaluate(({ room }) => room.ready());
    await creator.evaluate((tab, what) => tab.upload(what), data);
    await creator.evaluate(({ room }) => room.leave());
  }
  return partner.evaluate(async ({ room }) => {
    await room.put('after', '');
    const { length } = await room.entries({ prefix: 'data/' });
    return { role: room.status.role, values: length };
  });
}
