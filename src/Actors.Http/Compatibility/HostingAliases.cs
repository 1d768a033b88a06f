using System.ComponentModel;
using Actors.Clustering;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace Actors.Hosting;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class HostingAliases
{
    [Obsolete("AddActorsServer and AddActorsClient propagate traces themselves."), EditorBrowsable(EditorBrowsableState.Never)]
    public static bool IsTraced(this IConfiguration configuration) => ClusteringOptionsExtensions.IsTraced(configuration);

    [Obsolete("Use builder.RunActorsAsync."), EditorBrowsable(EditorBrowsableState.Never)]
    public static async Task<int> RunActorsAsync(this WebApplication application, Func<Exception, string?>? explain = null)
    {
        ArgumentNullException.ThrowIfNull(application);
        var stopping = application.Lifetime.ApplicationStopping;
        try
        {
            await using var disposed = application.ConfigureAwait(false);
            await ActorsApplication.StartAsync(application).ConfigureAwait(false);
            await application.WaitForShutdownAsync().ConfigureAwait(false);
            return 0;
        }
        catch (Exception exception) when (Faults(exception, explain) is { Count: > 0 } faults)
        {
            foreach (var fault in faults) await Console.Error.WriteLineAsync(fault).ConfigureAwait(false);
            return FailedStart.ExitCodeOf(exception);
        }
        catch (Exception exception) when (stopping.IsCancellationRequested && ActorsApplication.IsCancellation(exception))
        {
            return 0;
        }
    }

    private static List<string> Faults(Exception exception, Func<Exception, string?>? explain)
    {
        if (exception is AggregateException many) return [.. many.InnerExceptions.SelectMany(inner => Faults(inner, explain))];

        var known = ActorsApplication.Faults(exception);
        if (known.Count > 0 || explain is null) return known;
        return [.. ActorsApplication.Chain(exception).Select(explain).OfType<string>().Take(1)];
    }
}
