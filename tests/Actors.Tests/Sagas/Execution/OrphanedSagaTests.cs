using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

public sealed class OrphanedSagaTests
{
    [Fact]
    public async Task A_caller_that_waits_need_not_wait_for_the_lease_of_a_dead_process()
    {
        var attempts = new Attempts();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddSaga<Hanging>(),
            silo =>
            {
                silo.Configuration["Actors:Sagas:Lease"] = "00:05:00";
                silo.Services.AddSingleton(attempts);
            });
        var saga = await host.Client.Sagas.StartAsync<Hanging>("h-1", new HangingInput(), cancellationToken: Cancel);
        await Eventually.HoldsAsync(() => attempts.Count == 1);

        await host.RestartAsync(crash: true);

        Assert.Equal(SagaStatus.Completed, (await saga.WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
    }

    internal sealed record HangingInput;

    internal sealed class Attempts
    {
        private int _count;

        internal int Count => Volatile.Read(ref _count);

        internal Task HangOnceAsync(CancellationToken cancellationToken)
            => Interlocked.Increment(ref _count) == 1 ? Task.Delay(Timeout.Infinite, cancellationToken) : Task.CompletedTask;
    }

    [Saga("hanging")]
    internal sealed class Hanging : SagaDefinition<HangingInput>
    {
        protected override void Build(SagaBuilder<HangingInput> saga)
            => saga.Query("work", step => step.Do<Attempts>((attempts, _, token) => attempts.HangOnceAsync(token)));
    }
}
