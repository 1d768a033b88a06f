using System.Collections.Immutable;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;
using Orleans.Concurrency;

namespace Actors.Feed;

/// <summary>Reads events on the silo that received the call.</summary>
[StatelessWorker(maxLocalWorkers: 64), Reentrant, GrainType(GrainTypes.Feed)]
internal sealed class FeedGrain(
    StoreEvents store, StoreRecords records, TimeProvider time, SiloEnding ending, MemoryGuard memory, EventNames names)
    : WorkerGrain, IFeedGrain
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    public async Task<FeedBatch> ReadAsync(ReadFeed request, CancellationToken cancellationToken)
    {
        var batch = await ReadEventsAsync(request, cancellationToken);
        if (!request.AsksForTime) return batch;

        // Every read has the database's time, also that of a record which does not exist.
        var read = await records.AskAsync(one => one.ReadAsync(RecordKey.Create(GrainTypes.Feed, "0"), cancellationToken));
        return batch with { Now = read.Now };
    }

    private async Task<FeedBatch> ReadEventsAsync(ReadFeed request, CancellationToken cancellationToken)
    {
        if (await FeedStarts.ResolveAsync(store, request.After, cancellationToken) is not { } cursor)
        {
            return new FeedBatch([], "", FeedStarts.Refuse(request.After));
        }

        if (!DependsOnNames(request)) return await ReadAsync(request, cursor, cancellationToken);

        var renames = names.Known;
        var wait = request.Wait;
        while (true)
        {
            var widened = request with { Types = renames.Widen(request.Kind, request.Types), Wait = wait };
            var batch = await ReadAsync(widened, cursor, cancellationToken);
            if (batch.Refusal is not null || batch.Next == cursor.ToString()) return batch;

            var current = await names.ReadAsync().WaitAsync(cancellationToken);
            if (current == renames) return Select(batch, request.Types, renames);

            // The read may have passed an event under a name that this silo did not know.
            (renames, wait) = (current, TimeSpan.Zero);
        }
    }

    /// <summary>Only entities and sagas rename their events. A subscription that reads all types selects by itself.</summary>
    private static bool DependsOnNames(ReadFeed request)
    {
        var mayHaveRenames = request.Kind is null || request.Kind.Split('/')[0] is GrainTypes.Entity or GrainTypes.Saga;
        return mayHaveRenames && (!request.Types.IsEmpty || request.Lane is not null);
    }

    /// <summary>Gives the events their other names. Leaves out those that only a rename in another kind has let through.</summary>
    private static FeedBatch Select(FeedBatch batch, ImmutableArray<string> types, EventRenames renames)
    {
        if (renames.All.IsEmpty) return batch;
        var selected = AuditEvents.Expand(types);
        var named = batch.Events.Select(read => (read with { OtherTypes = renames.OtherNamesOf(read.Kind, read.Type) }).SelectedBy(types));
        return batch with { Events = [.. named.Where(read => types.IsEmpty || selected.Contains(read.Type))] };
    }

    private async Task<FeedBatch> ReadAsync(ReadFeed request, FeedCursor cursor, CancellationToken cancellationToken)
    {
        var until = FeedCursor.TryParse(request.Until);
        var filter = new FeedFilter(request.Kind, request.Prefix)
        {
            Types = AuditEvents.Expand(request.Types),
            Slots = request.Lane is { } lane ? SlotRange.Split(lane.Count)[lane.Number] : SlotRange.All,
            MayLag = request.Wait > TimeSpan.Zero,
            PassesLostEvents = request.PassesLostEvents || until is not null,
            Until = until,
        };
        var limit = Math.Clamp(request.Limit, 1, RecordQuery.LimitMax);
        var wait = request.Wait < WaitMax ? request.Wait : WaitMax;
        var started = time.GetTimestamp();
        while (true)
        {
            if (!await memory.WaitForRoomAsync()) throw RecordFaults.NoMemory();
            var read = await store.AskAsync(one => one.ReadFeedAsync(cursor, filter, limit, cancellationToken));
            if (read.Gone)
            {
                FeedInstruments.Expired();
                return new FeedBatch([], "", new Refusal(
                    ActorsErrorCode.CursorExpired,
                    "Events after this cursor were deleted, or a restore has lost its event. "
                    + "Start again without a cursor, then read the current state."));
            }

            if (read.Events is [.., var newest]) FeedInstruments.Sent(read.Events.Count, time.GetUtcNow() - newest.Event.At);
            cursor = read.Next;

            // A filter can leave out a whole page although the next one is there.
            var remaining = wait - time.GetElapsedTime(started);
            if (read.Events.Count > 0 || remaining <= TimeSpan.Zero) return Batch(read);
            if (read.More || await store.AskAsync(one => WaitAsync(one, cursor, filter, remaining, cancellationToken))) continue;
            if (ending.Begun.IsCancellationRequested) return Batch(read);

            // A last read moves the cursor past the events that did not match.
            wait = TimeSpan.Zero;
        }
    }

    /// <summary>Returns false if there was no event in time, or if the silo stops.</summary>
    private async Task<bool> WaitAsync(
        StoreEvents store, FeedCursor cursor, FeedFilter filter, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, ending.Begun);
        try
        {
            return await store.WaitForMatchAsync(cursor, filter, limit, over.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private static FeedBatch Batch(FeedRead read)
        => new([.. read.Events.Select(Event)], read.Next.ToString()) { HasMore = read.More, IsLast = read.IsLast };

    private static FeedEvent Event((StoredEvent Event, FeedCursor Cursor) read)
    {
        var (data, trace) = StoredTrace.Split(read.Event.Data);
        var metadata = Metadata.Parse(read.Event.Metadata);
        return new()
        {
            Cursor = read.Cursor.ToString(),
            Id = read.Event.Id,
            Kind = read.Event.Key.Kind,
            Key = read.Event.Key.Key,
            Version = read.Event.Version,
            Type = read.Event.Type,
            At = read.Event.At,
            By = read.Event.By.Length > 0 ? read.Event.By : null,
            Data = data,
            TraceParent = metadata?.Trace ?? trace,
            OwnContext = metadata?.Context,
        };
    }
}
