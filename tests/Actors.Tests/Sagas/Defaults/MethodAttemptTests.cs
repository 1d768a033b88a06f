using Actors.Sagas;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.ScriptedHost;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>The attempts of a method take turns, and its token tells it when to stop.</summary>
[Collection(nameof(ScriptedHost))]
public sealed class MethodAttemptTests(ScriptedHost host)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(11);

    private readonly TaskCompletionSource _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task A_method_that_outlasts_its_timeout_runs_once_and_its_result_counts()
    {
        var saga = await host.StartAsync<Plain>("charge", (_, _) => _gate.Task);
        await host.PassUntilAsync(saga, Timeout, found => found.Attempts >= 2);

        _gate.SetResult();

        Assert.Equal(SagaStatus.Completed, (await host.PassUntilAsync(saga, Timeout, found => found.IsFinal)).Status);
        Assert.Equal(["charge", "ship-c1"], host.Methods.CallsOf(saga.Id));
    }

    [Fact]
    public async Task A_method_is_called_again_when_its_slow_attempt_has_failed()
    {
        var saga = await host.StartAsync<Plain>("charge", (call, _) => call.IsInDoubt ? Task.CompletedTask : _gate.Task);
        await host.PassUntilAsync(saga, Timeout, found => found.Attempts >= 1);

        _gate.SetException(new IOException("Down."));

        Assert.Equal(SagaStatus.Completed, (await host.PassUntilAsync(saga, Timeout, found => found.IsFinal)).Status);
        Assert.Equal(["charge", "charge", "ship-c1"], host.Methods.CallsOf(saga.Id));
    }

    [Fact]
    public async Task An_undo_does_not_overtake_the_attempt_of_its_step()
    {
        var saga = await host.StartAsync<Plain>("charge", (_, _) => _gate.Task);
        await host.PassUntilAsync(saga, Timeout, found => found.Attempts >= 1);
        await ActAsync(saga, SagaVerb.Cancel);

        await host.PassUntilAsync(saga, Timeout, found => found.IsFinal || found.Attempts >= 2);
        Assert.Equal(["charge"], host.Methods.CallsOf(saga.Id));

        _gate.SetResult();
        Assert.Equal(SagaStatus.Compensated, (await host.PassUntilAsync(saga, Timeout, found => found.IsFinal)).Status);
        Assert.Equal(["charge", "refund"], host.Methods.CallsOf(saga.Id));
    }

    [Fact]
    public async Task A_method_that_still_runs_or_has_succeeded_cannot_be_confirmed_as_not_executed()
    {
        var saga = await host.StartAsync<Hourly>("charge", (_, _) => _gate.Task);
        await host.PassUntilAsync(saga, Timeout, found => found.NextAttemptAt is not null);
        await ActAsync(saga, SagaVerb.Pause);

        Assert.Contains("still runs", await RefusalAsync(), StringComparison.Ordinal);
        _gate.SetResult();
        await Eventually.HoldsAsync(async () => (await RefusalAsync()).Contains("has succeeded", StringComparison.Ordinal));

        await ActAsync(saga, SagaVerb.Resume);
        Assert.Equal(SagaStatus.Completed, (await EndAsync(saga)).Status);
        Assert.Equal(["charge"], host.Methods.CallsOf(saga.Id));

        async Task<string> RefusalAsync()
            => (await Assert.ThrowsAsync<ActorsException>(() => ActAsync(saga, SagaVerb.Retry, notExecuted: "charge"))).Message;
    }

    [Fact]
    public async Task The_undo_of_a_method_that_still_runs_cannot_be_skipped()
    {
        var saga = await host.StartAsync<Plain>("charge", (_, _) => _gate.Task);
        await host.PassUntilAsync(saga, Timeout, found => found.Attempts >= 1);
        await ActAsync(saga, SagaVerb.Cancel);
        await ActAsync(saga, SagaVerb.Pause);

        var refusal = await Assert.ThrowsAsync<ActorsException>(() => ActAsync(saga, SagaVerb.MarkDone));

        _gate.SetResult();
        Assert.Contains("still runs", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SagaVerb.Cancel)]
    [InlineData(SagaVerb.Terminate)]
    public async Task The_token_is_signalled_when_the_saga_gives_up_the_step(SagaVerb verb)
    {
        var entered = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        var saga = await host.StartAsync<Slow>("charge", (_, token) =>
        {
            entered.SetResult(token);
            return _gate.Task.WaitAsync(token);
        });
        var token = await entered.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        await ActAsync(saga, verb);

        await Eventually.HoldsAsync(() => token.IsCancellationRequested);
        await ServiceSaga.UntilAsync(saga, found => found.IsFinal);
        await Eventually.HoldsAsync(() => host.Warnings.With(saga.Id).Exists(line => line.Contains("its saga was cancelled")));
    }

    [Fact]
    public async Task The_token_is_signalled_by_a_timeout()
    {
        var saga = await host.StartAsync<Plain>(
            "charge", (call, token) => call.IsInDoubt ? Task.CompletedTask : _gate.Task.WaitAsync(token));

        Assert.Equal(SagaStatus.Completed, (await host.PassUntilAsync(saga, Timeout, found => found.IsFinal)).Status);
    }
}
