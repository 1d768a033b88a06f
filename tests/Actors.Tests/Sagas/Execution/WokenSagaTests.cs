using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Sagas;

public sealed class WokenSagaTests
{
    [Fact]
    public async Task A_wake_up_lasts_until_its_saga_has_a_turn_so_that_sweepers_load_no_more_than_can_run()
    {
        var limits = new ClosedBudget();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddSaga<Nap>(), silo => silo.Services.AddSingleton<SagaLimits>(limits));
        await host.Client.Sagas.StartAsync("nap", "n", "{}", cancellationToken: Cancel);
        await host.AdvanceAsync(TimeSpan.FromHours(2));
        await limits.Asked.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        var waking = host.Grains.GetRecordGrain<IRecordGrain>("saga/nap", "n").WakeAsync(Cancel);
        for (var call = 0; call < 20; call++) await host.Client.Sagas.Get("nap", "n").DescribeAsync(Cancel);

        Assert.False(waking.IsCompleted);
        limits.Turn.SetResult(Stream.Null);
        await waking.WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    internal sealed record Nothing;

    [Saga("nap")]
    internal sealed class Nap : SagaDefinition<Nothing>
    {
        protected override void Build(SagaBuilder<Nothing> saga) => saga.Delay("nap", TimeSpan.FromHours(1));
    }

    private sealed class ClosedBudget() : SagaLimits(budget: null!, Options.Create(new SagaOptions()), TimeProvider.System)
    {
        internal TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource<IDisposable> Turn { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal override Task<IDisposable> EnterBackgroundAsync(CancellationToken stopping)
        {
            Asked.TrySetResult();
            return Turn.Task.WaitAsync(stopping);
        }
    }
}
