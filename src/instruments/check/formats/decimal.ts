/**
 * A number as a file states it: a double, or the decimal text if a double might round it. Unix times in nanoseconds
 * need the text, because the doubles in their range are 256 ns apart.
 */
export type Decimal = number | string;

/** Compares two finite numbers exactly. The result is negative, zero or positive, as `sort` expects. */
export function compareDecimals(one: Decimal, other: Decimal): number {
  if (one === other) return 0;
  // Rounding never reverses an order, so only numbers with the same double need their digits compared.
  const difference = Number(one) - Number(other);
  if (difference !== 0) return difference;
  const first = partsOf(String(one));
  const second = partsOf(String(other));
  if (first.sign !== second.sign) return first.sign - second.sign;
  return first.sign * (order(magnitudeOf(first), magnitudeOf(second)) || order(first.digits, second.digits));
}

/** The number `sign` × `digits` × 10 ^ `exponent`. `digits` has no zero at either end, so equal numbers have equal parts. */
interface Parts {
  readonly sign: number;
  readonly digits: string;
  readonly exponent: bigint;
}

export function partsOf(text: string): Parts {
  const [mantissa = '', power = '0'] = text.split(/e/i);
  const [whole = '', fraction = ''] = mantissa.split('.');
  const all = (whole + fraction).replace(/^[-+]?0*/, '');
  const digits = all.replace(/0+$/, '');
  if (digits === '') return { sign: 0, digits: '0', exponent: 0n };
  const exponent = BigInt(power) + BigInt(all.length - digits.length - fraction.length);
  return { sign: text.startsWith('-') ? -1 : 1, digits, exponent };
}

function magnitudeOf({ digits, exponent }: Parts): bigint {
  return exponent + BigInt(digits.length);
}

function order<T extends bigint | string>(one: T, other: T): number {
  return Number(one > other) - Number(one < other);
}
