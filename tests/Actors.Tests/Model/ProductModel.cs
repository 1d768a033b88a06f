using System.Diagnostics;
using Actors.Tests.Storage;
using CsCheck;

namespace Actors.Tests.Model;

/// <summary>Draws histories from seeds, runs them, and shrinks those that break a promise.</summary>
/// <param name="postgres">The server for the histories' databases; null to keep them in memory.</param>
internal sealed class ProductModel(SharedPostgres? postgres = null)
{
    // Each history lacks some kinds of steps, so that the others meet more often.
    private static readonly Gen<Step[]> Histories =
        from lacking in OneOf(Feature.Steps).Array[0, 16]
        let kinds = Feature.Steps.Where(kind => !lacking.Contains(kind)).ToArray()
        from steps in Gen.Select(OneOf(kinds), Gen.Int[0, World.CustomerCount - 1], Gen.Int[0, 119]).Array[15, 45]
        select Array.ConvertAll(steps, step => new Step(step.Item1, step.Item2, step.Item3));

    private static readonly TimeSpan ShrinkingMax = TimeSpan.FromMinutes(2);

    internal static Step[] HistoryOf(int seed) => Histories.Generate(new PCG(1, (ulong)seed * 0x9E3779B97F4A7C15), null, out _);

    internal async Task<List<Violation>> RunAsync(IEnumerable<Step> history)
    {
        var database = postgres is null ? null : new ModelPostgres(await postgres.CreateDatabaseAsync(CancellationToken.None));
        if (database is not null) await database.CreateClockAsync();
        return await World.RunAsync(history, database);
    }

    /// <summary>
    /// Shrinks the history of a seed, and describes it. CsCheck shrinks by drawing thousands of smaller cases, and each of ours takes
    /// seconds. So this leaves out steps, in ever smaller runs.
    /// </summary>
    internal async Task<string> ExplainAsync(int seed, Violation violation)
    {
        var history = HistoryOf(seed);
        var shrinking = Stopwatch.StartNew();
        for (var length = history.Length / 2; length > 0; length /= 2)
        {
            for (var start = 0; start < history.Length && shrinking.Elapsed < ShrinkingMax;)
            {
                Step[] shorter = [.. history[..start], .. history.Skip(start + length)];
                var again = (await RunAsync(shorter)).Find(found => found.Claim == violation.Claim);
                if (again is null) start += length;
                else (history, violation) = (shorter, again);
            }
        }

        return $"Seed {seed} breaks: {violation.Claim}.\n{violation.Detail}\n  {string.Join("\n  ", history.AsEnumerable())}";
    }

    private static Gen<T> OneOf<T>(T[] values) => Gen.Int[0, values.Length - 1].Select(index => values[index]);
}
