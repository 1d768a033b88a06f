using Actors.Leaders;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.Tests.Leaders;

public sealed class LeaderServiceOutageTests
{
    /// <summary>Whoever reads the role anew after an outage gives the old term its whole lease again.</summary>
    [Fact]
    public async Task A_service_leads_again_after_an_outage_without_waiting_for_its_own_former_term()
    {
        var fakes = new LeaderFakes();
        var work = new Work();
        await using var services = new ServiceCollection().AddSingleton(work).BuildServiceProvider();
        using var host = new LeaderServiceHost<Work>(
            "work", new LeaderServiceOptions { Candidate = "a" }, fakes.Leaders, services.GetRequiredService<IServiceScopeFactory>(), fakes.Time, NullLogger<LeaderServiceHost<Work>>.Instance);
        await host.StartAsync(Cancel);
        await Eventually.HoldsAsync(() => work.Terms.Count > 0);
        fakes.Grain.OnCampaign = (_, _) => Task.FromException<LeaderReply>(new TimeoutException());
        fakes.Grain.OnResign = _ => Task.FromException<LeaderReply>(new TimeoutException());
        for (var i = 0; i < 60; i++) await fakes.PassAsync(1);

        var isFree = false;
        fakes.Grain.OnResign = command =>
        {
            isFree |= command.Term == 1;
            return Task.FromResult<LeaderReply>(new LeaderReply.Left(command.Term));
        };
        fakes.Grain.OnObserve = async request =>
        {
            await Task.Delay(request.Wait, fakes.Time);
            return FakeLeaderGrain.Describe(1, "a", 1);
        };
        fakes.Grain.OnCampaign = (_, _) => Task.FromResult<LeaderReply>(
            isFree ? FakeLeaderGrain.Leading(2) : new LeaderReply.Following(1, "a", DateTimeOffset.UnixEpoch, 1));
        for (var i = 0; i < 30 && work.Terms.Count == 1; i++) await fakes.PassAsync(1);
        Assert.Equal([1, 2], work.Terms);
        await host.StopAsync(Cancel);
    }

    private sealed class Work : ILeaderService
    {
        internal List<long> Terms { get; } = [];

        public async Task RunAsync(LeaderContext context, CancellationToken stopping)
        {
            Terms.Add(context.Term);
            await Task.Delay(Timeout.InfiniteTimeSpan, stopping);
        }
    }
}
