using System.Diagnostics.Metrics;
using Actors.Storage;

namespace Actors.Entities.Queries;

/// <summary>The metrics of queries and indexes, from the meter "Actors.Entities".</summary>
internal static class QueryInstruments
{
    private static readonly Meter Meter = new(EntityInstruments.MeterName);
    private static readonly Counter<long> Queries = Meter.CreateCounter<long>(
        "actors.entity.queries", "{query}", "Pages and counts of queries, by entity type and outcome.");

    private static readonly Histogram<double> Duration = Meter.CreateDurationHistogram(
        "actors.entity.query.duration", "The time that a silo takes for a page or a count of a query.");

    private static readonly Counter<long> Writes = Meter.CreateCounter<long>(
        "actors.entity.index.writes", "{entity}", "Entities whose index entries were written or removed in the background.");

    internal static void Answered(string type, QueryReply reply, TimeSpan elapsed)
    {
        var outcome = reply switch
        {
            { Refusal: { } refusal } => WireNames.Of(refusal.Code),
            { Unreadable.IsEmpty: false } => "unreadable",
            _ => "done",
        };
        Queries.Add(1, TypeTag(type), new KeyValuePair<string, object?>("outcome", outcome));
        Duration.Record(elapsed.TotalSeconds, TypeTag(type));
    }

    internal static void Written(string kind) => Writes.Add(1, TypeTag(kind[EntityAttribute.KindPrefix.Length..]));

    private static KeyValuePair<string, object?> TypeTag(string type) => new("actors.entity.type", type);
}
