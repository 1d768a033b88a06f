using System.Diagnostics;
using Actors.Tests.Support;
using Actors.Tests.Support.Histories;
using Read = Actors.Tests.Support.Histories.ReadHistory.Read;

namespace Actors.Tests.Entities.Reads;

public sealed class ReadHistoryTests(EntityHost host) : IClassFixture<EntityHost>
{
    [Theory]
    [SecondTier]
    [InlineData(7, false)]
    [InlineData(8, true)]
    public async Task A_recorded_history_keeps_the_promise_of_each_level(int seed, bool hasSessions)
    {
        var hasEnded = false;
        var workload = new ReadWorkload(seed, [host.Http], () => Volatile.Read(ref hasEnded)) { HasSessions = hasSessions };
        var running = workload.RunAsync();
        await Eventually.HoldsAsync(() => running.IsCompleted || workload.History.NextState > 100);
        Volatile.Write(ref hasEnded, true);
        await running.WaitAsync(Eventually.DefaultTimeout, TestContext.Current.CancellationToken);

        Assert.Empty(workload.History.Check());
        Assert.Contains(workload.History.Reads, workload.History.IsStale);
    }

    // State 1 is acknowledged at second 1, state 2 at second 3, and the deletion at second 5.
    [Theory]
    [InlineData(4, 0, 2, true)]
    [InlineData(4, 0, 1, false)]
    [InlineData(4, 2, 1, true)]
    [InlineData(6, 2, 1, false)]
    [InlineData(1.5, 0, 2, false)]
    [InlineData(3.5, 0, null, false)]
    [InlineData(6, 0, null, true)]
    [InlineData(6, 0, 2, false)]
    public void The_checker_knows_which_states_an_age_allows(double second, int maxAge, int? state, bool isValid)
    {
        var history = ThreeChanges();
        history.Add(new Read("age", At(second), At(second + 0.1), TimeSpan.FromSeconds(maxAge), state));

        Assert.Equal(isValid, history.Check().Count == 0);
    }

    [Theory]
    [InlineData(1, 2, true)]
    [InlineData(2, 1, false)]
    public void The_checker_finds_a_session_that_goes_back(int first, int second, bool isValid)
    {
        var history = ThreeChanges();
        history.Add(new Read("version", At(6), At(7), TimeSpan.FromMinutes(1), first, "a"));
        history.Add(new Read("version", At(8), At(9), TimeSpan.FromMinutes(1), second, "a"));

        Assert.Equal(isValid, history.Check().Count == 0);
    }

    [Fact]
    public void The_checker_finds_a_lost_own_write()
    {
        var history = ThreeChanges();
        history.Add(new Read("version", At(6), At(7), TimeSpan.FromMinutes(1), State: 2, "a", OwnChange: 3));

        Assert.Single(history.Check());
    }

    [Fact]
    public void The_checker_finds_a_read_behind_another_readers_result()
    {
        var history = ThreeChanges();
        history.Add(new Read("linearizable", At(2.1), At(2.2), TimeSpan.Zero, State: 2));
        history.Add(new Read("linearizable", At(2.3), At(2.4), TimeSpan.Zero, State: 1));

        Assert.Single(history.Check());
    }

    private static ReadHistory ThreeChanges()
    {
        var history = new ReadHistory();
        history.Add(new ReadHistory.Change(At(0), At(1), Exists: true));
        history.Add(new ReadHistory.Change(At(2), At(3), Exists: true));
        history.Add(new ReadHistory.Change(At(4.5), At(5), Exists: false));
        return history;
    }

    private static long At(double second) => (long)(second * Stopwatch.Frequency);
}
