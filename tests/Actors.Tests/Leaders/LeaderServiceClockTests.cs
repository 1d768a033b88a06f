using Actors.Calls;
using Actors.Leaders;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Leaders;

public sealed class LeaderServiceClockTests
{
    /// <summary>The client's clock counts while the machine sleeps; the process's own does not, and would trust a term that another leads.</summary>
    [Fact]
    public async Task A_service_holds_its_term_by_the_clients_clock()
    {
        var clientTime = new FakeTimeProvider();
        var grain = new FakeLeaderGrain();
        var calls = new GrainCalls(FakeGrainFactory.For(grain), Options.Create(new ActorsClientOptions()), clientTime);
        var work = new Work();
        await using var services = new ServiceCollection()
            .AddLogging()
            .AddSingleton(TimeProvider.System)
            .AddSingleton(calls)
            .AddSingleton(new ActorsClient(calls, clientTime))
            .AddSingleton(work)
            .AddLeaderService<Work>("work")
            .BuildServiceProvider();
        var host = services.GetRequiredService<IHostedService>();
        await host.StartAsync(Cancel);
        await work.Started.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        grain.OnCampaign = (_, _) => new TaskCompletionSource<LeaderReply>().Task;

        await clientTime.PassAsync(seconds: 15);

        await work.Ended.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        await host.StopAsync(Cancel);
    }

    private sealed class Work : ILeaderService
    {
        internal TaskCompletionSource Started { get; } = new();

        internal TaskCompletionSource Ended { get; } = new();

        public async Task RunAsync(LeaderContext context, CancellationToken stopping)
        {
            Started.TrySetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Ended.TrySetResult();
        }
    }
}
