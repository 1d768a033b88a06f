using System.Net.Http.Json;
using Actors.Faults.Telemetry;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>An exporter that does not fit the SDK's version fails without a log entry, so only the real programs show it.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(GettingStartedTests))]
public sealed class TelemetryExportTests(InstalledClone clone)
{
    [Fact]
    public async Task The_silo_sends_a_histogram_a_log_entry_and_a_trace()
    {
        await using var collector = await OtlpReceiver.StartAsync();
        await using var silo = await NodeProcess.StartSiloAsync(SettingsOf(collector), Cancel);

        using var response = await silo.Http.PutAsJsonAsync("/v1/entities/document/a", new { n = 1 }, Cancel);

        // A stop exports all that is left.
        Assert.Equal(0, await silo.StopAsync(Cancel));
        AssertReceivedAll(collector);
    }

    [Fact]
    public async Task The_template_sends_a_histogram_a_log_entry_and_a_trace()
    {
        Requires.Linux("curl");
        var machine = await clone.InstallAsync();
        await using var collector = await OtlpReceiver.StartAsync();
        var variables = string.Join(' ', SettingsOf(collector).Select(variable => $"{variable.Key}={variable.Value}"));

        await machine.RunAsync($$"""
            dotnet new actors-app -n Watched
            dotnet build Watched/Watched -o watched
            start env DOTNET_ENVIRONMENT=Development Actors__Storage__Provider=Memory {{variables}} dotnet watched/Watched.dll
            curl -sf localhost:{{machine.Port}}/v1/entities/account/alice/commands/open --json '{"owner":"Alice"}'
            stop
            """, Cancel);

        AssertReceivedAll(collector);
    }

    private static Dictionary<string, string> SettingsOf(OtlpReceiver collector)
        => new(collector.Settings) { ["OTEL_TRACES_SAMPLER"] = "always_on" };

    private static void AssertReceivedAll(OtlpReceiver collector)
    {
        Assert.Contains(collector.Histograms, name => name.StartsWith("actors.", StringComparison.Ordinal));
        Assert.NotEmpty(collector.LogEntries);
        Assert.Contains(collector.All, span => span.Scope.StartsWith("Actors", StringComparison.Ordinal));
    }
}
