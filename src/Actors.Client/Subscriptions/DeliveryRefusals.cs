using Actors.Calls;
using Actors.Commands;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>
/// The refusals that entities have given to the commands of one delivery. Those that the subscriber has handled are stored afterwards, so
/// that a repeat of the event takes the same path. The README of the entities' inbox says what that guarantees.
/// </summary>
internal sealed partial class DeliveryRefusals(string subscription, GrainCalls calls, ILogger logger)
{
    private readonly Lock _gate = new();
    private readonly List<RefusedSend> _refused = [];

    /// <summary>The number of refusals so far.</summary>
    internal int Count
    {
        get
        {
            lock (_gate) return _refused.Count;
        }
    }

    internal void Add(RefusedSend send)
    {
        lock (_gate) _refused.Add(send);
    }

    /// <summary>Stores the refusals that the subscriber has handled. If that fails, it logs a warning.</summary>
    /// <param name="escaped">What the subscriber has thrown; null if it has returned.</param>
    internal Task StoreHandledAsync(Exception? escaped) => Task.WhenAll(FindHandled(escaped).Select(StoreAsync));

    private static bool Contains(Exception? thrown, Exception wanted) => thrown switch
    {
        null => false,
        AggregateException several => several.InnerExceptions.Any(inner => Contains(inner, wanted)),
        _ => thrown == wanted || Contains(thrown.InnerException, wanted),
    };

    /// <summary>
    /// Task.WhenAll throws only one of its exceptions. So if a refusal has escaped, only those that had arrived before its command was sent
    /// count as handled.
    /// </summary>
    private List<RefusedSend> FindHandled(Exception? escaped)
    {
        lock (_gate)
        {
            var unhandled = _refused.Where(send => Contains(escaped, send.Exception));
            var handled = unhandled.Min(send => (int?)send.RefusalsBefore) ?? _refused.Count;
            return _refused[..handled];
        }
    }

    private async Task StoreAsync(RefusedSend send)
    {
        var call = DurableCommand.ForHandledRefusal(send.Call, send.Exception.Refusal);
        try
        {
            // The subscriber has acted on the refusal, so a delivery that was cancelled must store it too. The call has its own time limit.
            var storing = calls.InvokeAsync(attempt => send.Target.ExecuteAsync(call, attempt), repeatable: true, CancellationToken.None);
            var reply = await storing.ConfigureAwait(false);
            var isStored = reply is CommandReply.Refused refused && refused.Refusal.Code == send.Exception.Code;
            if (!isStored) LogNotStored(exception: null, subscription, call.Command, send.Exception.RefusedBy, call.RequestId);
        }
        catch (ActorsException exception)
        {
            // Failing the delivery would cause the very repeat that is now unsafe.
            LogNotStored(exception, subscription, call.Command, send.Exception.RefusedBy, call.RequestId);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The subscriber '{Subscription}' has handled the refusal of '{Command}' by '{Target}', but the refusal was not stored. "
            + "Another delivery of the event can execute the command. Check the entity. The request id is '{RequestId}'.")]
    private partial void LogNotStored(Exception? exception, string subscription, string command, string? target, string? requestId);
}

/// <summary>A subscriber's command that an entity has refused.</summary>
/// <param name="Target">The entity.</param>
/// <param name="Call">The call.</param>
/// <param name="Exception">What the subscriber gets.</param>
/// <param name="RefusalsBefore">How many refusals the delivery had when the command was sent.</param>
internal sealed record RefusedSend(ICommandGrain Target, CommandCall Call, ActorsException Exception, int RefusalsBefore);
