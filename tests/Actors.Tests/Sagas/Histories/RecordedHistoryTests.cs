using Actors.Tests.Support;

namespace Actors.Tests.Sagas.Histories;

public sealed class RecordedHistoryTests(SharedHistoryHost shared) : IClassFixture<SharedHistoryHost>
{
    private static readonly string Recording = Path.Combine(Repository.Root, "tests", "Actors.Tests", "Sagas", "Histories", "0.7.0.txt.br");

    [Fact]
    public Task The_histories_have_the_calls_rows_events_and_effects_that_were_recorded() => Task.Run(
        () =>
        {
            var histories = RecordedHistories.Read(Recording);
            Assert.True(histories.Count(history => history.Kinds.Contains(Transcript.Row)) > 100);
            foreach (var (seed, stepsMax, kinds, lines) in histories)
            {
                var actual = RecordedHistory.Of(seed, stepsMax, kinds, History.Run(shared.Host, seed, stepsMax)).Lines;
                var (expectedLine, actualLine) = lines.Zip(actual).FirstOrDefault(pair => pair.First != pair.Second);
                Assert.True(lines.SequenceEqual(actual), $"Seed {seed} has\n{actualLine}\ninstead of\n{expectedLine}");
            }
        },
        Cancel);

    [Fact]
    public Task The_books_balance_whatever_meets_a_commit() => Task.Run(
        () => Assert.All(Enumerable.Range(1_000_000, Effort.Times(125)), seed => Assert.Empty(History.Judge(shared.Host, seed))),
        Cancel);
}
