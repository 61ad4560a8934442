/** The rules of the board. They know nothing of tabraft. */

export const COLUMNS = 7;
const ROWS = 6;
const LINE_LENGTH = 4;

/** A cell holds this, or the side whose disc is in it: 0 or 1. */
export const EMPTY = -1;

/** The rows follow each other, from the top. */
export const EMPTY_BOARD = Array<number>(COLUMNS * ROWS).fill(EMPTY);

/** The steps from one cell of a line to the next. */
const DIRECTIONS = [
  { right: 1, down: 0 },
  { right: 0, down: 1 },
  { right: 1, down: 1 },
  { right: -1, down: 1 },
];

/** The indexes of a column's cells, from the top. */
export function cellsOfColumn(column: number): number[] {
  return Array.from({ length: ROWS }, (_, row) => row * COLUMNS + column);
}

/** The cell in which a disc comes to rest. Undefined: the column is full, or there is no such column. */
export function landingCell(cells: number[], column: number): number | undefined {
  if (column < 0 || column >= COLUMNS) return undefined;
  return cellsOfColumn(column).findLast((index) => cells[index] === EMPTY);
}

/** The indexes of four equal discs in a line. It is empty if nobody has won. */
export function winningCells(cells: number[]): number[] {
  for (const [start, disc] of cells.entries()) {
    if (disc === EMPTY) continue;
    for (const direction of DIRECTIONS) {
      const line = lineFrom(start, direction);
      if (line.length === LINE_LENGTH && line.every((index) => cells[index] === disc)) return line;
    }
  }
  return [];
}

/** A line ends early at the edge of the board. */
function lineFrom(start: number, { right, down }: { right: number; down: number }): number[] {
  const line: number[] = [];
  let column = start % COLUMNS;
  let row = Math.floor(start / COLUMNS);
  while (line.length < LINE_LENGTH && column >= 0 && column < COLUMNS && row < ROWS) {
    line.push(row * COLUMNS + column);
    column += right;
    row += down;
  }
  return line;
}
