import { nextFraction, type Random } from '../../../core/common/random.ts';
import type { UplinkLimit } from '../../simulated-browser/device/uplink.ts';
import { checkOptions, countOf } from '../conductor/conductor.ts';
import type { UplinkOptions } from './types.ts';

const DEFAULT_QUEUE_MS = 500;

/** Checks the options of an uplink, and draws its rate. `name` appears in errors. */
export function uplinkLimitOf(
  name: string,
  options: UplinkOptions | null,
  random: Random,
): UplinkLimit | null {
  if (options === null) return null;
  checkOptions(name, options, ['mbps', 'queueMs']);
  const { mbps, queueMs = DEFAULT_QUEUE_MS } = options;
  const [min, max] = Array.isArray(mbps) ? (mbps as unknown[]) : [mbps, mbps];
  if (!isRate(min) || !isRate(max) || min > max)
    throw new TypeError(
      `${name}: expected mbps to be a number above 0, or a range [min, max], received ${String(mbps)}`,
    );
  // Draw the rate on a logarithmic scale, so that 1 to 2 Mbit/s is as likely as 10 to 20.
  return { mbps: min * (max / min) ** nextFraction(random), queueMs: countOf('queueMs', queueMs) };
}

function isRate(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value) && value > 0;
}
