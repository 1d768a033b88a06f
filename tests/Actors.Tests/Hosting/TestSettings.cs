using Actors.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Hosting;

/// <summary>A server that checks its settings and is never started, so it calls no address in them.</summary>
internal sealed class TestSettings : IAsyncDisposable
{
    private readonly WebApplication _server;

    private TestSettings(string[] settings, string[] arguments, bool isFrontEnd = false)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddInMemoryCollection(
            settings.Select(setting => setting.Split('=', 2)).ToDictionary(pair => pair[0], string? (pair) => pair[1]));
        builder.Configuration.AddCommandLine(arguments);
        builder.Logging.AddFakeLogging();
        builder.WebHost.UseKestrelCore();
        if (isFrontEnd)
        {
            builder.AddActorsClient();
            builder.AddActorsHttp();
        }
        else
        {
            builder.AddActorsServer();
        }

        builder.AddActorsTelemetry();
        _server = builder.Build();
    }

    /// <summary>The lines with which the start is refused.</summary>
    internal List<string> Faults { get; private set; } = [];

    internal List<string> Warnings => LinesOf(LogLevel.Warning);

    /// <param name="settings">Each as <c>key=value</c>.</param>
    internal static Task<TestSettings> CheckAsync(params string[] settings) => CheckAsync(new TestSettings(settings, []));

    /// <param name="settings">Each as <c>key=value</c>.</param>
    internal static Task<TestSettings> CheckFrontEndAsync(params string[] settings)
        => CheckAsync(new TestSettings(settings, [], isFrontEnd: true));

    /// <param name="line">The arguments, separated by spaces.</param>
    internal static Task<TestSettings> CheckArgumentsAsync(string line) => CheckAsync(new TestSettings([], line.Split(' ')));

    private static Task<TestSettings> CheckAsync(TestSettings checks)
    {
        try
        {
            checks._server.Services.GetRequiredService<StartGate>().Check();
        }
        catch (Exception exception) when (ActorsApplication.Faults(exception) is { Count: > 0 } faults)
        {
            checks.Faults = [.. faults.Distinct()];
        }

        return Task.FromResult(checks);
    }

    internal List<string> LinesOf(LogLevel level)
        => [.. _server.Services.GetFakeLogCollector().GetSnapshot().Where(line => line.Level == level).Select(line => line.Message)];

    internal TOptions Get<TOptions>()
        where TOptions : class
        => _server.Services.GetRequiredService<IOptions<TOptions>>().Value;

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
