using System.Data.Common;
using Actors.EntityFrameworkCore;
using Actors.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using static Actors.Tests.EntityFramework.BacklogOutbox;

namespace Actors.Tests.EntityFramework;

[Collection(nameof(SqliteBooks))]
public sealed class SqliteSupersededMessageTests(SqliteBooks app) : SupersededMessageSpec(app);

[SecondTier, Collection(nameof(PostgresBooks))]
public sealed class PostgresSupersededMessageTests(PostgresBooks app) : SupersededMessageSpec(app);

/// <summary>Messages of one key that wait together. Each job ends before the next message leaves, so every delivery shows.</summary>
public abstract class SupersededMessageSpec(BooksHost app)
{
    private readonly string _key = $"{Guid.NewGuid():N}"[..8];

    /// <summary>Each word is a save: Replace, Keep or Cancel, a number, and maybe a tenant.</summary>
    [Theory]
    [InlineData("R1 R2 R3", "R3")]
    [InlineData("K1 R2 K3 R4 K5", "R4 K5")]
    [InlineData("K1 K2", "K1 K2")]
    [InlineData("R1 R2 C3 R4 R5", "R2 R5")]
    [InlineData("R1a R2b R3 R4a R5b", "R3 R4a R5b")]
    [InlineData("R1a R2b C3b R4a R5b", "R2b R4a R5b")]
    [InlineData("R1a C2 R3a", "R1a R3a")]
    public async Task Only_what_no_later_message_replaces_runs(string saves, string runs)
    {
        using var outbox = await CreateAsync(app);
        foreach (var word in saves.Split(' ')) await outbox.SaveAsync(books => Add(books, word));

        await DeliverAsync(outbox);

        Assert.Equal(runs, await RunsAsync());
        Assert.Empty(await outbox.ListAsync());
    }

    [Fact]
    public async Task One_large_save_runs_its_last_input()
    {
        using var outbox = await CreateAsync(app);
        await outbox.SaveAsync(books =>
        {
            foreach (var number in Enumerable.Range(1, 99)) books.Enqueue(Memo($"R{number}"), Replace(_key));
        });

        await DeliverAsync(outbox);

        Assert.Equal("R99", await RunsAsync());
    }

    [Fact]
    public async Task A_save_that_is_numbered_backwards_ends_with_its_last_input()
    {
        using var outbox = await CreateAsync(app);
        await outbox.SaveAsync(books =>
        {
            foreach (var number in Enumerable.Range(1, 3))
            {
                Add(books, $"R{number}");
                var entry = books.ChangeTracker.Entries<OutboxMessage>().Single(added => added.Entity.Body.Contains($" R{number}"));
                entry.Property(message => message.Sequence).CurrentValue = -number;
                entry.Property(message => message.Sequence).IsTemporary = false;
            }
        });

        await DeliverAsync(outbox);

        Assert.EndsWith("R3", await RunsAsync());
    }

    [Fact]
    public async Task Users_share_a_key_and_the_log_warns_that_they_may_be_tenants()
    {
        using var outbox = await CreateAsync(app);
        foreach (var number in Enumerable.Range(1, 3))
        {
            using (ActorsContext.Set("user", $"{number}")) await outbox.SaveAsync(books => Add(books, $"R{number}"));
        }

        var courier = outbox.NewInstance(Settling());
        await DrainAsync(courier);

        Assert.Equal("R3", await RunsAsync());
        Assert.Single(courier.Services.GetFakeLogCollector().GetSnapshot(), line => line.Message.Contains("two contexts"));
    }

    [Fact]
    public async Task An_encrypted_message_supersedes_and_stays_readable()
    {
        using var outbox = await CreateAsync(app);
        await outbox.SaveAsync(books => books.Enqueue(new Hidden("first"), Replace(_key)));
        await outbox.SaveAsync(books => books.Enqueue(new Hidden("second"), Replace(_key)));

        await DeliverAsync(outbox);

        // No silo has the class, so the message stays for the test to see.
        var left = Assert.Single(await outbox.ListAsync());
        Assert.Equal((2, MessageType.Encrypted, "unknown-saga-definition"), (left.Sequence, left.Type, left.ErrorCode));
    }

