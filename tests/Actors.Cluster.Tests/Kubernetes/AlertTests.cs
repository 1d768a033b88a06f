using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

[SecondTier]
public sealed class AlertTests
{
    [Fact]
    public async Task An_alert_fires_when_no_silo_or_front_end_is_left()
    {
        Requires.Posix("promtool");
        using var tools = new Tools();

        await tools.RunAsync("promtool", "test", "rules", Path.Combine(Repository.Root, "deploy", "prometheus", "rules.test.yaml"));
    }
}
