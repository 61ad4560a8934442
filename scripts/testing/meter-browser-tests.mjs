// A reporter of Vitest. All test files in the browser share one Chromium, so those that run together share its CPU time.

import { CpuMeter, cpuMsOfBrowsers } from './cpu-meter.mjs';

export default class BrowserTestMeter {
  #meter = new CpuMeter(process.env.CPU_TIMES_FILE, cpuMsOfBrowsers);
  #running = new Set();

  onTestModuleQueued({ project, moduleId }) {
    if (!project.config.browser.enabled) return;
    this.#meter.charge([...this.#running]);
    this.#running.add(moduleId);
  }

  onTestModuleEnd({ moduleId }) {
    if (!this.#running.has(moduleId)) return;
    this.#meter.charge([...this.#running]);
    this.#running.delete(moduleId);
  }
}
