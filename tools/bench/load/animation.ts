/** The size of the picture of the members, in CSS pixels, in a window of the benchmark's size. */
const WIDTH = 416;
const HEIGHT = 395;
const SQUARE = 8;

/** Moves one square over a canvas in every frame, until the page closes. No animation of this size can cost less. */
export function animateBare(): void {
  const canvas = document.createElement('canvas');
  canvas.width = WIDTH;
  canvas.height = HEIGHT;
  canvas.style.willChange = 'transform';
  document.body.append(canvas);
  const context = canvas.getContext('2d');
  const draw = (now: number): void => {
    context?.clearRect(0, 0, WIDTH, HEIGHT);
    context?.fillRect((now / 10) % (WIDTH - SQUARE), HEIGHT / 2, SQUARE, SQUARE);
    requestAnimationFrame(draw);
  };
  requestAnimationFrame(draw);
}
