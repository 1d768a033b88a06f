using System.Collections.Immutable;
using System.Globalization;
using Actors.Cluster;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Locks;

/// <summary>Lists locks from the store. The queues are not stored, so every silo is asked for those of its locks.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.LockIndex)]
internal sealed class LockIndexGrain(StoreListings store, StoreRecords records, SiloCalls<ILockQueueService> silos)
    : WorkerGrain, ILockIndexGrain
{
    // The cursor of a page by wait is that of a listing whose kinds end with the time.
    private const string ByWait = $"{GrainTypes.Lock}/";

    // The size of a record is only known after it was read by its key.
    private const int LocksPerRead = 16;

    public Task<Page<LockDescription>> ListAsync(ListLocks request, CancellationToken cancellationToken)
        => request.State == LockFilter.Contended ? ListByWaitAsync(request, cancellationToken) : ListByNameAsync(request, cancellationToken);

    private async Task<Page<LockDescription>> ListByNameAsync(ListLocks request, CancellationToken cancellationToken)
    {
        // The state is not an indexed column, to keep the writes of a busy lock cheap. So it is filtered here.
        var query = new RecordQuery { Kind = GrainTypes.Lock, KeyPrefix = request.Prefix, Limit = request.Limit };
        var queued = new List<string>();
        var page = await RecordListing.PageAsync(store, query, request.Cursor, Select, cancellationToken);
        ImmutableArray<string> asked = [.. page.Items.Where(one => one.Waiting is null).Select(one => one.Name)];
        if (asked.IsEmpty) return page;
        await ActivateAsync(queued, cancellationToken);
        var answers = await silos.AskAsync(silo => silo.FindAsync(asked), cancellationToken);
        var contended = Merge(answers).ToDictionary(one => one.Name, StringComparer.Ordinal);
        return page with { Items = [.. page.Items.Select(one => one.Waiting is null ? With(one, contended.GetValueOrDefault(one.Name), answers.IsComplete) : one)] };

        LockDescription? Select(StoredRecord record)
        {
            var description = Describe(record, request.State);
            if (description is not null && record.Status == LockState.QueuedStatus) queued.Add(record.Key.Key);
            return description;
        }
    }

    private async Task<Page<LockDescription>> ListByWaitAsync(ListLocks request, CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = ByWait, KindIsPrefix = true, KeyPrefix = request.Prefix, Limit = request.Limit };
        if (RecordListing.Validate(query) is { } refusal) return new Page<LockDescription>([], Refusal: refusal);
        if (PageCursor.Continue(query, request.Cursor) is not { } reading || !TryRead(reading.After, out var after))
        {
            return new Page<LockDescription>([], Refusal: PageCursor.Invalid);
        }

        var marked = new RecordQuery { Kind = GrainTypes.Lock, KeyPrefix = request.Prefix, Status = LockState.QueuedStatus };
        var queued = RecordScans.ByKey(store, marked, cancellationToken).Select(record => record.Key.Key).Take(RecordQuery.LimitMax);
        await ActivateAsync(await queued.ToListAsync(cancellationToken), cancellationToken);
        var answers = await silos.AskAsync(silo => silo.ListAsync(new ListContended(request.Prefix, after, request.Limit)), cancellationToken);
        ContendedLock[] found = [.. Merge(answers).Order().Take(request.Limit)];
        var items = ImmutableArray.CreateBuilder<LockDescription>();
        var bytes = 0;
        foreach (var some in found.Chunk(LocksPerRead))
        {
            var reads = await records.AskAsync(
                one => Task.WhenAll(some.Select(contended => one.ReadAsync(KeyOf(contended), cancellationToken))));
            foreach (var (contended, read) in some.Zip(reads))
            {
                if (read.Record is not { } record) continue;
                items.Add(With(LockDescriptions.Describe(record), contended, isComplete: true));
                bytes += RecordPage.BytesOf(record);
                if (bytes >= RecordPage.BytesMax) return new Page<LockDescription>(items.ToImmutable(), CursorAfter(contended));
            }
        }

        return new Page<LockDescription>(items.ToImmutable(), found.Length == request.Limit ? CursorAfter(found[^1]) : null);

        static RecordKey KeyOf(ContendedLock contended) => RecordKey.Create(GrainTypes.Lock, contended.Name);

        static string CursorAfter(ContendedLock last) => PageCursor.Write(RecordKey.Create($"{ByWait}{last.Since.UtcTicks}", last.Name));
    }

    /// <summary>Claims also wait for locks that no silo has in memory. Those are loaded, so that the silos know their queues.</summary>
    private async Task ActivateAsync(List<string> queued, CancellationToken cancellationToken)
    {
        if (queued.Count == 0) return;
        ImmutableArray<string> names = [.. queued];
        var known = Merge(await silos.AskAsync(silo => silo.FindAsync(names), cancellationToken)).Select(one => one.Name);
        foreach (var some in queued.Except(known).Chunk(LocksPerRead))
        {
            var locks = some.Select(name => GrainFactory.GetRecordGrain<ILockGrain>(GrainTypes.Lock, name));
            await Task.WhenAll(locks.Select(one => one.DescribeAsync(new DescribeLock(), cancellationToken)));
        }
    }

    private static LockDescription? Describe(StoredRecord record, LockFilter? wanted)
    {
        var description = LockDescriptions.Describe(record);
        return wanted is null || (wanted == LockFilter.Held) == (description.State == LockStatus.Held) ? description : null;
    }

    /// <summary>A lock that has just moved can still be known to its previous silo.</summary>
    private static IEnumerable<ContendedLock> Merge(SiloAnswers<ImmutableArray<ContendedLock>> answers)
        => answers.Answers.SelectMany(locks => locks).GroupBy(one => one.Name, StringComparer.Ordinal).Select(same => same.MaxBy(one => one.Waiting)!);

    private static LockDescription With(LockDescription stored, ContendedLock? contended, bool isComplete)
        => stored with { Waiting = contended?.Waiting ?? (isComplete ? 0 : null), WaitingSince = contended?.Since };

    private static bool TryRead(RecordKey? cursor, out ContendedLock? after)
    {
        after = null;
        if (cursor is not { } last) return true;
        if (!long.TryParse(last.Kind.AsSpan(ByWait.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var ticks) || ticks > DateTime.MaxValue.Ticks) return false;
        after = new ContendedLock(last.Key, new DateTimeOffset(ticks, TimeSpan.Zero), 0);
        return true;
    }
}
