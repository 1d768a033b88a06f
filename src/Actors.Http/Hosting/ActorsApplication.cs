using System.Diagnostics.CodeAnalysis;
using System.Text;
using Actors.Hosting;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Runs a web application as a server of its own, and explains why it cannot start.</summary>
public static class ActorsApplication
{
    /// <summary>The exit code when a restart cannot help: somebody must correct the settings, the storage or the program.</summary>
    public const int CannotStart = StartRefusedException.ExitCode;

    private const string HostCategory = "Microsoft.Extensions.Hosting.Internal.Host";

    /// <summary>
    /// Calls <c>WebApplication.CreateBuilder</c>, which throws if a file such as <c>appsettings.json</c> has a syntax error. In that
    /// case this method writes one line to standard error and returns false.
    /// </summary>
    /// <param name="options">The options of the application.</param>
    /// <param name="builder">The builder, or null if the settings cannot be read.</param>
    /// <example>
    /// <code>
    /// var start = new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory };
    /// if (!ActorsApplication.TryCreateBuilder(start, out var builder)) return ActorsApplication.CannotStart;
    /// </code>
    /// </example>
    public static bool TryCreateBuilder(WebApplicationOptions options, [NotNullWhen(true)] out WebApplicationBuilder? builder)
    {
        ArgumentNullException.ThrowIfNull(options);
        try
        {
            builder = WebApplication.CreateBuilder(options);
        }
        catch (Exception exception) when (SettingsSources.Explain(exception) is { } fault)
        {
            if (TestFactory.RunsProgram()) throw new ActorsSetupException(fault, exception);
            Console.Error.WriteLine(fault);
            builder = null;
            return false;
        }

        SettingsSources.RefuseUnreadFile(builder, Environment.CurrentDirectory);
        return true;
    }

    /// <summary>
    /// Builds the application, maps the HTTP API and runs until the process stops. Returns the exit code: 0 after a stop. After a
    /// failed start, it writes the reason to standard error, and returns 3 if a restart may help, otherwise <see cref="CannotStart"/>.
    /// With the argument <c>ready</c>, the program
    /// only checks whether the process with the same settings is ready, and returns 0 if it is. Use this for health checks of containers.
    /// </summary>
    /// <param name="builder">A web application with <c>AddActorsServer</c>, or with <c>AddActorsClient</c> and <c>AddActorsHttp</c>.</param>
    /// <param name="configure">Adds endpoints and middleware of your own.</param>
    /// <example>
    /// <code>
    /// var builder = WebApplication.CreateBuilder(args);
    /// builder.AddActorsServer(actors => actors.AddEntity&lt;Account&gt;());
    /// return await builder.RunActorsAsync(app => app.MapGet("/", () => "Hello"));
    /// </code>
    /// </example>
    public static async Task<int> RunActorsAsync(this WebApplicationBuilder builder, Action<WebApplication>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (ReadyProbe.IsAsked(Environment.GetCommandLineArgs()[1..])) return await ReadyProbe.AskAsync(builder.Configuration).ConfigureAwait(false);
        var isUnderFactory = TestFactory.RunsProgram();
        builder.ConfigureServer();
        var (started, stopping) = (CancellationToken.None, CancellationToken.None);

        // The host would log the exception of a failed start, with 50 lines of stack trace. It is explained below, or ends the process.
        builder.Logging.AddFilter(HostCategory, level => level >= (started.IsCancellationRequested ? LogLevel.Warning : LogLevel.Critical));
        try
        {
            var application = builder.Build();
            await using var disposed = application.ConfigureAwait(false);
            (started, stopping) = (application.Lifetime.ApplicationStarted, application.Lifetime.ApplicationStopping);
            application.MapServer(configure);
            ReadyLine.Print(application);
            await StartAsync(application).ConfigureAwait(false);
            await application.WaitForShutdownAsync().ConfigureAwait(false);
            return 0;
        }
        catch (Exception exception) when (Explain(exception) is { Count: > 0 } faults)
        {
            if (isUnderFactory) throw new ActorsSetupException(string.Join(Environment.NewLine, faults), exception);
            foreach (var fault in faults) await Console.Error.WriteLineAsync(fault).ConfigureAwait(false);
            return FailedStart.ExitCodeOf(exception);
        }
        catch (Exception exception) when (stopping.IsCancellationRequested && IsCancellation(exception))
        {
            // The process was stopped during its start.
            return 0;
        }

        List<string> Explain(Exception exception)
        {
            var faults = Faults(exception);
            if (faults.Count > 0 || started.IsCancellationRequested) return faults;
            return FrameworkSettings.Explain(exception, builder.Configuration);
        }
    }

    // The silo starts before the web server. If that fails, the silo must leave its cluster: the others would otherwise wait for it.
    internal static async Task StartAsync(WebApplication application)
    {
        try
        {
            await application.StartAsync().ConfigureAwait(false);
        }
        catch
        {
            await application.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>Configures a process that does nothing else but serve the API.</summary>
    internal static void ConfigureServer(this WebApplicationBuilder builder)
    {
        builder.UseActorsUrls();

        // The settings are validated before the API is mapped, and what is allowed depends on it.
        builder.Services.AddSingleton(new MappedApi { IsMapped = true, Routes = MappedRoutes.ApiWithoutLogin });
        ShutdownDefault.AddTo(builder);
        builder.WebHost.ConfigureKestrel(Limit);
        builder.Services.Configure<SocketTransportOptions>(sockets => sockets.CreateBoundListenSocket = VanishedCallers.Listen);
        GatedTransport.AddTo(builder.Services);
    }

    /// <summary>
    /// Listens at <c>Actors:Http:Urls</c>. If that is not set, the application keeps the addresses that it has, and otherwise gets the default.
    /// </summary>
    internal static void UseActorsUrls(this WebApplicationBuilder builder)
    {
        var configuration = builder.Configuration;
        string[] own = ["urls", "http_ports", "https_ports"];
        var urls = configuration["Actors:Http:Urls"];
        if (urls is null && (own.Any(key => !string.IsNullOrEmpty(configuration[key])) || configuration.GetSection("Kestrel:Endpoints").GetChildren().Any())) return;
        builder.WebHost.UseUrls(urls ?? new ActorsHttpOptions().Urls);
    }

    private static void Limit(KestrelServerOptions kestrel)
    {
        // Kestrel reads settings before the host validates them. Validate all of them here, so that every error is reported at once.
        kestrel.ApplicationServices.GetService<StartGate>()?.Check();
        kestrel.AddServerHeader = false;

        // Accept any byte here. The code that reads a header refuses invalid values with a problem.
        kestrel.RequestHeaderEncodingSelector = static _ => Encoding.Latin1;
    }

    internal static bool IsCancellation(Exception exception) => exception is OperationCanceledException
        || (exception is AggregateException many && many.Flatten().InnerExceptions.All(inner => inner is OperationCanceledException));

    internal static List<string> Faults(Exception exception) => exception switch
    {
        OptionsValidationException options => [.. options.Failures],
        AggregateException many => [.. many.InnerExceptions.SelectMany(Faults)],
        IOException { InnerException: AddressInUseException } =>
            [$"{exception.Message} Stop the process that uses the address, or set Actors:Http:Urls (Actors__Http__Urls) to another address."],
        _ => Chain(exception).OfType<ActorsSetupException>().Select(fault => fault.Message).Take(1).ToList(),
    };

    internal static IEnumerable<Exception> Chain(Exception exception)
    {
        for (var inner = exception; inner is not null; inner = inner.InnerException) yield return inner;
    }
}
