export const about =
  'Switch off a safety rule. A run with faults then goes to the moment at which an invariant breaks. Rewind it to see how.';
export const switchOff = 'Switch off';
export const isOff = '(off)';
