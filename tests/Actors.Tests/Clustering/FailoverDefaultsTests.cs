using System.Globalization;
using System.Text.RegularExpressions;
using Actors.Calls;
using Actors.Clustering;
using Actors.Tests.Layout;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.TestingHost;

namespace Actors.Tests.Clustering;

public sealed class FailoverDefaultsTests
{
    private readonly ActorsClientOptions _client = new();

    [Fact]
    public void A_call_outlasts_the_failover_of_a_frozen_silo_and_an_attempt_that_was_lost_in_it()
    {
        var membership = Read<ClusterMembershipOptions>(_ => { });

        var silence = membership.MaxProbeTimeout * (membership.NumMissedProbesLimit + 1);
        var failover = silence + new FailoverOptions().SlowSiloTimeout + membership.TableRefreshTimeout;
        var needed = failover + (_client.AttemptTimeout * 8) + _client.AttemptTimeout;

        Assert.InRange(needed, TimeSpan.Zero, _client.CallTimeout);
    }

    [Theory]
    [InlineData(null, null, null, "0.5 1 1")]
    [InlineData(5d, null, null, "2.5 5 20")]
    [InlineData(null, 3d, null, "3 3 12")]
    [InlineData(null, null, 4d, "0.5 1 4")]
    public void A_probe_setting_of_the_application_wins_and_leaves_a_valid_range(double? timeout, double? min, double? max, string expected)
    {
        var probes = Read<ClusterMembershipOptions>(options =>
        {
            if (timeout is not null) options.ProbeTimeout = TimeSpan.FromSeconds(timeout.Value);
            if (min is not null) options.MinProbeTimeout = TimeSpan.FromSeconds(min.Value);
            if (max is not null) options.MaxProbeTimeout = TimeSpan.FromSeconds(max.Value);
        });

        TimeSpan[] range = [probes.MinProbeTimeout, probes.ProbeTimeout, probes.MaxProbeTimeout];
        Assert.Equal(expected, string.Join(' ', range.Select(time => time.TotalSeconds.ToString(CultureInfo.InvariantCulture))));
    }

    [Fact]
    public void A_silo_of_the_applications_own_keeps_its_response_timeout_and_blocks_no_grain_of_a_dead_silo()
    {
        Assert.Equal(TimeSpan.FromSeconds(30), Read<SiloMessagingOptions>(_ => { }).ResponseTimeout);
        Assert.Equal(TimeSpan.Zero, Read<GrainDirectoryOptions>(_ => { }).RangeLeaseDuration);
    }

    [Theory]
    [InlineData(0, 12)]
    [InlineData(6, 12)]
    [InlineData(30, 36)]
    public void A_system_call_outlasts_the_grace_of_a_frozen_silo(int grace, int seconds)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration["Actors:Clustering:SlowSiloTimeout"] = $"{TimeSpan.FromSeconds(grace)}";
        builder.UseOrleans(silo => silo.AddActors().UseRedisClustering("127.0.0.1:1"));
        using var services = builder.Services.BuildServiceProvider();

        Assert.Equal(seconds, services.GetRequiredService<IOptions<SiloMessagingOptions>>().Value.SystemResponseTimeout.TotalSeconds);
    }

    [Fact]
    public void AddActorsServer_keeps_a_response_timeout_that_was_set_before_it()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Services.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = TimeSpan.FromSeconds(30));
        using var services = builder.AddActorsServer().Services.BuildServiceProvider();

        Assert.Equal(30, services.GetRequiredService<IOptions<SiloMessagingOptions>>().Value.ResponseTimeout.TotalSeconds);
    }

    [Fact]
    public void A_cluster_on_localhost_keeps_the_values_of_Orleans()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.UseOrleans(silo => silo.AddActors().UseLocalhostClustering());
        using var services = builder.Services.BuildServiceProvider();

        Assert.Equivalent(new ClusterMembershipOptions(), services.GetRequiredService<IOptions<ClusterMembershipOptions>>().Value);
    }

    [Fact]
    public async Task A_test_cluster_without_the_guard_against_false_deaths_keeps_the_values_of_Orleans()
    {
        var builder = new InProcessTestClusterBuilder(1).ConfigureSilo((_, silo) => silo.AddActors(actors => actors.UseMemory()));
        builder.Options.ConfigureFileLogging = false;
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);

        Assert.Equivalent(new ClusterMembershipOptions(), MembershipOf(cluster.Silos[0]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [SecondTier]
    public async Task A_silo_with_Orleans_heartbeats_does_not_look_stale_between_them(bool hasActors)
    {
        var (isPlain, rare) = (false, new ClusterMembershipOptions().IAmAliveTablePublishTimeout);
        var builder = new InProcessTestClusterBuilder(1).AddActors();
        builder.ConfigureSilo((_, silo) =>
        {
            if (!isPlain) return;
            silo.Configure<ClusterMembershipOptions>(options => options.IAmAliveTablePublishTimeout = rare);
            if (!hasActors) silo.Services.PostConfigure<SiloMetadata>(Clear);
        });
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var membership = MembershipOf(cluster.Silos[0]);
        await Eventually.HoldsAsync(() => StaleAfter() == TimeSpan.FromSeconds(6));

        isPlain = true;
        var plain = await cluster.StartAdditionalSiloAsync();
        await Eventually.HoldsAsync(() => StaleAfter() > rare);

        await cluster.StopSiloAsync(plain, Cancel);
        await Eventually.HoldsAsync(() => StaleAfter() == TimeSpan.FromSeconds(6));

        TimeSpan StaleAfter() => membership.IAmAliveTablePublishTimeout * membership.NumMissedTableIAmAliveLimit;

        static void Clear(SiloMetadata metadata)
            => typeof(SiloMetadata).GetProperty(nameof(metadata.Metadata))!.SetValue(metadata, metadata.Metadata.Clear());
    }

    [Fact]
    public void A_client_of_this_Orleans_can_be_made_to_read_its_gateways() => Assert.NotNull(GatewayWatch.Refresh);

    [Fact]
    public void The_load_balancer_outlasts_the_longest_poll_and_its_call()
    {
        var nginx = File.ReadAllText(Path.Combine(Yaml.Folder, "nginx", "actors.conf"));
        var seconds = int.Parse(Regex.Match(nginx, @"proxy_read_timeout (\d+)s;").Groups[1].Value, CultureInfo.InvariantCulture);

        Assert.InRange(TimeSpan.FromSeconds(60) + _client.CallTimeout, TimeSpan.Zero, TimeSpan.FromSeconds(seconds - 1));
    }

    private static ClusterMembershipOptions MembershipOf(InProcessSiloHandle silo)
        => silo.ServiceProvider.GetRequiredService<IOptions<ClusterMembershipOptions>>().Value;

    /// <summary>The application's setting comes before <c>AddActors</c>, and its membership after.</summary>
    private static TOptions Read<TOptions>(Action<TOptions> own)
        where TOptions : class
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.UseOrleans(silo => silo.Configure(own).AddActors().UseRedisClustering("127.0.0.1:1"));
        using var services = builder.Services.BuildServiceProvider();
        return services.GetRequiredService<IOptions<TOptions>>().Value;
    }
}
