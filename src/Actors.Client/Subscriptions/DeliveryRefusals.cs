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
    private readonly Dictionary<RefusedSend, Task> _storing = [];
    private bool _hasEnded;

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
    internal Task StoreHandledAsync(Exception? escaped)
    {
        lock (_gate)
        {
            _hasEnded = true;
            return StoreOnceAsync(FindHandled(escaped));
        }
    }

    /// <summary>Prepares a retry that does not wait for the subscriber. While that runs, it may have acted on each refusal.</summary>
    internal Task StoreBeforeRetryAsync()
    {
        lock (_gate) return StoreOnceAsync(_hasEnded ? [] : _refused);
    }

    private static bool Contains(Exception? thrown, Exception wanted) => thrown switch
    {
        null => false,
        AggregateException several => several.InnerExceptions.Any(inner => Contains(inner, wanted)),
        _ => thrown == wanted || Contains(thrown.InnerException, wanted),
    };

    private static string NamesOf(List<RefusedSend> sends)
        => string.Join(", ", sends.Select(send => $"'{send.Call.Command}' by '{send.Exception.RefusedBy}'"));

    /// <summary>
    /// Task.WhenAll throws only one of its exceptions. So if a refusal has escaped, only those that had arrived before its command was sent
    /// count as handled. The others look the same whether they were caught or dropped, so they are logged.
    /// </summary>
    private List<RefusedSend> FindHandled(Exception? escaped)
    {
        var unhandled = _refused.FindAll(send => Contains(escaped, send.Exception));
        if (unhandled.Count == 0) return _refused;

        var handled = unhandled.Min(send => send.RefusalsBefore);
        var unclear = _refused[handled..].Except(unhandled).Except(_storing.Keys).ToList();
        if (unclear.Count > 0) LogUnclear(subscription, NamesOf(unhandled), NamesOf(unclear));
        return _refused[..handled];
    }

    /// <summary>Also waits for the refusals that an earlier call has begun to store.</summary>
    private Task StoreOnceAsync(List<RefusedSend> sends)
    {
        foreach (var send in sends.Where(send => !_storing.ContainsKey(send))) _storing[send] = Task.Run(() => StoreAsync(send));
        return Task.WhenAll(_storing.Values);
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

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The subscriber '{Subscription}' has failed with the refusal of {Escaped}. It is unknown whether it has caught the "
            + "refusal of {Unclear}, which is therefore not stored. The retry can execute these commands. If the subscriber acts on "
            + "refusals, check the entities, and await its commands one at a time instead of with Task.WhenAll.")]
    private partial void LogUnclear(string subscription, string escaped, string unclear);
}

/// <summary>A subscriber's command that an entity has refused.</summary>
/// <param name="Target">The entity.</param>
/// <param name="Call">The call.</param>
/// <param name="Exception">What the subscriber gets.</param>
/// <param name="RefusalsBefore">How many refusals the delivery had when the command was sent.</param>
internal sealed record RefusedSend(ICommandGrain Target, CommandCall Call, ActorsException Exception, int RefusalsBefore);
