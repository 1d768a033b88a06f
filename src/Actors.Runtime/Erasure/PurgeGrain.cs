using Actors.Records;
using Actors.Sagas;
using Actors.Security;
using Actors.Storage;
using Actors.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;

namespace Actors.Erasure;

/// <summary>
/// Owns one purge, and drives it batch by batch. Its record is due until it has ended; after that a receipt has the result.
/// </summary>
[Reentrant, GrainType(PurgeRequest.Kind)]
internal sealed partial class PurgeGrain(StoreListings store, ILogger<PurgeGrain> logger)
    : RecordGrain<PurgeState>(PurgeState.Type), IPurgeGrain
{
    private const string ResultId = "result";

    private static readonly DueChange Soon = DueChange.In(TimeSpan.FromSeconds(3));
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Awake = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private static readonly RequestIdentity<PurgeResult> Result = new(
        ResultId,
        RequestIdentity.AnyBody,
        Retention: TimeSpan.FromDays(1),
        Write: StateJson.Write,
        Read: receipt => StateJson.Read<PurgeResult>(receipt.Reply));

    // Null if the run has failed.
    private Task<PurgeResult?>? _run;

    protected override bool IsSpent => !Cell.Image.Exists;

    public async Task<PurgeReply> PurgeAsync(PurgeRequest request, CancellationToken cancellationToken)
    {
        if (!Cell.Image.Exists && await BeginAsync(request, cancellationToken) is { } reply)
        {
            RetireIfSpent();
            return reply;
        }

        var run = Continue();
        await WaitUpToAsync(run, WaitMax, cancellationToken);
        if (!run.IsCompleted) return new PurgeReply();
        return new PurgeReply(await run ?? throw new RecordFaultException(
            ActorsErrorCode.OutcomeUnknown, "The purge was interrupted, and continues by itself. Repeat the request with the same id."));
    }

    public override async Task WakeAsync(CancellationToken cancellationToken)
    {
        var exists = await Cell.ExecuteAsync(
            static (image, _) => image.State is { } state ? Decide.Write(state, true, due: Soon) : Decide.Keep<PurgeState, bool>(false));
        if (exists) _ = Continue();
    }

    /// <summary>Stores the purge. Returns a reply if it has ended earlier, or is refused.</summary>
    private async Task<PurgeReply?> BeginAsync(PurgeRequest request, CancellationToken cancellationToken)
    {
        var seen = Cell.Image.Version;
        if (await Cell.FindReceiptAsync(ResultId) is { } receipt) return new PurgeReply(Result.Read(receipt));
        var check = ActivatorUtilities.CreateInstance<PurgeCheck>(ServiceProvider);
        request = await check.ResolveKeyAsync(request, cancellationToken);
        if (await check.ValidateAsync(request, cancellationToken) is { } refusal) return new PurgeReply(Refusal: refusal);
        if (request.OnlyChecks) return new PurgeReply(new PurgeResult(Purged: 0, Unfinished: 0));

        var state = new PurgeState
        {
            StartedAt = Cell.Now.Utc,
            By = CalledBy.Current.Name,
            Tenant = Tenants.Current,
            Reason = request.Reason,
            IsFiltered = request.Target is null,
            Remaining = request.Sagas,
            EndedBy = request.EndedBy,
            TagMark = (request.Tag ?? request.Sagas?.Tag) is { } tag ? ReceiptMarks.OfTag(tag) : null,
            Tagged = request.Tag is null ? null : new TagProgress(request.Tag, TagStage.Schedules),
            Batch = request.Target is { } target ? [target] : [],
        };

        // Another attempt of the request may have begun the purge meanwhile, and even ended it.
        await Cell.ExecuteAsync(
            (image, _) => image.Version == seen ? Decide.Write(state, true, due: Soon) : Decide.Keep<PurgeState, bool>(true));
        return null;
    }

    private Task<PurgeResult?> Continue()
    {
        KeepAwake(Awake);
        return _run is { IsCompleted: false } || (_run is not null && !Cell.Image.Exists) ? _run : _run = RunAsync();
    }

    private async Task<PurgeResult?> RunAsync()
    {
        // The events of the purge must not keep its caller's context, which can name the tenant or the person who is erased.
        Traces.Leave();
        try
        {
            // Nothing is changed before the purge is durable.
            await Cell.GateAsync();
            new CalledBy(Cell.Image.State!.By).Enter();
            while (Cell.Image.State is { } state && state is not { Remaining: null, Children: null, Tagged: null, Batch.IsEmpty: true })
            {
                if (!state.Batch.IsEmpty) await EraseAsync(state);
                else if (state.Children is [.., var children]) await ChooseChildrenAsync(state, children);
                else if (state.Remaining is not null) await ChooseAsync(state);
                else await NextStageAsync(state, state.Tagged!);
            }

            // Last, so that a saga which was deleted under the purge has left its traces.
            var ended = Cell.Image.State!;
            if (ended.TagMark is { } tag) await NewBatch().EraseTracedAsync(tag, SiloEnding);
            while (ended.IsFiltered && await HasEarlierAsync(ended)) await Task.Delay(Pause, Time, SiloEnding);
            return await Cell.ExecuteAsync((_, _) => Decide.Remove<PurgeState, PurgeResult>(ended.Result), Result);
        }
        catch (Exception exception)
        {
            PurgeInstruments.Failed();
            LogInterrupted(exception, Key.Key);
            return null;
        }
        finally
        {
            KeepAwake(TimeSpan.Zero);
            RetireIfSpent();
        }
    }

    private async Task ChooseAsync(PurgeState state)
    {
        var page = await ListRemainingAsync(state);

        // After the list, because a saga that has ended begins no method.
        var calling = state.Tagged is { } tagged ? await WorkOf(tagged).FindCallingAsync(SiloEnding) : [];
        var ends = new CountedEnds(state.EndedBy, async filter => (await ListAsync(filter)).Items);
        List<PurgeTarget> ended = [];
        foreach (var saga in page.Items.ExceptBy(calling, TargetOf))
        {
            if (await ends.HadEndedAsync(saga)) ended.Add(TargetOf(saga));
        }

        // A purge by tag counts all that is left at its end.
        var countsSkipped = page.NextCursor is null && state.Tagged is null;
        var skipped = countsSkipped ? await UnreadableRecords.CountSkippedAsync(store, state.Remaining!, SiloEnding) : 0;
        var next = state with
        {
            Remaining = page.NextCursor is { } cursor ? state.Remaining! with { Cursor = cursor } : null,
            Batch = [.. ended],
            Result = state.Result with { Unfinished = state.Result.Unfinished + page.Items.Length - ended.Count + skipped },
        };
        await Cell.ExecuteAsync((_, _) => Decide.Write(next, true));
    }

    private async Task ChooseChildrenAsync(PurgeState state, ChildPage children)
    {
        var page = await ListAsync(new ListSagas { Tag = children.Tag, Cursor = children.Cursor });

        // Any caller can give its saga the tag.
        var own = page.Items.Where(
            saga => saga.Parent is { } parent && SagaFamily.ChildTagOf(parent.Definition, parent.Id) == children.Tag);
        var byLateEnd = own.ToLookup(saga => PurgeRules.HasEndedAfter(saga, state.EndedBy));
        var calling = state.Tagged is { } tagged ? await WorkOf(tagged).FindCallingAsync(SiloEnding) : [];
        var rest = state.Children!.Value.Remove(children);
        if (page.NextCursor is { } cursor) rest = rest.Add(children with { Cursor = cursor });
        var next = state with
        {
            Children = rest.IsEmpty ? null : rest,
            Batch = [.. byLateEnd[false].Select(TargetOf).Except(calling)],
            Result = state.Result with { Unfinished = state.Result.Unfinished + byLateEnd[true].Count() },
        };
        await Cell.ExecuteAsync((_, _) => Decide.Write(next, true));
    }

    private async Task NextStageAsync(PurgeState state, TagProgress progress)
    {
        var unreached = ActivatorUtilities.CreateInstance<UnreachedData>(ServiceProvider);
        var next = await new TagStages(WorkOf(progress), unreached, Key.Key).NextAsync(state, progress, SiloEnding);
        await Cell.ExecuteAsync((_, _) => Decide.Write(next, true));
    }

    private TaggedWork WorkOf(TagProgress progress)
        => ActivatorUtilities.CreateInstance<TaggedWork>(ServiceProvider, new TagScope(progress.Tag, Cell.Image.State!.Tenant));

    /// <summary>A filter selects what the tenant's list shows. A tag also reaches sagas without an owner.</summary>
    private async Task<Page<SagaDescription>> ListRemainingAsync(PurgeState state)
    {
        // A tenant's list reads only the work that has its tag, which work with an earlier form of the context lacks.
        var filter = state.Remaining!;
        if (state.Tagged is null) ActorsContext.OfCaller(filter.Tag is null ? state.Tenant : null).Enter();
        var page = await ListAsync(filter);
        return page with { Items = [.. page.Items.Where(IsReached)] };

        bool IsReached(SagaDescription saga) => state.Tagged is null
            ? Tenants.Lists(state.Tenant, saga.Context?.Tenant, saga.Tags)
            : !Tenants.IsForeign(saga.Context?.Tenant, state.Tenant);
    }

    private static PurgeTarget TargetOf(SagaDescription saga) => new(SagaKeys.Kind(saga.Definition), saga.Id);

    private async Task<Page<SagaDescription>> ListAsync(ListSagas filter)
    {
        var index = GrainFactory.GetGrain<IPurgeIndexGrain>("0");
        var page = await index.ListAsync(filter with { Limit = PurgeBatch.SizeMax, IsSummary = true }, SiloEnding);
        return page.Refusal is { } refusal ? throw new ActorsException(refusal) : page;
    }

    private async Task EraseAsync(PurgeState state)
    {
        var request = new ClearRecord(Key.Key, state.IsFiltered) { Tenant = state.Tenant };
        var clearings = await NewBatch().EraseAsync(state.Batch, request, SiloEnding);
        var cleared = clearings.Where(one => one.Value.Version > 0).Select(one => one.Key.ToString())
            .Order(StringComparer.Ordinal).ToList();
        var result = state.Result with
        {
            Purged = state.Result.Purged + clearings.Values.Count(clearing => clearing.Existed),
            Unfinished = state.Result.Unfinished + clearings.Values.Count(clearing => clearing.IsUnfinished),
        };
        var audit = new RecordEvent(StoreEraser.CompletedType, new PurgeCompleted([.. cleared], state.Reason));
        var tags = clearings.Values.Select(clearing => clearing.ChildTag).OfType<string>();
        var children = (state.Children ?? []).AddRange(tags.Select(tag => new ChildPage(tag)));
        var next = state with { Batch = [], Result = result, Children = children.IsEmpty ? null : children };
        await Cell.ExecuteAsync((_, _) => Decide.Write(next, true, cleared.Count > 0 ? [audit] : []));
        PurgeInstruments.Purged(cleared.Count);
    }

    private PurgeBatch NewBatch() => ActivatorUtilities.CreateInstance<PurgeBatch>(ServiceProvider);

    // A saga that an unfinished purge has cleared no longer matches the filter, but its events may still have their contents.
    private ValueTask<bool> HasEarlierAsync(PurgeState own)
        => RecordScans.ByKey(store, new RecordQuery { Kind = PurgeRequest.Kind }, SiloEnding)
            .ReadEach(store, row => PurgeState.Type.Read(row))
            .Where(other => other.Batch.Any(target => target.Kind.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal)))
            .AnyAsync(other => other.StartedAt < own.StartedAt);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The purge {Purge} was interrupted. It is retried in a few seconds.")]
    private partial void LogInterrupted(Exception exception, string purge);
}
