using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>Ends a silo that was declared dead, or whose membership has failed. Orleans' own handler does not end every process.</summary>
internal sealed partial class ExitingErrorHandler(ILogger<ExitingErrorHandler> logger) : IFatalErrorHandler
{
    private const string Advice = "This silo exits. Its supervisor must restart it.";

    /// <summary>Replaces only Orleans' default. An application's handler stays, and so does that of a test cluster.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        if (services.FirstOrDefault(IsDefault) is not { } usual) return;
        services[services.IndexOf(usual)] = ServiceDescriptor.Singleton<IFatalErrorHandler, ExitingErrorHandler>();
    }

    public bool IsUnexpected(Exception exception) => exception is not ThreadAbortException;

    public void OnFatalException(object? sender = null, string? context = null, Exception? exception = null)
    {
        try
        {
            LogFatal(exception, sender, context);
        }
        finally
        {
            ProcessEnd.Now($"Fatal error in {sender}: {context}{Environment.NewLine}{Advice} {exception}".TrimEnd());
        }
    }

    private static bool IsDefault(ServiceDescriptor service)
    {
        if (service.ServiceType != typeof(IFatalErrorHandler) || service.IsKeyedService) return false;
        return service.ImplementationType?.Assembly == typeof(IFatalErrorHandler).Assembly;
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "Fatal error in {Sender}: {Context} " + Advice)]
    private partial void LogFatal(Exception? exception, object? sender, string? context);
}
