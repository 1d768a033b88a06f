using System.Collections.Immutable;
using Actors.Records;
using Actors.Schedules;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Erasure;

/// <summary>What schedules have of purged entities: the messages with which those have refused their runs.</summary>
internal static class PurgedRuns
{
    /// <summary>Returns the schedules that have such a message.</summary>
    internal static async Task<List<string>> FindAsync(
        StoreListings store, ImmutableArray<PurgeTarget> records, CancellationToken cancellationToken)
    {
        List<string> names = [];
        var rows = RecordScans.ByKey(store, new RecordQuery { Kind = GrainTypes.Schedule }, cancellationToken);
        await foreach (var (row, state) in rows.WithStates(store, ScheduleState.Type))
        {
            if (state.Runs.Exists(run => Quotes(state, run, records))) names.Add(row.Key.Key);
        }

        return names;
    }

    internal static Decision<ScheduleState, bool> Forget(RecordImage<ScheduleState> image, ImmutableArray<PurgeTarget> records)
    {
        if (image.State is not { } state) return Decide.Keep<ScheduleState, bool>(false);
        var runs = state.Runs.ConvertAll(run => Quotes(state, run, records) ? run with { Detail = RefusalQuotes.Purged } : run);
        return Decide.Write(state with { Runs = runs }, true);
    }

    private static bool Quotes(ScheduleState state, ScheduleRun run, ImmutableArray<PurgeTarget> records)
    {
        if (run.Detail is null or RefusalQuotes.Purged) return false;
        return RefusalQuotes.Quotes(run.Detail, records) || LegacySchedules.MayQuote(state, records);
    }
}
