import { correction, generate } from 'lean-qr';

const WIDTH = 640;
const HEIGHT = 480;
/** As large as a code appears that is held before a camera. */
const SIDE = 400;
const DARK = 16;
const LIGHT = 235;
const GREY = 128;

/** What a camera sees in front of a QR code, as a video of one frame that a browser takes for its camera (YUV4MPEG2). */
export function drawnAsVideo(text: string): Buffer {
  const code = generate(text, { minCorrectionLevel: correction.M });
  const luma = Buffer.alloc(WIDTH * HEIGHT, LIGHT);
  const left = (WIDTH - SIDE) / 2;
  const top = (HEIGHT - SIDE) / 2;
  for (let y = 0; y < SIDE; y += 1) {
    for (let x = 0; x < SIDE; x += 1) {
      const module = [x, y].map((at) => Math.floor((at * code.size) / SIDE)) as [number, number];
      if (code.get(...module)) luma[(top + y) * WIDTH + left + x] = DARK;
    }
  }
  const chroma = Buffer.alloc((WIDTH * HEIGHT) / 2, GREY);
  const head = Buffer.from(`YUV4MPEG2 W${WIDTH} H${HEIGHT} F10:1 Ip A1:1 C420jpeg\nFRAME\n`);
  return Buffer.concat([head, luma, chroma]);
}
