using System.Data.Common;
using System.Text.Json.Nodes;
using Actors.EntityFrameworkCore;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using static Actors.Tests.EntityFramework.BacklogOutbox;

namespace Actors.Tests.EntityFramework;

/// <summary>Counts the steps of SQLite's virtual machine.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class SqliteBacklogCostTests(SqliteBooks app) : BacklogCostSpec(app)
{
    private protected override Task<long> CountWorkAsync(DbCommand command)
    {
        var steps = 0L;
        var database = ((Microsoft.Data.Sqlite.SqliteConnection)command.Connection!).Handle;
        SQLitePCL.raw.sqlite3_progress_handler(database, 1, Step, null);
        using (var rows = command.ExecuteReader())
        {
            while (rows.Read()) steps++;
        }

        SQLitePCL.raw.sqlite3_progress_handler(database, 0, null, null);
        return Task.FromResult(steps);

        int Step(object state)
        {
            steps++;
            return 0;
        }
    }
}

/// <summary>Counts the rows that the scans of PostgreSQL's plans read.</summary>
[SecondTier, Collection(nameof(PostgresBooks))]
public sealed class PostgresBacklogCostTests(PostgresBooks app) : BacklogCostSpec(app)
{
    private protected override async Task<long> CountWorkAsync(DbCommand command)
    {
        var text = command.CommandText;
        command.CommandText = $"EXPLAIN (ANALYZE, FORMAT JSON) {text}";
        var plan = JsonNode.Parse((string)(await command.ExecuteScalarAsync())!)![0]!["Plan"]!;
        command.CommandText = text;
        return (long)RowsOf(plan);
    }

    private static double RowsOf(JsonNode plan)
    {
        var rows = (double)plan["Actual Rows"]! + ((double?)plan["Rows Removed by Filter"] ?? 0);
        return (rows * (double)plan["Actual Loops"]!) + (plan["Plans"]?.AsArray().Sum(part => RowsOf(part!)) ?? 0);
    }
}

/// <summary>The work of the database for a message does not depend on how many others wait.</summary>
public abstract class BacklogCostSpec(BooksHost app)
{
    private const int Backlog = 2000;

    [Theory]
    [InlineData("keyed")]
    [InlineData("commands")]
    [InlineData("dropped signals")]
    [InlineData("refused signals")]
    public async Task The_next_message_costs_the_same_in_a_long_backlog(string kind)
    {
        var few = await MeasureDeliveriesAsync(kind, 200);
        var many = await MeasureDeliveriesAsync(kind, Backlog);

        Assert.InRange(many, 1, few * 2);
    }

    [Fact]
    public async Task A_commit_behind_a_failed_message_does_not_read_the_backlog()
    {
        using var outbox = await CreateAsync(app);
        await outbox.SaveAsync(books => books.SendCommand("long closed", new SetClosed(true)));
        await FillAsync(outbox, Backlog, books => books.SendCommand("long closed", new Append("a")));
        var courier = outbox.NewInstance();
        await DrainAsync(courier);
        await using (var books = outbox.NewContext())
        {
            // However slow this test is, the retry is not due.
            await books.Set<OutboxMessage>().ExecuteUpdateAsync(
                set => set
                    .SetProperty(row => row.RetryAt, row => row.RetryAt + 300_000)
                    .SetProperty(row => row.DueAt, row => row.DueAt + 300_000),
                Cancel);
        }

        await outbox.SaveAsync(books => books.SendCommand("long closed", new Append("b")));
        var meter = new Meter(this, first: 0, last: 1);
        await DrainAsync(outbox.NewInstance(meter));

        Assert.InRange(meter.Work, 1, Backlog / 5);
    }

    [Fact]
    public async Task A_running_relay_lists_a_backlog_once_for_all_its_turns()
    {
        using var outbox = await CreateAsync(app);
        string[] texts = [.. Enumerable.Range(0, 110).Select(number => $"{number}")];
        await outbox.SaveAsync(books => Array.ForEach(texts, text => books.SendCommand("turns", new Append(text))));
        var lists = new ListCounter();
        var instance = outbox.NewInstance(lists);

        await instance.StartAsync(Cancel);
        var entries = await Eventually.ReadAsync(() => app.EntriesAsync("turns"), found => found.Length >= texts.Length);
        await instance.StopAsync(Cancel);

        Assert.Equal(texts, entries);
        Assert.Equal(1, lists.Count);
    }

