using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Shop;

namespace Actors.Tests.OpenApi;

/// <summary>An entity and a saga with the types that are hard to describe.</summary>
[Entity("depot")]
public sealed class Depot : Entity<Depot.Shelf>, IHandle<Depot.Restock, Depot.Receipt>, IHandle<Depot.Ship, Depot.Freight>
{
    internal const string Definition = """
        {
          "input": {"sku": "string", "note": "string?", "extras": "object?"},
          "steps": [{"name": "counted", "signal": {"pieces": "integer"}, "timeoutSeconds": 600}]
        }
        """;

    public enum Speed
    {
        Slow,
        NextDay,
    }

    public HandlerResult<Receipt> Handle(Restock command)
        => Update(new Shelf { Count = State.Count + 1 }, new Receipt(command.Box, command.Speed, command.Pin, Remark: null));

    public HandlerResult<Freight> Handle(Ship command) => Reply(command.Freight);

    public sealed record Ship(Freight Freight) : ICommand<Depot, Freight>;

    public sealed record Freight(long Cents, decimal Weight, Speed Speed, Carrier[] Carriers, int Priority = 1);

    public sealed record Shelf
    {
        public int Count { get; init; }
    }

    /// <summary>The shop has a command of this name too.</summary>
    public sealed record Restock(Box Box, Speed Speed, [Secret] int Pin, string? Note, int Priority = 1) : ICommand<Depot, Receipt>
    {
        public Carrier? Carrier { get; init; }

        public Dictionary<string, Box>? Spares { get; init; }

        public JsonElement? Extra { get; init; }
    }

    public sealed record Box([property: JsonPropertyName("$ref")] string Label, Box[] Items, Box? Lid);

    [JsonDerivedType(typeof(Van), "van"), JsonDerivedType(typeof(Bike), "bike")]
    public abstract record Carrier;

    public sealed record Van(string Plate, Carrier? Trailer) : Carrier;

    public sealed record Bike(int Gears) : Carrier;

    public sealed record Receipt(
        Box Box, Speed Speed, [Secret] int Pin, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Remark)
    {
        public int Boxes => 1 + Box.Items.Length;
    }

    public sealed record Order(string Sku);

    public sealed record Approval(string By);

    [Saga("deliver")]
    public sealed class FirstDelivery : SagaDefinition<Shelf>
    {
        protected override void Build(SagaBuilder<Shelf> saga) => saga
            .WaitFor<Order>("picked", TimeSpan.FromHours(1))
            .WaitFor<Order>("approval", TimeSpan.FromHours(1));
    }

    [Saga("deliver", Version = 2)]
    public sealed class Delivery : SagaDefinition<Order>
    {
        protected override void Build(SagaBuilder<Order> saga) => saga
            .WaitFor<Approval>("approval", TimeSpan.FromHours(1))
            .Pivot("load", step => step
                .Do<Stock>(x => x.Id, _ => new global::Shop.Restock(1))
                .Until<Approval>("cancelled"));
    }

    internal static void AddWithShop(ActorsBuilder actors) => actors
        .AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly)
        .AddEntity<Depot>().AddSaga<FirstDelivery>().AddSaga<Delivery>();
}
