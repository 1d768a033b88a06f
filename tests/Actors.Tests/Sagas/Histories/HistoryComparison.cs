using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Runs each history on two builds, and counts the histories by what differs first.</summary>
internal sealed class HistoryComparison(HistoryHost host, OtherBuild other)
{
    private const string OtherEffects = "EFFECTS differ";
    private const int ExamplesMax = 6;

    private static readonly string[] CallKinds = [Transcript.Step, Transcript.Call];

    private readonly SortedDictionary<string, List<int>> _seeds = new(StringComparer.Ordinal);
    private long _otherCommits;
    private long _ownCommits;

    internal bool HasOtherEffects => _seeds.ContainsKey(OtherEffects);

    /// <summary>Compares one history. Returns the other build's lines of the kinds on which both builds agree.</summary>
    internal RecordedHistory Add(int seed)
    {
        var stepsMax = int.MaxValue;
        var (theirs, ours) = Run(seed, stepsMax);
        var calls = Compare(theirs, ours, CallKinds);
        var rows = Compare(theirs, ours, [Transcript.Step, Transcript.Row]);
        var events = Compare(theirs, ours, [Transcript.Step, Transcript.Event]);
        if (calls is null)
        {
            Count("same calls", seed);
            Count(rows is null ? "same calls and rows" : $"same calls, other rows: {DescribeRows(rows)}", seed);
            if (events is not null) Count($"same calls, other events: {WordOf(events.Theirs, 2)} / {WordOf(events.Ours, 2)}", seed);
            _otherCommits += CommitsOf(theirs);
            _ownCommits += CommitsOf(ours);
        }
        else
        {
            Count($"other calls, after rows that differ in: {(rows?.Step <= calls.Step ? DescribeRows(rows) : "nothing")}", seed);

            // From here on, the same seed would disturb the builds in different ways.
            stepsMax = calls.Step;
            (theirs, ours) = Run(seed, stepsMax);
        }

        Count(Compare(theirs, ours, [Transcript.Effect]) is null ? "same effects" : OtherEffects, seed);
        string[] kinds = [.. CallKinds, Transcript.Row, Transcript.Event, Transcript.Effect];
        return RecordedHistory.Of(seed, stepsMax, [.. kinds.Where(kind => Compare(theirs, ours, [kind]) is null)], theirs);
    }

    internal string Report()
    {
        var text = new StringBuilder();
        foreach (var (difference, seeds) in _seeds)
        {
            var examples = difference == OtherEffects ? seeds : seeds.Take(ExamplesMax);
            text.AppendLine(CultureInfo.InvariantCulture, $"{seeds.Count,7} {difference} ({string.Join(' ', examples)})");
        }

        return $"{text}With the same calls, the other build has made {_otherCommits} commits, and this one {_ownCommits}.\n";
    }

    /// <summary>Returns the first lines of these kinds that differ, or null.</summary>
    private static Difference? Compare(string theirs, string ours, string[] kinds)
    {
        var (left, right) = (RecordedHistory.Of(0, 0, kinds, theirs).Lines, RecordedHistory.Of(0, 0, kinds, ours).Lines);
        var same = left.Zip(right).TakeWhile(pair => pair.First == pair.Second).Count();
        if (same == left.Count && same == right.Count) return null;

        var step = left.Take(same).Count(line => Transcript.KindOf(line) == Transcript.Step);
        return new Difference(step, left.ElementAtOrDefault(same) ?? "", right.ElementAtOrDefault(same) ?? "");
    }

    private static string DescribeRows(Difference rows)
    {
        var isSameSaga = WordOf(rows.Theirs, 0) == WordOf(rows.Ours, 0) && WordOf(rows.Theirs, 1) == WordOf(rows.Ours, 1);
        if (!isSameSaga) return "whether a row has changed";

        var (theirs, ours) = (StateOf(rows.Theirs), StateOf(rows.Ours));
        var members = theirs.Concat(ours).Select(member => member.Key).Distinct();
        var changed = members.Where(member => !JsonNode.DeepEquals(theirs[member], ours[member])).Order(StringComparer.Ordinal);
        return $"{ours["status"]} {string.Join(' ', changed.DefaultIfEmpty("only the due time or the spelling"))}";
    }

    /// <summary>A row of format 2 has its state in an envelope.</summary>
    private static JsonObject StateOf(string line)
    {
        var row = JsonNode.Parse(line[line.IndexOf('{', StringComparison.Ordinal)..])!;
        return (row["state"] ?? row).AsObject();
    }

    private static string WordOf(string line, int index) => line.Split(' ', index + 2).ElementAtOrDefault(index) ?? "none";

    private static int CommitsOf(string transcript)
        => int.Parse(transcript[transcript.LastIndexOf(' ')..], CultureInfo.InvariantCulture);

    private (string Theirs, string Ours) Run(int seed, int stepsMax)
    {
        other.Ask(seed, stepsMax);
        var ours = History.Run(host, seed, stepsMax);
        return (other.ReadTranscript(), ours);
    }

    private void Count(string difference, int seed)
    {
        _seeds.TryAdd(difference, []);
        _seeds[difference].Add(seed);
    }

    private sealed record Difference(int Step, string Theirs, string Ours);
}
