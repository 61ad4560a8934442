import { defineConfig } from '@playwright/test';

export default defineConfig({
  testMatch: '*.e2e.ts',
  timeout: 120_000,
  expect: { timeout: 30_000 },
  use: { baseURL: 'http://localhost:4173/' },
  webServer: { command: 'vite build && vite preview --strictPort', port: 4173 },
});
