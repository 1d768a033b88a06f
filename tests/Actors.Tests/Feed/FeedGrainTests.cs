using Actors.Feed;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Feed;

public sealed class FeedGrainTests
{
    /// <summary>A cancellation for a stateless worker keeps a silo from stopping for 3 s, and each subscriber ends with one.</summary>
    [Fact]
    public async Task A_reader_that_is_cancelled_returns_and_sends_the_silo_no_cancellation()
    {
        var sent = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var host = await ActorsTestHost.StartAsync(silo: silo => silo.AddOutgoingGrainCallFilter(call =>
        {
            if (call.InterfaceMethod.DeclaringType == typeof(IFeedGrain)) sent.TrySetResult((CancellationToken)call.Request.GetArgument(1)!);
            return call.Invoke();
        }));
        using var reader = new CancellationTokenSource();

        var reading = host.Client.Events.ReadAsync(new ReadFeed { Wait = TimeSpan.FromSeconds(5) }, reader.Token);
        await reader.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        Assert.False((await sent.Task.WaitAsync(Eventually.DefaultTimeout, Cancel)).CanBeCanceled);
    }

    /// <summary>A read that pauses after each page would need more than its 5 seconds.</summary>
    [Fact]
    public async Task A_filtered_read_does_not_pause_while_there_is_more_to_read()
    {
        await using var host = await ActorsTestHost.StartAsync();
        for (var i = 0; i < 60; i++) await PutAsync("other");
        await PutAsync("wanted");
        var batch = await host.Client.Events.ReadAsync(new ReadFeed { After = "", Prefix = "wanted", Limit = 1, Wait = TimeSpan.FromSeconds(5) }, Cancel);
        Assert.Equal("wanted", Assert.Single(batch.Events).Key);

        Task PutAsync(string id) => host.Client.Entities.ExecuteAsync("document", id, "put", """{"value":{}}""", cancellationToken: Cancel);
    }
}
