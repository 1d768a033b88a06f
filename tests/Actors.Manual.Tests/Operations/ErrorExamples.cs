using Actors.Entities;
using Actors.Testing;
using Shop;

namespace Actors.Manual.Tests.Operations;

[SecondTier]
public sealed class ErrorExamples
{
    [Theory]
    [InlineData(2, "reserved")]
    [InlineData(1, "sold out")]
    public async Task A_refusal_is_recognized_by_its_reason(int stock, string expected)
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Stock>());
        await host.Client.Entities.Get<Stock>("apple").ExecuteAsync(new Restock(stock));

        Assert.Equal(expected, await ReserveAsync(host.Client, "o-1"));
    }

    [Fact]
    public async Task A_server_that_is_gone_causes_a_transient_error()
    {
        ActorsClient client;
        await using (var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Stock>(),
            silo => silo.Configuration["Actors:Client:CallTimeout"] = "200ms"))
        {
            client = host.Client;
        }

        Assert.Equal("try again", await ReserveAsync(client, "o-1"));
    }

    private static async Task<string> ReserveAsync(ActorsClient actors, string orderId)
    {
        try
        {
            var options = new ExecuteOptions { RequestId = $"reserve-{orderId}" };
            await actors.Entities.Get<Stock>("apple").ExecuteAsync(new Reserve(orderId, 2), options);
            return "reserved";
        }
        catch (EntityRefusedException exception) when (exception.Reason == "out-of-stock")
        {
            return "sold out";
        }
        catch (ActorsException exception) when (exception.IsTransient)
        {
            // The command may have run. A repeat with the same request id is safe.
            return "try again";
        }
    }
}
