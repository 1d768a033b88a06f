using System.Diagnostics;
using System.Reflection;
using CsCheck;

namespace Actors.Tests.Model;

/// <summary>Draws histories from seeds, runs them, and shrinks those that break a promise.</summary>
/// <param name="name">The name of the model's world on the command line.</param>
/// <param name="histories">Draws its histories.</param>
internal abstract class HistoryModel(string name, Gen<Step[]> histories)
{
    private static readonly TimeSpan ShrinkingMax = TimeSpan.FromMinutes(2);

    internal string Name => name;

    internal Step[] HistoryOf(int seed) => histories.Generate(new PCG(1, (ulong)seed * 0x9E3779B97F4A7C15), null, out _);

    /// <summary>Returns the promises that a history breaks.</summary>
    internal abstract Task<List<Violation>> RunAsync(IEnumerable<Step> history);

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

        return $"Seed {seed} of {Name} breaks: {violation.Claim}.\n{violation.Detail}\n  {string.Join("\n  ", history.AsEnumerable())}";
    }

    /// <summary>Each history lacks some kinds of steps, so that the others meet more often.</summary>
    protected static Gen<Step[]> Draw(MethodInfo[] all, int lackingMax, int subjects)
        => from lacking in OneOf(all).Array[0, lackingMax]
           let kinds = all.Where(kind => !lacking.Contains(kind)).ToArray()
           from steps in Gen.Select(OneOf(kinds), Gen.Int[0, subjects - 1], Gen.Int[0, 119]).Array[15, 45]
           select Array.ConvertAll(steps, step => new Step(step.Item1, step.Item2, step.Item3));

    private static Gen<T> OneOf<T>(T[] values) => Gen.Int[0, values.Length - 1].Select(index => values[index]);
}
