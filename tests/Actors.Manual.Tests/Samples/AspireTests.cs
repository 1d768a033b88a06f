using System.Diagnostics;
using Actors.Tests.Support;
using Aspire.Hosting.Testing;

namespace Actors.Manual.Tests.Samples;

[Collection(WithProcesses.Name)]
[SecondTier]
public sealed class AspireTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public AspireTests()
    {
        // The orchestrator inherits these. It looks for a container engine, and must not find one of this machine.
        Environment.SetEnvironmentVariable("DOCKER_HOST", $"unix://{_folder.Path}/none.sock");
        Environment.SetEnvironmentVariable("CONTAINER_HOST", $"unix://{_folder.Path}/none.sock");
        Environment.SetEnvironmentVariable("DOTNET_CLI_TELEMETRY_OPTOUT", "true");
        Environment.SetEnvironmentVariable("DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE", "true");
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_AppHost_runs_a_server_and_a_web_API_with_health_traces_and_a_link_to_the_console()
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(4));
        var cancel = deadline.Token;
        await using var traces = new TraceReceiver();
        await traces.StartAsync();
        string[] settings =
        [
            $"--Data={_folder.Path}",
            $"--ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL={traces.Url}",
            "--ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true",
            "--ASPIRE_VERSION_CHECK_DISABLED=true",
            "--Logging:LogLevel:Default=Warning",
        ];

        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.AppHost>(settings, cancel);
        await using var app = await builder.BuildAsync(cancel);
        await app.StartAsync(cancel);
        var server = await app.ResourceNotifications.WaitForResourceHealthyAsync("actors", cancel);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("api", cancel);

        using var api = app.CreateHttpClient("api");
        var traceId = ActivityTraceId.CreateRandom().ToString();
        api.DefaultRequestHeaders.Add("traceparent", $"00-{traceId}-{ActivitySpanId.CreateRandom()}-01");
        using var visit = await api.PostAsync("/visits/home", null, cancel);
        Assert.Equal("""{"value":1}""", await visit.Content.ReadAsStringAsync(cancel));

        using var actors = app.CreateHttpClient("actors", "http");
        Assert.Contains("""{"value":1}""", await actors.GetStringAsync("/v1/entities/counter/home", cancel), StringComparison.Ordinal);
        Assert.Contains("/readyz", Assert.Single(server.Snapshot.HealthReports).Name, StringComparison.Ordinal);
        await Eventually.ReadAsync(() => Task.FromResult(traces.ServicesOf(traceId)), services => services == "actors api");

        var link = Assert.Single(server.Snapshot.Urls, url => url.DisplayProperties.DisplayName == "Console");
        using var console = await actors.GetAsync(link.Url, cancel);
        Assert.Equal("text/html", console.EnsureSuccessStatusCode().Content.Headers.ContentType?.MediaType);
    }
}
