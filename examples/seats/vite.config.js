import tabraft from 'tabraft/vite';
import { defineConfig } from 'vite';

export default defineConfig({ build: { target: 'es2022' }, plugins: [tabraft()] });
