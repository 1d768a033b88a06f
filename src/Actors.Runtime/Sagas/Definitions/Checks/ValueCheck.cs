using Actors.Contracts;

namespace Actors.Sagas.Checks;

/// <summary>Finds the results and signals of a saga class whose types JSON cannot restore.</summary>
/// <remarks>
/// Earlier releases ran such classes, and one that never reads the value is correct. So only a read is a fault. A read that the start
/// cannot see fails when it runs.
/// </remarks>
internal static class ValueCheck
{
    private const string Allowed = "Results and signals can have public fields, tuples, and properties with a public setter or 'init'. "
        + "If you cannot change the type, use a record of your own with the values that you need.";

    /// <summary>Returns why a lambda cannot read a result as it does, without the sentence's subject; null if it can.</summary>
    internal static string? ExplainRead(ResultRead read)
    {
        if (read.Type is null || SagaJson.Of(read.Type).Loss is not { } loss) return null;
        return $"reads '{read.Name}', which JSON cannot restore: {loss} {Allowed}";
    }

    /// <summary>Returns a warning for each such result or signal, except those whose reads are faults.</summary>
    internal static IEnumerable<ResultFinding> WarnOfUnread(ResultTypes results, IEnumerable<ResultRead> reads)
    {
        var refused = reads.Where(read => ExplainRead(read) is not null).Select(read => read.Name).ToHashSet();
        foreach (var (name, source) in results.Sources)
        {
            if (source.Type is null || refused.Contains(name)) continue;
            if (SagaJson.Of(source.Type).Loss is not { } loss) continue;

            var warning = $"JSON cannot restore '{name}', so ResultOf throws, and a saga that reads it waits with 'unreadable': "
                + $"{loss} {Allowed}";
            yield return new ResultFinding(warning, IsFault: false);
        }
    }

    /// <summary>Returns a warning for each value that a step reads as a type with a private field that may have data.</summary>
    internal static IEnumerable<ResultFinding> WarnOfHiddenFields(IEnumerable<ResultRead> reads)
    {
        foreach (var read in reads.Where(read => read.Type is not null).DistinctBy(read => (read.Name, read.Type)))
        {
            if (SagaJson.Of(read.Type!) is not { Loss: null, HiddenField: { } hidden }) continue;

            var warning = $"A step reads '{read.Name}', but JSON does not restore the private field {hidden}. "
                + "If it has data of its own, store that in a property with 'init'. If it is a cache or a lock, put [JsonIgnore] on it.";
            yield return new ResultFinding(warning, IsFault: false);
        }
    }
}
