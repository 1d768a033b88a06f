using System.Text.Json;
using Actors.Schedules;
using Actors.Tests.Support;

namespace Actors.Tests.Schedules;

/// <summary>Compares our occurrences with those of croner, which shares no code with Cronos or with us.</summary>
[SecondTier]
public sealed class CronerTests
{
    private const int Count = 8;
    private static readonly NodeJs Node = new("typescript");
    private static readonly string[] ZoneNames = ["UTC", "Europe/Dublin", "America/New_York", "Asia/Kolkata", "Australia/Lord_Howe"];
    private static readonly CronDialect[] Dialects = [CronDialect.Actors, CronDialect.Kubernetes, CronDialect.Quartz, CronDialect.Aws];

    private readonly Random _random = new(50);

    [Fact]
    public async Task Random_expressions_of_each_dialect_occur_when_croner_says()
    {
        if (Node.Missing is { } missing) Assert.Skip(missing);
        var cases = Enumerable.Range(0, 600).Select(_ => NewCase()).ToList();

        var theirs = await AskCronerAsync(cases);

        var compared = 0;
        var wrong = new List<string>();
        foreach (var (one, expected) in cases.Zip(theirs))
        {
            var found = Occurrences(one);
            var until = new[] { expected, found }.Where(times => times.Count == Count).Min(times => (DateTimeOffset?)times[^1]);
            var (left, right) = (Comparable(expected, one.Zone, until), Comparable(found, one.Zone, until));
            compared += left.Count;
            if (!left.SequenceEqual(right)) wrong.Add($"{one}: {string.Join(' ', left.Except(right).Concat(right.Except(left)).Take(2))}");
        }

        Assert.True(wrong.Count == 0, $"{wrong.Count} differ:\n{string.Join('\n', wrong.Take(10))}");
        Assert.True(compared > cases.Count * Count * 3 / 4, $"Only {compared} occurrences were compared.");
    }

    /// <summary>Each library has its own rule for the hours of a clock change. <see cref="ClockChangeTests"/> has ours.</summary>
    private static List<DateTimeOffset> Comparable(List<DateTimeOffset> times, string name, DateTimeOffset? until)
    {
        var zone = Zones.Find(name)!;
        var margin = TimeSpan.FromHours(2);
        return times.FindAll(time => !(time > until) && zone.LocalAt(time + margin) - zone.LocalAt(time - margin) == margin * 2);
    }

    private static List<DateTimeOffset> Occurrences(Case one)
    {
        var written = new Schedule(new ScheduleTarget { Saga = "any" }) { Cron = one.Cron, Dialect = one.Dialect, TimeZone = one.Zone };
        var timetable = Timetable.Read(Timetable.Normalize(written), one.From, out var refusal);
        Assert.True(timetable is not null, refusal?.Detail);

        var times = new List<DateTimeOffset>();
        for (var next = timetable.After(one.From); next is { } at && times.Count < Count; next = timetable.After(at)) times.Add(at);
        return times;
    }

    private static async Task<List<List<DateTimeOffset>>> AskCronerAsync(List<Case> cases)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        deadline.CancelAfter(TimeSpan.FromMinutes(3));
        var path = Path.GetTempFileName();
        try
        {
            var asked = cases.Select(one => new { one.Cron, Dialect = WireNames.Of(one.Dialect), one.Zone, one.From, Count });
            await File.WriteAllTextAsync(path, JsonSerializer.Serialize(asked, JsonSerializerOptions.Web), deadline.Token);
            await Node.RunAsync(["occurrences.js", path], deadline.Token);
            return JsonSerializer.Deserialize<List<List<DateTimeOffset>>>(await File.ReadAllTextAsync(path, deadline.Token))!;
        }
        finally
        {
            File.Delete(path);
        }
    }

    private Case NewCase()
    {
        var dialect = Pick(Dialects);
        var isQuartz = dialect is CronDialect.Quartz or CronDialect.Aws;
        var sunday = isQuartz ? 1 : 0;
        var day = Pick(Field(1, 28), Field(1, 28), "L", $"{_random.Next(1, 29)}W");
        var one = _random.Next(sunday, sunday + 7);
        var weekday = Pick(Field(sunday, sunday + 6), Field(sunday, sunday + 6), "MON-FRI", $"{one}L", $"{one}#{_random.Next(1, 5)}");

        // Otherwise both day fields could match only once in centuries, or never.
        var isPlain = !day.Any(char.IsLetter) && !weekday.AsSpan().ContainsAny("L#");
        if (isQuartz || !isPlain) (day, weekday) = _random.Next(2) == 0 ? (day, isQuartz ? "?" : "*") : (isQuartz ? "?" : "*", weekday);

        var fields = $"{Field(0, 59)} {Field(0, 23)} {day} {Pick(Field(1, 12), "*", "JAN,jul")} {weekday}";
        var year = Pick("*", "*", "2028", "2027-2029", "2027,2031");
        var cron = dialect switch
        {
            CronDialect.Aws => $"{fields} {year}",
            CronDialect.Quartz => $"{Field(0, 59)} {fields} {year}",
            _ => Pick(fields, $"{Field(0, 59)} {fields}"),
        };
        var from = new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero).AddSeconds(_random.Next(365 * 86_400));
        return new Case(cron, dialect, Pick(ZoneNames), from);
    }

    private string Field(int first, int last)
    {
        var (low, step) = (_random.Next(first, last), _random.Next(2, (last / 2) + 1));
        var high = _random.Next(low + 1, last + 1);
        return Pick("*", $"{low}", $"{high}", $"{low},{high}", $"{low}-{high}", $"*/{step}", $"{low}-{high}/{step}");
    }

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private sealed record Case(string Cron, CronDialect Dialect, string Zone, DateTimeOffset From);
}
