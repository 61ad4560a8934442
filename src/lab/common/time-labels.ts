import { deviceTime, pageTime } from '../model/page-time.ts';
import { formatDay, formatTime } from '../texts/format.ts';

/** Formats a page timestamp as a time of day. */
export function timeOfDay(at: number): string {
  return formatTime(deviceTime(at));
}

/** Like `timeOfDay`, but adds the date unless it is today. */
export function dayAndTime(at: number): string {
  const day = (time: number): string => formatDay(deviceTime(time));
  return day(at) === day(pageTime()) ? timeOfDay(at) : `${timeOfDay(at)}, ${day(at)}`;
}

/** Formats a time with enough precision to distinguish steps of `stepMs`. */
export function timeLabel(at: number, stepMs: number): string {
  const time = deviceTime(at);
  const date = new Date(time);
  const two = (value: number): string => String(value).padStart(2, '0');
  const seconds = `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
  if (stepMs >= 1000) return seconds;
  const micros = Math.round((((time % 1000) + 1000) % 1000) * 1000);
  const fraction = String(Math.min(micros, 999_999)).padStart(6, '0');
  return `${seconds}.${fraction.slice(0, stepMs >= 1 ? 3 : 6)}`;
}
