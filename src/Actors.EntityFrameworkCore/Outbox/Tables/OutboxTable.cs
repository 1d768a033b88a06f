using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Actors.EntityFrameworkCore;

/// <summary>Reads and changes one table of an outbox.</summary>
internal sealed class OutboxTable(OutboxDatabase database, MemoryRows memory)
{
    private const long Never = OutboxMessage.Never;

    private static readonly List<int> Starts =
        [(int)MessageType.Start, (int)MessageType.DroppableStart, (int)MessageType.EncryptedSagaStart];

    private readonly DatabaseRows _stored = new(database);

    private IMessageRows Rows => database.Reach == DatabaseReach.OwnConnections ? _stored : memory;

    internal static IEntityType RequireInModel(DbContext context) => context.Model.FindEntityType(typeof(OutboxMessage))
        ?? throw new ActorsSetupException(
            $"The model of {context.GetType().Name} has no outbox. "
            + "Call modelBuilder.AddActors() in OnModelCreating, and add a migration.");

    internal Task<bool> HasDueAsync(DueRange due, CancellationToken cancellationToken) => Rows.HasDueAsync(due, cancellationToken);

    internal Task<OutboxCensus> CountAsync(CancellationToken cancellationToken) => Rows.CountAsync(cancellationToken);

    internal Task<List<string>> ListDueTargetsAsync(DueRange due, int limit, CancellationToken cancellationToken) => Rows.ReadAsync(
        rows => Due(rows, due).OrderBy(row => row.DueAt).Select(row => row.Target).Take(limit), cancellationToken);

    /// <summary>Keeps the sweeps of other processes from these targets for a while. It only saves work.</summary>
    internal Task ClaimAsync(List<string> targets, DueRange due, long until, CancellationToken cancellationToken) => Rows.UpdateAsync(
        rows => Due(rows, due).Where(row => targets.Contains(row.Target)), new MessageChange { DueAt = until }, cancellationToken);

    /// <summary>Returns the waiting messages of a target that have the lowest numbers.</summary>
    internal Task<List<OutboxMessage>> ReadOldestAsync(string target, int limit, CancellationToken cancellationToken)
        => ReadMessagesAsync(rows => WaitingFor(rows, target).Take(limit), cancellationToken);

    /// <summary>Lists all waiting messages of a target by their numbers. It is one query, so it has all commits up to one moment.</summary>
    internal Task<List<ListedMessage>> ListWaitingAsync(string target, CancellationToken cancellationToken) => Rows.ReadAsync(
        rows => WaitingFor(rows, target).Select(row => new ListedMessage(row.Sequence, row.Id, row.Follows, row.TypeNumber)),
        cancellationToken);

    internal async Task<OutboxMessage?> FindWaitingAsync(long sequence, CancellationToken cancellationToken)
    {
        var found = await ReadMessagesAsync(rows => rows.Where(row => row.Sequence == sequence), cancellationToken).ConfigureAwait(false);
        return found.Find(message => message.DueAt != Never);
    }

    /// <summary>Returns those of a target's messages that still wait, with the highest number first.</summary>
    internal async Task<List<OutboxMessage>> ReadBackwardsAsync(string target, List<long> sequences, CancellationToken cancellationToken)
    {
        // With the target in the query, a database can choose to read all of its rows.
        var found = await ReadMessagesAsync(rows => rows.Where(row => sequences.Contains(row.Sequence)), cancellationToken)
            .ConfigureAwait(false);
        var waiting = found.Where(message => message.Target == target && message.DueAt != Never);
        return [.. waiting.OrderByDescending(message => message.Sequence)];
    }

    /// <summary>Whether the start of a saga waits behind a message.</summary>
    internal async Task<bool> HasOtherStartAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        return (await Rows.ReadAsync(OtherStart, cancellationToken).ConfigureAwait(false)).Count > 0;

