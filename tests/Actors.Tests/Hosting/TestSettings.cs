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
    private readonly Func<IServiceProvider, object> _createUnknownSettings;

    private TestSettings(string[] settings, string[] arguments)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddInMemoryCollection(
            settings.Select(setting => setting.Split('=', 2)).ToDictionary(pair => pair[0], string? (pair) => pair[1]));
        builder.Configuration.AddCommandLine(arguments);
        builder.Logging.AddFakeLogging();
        builder.WebHost.UseKestrelCore();
        builder.AddActorsServer();
        builder.AddActorsTelemetry();
        _server = builder.Build();

        // Asking for all hosted services would create the silo.
        _createUnknownSettings = builder.Services.Where(service => service.ServiceType == typeof(IHostedService))
            .Select(service => service.ImplementationFactory).Single(create => create?.Method.ReturnType == typeof(UnknownSettings))!;
    }

    /// <summary>The lines with which the start is refused.</summary>
    internal List<string> Faults { get; private set; } = [];

    internal List<string> Warnings =>
    [
        .. _server.Services.GetFakeLogCollector().GetSnapshot().Where(line => line.Level == LogLevel.Warning).Select(line => line.Message),
    ];

    /// <param name="settings">Each as <c>key=value</c>.</param>
    internal static Task<TestSettings> CheckAsync(params string[] settings) => CheckAsync(new TestSettings(settings, []));

    /// <param name="line">The arguments, separated by spaces.</param>
    internal static Task<TestSettings> CheckArgumentsAsync(string line) => CheckAsync(new TestSettings([], line.Split(' ')));

    private static async Task<TestSettings> CheckAsync(TestSettings checks)
    {
        var services = checks._server.Services;
        try
        {
            services.GetRequiredService<IStartupValidator>().Validate();
            await ((IHostedService)checks._createUnknownSettings(services)).StartAsync(CancellationToken.None);
        }
        catch (Exception exception) when (ActorsApplication.Faults(exception) is { Count: > 0 } faults)
        {
            checks.Faults = [.. faults.Distinct()];
        }

        return checks;
    }

    internal TOptions Get<TOptions>()
        where TOptions : class
        => _server.Services.GetRequiredService<IOptions<TOptions>>().Value;

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