    /// <summary>The slow courier has read the first message, and stops before or after it has noted its attempt.</summary>
    [Theory]
    [InlineData(false, "R2")]
    [InlineData(true, "R1 R2")]
    public async Task A_slow_courier_does_not_bring_back_a_replaced_input(bool hasBegun, string runs)
    {
        using var outbox = await CreateAsync(app);
        await outbox.SaveAsync(books => Add(books, "R1"));
        var overtaking = new Hook("UPDATE", isAfter: hasBegun, async () =>
        {
            await outbox.SaveAsync(books => Add(books, "R2"));
            await DeliverAsync(outbox);
        });

        await DrainAsync(outbox.NewInstance(overtaking));

        Assert.Equal(runs, await RunsAsync());
    }

    [Fact]
    public async Task Two_couriers_that_supersede_at_once_run_the_last_input()
    {
        using var outbox = await CreateAsync(app);
        foreach (var word in (string[])["R1", "R2", "R3"]) await outbox.SaveAsync(books => Add(books, word));

        await DrainAsync(outbox.NewInstance(new Hook("UPDATE", isAfter: true, () => DeliverAsync(outbox))));

        Assert.Equal("R3", await RunsAsync());
    }

    [Fact]
    public async Task A_late_commit_is_not_superseded_by_a_message_that_has_run()
    {
        using var outbox = await CreateAsync(app);
        await outbox.SaveAsync(books => Add(books, "R1"));
        var late = new Hook("DELETE", isAfter: false, async () =>
        {
            await app.Host.SettleAsync(cancellationToken: Cancel);
            await outbox.SaveAsync(books =>
            {
                Add(books, "R2");
                var number = books.ChangeTracker.Entries<OutboxMessage>().Single().Property(message => message.Sequence);
                (number.CurrentValue, number.IsTemporary) = (-1, false);
            });
            await DeliverAsync(outbox);
        });

        await DrainAsync(outbox.NewInstance(late));

        Assert.Equal("R1 R2", await RunsAsync());
    }

    /// <summary>An execution strategy inserts a message again if the reply to its commit was lost.</summary>
    [Fact]
    public async Task A_copy_of_a_delivered_message_does_not_swallow_the_enqueue_before_it()
    {
        using var outbox = await CreateAsync(app);
        await outbox.SaveAsync(books => Add(books, "R1"));
        var copy = Assert.Single(await outbox.ListAsync());
        await DeliverAsync(outbox);
        await outbox.SaveAsync(books => Add(books, "K2"));
        await using (var books = outbox.NewContext())
        {
            copy.Sequence = 0;
            books.Add(copy);
            await books.SaveChangesAsync(Cancel);
        }

        await DeliverAsync(outbox);

        Assert.Equal("R1 R1", await RunsAsync());
    }

    private void Add(Books books, string word)
    {
        using var tenant = word.Length > 2 ? ActorsContext.SetTenant(word[2..]) : null;
        if (word[0] == 'C') books.CancelJob<Memo>(_key);
        else books.Enqueue(Memo(word[..2]), new JobOptions { Key = _key, Replace = word[0] == 'R' });
    }

    private Memo Memo(string word) => new($"{_key} {word}");

    private Task DeliverAsync(BacklogOutbox outbox) => DrainAsync(outbox.NewInstance(Settling()));

    private Hook Settling() => new("DELETE", isAfter: true, () => app.Host.SettleAsync(cancellationToken: Cancel)) { Repeats = true };

    private async Task<string> RunsAsync()
    {
        await app.Host.SettleAsync(cancellationToken: Cancel);
        await using var books = app.NewContext();
        var lines = await books.Lines.Where(line => line.Text.StartsWith(_key)).OrderBy(line => line.Id).ToListAsync(Cancel);
        return string.Join(' ', lines.Select(line => line.Text.Split(' ')[1]));
    }

    private sealed record Hidden([Secret] string Text);

    /// <summary>Acts before or after the first command with a verb.</summary>
    private sealed class Hook(string verb, bool isAfter, Func<Task> act) : DbCommandInterceptor
    {
        private bool _hasActed;

        internal bool Repeats { get; init; }

        public override async ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            if (!isAfter) await ActAsync(command);
            return result;
        }

        public override async ValueTask<int> NonQueryExecutedAsync(
            DbCommand command, CommandExecutedEventData eventData, int result, CancellationToken cancellationToken = default)
        {
            if (isAfter) await ActAsync(command);
            return result;
        }

        private Task ActAsync(DbCommand command)
        {
            if (_hasActed || !command.CommandText.StartsWith(verb, StringComparison.Ordinal)) return Task.CompletedTask;
            _hasActed = !Repeats;

            // Another process has neither the courier's execution strategy nor its context.
            using var unshared = ExecutionContext.SuppressFlow();
            return Task.Run(act);
        }
    }
}
