using System.Diagnostics;
using Actors.Commands;
using Actors.Entities;
using Actors.Hosting;
using Actors.Sagas;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Actors.EntityFrameworkCore;

/// <summary>Adds messages to the contexts of one type.</summary>
/// <param name="table">The table that the relay reads.</param>
/// <param name="time">The clock.</param>
/// <param name="silo">Returns the targets of this process; null if it is no silo.</param>
internal sealed class OutboxWriter(OutboxTable table, TimeProvider time, Func<ILocalTargets?> silo)
{
    private static long _lastNumber;

    internal static OutboxWriter Of(DbContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        var interceptors = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors;
        if (interceptors?.OfType<OutboxInterceptor>().FirstOrDefault() is { } interceptor) return interceptor.Writer;

        var name = context.GetType().Name;
        throw new ActorsSetupException(
            $"Nothing would deliver the messages of this {name}. Call services.AddActorsOutbox<{name}>(), give it a constructor that takes "
            + $"DbContextOptions<{name}>, and get it from the application's services.");
    }

    /// <summary>Adds a message to a class. If this process is a silo, it must have that class.</summary>
    internal void CheckAndAdd(DbContext context, OutboxMessage message)
    {
        if (silo() is { } targets) Messages.Require(Check(targets, message));
        Add(context, message);
    }

    internal void Add(DbContext context, OutboxMessage message)
    {
        OutboxTable.RequireInModel(context);
        var now = time.GetUtcNow();
        message.Id = Guid.NewGuid();
        message.Since = now.ToUnixTimeMilliseconds();
        message.DueAt = (now + OutboxRelay.SweepPeriod).ToUnixTimeMilliseconds();
        message.TraceParent = Activity.Current is { IdFormat: ActivityIdFormat.W3C } activity ? activity.Id : null;
        message.Unsaved = new UnsavedMessage(Interlocked.Increment(ref _lastNumber), context.Database.CurrentTransaction?.TransactionId);

        var entry = context.Add(message);
        if (entry.Property(added => added.Sequence).IsTemporary) return;

        entry.State = EntityState.Detached;
        throw new ActorsSetupException(
            "The database must count up the column 'sequence' of the outbox, or messages lose their order. With UseHiLo, add "
            + "modelBuilder.Entity<OutboxMessage>().Property<long>(\"Sequence\").UseIdentityColumn().");
    }

    /// <summary>Puts the messages that a context is about to save in order, and returns their targets.</summary>
    internal IReadOnlyList<string> PrepareSave(DbContext context)
    {
        var unsaved = Tracked(context, EntityState.Added);
        if (unsaved.Count == 0) return [];

        table.RequireSameDatabase(context);
        RefuseRepeatedWork(context, unsaved);
        var targets = unsaved.OrderBy(message => message.Type != MessageType.Start)
            .ThenBy(message => message.Unsaved!.Number)
            .GroupBy(message => message.Target)
            .ToList();
        foreach (var target in targets)
        {
            Guid? previous = null;
            foreach (var message in target)
            {
                message.Follows = previous;
                message.Unsaved = message.Unsaved! with { WasTried = true };
                previous = message.Id;
            }
        }

        return [.. targets.Select(target => target.Key)];
    }

    /// <summary>The relay deletes saved messages, so a context that lives on must not keep them.</summary>
    internal static void ForgetSaved(DbContext context)
    {
        foreach (var message in Tracked(context, EntityState.Unchanged)) context.Entry(message).State = EntityState.Detached;
    }

    private static List<OutboxMessage> Tracked(DbContext context, EntityState state)
    {
        // Listing would otherwise compare all of the application's tracked rows once more.
        var tracker = context.ChangeTracker;
        var detects = tracker.AutoDetectChangesEnabled;
        tracker.AutoDetectChangesEnabled = false;
        try
        {
            var entries = tracker.Entries<OutboxMessage>().Where(entry => entry.State == state);
            return [.. entries.Select(entry => entry.Entity).Where(message => message.Unsaved is not null)];
        }
        finally
        {
            tracker.AutoDetectChangesEnabled = detects;
        }
    }

    /// <summary>
    /// Code that runs again after a failure finds the messages of its first run still in the context. A start or a signal does no harm
    /// twice, but a command would be executed twice.
    /// </summary>
    private static void RefuseRepeatedWork(DbContext context, List<OutboxMessage> unsaved)
    {
        var transaction = context.Database.CurrentTransaction?.TransactionId;
        var commands = unsaved.Where(message => message.Type == MessageType.Command).GroupBy(message => (message.Target, message.Name));
        if (commands.FirstOrDefault(same => same.Any(IsLeftOver) && !same.All(IsLeftOver)) is not { } repeated) return;

        throw new InvalidOperationException(
            $"The context has the command '{repeated.Key.Name}' to {repeated.Key.Target} from a save or a transaction that has failed, "
            + "and got it again. Nothing was saved. Call ChangeTracker.Clear() before you repeat the work, or repeat only SaveChanges.");

        bool IsLeftOver(OutboxMessage message) => message.Unsaved!.WasTried || (message.Unsaved.Transaction ?? transaction) != transaction;
    }

    private static Refusal? Check(ILocalTargets targets, OutboxMessage message) => message.Type switch
    {
        MessageType.Start => targets.CheckStart(message.Kind[SagaKeys.KindPrefix.Length..], message.Key, message.Body),
        MessageType.Signal => targets.CheckSignal(message.Kind[SagaKeys.KindPrefix.Length..], message.Name, message.Body),
        _ => targets.CheckCommand(message.Kind[EntityAttribute.KindPrefix.Length..], message.Name, message.Body),
    };
}
