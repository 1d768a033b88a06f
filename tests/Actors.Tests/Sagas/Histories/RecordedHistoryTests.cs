using Actors.Tests.Support;

namespace Actors.Tests.Sagas.Histories;

public sealed class RecordedHistoryTests(CurrentHistoryHost current, EarlierHistoryHost earlier)
    : IClassFixture<CurrentHistoryHost>, IClassFixture<EarlierHistoryHost>
{
    private const int RunsMax = 3;

    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "Actors.Tests", "Sagas", "Histories");

    [Theory]
    [InlineData("0.6", "0.6.0.txt.br")]
    [InlineData("0.5", "0.5.0.txt.br")]
    public Task The_histories_have_the_calls_rows_events_and_effects_that_were_recorded(string defaults, string recording) => Task.Run(
        () =>
        {
            var histories = RecordedHistories.Read(Path.Combine(Folder, recording));
            Assert.True(histories.Count(history => history.Kinds.Contains(Transcript.Row)) > 100);
            foreach (var history in histories)
            {
                var (seed, _, _, lines) = history;
                var actual = Replay(HostWith(defaults), history);
                var (expectedLine, actualLine) = lines.Zip(actual).FirstOrDefault(pair => pair.First != pair.Second);
                Assert.True(lines.SequenceEqual(actual), $"Seed {seed} has\n{actualLine}\ninstead of\n{expectedLine}");
            }
        },
        Cancel);

    [Theory]
    [InlineData("0.6", 100)]
    [InlineData("0.5", 25)]
    public Task The_books_balance_whatever_meets_a_commit(string defaults, int count) => Task.Run(
        () => Assert.All(Enumerable.Range(1_000_000, Effort.Times(count)), seed => Assert.Empty(History.Judge(HostWith(defaults), seed))),
        Cancel);

    // The thread pool tells a running method that its saga has given up, and on a busy machine that can come a step late. A change of the
    // runtime shows in every run.
    private static List<string> Replay(HistoryHost host, RecordedHistory history)
    {
        var (seed, stepsMax, kinds, recorded) = history;
        for (var run = 1; ; run++)
        {
            var lines = RecordedHistory.Of(seed, stepsMax, kinds, History.Run(host, seed, stepsMax)).Lines;
            if (run == RunsMax || lines.SequenceEqual(recorded)) return lines;
        }
    }

    private HistoryHost HostWith(string defaults) => new[] { current.Host, earlier.Host }.Single(host => host.Defaults == defaults);
}
