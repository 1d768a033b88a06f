using System.Globalization;
using System.Text.RegularExpressions;
using Actors.Clustering;
using Actors.Tests.Layout;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Tests.Clustering;

public sealed class FailoverDefaultsTests
{
    private readonly ActorsClientOptions _client = new();

    [Fact]
    public void A_call_outlasts_the_failover_of_a_frozen_silo_and_an_attempt_that_was_lost_in_it()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.UseOrleans(silo => silo.UseFastFailover());
        using var services = builder.Services.BuildServiceProvider();
        var membership = services.GetRequiredService<IOptions<ClusterMembershipOptions>>().Value;

        var silence = membership.MaxProbeTimeout * (membership.NumMissedProbesLimit + 1);
        var failover = silence + new FailoverOptions().SlowSiloTimeout + membership.TableRefreshTimeout;
        var needed = failover + ClientMembershipExtensions.ResponseTimeout + _client.AttemptTimeout;

        Assert.InRange(needed, TimeSpan.Zero, _client.CallTimeout);
    }

    [Fact]
    public void The_load_balancer_outlasts_the_longest_poll_and_its_call()
    {
        var nginx = File.ReadAllText(Path.Combine(Yaml.Folder, "nginx", "actors.conf"));
        var seconds = int.Parse(Regex.Match(nginx, @"proxy_read_timeout (\d+)s;").Groups[1].Value, CultureInfo.InvariantCulture);

        Assert.InRange(TimeSpan.FromSeconds(60) + _client.CallTimeout, TimeSpan.Zero, TimeSpan.FromSeconds(seconds - 1));
    }
}
