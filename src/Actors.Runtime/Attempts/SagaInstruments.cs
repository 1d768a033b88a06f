using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics.Metrics;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Attempts;

/// <summary>The metrics of sagas and jobs, from the meter "Actors.Sagas". They are tagged by definition.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal static class SagaInstruments
{
    public const string MeterName = "Actors.Sagas";

    private static readonly TimeSpan OverdueAge = TimeSpan.FromHours(1);
    private static readonly Meter Meter = new(MeterName);
    private static readonly ConcurrentDictionary<(string Definition, SagaStatus Status), Measurement<long>> Counts = [];
    private static readonly Counter<long> Starts = Meter.CreateCounter<long>("actors.saga.starts", "{saga}", "Sagas started.");
    private static readonly Counter<long> Ends = Meter.CreateCounter<long>("actors.saga.ends", "{saga}", "Sagas ended, by status.");
    private static readonly Counter<long> Stuck = Meter.CreateCounter<long>("actors.saga.stuck", "{saga}", "Sagas that became stuck.");
    private static readonly Counter<long> TakeOvers = Meter.CreateCounter<long>("actors.saga.takeovers", "{saga}", "Sagas that were taken over from a process that ended.");
    private static readonly Counter<long> Calls = Meter.CreateCounter<long>("actors.saga.calls", "{call}", "Attempts of steps and undos, by outcome.");
    private static readonly Counter<long> Overdue = Meter.CreateCounter<long>(
        "actors.saga.overdue", "{call}", "Calls without a result, of steps that their saga reached more than an hour ago.");

    private static readonly Histogram<double> Durations = Meter.CreateDurationHistogram(
        "actors.saga.call.duration", "The duration of attempts of steps and undos, without the commit of their result.");

    // Counted in the store, so every silo reports the same values.
    private static readonly ObservableGauge<long> Unfinished = Meter.CreateObservableGauge(
        "actors.saga.unfinished", Observe, "{saga}", "Sagas that have not ended, by status, in the whole cluster: take the maximum over silos, not the sum.");

    /// <summary>Starts the series of a definition at 0, so that a rate includes the first event.</summary>
    internal static void Begin(string definition)
    {
        foreach (var counter in new[] { Starts, Stuck, TakeOvers, Overdue }) counter.Add(0, Tag(definition));
        foreach (var status in new[] { SagaStatus.Completed, SagaStatus.Compensated, SagaStatus.Terminated }) Ends.Add(0, Tag(definition), Tag(status));
    }

    internal static void Started(string definition) => Starts.Add(1, Tag(definition));

    internal static void TakenOver(string definition) => TakeOvers.Add(1, Tag(definition));

    /// <summary>
    /// An attempt has ended. The tag is the class of a failure and not its code, because targets can have any number of codes.
    /// </summary>
    internal static void Called(string definition, CallResult result, TimeSpan elapsed)
    {
        Calls.Add(1, Tag(definition), new KeyValuePair<string, object?>("outcome", WireNames.Of(result)));
        Durations.Record(elapsed.TotalSeconds, Tag(definition));
    }

    /// <summary>A step has no result yet. It is called at least once an hour, so old steps are found without reading all sagas.</summary>
    internal static void Postponed(string definition, TimeSpan age) => Overdue.Add(age > OverdueAge ? 1 : 0, Tag(definition));

    internal static void Stopped(string definition, SagaStatus status)
    {
        if (status == SagaStatus.Stuck) Stuck.Add(1, Tag(definition));
        else Ends.Add(1, Tag(definition), Tag(status));
    }

    /// <summary>The series of sagas have no tag "kind", so that they continue those of earlier releases.</summary>
    internal static void Counted(string definition, SagaStatus status, long sagas, bool isJob = false)
        => Counts[(definition, status)] = isJob
            ? new(sagas, Tag(definition), Tag(status), new("kind", "job"))
            : new(sagas, Tag(definition), Tag(status));

    internal static void Uncounted() => Counts.Clear();

    private static IEnumerable<Measurement<long>> Observe() => Counts.Values;

    private static KeyValuePair<string, object?> Tag(string definition) => new("definition", definition);

    private static KeyValuePair<string, object?> Tag(SagaStatus status) => new("status", WireNames.Of(status));
}

/// <summary>How an attempt has ended, for the metrics.</summary>
internal enum CallResult
{
    /// <summary>Never counted.</summary>
    Unknown = 0,

    Done,
    Refused,
    Retryable,
    InDoubt,
}
