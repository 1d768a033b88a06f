using Actors.Testing;
using Orleans.Configuration;

namespace Actors.Tests.Calls;

[SecondTier]
public sealed class ShortResponseTimeoutTests
{
    [Fact]
    public async Task A_wait_that_outlasts_the_applications_response_timeout_ends_with_its_answer()
    {
        await using var host = await ActorsTestHost.StartAsync(
            silo: silo => silo.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = TimeSpan.FromSeconds(2)));
        await using var held = await host.Client.Locks.AcquireAsync("report", cancellationToken: Cancel);
        var role = await host.Client.Leaders.DescribeAsync("billing", Cancel);
        var wait = TimeSpan.FromSeconds(4.5);

        var trying = host.Client.Locks.TryAcquireAsync("report", wait: wait, cancellationToken: Cancel);
        var watching = host.Client.Leaders.WaitAsync("billing", role.Version, wait, Cancel);

        Assert.Null(await trying);
        Assert.Equal(role.Version, (await watching).Version);
    }
}
