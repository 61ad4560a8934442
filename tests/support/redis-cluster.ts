import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { findFreePort } from './free-port.ts';
import { RedisServer } from './redis-server.ts';

/** Starts a Redis Cluster of two nodes, which ends with the test. Needs Redis 7. */
export async function startRedisCluster(): Promise<[RedisServer, RedisServer]> {
  const first = await startNode('0', '8191');
  const second = await startNode('8192', '16383');
  await first.node.command('CLUSTER', 'MEET', '127.0.0.1', String(second.node.port), second.busPort);
  for (const { node } of [first, second])
    await expect
      .poll(() => node.command('CLUSTER', 'INFO'), { timeout: 20_000 })
      .toContain('cluster_state:ok');
  return [first.node, second.node];
}

async function startNode(
  firstSlot: string,
  lastSlot: string,
): Promise<{ node: RedisServer; busPort: string }> {
  const folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
  const node = new RedisServer();
  onTestFinished(async () => {
    await node.stop();
    await rm(folder, { recursive: true });
  });
  const busPort = String(await findFreePort());
  await node.start(['--cluster-enabled', 'yes', '--cluster-port', busPort, '--dir', folder]);
  await node.command('CLUSTER', 'ADDSLOTSRANGE', firstSlot, lastSlot);
  return { node, busPort };
}
