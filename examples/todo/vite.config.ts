import react from '@vitejs/plugin-react';
import tabraft from 'tabraft/vite';
import { defineConfig } from 'vite';

export default defineConfig({ plugins: [react(), tabraft()] });
