using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Prints <c>Actors is ready: URL</c> when the API accepts requests. Scripts wait for this line.</summary>
internal static partial class ReadyLine
{
    internal static void Print(WebApplication application) => application.Lifetime.ApplicationStarted.Register(() =>
    {
        if (BuildTool.IsRunning) return;

        // With JSON logs every line has to be JSON.
        var isJson = application.Services.GetRequiredService<IOptions<ActorsLoggingOptions>>().Value.Format == ActorsLoggingOptions.Json;
        foreach (var address in application.Urls)
        {
            if (isJson) LogReady(application.Logger, address);
            else Console.Out.WriteLine($"Actors is ready: {address}");
        }
    });

    [LoggerMessage(Level = LogLevel.Information, Message = "Actors is ready: {Address}")]
    private static partial void LogReady(ILogger logger, string address);
}
