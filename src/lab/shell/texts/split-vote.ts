export const impossible = 'A split vote needs a leader, and two more tabs with a vote.';
