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

    private static readonly Refusal InvalidPage = new(
        ActorsErrorCode.InvalidCursor, "The cursor is invalid. Use the 'nextCursor' of the previous page, or leave it out.");

    public async Task<FeedBatch> ReadAsync(ReadFeed request, CancellationToken cancellationToken)
    {
        var batch = await ReadEventsAsync(request, cancellationToken);
        if (!request.AsksForTime) return batch;

        // Every read has the database's time, also that of a record which does not exist.
        var read = await records.AskAsync(one => one.ReadAsync(RecordKey.Create(GrainTypes.Feed, "0"), cancellationToken));
        return batch with { Now = read.Now };
    }

    public async Task<Page<FeedEvent>> ReadHistoryAsync(ReadHistory request, CancellationToken cancellationToken)
    {
        var from = FeedCursor.TryParse(request.Cursor);
        if (request.Cursor is not null && from is null) return new([], Refusal: InvalidPage);
        if (!await memory.WaitForRoomAsync()) throw RecordFaults.NoMemory();

        var limit = Math.Clamp(request.Limit, 1, RecordQuery.LimitMax);
        var dependsOnNames = MayHaveRenames(request.Kind) && !request.Types.IsEmpty;
        var renames = names.Known;
        while (true)
        {
            var query = new EventQuery(request.Kind, request.Prefix, request.Key) { Types = Widen(request.Kind, request.Types, renames) };
            var page = await store.AskAsync(one => one.History.ReadAsync(query, from, limit, cancellationToken));
            if (page is null) return new([], Refusal: InvalidPage);

            var events = page.Events.Select(stored => Event(stored, cursor: ""));
            var current = dependsOnNames ? await names.ReadAsync().WaitAsync(cancellationToken) : renames;
            if (current == renames) return new([.. Select(events, request.Types, renames)], page.Next?.ToString());
            renames = current;
        }
    }

    private async Task<FeedCursor?> ResolveStartAsync(ReadFeed request, CancellationToken cancellationToken)
    {
        var counted = EventQuery.Everything;
        if (FeedStarts.ReadLast(request.After) is not null)
        {
            var renames = DependsOnNames(request) ? await names.ReadAsync().WaitAsync(cancellationToken) : names.Known;
            counted = new EventQuery(request.Kind, request.Prefix) { Types = Widen(request.Kind, request.Types, renames) };
        }

        return await FeedStarts.ResolveAsync(store, request.After, counted, cancellationToken);
    }

    private async Task<FeedBatch> ReadEventsAsync(ReadFeed request, CancellationToken cancellationToken)
    {
        if (await ResolveStartAsync(request, cancellationToken) is not { } cursor)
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
            if (current == renames) return batch with { Events = [.. Select(batch.Events, request.Types, renames)] };

            // The read may have passed an event under a name that this silo did not know.
            (renames, wait) = (current, TimeSpan.Zero);
        }
    }

    /// <summary>A subscription that reads all types selects by itself.</summary>
    private static bool DependsOnNames(ReadFeed request)
        => MayHaveRenames(request.Kind) && (!request.Types.IsEmpty || request.Lane is not null);

    /// <summary>Only entities and sagas rename their events.</summary>
    private static bool MayHaveRenames(string? kind) => kind is null || kind.Split('/')[0] is GrainTypes.Entity or GrainTypes.Saga;

    /// <summary>Returns all types under which the selected events can be stored.</summary>
    internal static ImmutableArray<string> Widen(string? kind, ImmutableArray<string> types, EventRenames renames)
        => AuditEvents.Expand(renames.Widen(kind, types));

    /// <summary>Gives the events their other names. Leaves out those that only a rename in another kind has let through.</summary>
    private static IEnumerable<FeedEvent> Select(IEnumerable<FeedEvent> events, ImmutableArray<string> types, EventRenames renames)
    {
        if (renames.All.IsEmpty) return events;
        var selected = AuditEvents.Expand(types);
        var named = events.Select(read => (read with { OtherTypes = renames.OtherNamesOf(read.Kind, read.Type) }).SelectedBy(types));
        return named.Where(read => types.IsEmpty || selected.Contains(read.Type));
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
    {
        var events = read.Events.Select(one => Event(one.Event, one.Cursor.ToString()));
        return new([.. events], read.Next.ToString()) { HasMore = read.More, IsLast = read.IsLast };
    }

    private static FeedEvent Event(StoredEvent stored, string cursor)
    {
        var (data, trace) = StoredTrace.Split(stored.Data);
        var metadata = Metadata.Parse(stored.Metadata);
        return new()
        {
            Cursor = cursor,
            Id = stored.Id,
            Kind = stored.Key.Kind,
            Key = stored.Key.Key,
            Version = stored.Version,
            Type = stored.Type,
            At = stored.At,
            By = stored.By.Length > 0 ? stored.By : null,
            Data = data,
            TraceParent = metadata?.Trace ?? trace,
            OwnContext = metadata?.Context,
        };
    }
}
