using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Manual.Tests.Operations;

#pragma warning disable ORLEANS0010 // Aliases are optional, and the manual leaves them out.
public interface ITillGrain : IGrainWithStringKey
{
    [Repeatable]
    Task<long> SellAsync(long price);
}

[GenerateSerializer]
public sealed class Till
{
    [Id(0)]
    public Dictionary<string, long> Sales { get; set; } = [];

    [Id(1)]
    public long Total { get; set; }
}

#pragma warning restore ORLEANS0010

public sealed class TillGrain([PersistentState("till")] IPersistentState<Till> till) : Grain, ITillGrain
{
    public async Task<long> SellAsync(long price)
    {
        if (till.State.Sales.TryAdd(RepeatableCall.RequestId, price)) till.State.Total += price;

        // Also for a repeat: the first attempt's write may have failed.
        await till.WriteStateAsync();
        return till.State.Total;
    }
}

[SecondTier]
public sealed class FailoverExamples
{
    [Fact]
    public async Task A_sale_whose_answer_is_lost_counts_once()
    {
        var loss = new FirstAnswerLoss();
        await using var host = await ActorsTestHost.StartAsync(silo: silo => silo.Services.AddSingleton<IIncomingGrainCallFilter>(loss));
        var till = host.Grains.GetGrain<ITillGrain>("front");

        Assert.Equal(5, await till.SellAsync(5));
        Assert.Equal(10, await till.SellAsync(5));
        Assert.Equal(3, loss.Calls);
    }

    [Fact]
    public void The_values_of_Orleans_can_be_kept()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.UseOrleans(silo => KeepValues(silo.AddActors()));
        using var services = builder.Services.BuildServiceProvider();

        Assert.Equivalent(new ClusterMembershipOptions(), services.GetRequiredService<IOptions<ClusterMembershipOptions>>().Value);
        var lease = services.GetRequiredService<IOptions<GrainDirectoryOptions>>().Value.RangeLeaseDuration;
        Assert.Equal(new GrainDirectoryOptions().RangeLeaseDuration, lease);
    }

    private static void KeepValues(ISiloBuilder silo)
    {
        silo.Configure<ClusterMembershipOptions>(membership =>
        {
            membership.ProbeTimeout = TimeSpan.FromSeconds(5);
            membership.NumMissedProbesLimit = 3;
            membership.TableRefreshTimeout = TimeSpan.FromSeconds(60);
            membership.IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(30);
        });
        silo.Configure<GrainDirectoryOptions>(directory => directory.RangeLeaseDuration = TimeSpan.FromSeconds(30));
        silo.Configure<SiloMessagingOptions>(messaging => messaging.SystemResponseTimeout = TimeSpan.FromSeconds(30));
    }

    private sealed class FirstAnswerLoss : IIncomingGrainCallFilter
    {
        internal int Calls { get; private set; }

        public async Task Invoke(IIncomingGrainCallContext context)
        {
            await context.Invoke();
            if (context.Grain is TillGrain && ++Calls == 1) throw new TimeoutException();
        }
    }
}
