import { plural } from '../../model/texts/format.ts';

export const nothingYet = 'No events yet.';
export const fault = 'fault';

export function seen(faults: number, errors: number): string {
  const count = (number: number, noun: string): string =>
    number === 0 ? `no ${noun}s` : plural(number, noun);
  return `This tab has seen ${count(faults, 'fault')} and ${count(errors, 'error')}.`;
}

export function since(time: string): string {
  return `Events since ${time}, oldest first.`;
}
