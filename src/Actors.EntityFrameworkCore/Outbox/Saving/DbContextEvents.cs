using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Follows the saves and commits of each <see cref="DbContext"/> that has added a message. Unlike an interceptor, a listener needs no
/// place in the options, which a test may have built by hand.
/// </summary>
internal sealed class DbContextEvents : IObserver<KeyValuePair<string, object?>>
{
    private static readonly ConditionalWeakTable<DbContext, DbContextMessages> Contexts = [];
    private static readonly ConditionalWeakTable<DiagnosticListener, Lazy<IDisposable>> Subscriptions = [];

    private static readonly Dictionary<string, Action<DbContextMessages, DbContextEventData>> Handlers = new()
    {
        [CoreEventId.ContextDisposed.Name!] = (messages, _) => messages.Untried.Report(),
        [RelationalEventId.ConnectionOpening.Name!] = (messages, _) => messages.Untried.ReportEarlierUse(),
        [CoreEventId.SaveChangesCompleted.Name!] = (messages, _) => messages.CompleteSave(),
        [CoreEventId.SaveChangesFailed.Name!] = (messages, data) => messages.FailSave(((DbContextErrorEventData)data).Exception),
        [CoreEventId.SaveChangesCanceled.Name!] = (messages, _) => messages.EndSave(),
        [CoreEventId.OptimisticConcurrencyException.Name!] = (messages, _) => messages.EndSave(),
        [RelationalEventId.TransactionCommitting.Name!] = (messages, data) => messages.BeginCommit(IdOf(data)),
        [RelationalEventId.TransactionCommitted.Name!] = (messages, data) => messages.Uncommitted.CompleteCommit(IdOf(data)),
        [RelationalEventId.TransactionRolledBack.Name!] = (messages, _) => messages.Untried.Settle(),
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
    internal static DbContextMessages? Find(DbContext? context)
        => context is not null && Contexts.TryGetValue(context, out var messages) ? messages : null;

    internal static DbContextMessages Follow(DbContext context, ILogger logger)
    {
        if (Find(context) is { } followed) return followed;

        var listener = (DiagnosticListener)context.GetService<DiagnosticSource>();
        _ = Subscriptions.GetValue(listener, static source => new(() => Subscribe(source))).Value;
        return Contexts.GetValue(context, owner => new DbContextMessages(owner, new UntriedMessages(owner, logger)));
    }

    private static IDisposable Subscribe(DiagnosticListener listener) => listener.Subscribe(new DbContextEvents(), Handlers.ContainsKey);

    private static Guid IdOf(DbContextEventData transaction) => ((TransactionEventData)transaction).TransactionId;
}
