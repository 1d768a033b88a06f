using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;

namespace Actors.Hosting;

/// <summary>Chooses the exit code of a start that has failed for a known reason.</summary>
internal static class FailedStart
{
    internal static int ExitCodeOf(Exception exception) => MayPass(exception) ? ProcessEnd.StartAgain : ActorsApplication.CannotStart;

    private static bool MayPass(Exception exception) => exception switch
    {
        ActorsSetupException setup => setup.IsTransient,

        // A predecessor holds the web server's port, or the network is not up yet.
        AddressInUseException or SocketException { SocketErrorCode: not SocketError.AccessDenied } => true,
        AggregateException many => !many.InnerExceptions.Any(NeedsOperator) && many.InnerExceptions.Any(MayPass),
        _ => exception.InnerException is { } inner && MayPass(inner),
    };

    private static bool NeedsOperator(Exception exception) => ActorsApplication.Faults(exception).Count > 0 && !MayPass(exception);
}
