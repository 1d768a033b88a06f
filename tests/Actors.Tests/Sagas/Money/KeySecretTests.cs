using Actors.Testing;
using Actors.Tests.Outbound;

namespace Actors.Tests.Sagas;

/// <summary>A saga that a restore has lost is started again on a store that does not have it.</summary>
public sealed class KeySecretTests
{
    [Fact]
    public async Task A_lost_saga_gets_its_keys_again()
    {
        await using var service = await Receiver.StartAsync();
        for (var history = 0; history < 2; history++)
        {
            await using var host = await ActorsTestHost.StartAsync(silo: silo =>
            {
                silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
                silo.Configuration["Actors:Sagas:KeySecret"] = new string('s', 32);
            });
            await RunAsync(host, $"{service.Address}pay", history);
        }

        Assert.Equal(3, service.Requests.DistinctBy(request => request.Headers["Idempotency-Key"]).Count());
    }

    private static async Task RunAsync(ActorsTestHost host, string url, int history)
    {
        var sagas = host.Client.Sagas;
        var document = $$$"""
            {"input":{"n":"integer"},"retentionDays":100,"steps":[{"name":"pay","class":"pivot","do":{"url":"{{{url}}}"}}]}
            """;
        await sagas.DefineAsync("kept", 1, document, Cancel);
        foreach (var id in new[] { "1", "2" })
        {
            // The second id is given to another order after the restore.
            var input = $$"""{"n":{{(id == "2" ? history : 0)}}}""";
            var start = await sagas.StartAsync("kept", id, input, null, Cancel);
            await ServiceSaga.RestAsync(start.Handle);

            Assert.True(start.Created);
            Assert.False((await sagas.StartAsync("kept", id, input, null, Cancel)).Created);
        }
    }
}
