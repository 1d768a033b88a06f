using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Follows the saves and commits of the contexts that have added a message. Unlike an interceptor, a listener needs no place in their
/// options, which a test may have built by hand.
/// </summary>
internal sealed class ContextEvents : IObserver<KeyValuePair<string, object?>>
{
    private static readonly ConditionalWeakTable<DbContext, ContextMessages> Contexts = [];
    private static readonly ConditionalWeakTable<DiagnosticListener, Lazy<IDisposable>> Subscriptions = [];

    private static readonly Dictionary<string, Action<ContextMessages, DbContextEventData>> Handlers = new()
    {
        [CoreEventId.SaveChangesCompleted.Name!] = (messages, _) => messages.CompleteSave(),
        [CoreEventId.SaveChangesFailed.Name!] = (messages, data) => messages.FailSave(((DbContextErrorEventData)data).Exception),
        [CoreEventId.SaveChangesCanceled.Name!] = (messages, _) => messages.Unsaved.EndSave(),
        [CoreEventId.OptimisticConcurrencyException.Name!] = (messages, _) => messages.Unsaved.EndSave(),
        [RelationalEventId.TransactionCommitting.Name!] = (messages, data) => messages.BeginCommit(IdOf(data)),
        [RelationalEventId.TransactionCommitted.Name!] = (messages, data) => messages.Uncommitted.CompleteCommit(IdOf(data)),
        [RelationalEventId.TransactionError.Name!] = (messages, data) => messages.Uncommitted.Fail((TransactionErrorEventData)data),
    };

    public void OnNext(KeyValuePair<string, object?> value)
    {
        // A listener also passes on the events that other subscribers have asked for.
        if (!Handlers.TryGetValue(value.Key, out var handle)) return;
        if (value.Value is DbContextEventData data && Find(data.Context) is { } messages) handle(messages, data);
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    /// <summary>Returns null if the context has never added a message.</summary>
    internal static ContextMessages? Find(DbContext? context)
        => context is not null && Contexts.TryGetValue(context, out var messages) ? messages : null;

    internal static ContextMessages Follow(DbContext context, Handover handover)
    {
        if (Find(context) is { } followed) return followed;

        var listener = (DiagnosticListener)context.GetService<DiagnosticSource>();
        _ = Subscriptions.GetValue(listener, static source => new(() => source.Subscribe(new ContextEvents(), Handlers.ContainsKey))).Value;
        return Contexts.GetValue(context, owner => new ContextMessages(owner, handover));
    }

    private static Guid IdOf(DbContextEventData transaction) => ((TransactionEventData)transaction).TransactionId;
}
