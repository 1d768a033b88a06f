using Actors.Testing;

namespace Actors.Tests.Sagas;

/// <summary>The client sends a start again if it gets no reply. Its caller must still learn whether it has started the saga.</summary>
public sealed class RepeatedStartTests
{
    private const string Input = """{"orderId":"o-1","sku":"apple","quantity":1,"total":1,"card":"4242424242424242"}""";

    [Fact]
    public async Task A_start_whose_reply_was_lost_has_created_the_saga_and_a_later_one_has_not()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var host = await ActorsTestHost.StartAsync(SagaHost.Configure);
        host.LoseReply("lost");

        var first = await host.Client.Sagas.StartAsync("place-order", "lost", Input, cancellationToken: cancel);
        var second = await host.Client.Sagas.StartAsync("place-order", "lost", Input, cancellationToken: cancel);

        Assert.Equal((true, false), (first.Created, second.Created));
    }
}
