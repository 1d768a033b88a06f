using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Sagas;

/// <summary>The C# examples of docs/saga-services.md and docs/sagas-in-json.md.</summary>
[SecondTier]
public sealed class HttpSagaTests
{
    [Fact]
    public async Task A_declined_card_frees_the_seat()
    {
        await using var airline = await AirlineService.StartAsync();
        await using var host = await StartAsync(airline);

        var saga = await BookAsync(host, "Ada", "declined");

        Assert.Equal((SagaStatus.Compensated, "http-402"), (saga.Status, saga.Error?.Code));
        Assert.Null(await airline.ReadPassengerAsync());
    }

    [Fact]
    public async Task A_full_flight_refuses_the_second_passenger()
    {
        await using var airline = await AirlineService.StartAsync();
        await using var host = await StartAsync(airline);

        var first = await BookAsync(host, "Ada", "valid");
        var second = await BookAsync(host, "Bob", "valid");

        Assert.Equal((SagaStatus.Completed, "no-seats"), (first.Status, second.Error?.Code));
        Assert.Equal("Ada", await airline.ReadPassengerAsync());
    }

    [Fact]
    public async Task A_client_defines_a_saga_in_JSON()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;
        var document = """{"input":{"passenger":"string","nights":"integer"},"steps":[{"name":"cool-off","delaySeconds":60}]}""";

        await actors.Sagas.DefineAsync("book-trip", version: 1, document);
        string stored = await actors.Sagas.ReadDefinitionAsync("book-trip", version: 1);
        SagaStart start = await actors.Sagas.StartAsync("book-trip", "t-3", """{"passenger":"Eve","nights":2}""");

        Assert.Contains("cool-off", stored, StringComparison.Ordinal);
        Assert.True(start.Created);
    }

    [Fact]
    public async Task A_client_deletes_a_version()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;
        await actors.Sagas.DefineAsync("book-trip", version: 1, """{"input":{},"steps":[{"name":"cool-off","delaySeconds":60}]}""");

        await actors.Sagas.DeleteDefinitionAsync("book-trip", version: 1);

        Assert.Empty(await actors.Sagas.ListDefinitionsAsync());
    }

    private static Task<ActorsTestHost> StartAsync(AirlineService airline)
    {
        BookFlight.Airline = airline.Url;
        return ActorsTestHost.StartAsync(
            actors => actors.AddSaga<BookFlight>(),
            silo => silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1");
    }

    private static async Task<SagaDescription> BookAsync(ActorsTestHost host, string passenger, string card)
    {
        var saga = await host.Client.Sagas.StartAsync<BookFlight>(passenger, new FlightInput(passenger, card));
        return await saga.WaitAsync(Eventually.DefaultTimeout);
    }
}
