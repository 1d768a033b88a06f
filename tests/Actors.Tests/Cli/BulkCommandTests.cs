using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Erasure;
using Actors.Tests.Sends;
using Actors.Tests.Support;

namespace Actors.Tests.Cli;

/// <summary>How an operator acts on many sends or sagas with the <c>actors</c> command.</summary>
[SecondTier]
public sealed class BulkCommandTests(BulkCommandTests.Node node) : IClassFixture<BulkCommandTests.Node>
{
    private ActorsTestHost Host => node.Host;

    [Fact]
    public async Task It_retries_the_failed_sends_that_match_and_skips_those_that_need_a_decision()
    {
        var entities = Host.Client.Entities;
        await entities.Get<Post>("gone").ExecuteAsync(new Dispatch("shop", [new("1", "refuse")], "remove"), null, Cancel);
        await entities.Get<Post>("other").ExecuteAsync(new Dispatch("shop-2", [new("2", "refuse")]), null, Cancel);
        await entities.Get<Post>("wide").ExecuteAsync(new Bounce("wider", 32), null, Cancel);
        await Host.AdvanceAsync(TimeSpan.FromMinutes(1));
        using var script = new Script();

        var output = await script.RunAsync(Host.Http.BaseAddress!, """
            actors entity retry-timers post --target entity/post/shop; echo "target: $?"
            actors entity retry-timers post --prefix wi; echo "loop: $?"
            actors entity retry-timers post --code closed --dry-run; echo "dry: $?"
            """);

        Assert.Matches("^ID .*\ngone +send-\\S+ +entity/post/shop +closed +retried.*\n.*Retried: 1.\ntarget: 0", output);
        Assert.Matches("(?s)wide .*send-loop +skipped.*--code send-loop.*loop: 4", output);
        Assert.Matches("(?s)loop: 4.*gone .*matches.*other .*matches.*match: 2.*dry: 0", output);
        Assert.Equal("gone", Assert.Single(await Host.EventsAsync("entity/post"), read => read.Type == "timer-retried").Key);
    }

    [Fact]
    public async Task It_cancels_the_sagas_that_match()
    {
        foreach (var id in (string[])["a-1", "a-2", "b-1"]) await Host.GreetAsync(id, "ada", "ada@example.com", ends: false);
        await Host.GreetAsync("a-3", "ada", "ada@example.com");
        using var script = new Script();

        var output = await script.RunAsync(Host.Http.BaseAddress!, """
            actors saga cancel-all --status running; echo "no filter: $?"
            actors saga cancel-all --prefix a-; echo "no status: $?"
            actors saga cancel-all --status running --prefix a- --reason 'Sold out.'; echo "cancel: $?"
            """);
        await Host.SettleAsync(cancellationToken: Cancel);

        Assert.Matches("(?s)no filter: 2.*no status: 2.*a-1 .*cancelled.*a-2 .*Sagas that match: 2. Cancelled: 2.\ncancel: 0", output);
        var sagas = await Host.Client.Sagas.ListAsync(new ListSagas { Definition = "greeting" }, Cancel);
        SagaStatus[] expected = [SagaStatus.Compensated, SagaStatus.Compensated, SagaStatus.Completed, SagaStatus.Running];
        Assert.Equal(expected, sagas.Items.Select(saga => saga.Status));
    }

    public sealed class Node : SharedHost
    {
        protected override Task<ActorsTestHost> StartAsync()
            => ActorsTestHost.StartAsync(actors => actors.AddEntity<Post>().AddEntity<PurgeWorld.Echo>().AddSaga<PurgeWorld.Greeting>());
    }
}
