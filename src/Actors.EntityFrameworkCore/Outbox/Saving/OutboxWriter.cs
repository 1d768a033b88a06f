using Actors.Commands;
using Actors.Entities;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.EntityFrameworkCore;

/// <summary>Adds messages to the contexts of one type.</summary>
/// <param name="shards">The tables that the relay reads; null in a unit test, which has no relay.</param>
/// <param name="cipher">Encrypts secrets; null in a unit test.</param>
/// <param name="time">The clock.</param>
/// <param name="silo">Returns the targets of this process; null if it is no silo.</param>
/// <param name="logger">The outbox's log.</param>
internal sealed partial class OutboxWriter(
    IOutboxShards? shards, MessageCipher? cipher, TimeProvider time, Func<ILocalTargets?> silo, ILogger logger)
{
    private static readonly OutboxWriter OfUnitTests =
        new(shards: null, cipher: null, TimeProvider.System, () => null, NullLogger.Instance);

    /// <summary>Null in a unit test.</summary>
    internal OwnStore? Store { get; init; }

    /// <summary>Null if the outbox has no tenants.</summary>
    internal TenantStamps? Stamps { get; init; }

    internal DateTimeOffset Now => time.GetUtcNow();

    /// <summary>Whether the messages stay in their table, for the test to read.</summary>
    internal bool IsForUnitTest => shards is null;

    internal static OutboxWriter Of(DbContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        if (FindGuard(context) is { } guard) return guard.Writer;

        if (FindWithoutInterceptors(context)?.Writer is { } writer)
        {
            writer.RequireOrder(context);
            return writer;
        }

        if (IsInUnitTest(context)) return OfUnitTests;

        var name = context.GetType().Name;
        throw new ActorsSetupException(
            $"Nothing would deliver the messages of this {name}. Call services.AddActorsOutbox<{name}>(), give it a constructor that takes "
            + $"DbContextOptions<{name}>, and get it from the application's services. In a test without a host, use a database in memory.");
    }

    /// <summary>Adds a message to a class. If this process is a silo, it must have that class.</summary>
    internal void CheckAndAdd(DbContext context, OutboxMessage message)
    {
        if (silo() is { } targets) Messages.Require(Check(targets, message));
        Add(context, message);
    }

    internal void Add(DbContext context, OutboxMessage message)
    {
        MessageMetadata.Capture(context, message);
        var hasGuard = FindGuard(context) is not null;
        var shard = shards?.FindForMessage(context, isGuarded: hasGuard && context.Database.IsRelational());
        shard?.RequireReach(context);
        Stamps?.Add(context, message, isIntercepted: hasGuard);
        var now = Now;
        message.Id = Guid.CreateVersion7();
        message.Since = now.ToUnixTimeMilliseconds();
        message.DueAt = (now + OutboxRelay.SweepPeriod).ToUnixTimeMilliseconds();

        var messages = DbContextEvents.Follow(context, logger);
        var unsaved = messages.Unsaved;
        if (shard is not null) messages.SaveTo(shard);

        // Without the interceptors, a retry cannot be compared with the failed run.
        if (!hasGuard) StrategyRuns.NoteOtherWrite();
        var admission = StrategyRuns.Admit(message, unsaved.IsUnsaved);
        if (admission == Admission.AlreadyInContext) return;

        cipher?.Encrypt(message);
        if (!unsaved.Add(message)) return;
        if (admission == Admission.Repeat) LogRepeat(logger, message.Id, message.Target);

        Store?.NoteTarget(message.Target);
        var entry = context.Add(message);
        var isInMemory = IsForUnitTest || shard?.Database.Reach == DatabaseReach.InMemory;
        if (entry.Property(added => added.Sequence).IsTemporary || isInMemory) return;

        entry.State = EntityState.Detached;
        throw new ActorsSetupException(
            "The database must count up the column 'sequence' of the outbox, or messages lose their order. With UseHiLo, add "
            + "modelBuilder.Entity<OutboxMessage>().Property<long>(\"Sequence\").UseIdentityColumn().");
    }

    /// <summary>Without the interceptors, messages keep their order only in a database that has one writer at a time.</summary>
    /// <exception cref="ActorsSetupException">The messages of the context could be delivered in another order.</exception>
    internal void RequireOrder(DbContext context)
    {
        if (Store is { IsTest: true } || FindGuard(context) is not null) return;
        if (Providers.Of(context) is Provider.Sqlite or Provider.InMemory) return;

        var name = context.GetType().Name;
        throw new ActorsSetupException(
            $"The options of this {name} were built by hand, so its messages could be delivered in another order. Register it with "
            + $"AddDbContext, AddDbContextFactory or their pooled forms, and pass the DbContextOptions<{name}> of its constructor on.");
    }

    private static CoreOptionsExtension? OptionsOf(DbContext context)
        => context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>();

    /// <summary>An application has a host, or a database that outlives it. Either one is enough to notice a forgotten outbox.</summary>
    private static bool IsInUnitTest(DbContext context)
    {
        var hasHost = OptionsOf(context)?.ApplicationServiceProvider?.GetService(typeof(IHostApplicationLifetime)) is not null;
        return !hasHost && DatabaseFacts.IsInMemory(context);
    }

    private static DatabaseGuard? FindGuard(DbContext context)
        => OptionsOf(context)?.Interceptors?.OfType<DatabaseGuard>().FirstOrDefault();

    /// <summary>No interceptor checks the saves of such a context, so its settings must name the relay's database.</summary>
    private static DbContextOutbox? FindWithoutInterceptors(DbContext context)
    {
        var application = OptionsOf(context)?.ApplicationServiceProvider;
        var own = application is null ? null : DbContextOutbox.Find(application, context.GetType());
        if (own is null) return RunningOutboxes.Find(context);

        return own.Shards.Serves(context, isOwn: true) ? own : null;
    }

    private static Refusal? Check(ILocalTargets targets, OutboxMessage message) => message.Type switch
    {
        MessageType.Start or MessageType.DroppableStart => targets.CheckStart(message.Definition, message.Key, message.Body),
        MessageType.Signal or MessageType.DroppableSignal => targets.CheckSignal(message.Definition, message.Name, message.Body),
        MessageType.Cancel or MessageType.DroppableCancel => targets.CheckSaga(message.Definition),
        MessageType.Job or MessageType.DroppableJob or MessageType.KeyedJob or MessageType.CancelJob
            => targets.CheckJob(message.Definition, message.Key, message.JobInput, message.JobInputType),
        _ => targets.CheckCommand(message.Kind[EntityAttribute.KindPrefix.Length..], message.Name, message.Body),
    };

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "An execution strategy runs a delegate again whose commit has got no reply. Its outbox message {MessageId} to {Target} "
            + "counts as a repeat, and takes effect once, even if both runs are committed.")]
    private static partial void LogRepeat(ILogger logger, Guid messageId, string target);
}