    /// <summary>Runs a command, in a transaction that is rolled back.</summary>
    private protected abstract Task<long> CountWorkAsync(DbCommand command);

    /// <summary>Saves a message, and copies its row, which is faster.</summary>
    private static async Task FillAsync(BacklogOutbox outbox, int count, Action<Books> add)
    {
        await outbox.SaveAsync(add);
        var saved = (await outbox.ListAsync())[^1];
        await using var books = outbox.NewContext();
        for (var number = 1; number < count; number++)
        {
            var copy = saved.Copy();
            (copy.Sequence, copy.Id, copy.Follows) = (0, Guid.NewGuid(), saved.Id);
            books.Add(copy);
            saved = copy;
        }

        await books.SaveChangesAsync(Cancel);
    }

    /// <summary>Returns the work between the third message and the sixth.</summary>
    private async Task<long> MeasureDeliveriesAsync(string kind, int backlog)
    {
        var id = $"{Guid.NewGuid():N}";
        using var outbox = await CreateAsync(app);
        if (kind.EndsWith("signals", StringComparison.Ordinal)) await outbox.SaveAsync(books => books.StartSaga(id, new Meal("pizza")));
        await FillAsync(outbox, backlog, books =>
        {
            if (kind == "keyed") books.Enqueue(new Memo("waits"), new() { Key = id, Delay = TimeSpan.FromDays(300) });
            else if (kind == "commands") books.SendCommand(id, new SetClosed(false));
            else books.SignalSaga<Deliver>(id, "accepted", new Approval("ada"), dropIfLate: kind == "dropped signals");
        });
        if (kind == "refused signals") await SetAsideAsync(outbox, first: 4, last: backlog - 20);

        var meter = new Meter(this, first: 3, last: 6);
        var relay = DbContextOutbox.Find(outbox.NewInstance(meter).Services, typeof(Books))!.Relay;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        meter.Ended += stop.Cancel;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => relay.DrainAsync(stop.Token));
        return meter.Work;
    }

    private static async Task SetAsideAsync(BacklogOutbox outbox, long first, long last)
    {
        await using var books = outbox.NewContext();
        await books.Set<OutboxMessage>().Where(row => row.Sequence >= first && row.Sequence <= last)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.DueAt, OutboxMessage.Never), Cancel);
    }

    /// <summary>Counts the queries that read the order of messages without their bodies.</summary>
    private sealed class ListCounter : DbCommandInterceptor
    {
        private int _count;

        internal int Count => Volatile.Read(ref _count);

        public override ValueTask<DbDataReader> ReaderExecutedAsync(
            DbCommand command, CommandExecutedEventData eventData, DbDataReader result, CancellationToken cancellationToken = default)
        {
            var text = command.CommandText;
            var isList = text.Contains("follows", StringComparison.Ordinal) && !text.Contains("body", StringComparison.Ordinal);
            if (isList) Interlocked.Increment(ref _count);
            return new(result);
        }
    }

    /// <summary>Sums up the work of the commands, from when one number of messages has ended until another has.</summary>
    private sealed class Meter(BacklogCostSpec test, int first, int last) : DbCommandInterceptor
    {
        private int _ended;

        internal event Action? Ended;

        internal long Work { get; private set; }

        public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command,
            CommandEventData eventData,
            InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default)
        {
            // A drain begins with a list of all targets, which the relay of a running host never reads.
            if (!command.CommandText.Contains("DISTINCT", StringComparison.Ordinal)) await CountAsync(command);
            return result;
        }

        public override async ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            await CountAsync(command);
            var text = command.CommandText;
            if (text.StartsWith("DELETE", StringComparison.Ordinal) || text.Contains("error_code", StringComparison.Ordinal)) _ended++;
            if (_ended == last) Ended?.Invoke();
            return result;
        }

        private async Task CountAsync(DbCommand command)
        {
            if (_ended < first || _ended >= last) return;
            await using var trial = await command.Connection!.BeginTransactionAsync();
            command.Transaction = trial;
            Work += await test.CountWorkAsync(command);
            await trial.RollbackAsync();
            command.Transaction = null;
        }
    }
}
