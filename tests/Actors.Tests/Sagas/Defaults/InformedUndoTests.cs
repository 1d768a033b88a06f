using Actors.Sagas;
using static Actors.Tests.Sagas.ScriptedHost;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>With any defaults, an undo knows what its step did.</summary>
[Collection(nameof(ScriptedHost))]
public sealed class InformedUndoTests(ScriptedHost host)
{
    [Fact]
    public async Task An_undo_that_asks_for_a_result_has_its_step_decided_first()
    {
        var saga = await host.StartAsync<Guarded>(
            "charge", (call, _) => call.IsInDoubt ? Task.CompletedTask : throw new IOException("The reply is lost."));

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(saga)).Status);
        Assert.Equal(["charge", "charge", "refund-c1"], host.Methods.CallsOf(saga.Id));
    }

    [Theory]
    [InlineData(402, 0)]
    [InlineData(200, 1)]
    public async Task A_method_undoes_a_request_only_if_that_was_executed(int status, int credits)
    {
        await using var till = await OpenAsync(host);
        till.Answer((503, ""), (status, "{}"));
        var saga = await till.StartAsync<Credited>();

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(saga)).Status);
        Assert.Equal(["/charge", "/charge"], till.Paths);
        Assert.Equal(credits, host.Methods.CallsOf(saga.Id).Length);
    }

    [Fact]
    public async Task A_step_that_changed_nothing_is_not_undone()
    {
        await using var till = await OpenAsync(host);
        var coupon = $"{Guid.NewGuid():N}";
        var first = await till.StartAsync<Discount>(coupon);
        await EndAsync(first);

        var second = await till.StartAsync<Discount>(coupon);

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(second)).Status);
        Assert.Equal(["credit"], host.Methods.CallsOf(first.Id));
        Assert.Empty(host.Methods.CallsOf(second.Id));
    }
}
