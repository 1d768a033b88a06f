// An airline and a hotel that take part in sagas: node services.mjs AIRLINE_PORT HOTEL_PORT
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

/** @import { IncomingMessage } from 'node:http' */
/** @typedef {[status: number, body: object]} Reply */

const [airline, hotel] = process.argv.slice(2);
let flights = 0;
serve(airline, () => [200, { number: `F-${++flights}` }]);
serve(hotel, ({ nights }) => nights > 14 ? [409, { code: 'no-rooms', detail: `No room is free for ${nights} nights.` }] : [200, { room: 7 }]);

/**
 * @param {string} port
 * @param {(booking: { nights: number }) => Reply} book
 */
function serve(port, book) {
  // In a real service these are two tables, which one transaction changes.
  const bookings = new Map(), receipts = new Map();

  // Two receipts with which an undo refuses its step: it came before the step, or it has undone it.
  const barred = [409, { code: 'step-undone' }], undone = [409, { code: 'step-undone' }];

  /**
   * @param {IncomingMessage} request
   * @param {string} body
   */
  function execute({ url }, body) {
    const booking = JSON.parse(body);
    const [status, reply] = book(booking);
    if (status === 200) bookings.set(url, { ...booking, ...reply });
    return [status, reply];
  }

  /**
   * @param {IncomingMessage} request
   * @param {string | string[]} step
   */
  function undo({ url, headers }, step) {
    const receipt = receipts.get(step) ?? barred;

    // Without a doubt, the saga knows that the step was done, if only by an operator.
    const isNeeded = headers['actors-in-doubt'] ? receipt[0] === 200 : receipt !== undone;
    if (isNeeded) bookings.delete(url);
    receipts.set(step, isNeeded ? undone : receipt);
    return [200, {}];
  }

  /** @param {IncomingMessage} request */
  async function handle(request) {
    if (request.method === 'GET') return [200, [...bookings.values()]];
    const body = await text(request);
    const { 'idempotency-key': key, 'actors-undoes': step } = request.headers;

    // A repeated request gets its receipt.
    if (receipts.has(key)) return receipts.get(key);

    receipts.set(key, step ? undo(request, step) : execute(request, body));
    return receipts.get(key);
  }

  createServer(async (request, response) => {
    const [status, reply] = await handle(request).catch(error => [500, { detail: error.message }]);

    // This service never returns 409 or 422 because a request is still in progress.
    if (status === 409 || status === 422) response.setHeader('Actors-Refused', 'true');
    response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(reply));
  }).listen(Number(port), '127.0.0.1', () => console.log(`Listening on http://127.0.0.1:${port}`));
}
