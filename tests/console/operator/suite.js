// Works with the console of two silos on PostgreSQL. OperatorTests starts them: the browser uses the first, and the checks the second.
import { mkdirSync } from 'node:fs';
import { after } from 'node:test';
import { browser, credentials, output, ownerToken } from '../browser.js';
import { signIn } from './session.js';
import { defineSagas, service } from './shop.js';

mkdirSync(output, { recursive: true });
credentials.Authorization = `Bearer ${ownerToken}`;
after(async () => {
  service.close().closeAllConnections();
  await browser.close();
});
await defineSagas();
await signIn(ownerToken);

await import('./every-action.js');
await import('./dialogs.js');
await import('./history.js');
await import('./narrow.js');
await import('./logins.js');
await import('./details.js');
