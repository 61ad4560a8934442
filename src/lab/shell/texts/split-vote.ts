export const impossible = 'A split vote needs a leader and two other voters.';
