// The README's tour, by a client that knows the API from /openapi/v1.json alone. Fails by its types, or by what the node returns.
import createClient from "openapi-fetch";
import type { paths } from "./api.js";

declare const process: { argv: string[] };

const actors = createClient<paths>({ baseUrl: process.argv[2]! });

function expect<T>(actual: T, expected: T): void {
  if (actual !== expected) throw new Error(`Expected ${String(expected)}, but got ${String(actual)}.`);
}

// Locks
const lock = { path: { name: "report" } };
const acquired = await actors.POST("/v1/locks/{name}/leases", {
  params: { ...lock, header: { "Idempotency-Key": "run-1" } },
  body: { owner: "me", ttlSeconds: 30 },
});
const lease = acquired.data!;
expect(Number.isSafeInteger(lease.fencingToken) && lease.fencingToken > 0, true);
const refused = await actors.POST("/v1/locks/{name}/leases", { params: lock, body: { owner: "you", ttlSeconds: 30, mode: "shared" } });
expect(refused.response.status, 409);
expect(refused.error!.code, "lock-held");
expect(refused.error!["holder"], "me");
const held = { path: { name: "report", leaseId: lease.leaseId } };
expect((await actors.PUT("/v1/locks/{name}/leases/{leaseId}", { params: held })).data!.ttlSeconds, 30);
expect((await actors.GET("/v1/locks/{name}", { params: lock })).data!.state, "held");
expect((await actors.DELETE("/v1/locks/{name}/leases/{leaseId}", { params: held })).response.status, 204);

// Leaders
const campaign = async (id: string) =>
  (await actors.PUT("/v1/roles/{role}/candidates/{id}", { params: { path: { role: "mailer", id } }, body: { ttlSeconds: 15 } })).data!;
expect((await campaign("anna")).isLeader, true);
expect((await campaign("bob")).leader, "anna");
await actors.DELETE("/v1/roles/{role}/candidates/{id}", { params: { path: { role: "mailer", id: "anna" } } });
expect((await actors.GET("/v1/roles/{role}", { params: { path: { role: "mailer" } } })).data!.leader, "bob");

// Entities
const restocked = await actors.POST("/v1/entities/{type}/{id}/commands/{command}", {
  params: { path: { type: "stock", id: "apple", command: "restock" }, header: { "Idempotency-Key": "delivery-7" } },
  body: { quantity: 10 },
});
expect((restocked.data as { available: number }).available, 10);
const greeting = { path: { type: "document", id: "greeting" } };
expect((await actors.PUT("/v1/entities/{type}/{id}", { params: greeting, body: { text: "hello" } })).data!.version, 1);
const late = await actors.PUT("/v1/entities/{type}/{id}", { params: { ...greeting, header: { "If-Match": '"7"' } }, body: { text: "late" } });
expect(late.error!.code, "precondition-failed");
expect((await actors.GET("/v1/entities/{type}", { params: { path: { type: "document" }, query: { prefix: "greet", limit: 10 } } })).data!.items.length, 1);

// Sagas
const order = { definition: "place-order", id: "o-1" };
const input = { orderId: "o-1", sku: "apple", quantity: 2, total: 9.5, card: "4242424242424242" };
await actors.PUT("/v1/sagas/{definition}/{id}", { params: { path: order }, body: { input } });
const ended = await actors.GET("/v1/sagas/{definition}/{id}/result", { params: { path: order, header: { Prefer: "wait=10" } } });
expect(ended.data!.status, "completed");
const declined = { definition: "place-order", id: "o-2" };
await actors.PUT("/v1/sagas/{definition}/{id}", { params: { path: declined }, body: { input: { ...input, orderId: "o-2", card: "4000000000000002" } } });
const undone = await actors.GET("/v1/sagas/{definition}/{id}/result", { params: { path: declined, header: { Prefer: "wait=10" } } });
expect(undone.data!.status, "compensated");
expect(undone.data!.error!.code, "card-declined");

// Events
const events = await actors.GET("/v1/events", { params: { query: { kind: "entity", prefix: "o-1", after: "" } }, parseAs: "stream" });
const reader = events.data!.pipeThrough(new TextDecoderStream()).getReader();
let read = "";
while (!read.includes("event: order-confirmed")) {
  const { done, value } = await reader.read();
  if (done) throw new Error(`The stream ended after: ${read}`);
  read += value;
}
await reader.cancel();
