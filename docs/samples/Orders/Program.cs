using Actors;
using Microsoft.EntityFrameworkCore;
using Orders;

var builder = WebApplication.CreateBuilder(args);
var connectionString = builder.Configuration.GetConnectionString("orders");
builder.Services.AddDbContext<OrdersDb>(options => options.UseNpgsql(connectionString, npgsql => npgsql.EnableRetryOnFailure()));
builder.AddActorsServer(actors => actors.AddSaga<Fulfil>());
builder.Services.AddActorsOutbox<OrdersDb>();
builder.Services.AddSubscriber<Mailer>("mail-shipped", options => options.On("saga/fulfil", "saga-completed"));

var app = builder.Build();
app.UseActorsProblems();
app.UseDefaultFiles().UseStaticFiles();

app.MapPost("/orders", async (Order order, OrdersDb db) =>
{
    db.Orders.Add(order);
    db.StartSaga(order.Id, new FulfilInput(order.Sku));
    await db.SaveChangesAsync();
    return Results.Created();
});

app.MapPost("/orders/{id}/payment", async (string id, Payment payment, OrdersDb db) =>
{
    db.SignalSaga<Fulfil>(id, Fulfil.Paid, payment);
    await db.SaveChangesAsync();
    return Results.Accepted();
});

app.MapDelete("/orders/{id}", async (string id, OrdersDb db) =>
{
    db.CancelSaga<Fulfil>(id, "The customer has cancelled.");
    await db.SaveChangesAsync();
    return Results.Accepted();
});

app.MapGet("/orders/{id}/status", (string id, ActorsClient actors)
    => actors.Sagas.Get<Fulfil>(id).ToServerSentEvents(saga => $"{saga.Status}"));

app.MapHealthChecks("/health");

// An application applies its migrations instead.
await using (var scope = app.Services.CreateAsyncScope())
{
    await scope.ServiceProvider.GetRequiredService<OrdersDb>().Database.EnsureCreatedAsync();
}

await app.RunAsync();