        IQueryable<long> OtherStart(IQueryable<OutboxMessage> rows) => WaitingFor(rows, message.Target)
            .Where(row => row.Id != message.Id && Starts.Contains(row.TypeNumber % OutboxMessage.ContextFormat))
            .Select(row => row.Sequence)
            .Take(1);
    }

    /// <summary>Returns false if a courier has tried, renewed or deleted the message since it was read.</summary>
    internal async Task<bool> ChangeUntriedAsync(OutboxMessage message, MessageChange change, CancellationToken cancellationToken)
    {
        var changed = await Rows.UpdateAsync(
            rows => Untried(rows).Where(row => row.Sequence == message.Sequence && row.Id == message.Id),
            change,
            cancellationToken).ConfigureAwait(false);
        return changed > 0;
    }

    /// <summary>Deletes those of the messages that no courier has tried or renewed. Returns how many.</summary>
    internal Task<int> DeleteUntriedAsync(List<OutboxMessage> messages, CancellationToken cancellationToken)
    {
        var sequences = messages.ConvertAll(message => message.Sequence);
        var ids = messages.ConvertAll(message => message.Id);
        return Rows.DeleteAsync(
            rows => Untried(rows).Where(row => sequences.Contains(row.Sequence) && ids.Contains(row.Id)), cancellationToken);
    }

    /// <summary>Deletes a message, with the copies that a retry has made of it.</summary>
    internal Task DeleteAsync(OutboxMessage message, CancellationToken cancellationToken)
        => Rows.DeleteAsync(rows => rows.Where(row => row.Id == message.Id), cancellationToken);

    /// <summary>
    /// Stores a failure. Returns false if another process has delivered the message or set it aside, or an operator has begun it again.
    /// </summary>
    internal async Task<bool> FailAsync(OutboxMessage message, Failure failure, long retryAt, CancellationToken cancellationToken)
    {
        var change = new MessageChange { Failed = (failure, retryAt), DueAt = failure.IsFinal ? Never : null };
        var changed = await Rows.UpdateAsync(
            rows => rows.Where(row => row.Id == message.Id && row.DueAt != Never && row.Since == message.Since),
            change,
            cancellationToken).ConfigureAwait(false);
        return changed > 0;
    }

    /// <summary>Sets when a sweep next looks at a target.</summary>
    internal Task SetDueAsync(string target, long dueAt, CancellationToken cancellationToken) => Rows.UpdateAsync(
        rows => Waiting(rows).Where(row => row.Target == target && row.DueAt != dueAt),
        new MessageChange { DueAt = dueAt },
        cancellationToken);

    internal Task<List<string>> ListTargetsAsync(CancellationToken cancellationToken)
        => Rows.ReadAsync(rows => Waiting(rows).Select(row => row.Target).Distinct(), cancellationToken);

    internal Task<List<OutboxMessage>> ListFailedAsync(int limit, CancellationToken cancellationToken)
        => ReadMessagesAsync(rows => Failed(rows).Take(limit), cancellationToken);

    internal async Task<OutboxMessage?> FindFailedAsync(Guid id, CancellationToken cancellationToken)
    {
        var found = await ReadMessagesAsync(rows => Failed(rows).Where(row => row.Id == id).Take(1), cancellationToken)
            .ConfigureAwait(false);
        return found.FirstOrDefault();
    }

    internal Task RetryAsync(OutboxMessage message, MessageChange change, CancellationToken cancellationToken)
        => Rows.UpdateAsync(rows => rows.Where(row => row.Id == message.Id), change, cancellationToken);

    private static IQueryable<OutboxMessage> Waiting(IQueryable<OutboxMessage> rows) => rows.Where(row => row.DueAt < Never);

    private static IQueryable<OutboxMessage> Untried(IQueryable<OutboxMessage> rows)
        => rows.Where(row => row.RetryAt == null && row.Attempts == 0);

    /// <summary>
    /// Only the index of the targets has this order. With an equality or a range of due times, PostgreSQL can choose another one, and read
    /// the backlogs of other targets.
    /// </summary>
    private static IQueryable<OutboxMessage> WaitingFor(IQueryable<OutboxMessage> rows, string target)
    {
        List<string> targets = [target];
        return rows.Where(row => targets.Contains(row.Target) && row.DueAt != Never).OrderBy(row => row.Target).ThenBy(row => row.Sequence);
    }

    private static IQueryable<OutboxMessage> Due(IQueryable<OutboxMessage> rows, DueRange due)
        => rows.Where(row => row.DueAt <= due.Now || (row.DueAt > due.Horizon && row.DueAt < Never));

    private static IQueryable<OutboxMessage> Failed(IQueryable<OutboxMessage> rows)
        => rows.Where(row => row.ErrorCode != null).OrderBy(row => row.Sequence);

    /// <summary>Also sets whose they are, because nothing else in a message tells an operator the tenant.</summary>
    private async Task<List<OutboxMessage>> ReadMessagesAsync(
        Func<IQueryable<OutboxMessage>, IQueryable<OutboxMessage>> query, CancellationToken cancellationToken)
    {
        var messages = await Rows.ReadAsync(query, cancellationToken).ConfigureAwait(false);
        foreach (var message in messages)
        {
            message.Context = MessageMetadata.Read(message)?.Context ?? ActorsContext.Empty;
            message.Tenant = database.Tenant;
        }

        return messages;
    }
}

/// <summary>What an outbox holds.</summary>
/// <param name="Pending">All messages.</param>
/// <param name="Failed">Those whose last attempt has failed.</param>
/// <param name="OldestSince">When the oldest was saved; null if there is none.</param>
/// <param name="NextDueAt">When the first is due; null if there is none.</param>
internal sealed record OutboxCensus(long Pending, long Failed, long? OldestSince, long? NextDueAt = null)
{
    internal static OutboxCensus Sum(IReadOnlyCollection<OutboxCensus> parts)
        => new(parts.Sum(part => part.Pending), parts.Sum(part => part.Failed), parts.Min(part => part.OldestSince));

    internal TimeSpan AgeAt(DateTimeOffset now)
        => TimeSpan.FromMilliseconds(Math.Max(now.ToUnixTimeMilliseconds() - (OldestSince ?? long.MaxValue), 0));
}

/// <summary>The times that are due. One beyond the horizon was set by a wrong clock, and is due too.</summary>
internal sealed record DueRange(long Now, long Horizon)
{
    internal static DueRange At(DateTimeOffset now) => new(now.ToUnixTimeMilliseconds(), now.AddMinutes(10).ToUnixTimeMilliseconds());

    internal bool Contains(long time) => time <= Now || time > Horizon;
}
