// The application's own commands, sagas and signals. The compiler fails if a line after @ts-expect-error has no error.
import createClient from "openapi-fetch";
import type { components, paths } from "./api.js";

declare const process: { argv: string[] };

const actors = createClient<paths>({ baseUrl: process.argv[2]! });
const params = { path: { id: "typed" } };

function expect<T>(actual: T, expected: T): void {
  if (actual !== expected) throw new Error(`Expected ${String(expected)}, but got ${String(actual)}.`);
}

const { data } = await actors.POST("/v1/entities/stock/{id}/commands/restock", { params, body: { quantity: 10 } });
const available: number = data!.available;
expect(available, 10);

// Another command named "restock": recursive, with an enum, a secret, a union, and members that can be left out.
const restock: components["schemas"]["Depot_Restock_Command"] = {
  box: { $ref: "outer", items: [{ $ref: "middle", items: [{ $ref: "inner", items: [] }] }] },
  speed: "next-day",
  pin: 1234,
  carrier: { $type: "van", plate: "B-1", trailer: { $type: "bike", gears: 3 } },
};
const receipt = (await actors.POST("/v1/entities/depot/{id}/commands/restock", { params, body: restock })).data!;
expect<string>(receipt.box.items[0]!.items[0]!.$ref, "inner");
expect<string>(receipt.pin, "***");
expect<number>(receipt.boxes, 2);

// A saga class, and a definition in JSON.
expect((await actors.PUT("/v1/sagas/deliver/{id}", { params, body: { input: { sku: "apple" } } })).response.status, 201);
const approved = await actors.POST("/v1/sagas/deliver/{id}/signals/approval", { params, body: { payload: { by: "Ada" } } });
expect(approved.data!.definition, "deliver");
const input = { sku: "apple", extras: { any: 1 } };
expect((await actors.PUT("/v1/sagas/count/{id}", { params, body: { input } })).response.status, 201);
expect((await actors.POST("/v1/sagas/count/{id}/signals/counted", { params, body: { payload: { pieces: 3 } } })).response.status, 202);

export async function mistakes(): Promise<void> {
  // @ts-expect-error: a misspelt member
  await actors.POST("/v1/entities/stock/{id}/commands/restock", { params, body: { quantiy: 10 } });
  // @ts-expect-error: a member of the wrong type
  await actors.POST("/v1/entities/stock/{id}/commands/restock", { params, body: { quantity: "10" } });
  // @ts-expect-error: a command of another entity type
  await actors.POST("/v1/entities/stock/{id}/commands/charge", { params, body: {} });
  // @ts-expect-error: a member that the reply does not have
  expect(data!.availble, 10);
  // @ts-expect-error: no value of the enum
  restock.speed = "fast";
  // @ts-expect-error: deep inside of a recursive type
  restock.box.items[0]!.items[0]!.items = [7];
  // @ts-expect-error: the input of an earlier version
  await actors.PUT("/v1/sagas/deliver/{id}", { params, body: { input: { count: 1 } } });
  // @ts-expect-error: the payload of another signal
  await actors.POST("/v1/sagas/deliver/{id}/signals/approval", { params, body: { payload: { sku: "apple" } } });
  // @ts-expect-error: a payload that the definition in JSON does not declare
  await actors.POST("/v1/sagas/count/{id}/signals/counted", { params, body: { payload: { pieces: "3" } } });
}
