import { deviceTime } from '../model/page-time.ts';
import { formatTime } from '../model/texts/format.ts';

/** The time of day for a moment of the page's clock. */
export function timeOfDay(at: number): string {
  return formatTime(deviceTime(at));
}
