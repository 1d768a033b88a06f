import { readdirSync, readFileSync } from 'node:fs';

const root = new URL('../../../src/Actors.Console/wwwroot/', import.meta.url);

/** The console's own scripts, each as its name and its text. */
export const sources = readdirSync(root, { recursive: true })
  .map(file => file.replaceAll('\\', '/'))
  .filter(file => file.endsWith('.js') && !file.startsWith('vendor/'))
  .sort()
  .map(file => [file, readFileSync(new URL(file, root), 'utf8')]);

export const filesWith = pattern => sources.filter(([, text]) => pattern.test(text)).map(([file]) => file);
