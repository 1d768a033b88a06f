using System.Diagnostics;
using System.Runtime.CompilerServices;
using Actors.Commands;
using Actors.Entities;
using Actors.Hosting;
using Actors.Sagas;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Actors.EntityFrameworkCore;

/// <summary>Adds messages to the contexts of one type.</summary>
/// <param name="time">The clock.</param>
/// <param name="silo">Returns the targets of this process; null if it is no silo.</param>
/// <param name="lostValues">Checks the inputs and signals of sagas.</param>
internal sealed class OutboxWriter(TimeProvider time, Func<ILocalTargets?> silo, LostValues lostValues)
{
    private readonly ConditionalWeakTable<DbContext, UnsavedMessages> _unsaved = [];

    internal LostValues LostValues => lostValues;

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
        UnsavedOf(context).Add(message);

        var entry = context.Add(message);
        if (entry.Property(added => added.Sequence).IsTemporary) return;

        entry.State = EntityState.Detached;
        throw new ActorsSetupException(
            "The database must count up the column 'sequence' of the outbox, or messages lose their order. With UseHiLo, add "
            + "modelBuilder.Entity<OutboxMessage>().Property<long>(\"Sequence\").UseIdentityColumn().");
    }

    internal UnsavedMessages UnsavedOf(DbContext context) => _unsaved.GetValue(context, static owner => new UnsavedMessages(owner));

    private static Refusal? Check(ILocalTargets targets, OutboxMessage message) => message.Type switch
    {
        MessageType.Start => targets.CheckStart(message.Kind[SagaKeys.KindPrefix.Length..], message.Key, message.Body),
        MessageType.Signal => targets.CheckSignal(message.Kind[SagaKeys.KindPrefix.Length..], message.Name, message.Body),
        _ => targets.CheckCommand(message.Kind[EntityAttribute.KindPrefix.Length..], message.Name, message.Body),
    };
}
