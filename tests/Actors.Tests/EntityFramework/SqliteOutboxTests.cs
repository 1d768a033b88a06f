using System.Data;
using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Sagas;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Actors.Tests.EntityFramework;

/// <summary>Also has the claims that depend on no database.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class SqliteOutboxTests(SqliteBooks app) : OutboxSpec(app)
{
    private static readonly Dictionary<string, Action<Books>> Mistakes = new()
    {
        ["unknown saga"] = books => books.StartSaga<Unregistered>("id", new Approval("ada")),
        ["large input"] = books => books.StartSaga("settle", "id", $"\"{new string('a', SagaRules.InputLengthMax)}\""),
        ["other input"] = books => books.StartSaga<Settle>("id", new Approval("ada")),
        ["no json"] = books => books.SignalSaga("settle", "id", "approved", "{"),
        ["unknown signal"] = books => books.SignalSaga<Settle>("id", "aproved", new Approval("ada")),
        ["unknown cancelled saga"] = books => books.CancelSaga<Unregistered>("id"),
        ["long reason"] = books => books.CancelSaga("settle", "id", new string('a', SagaRules.ReasonLengthMax + 1)),
        ["slash"] = books => books.SendCommand("a/b", new Append("a")),
        ["large command"] = books => books.SendCommand("id", new Append(new string('a', 1024 * 1024))),
    };

    private readonly SqliteBooks _app = app;

    [Theory]
    [InlineData("unknown saga", ActorsErrorCode.UnknownSagaDefinition)]
    [InlineData("large input", ActorsErrorCode.TooLarge)]
    [InlineData("other input", ActorsErrorCode.InvalidRequest)]
    [InlineData("no json", ActorsErrorCode.InvalidRequest)]
    [InlineData("unknown signal", ActorsErrorCode.InvalidRequest)]
    [InlineData("unknown cancelled saga", ActorsErrorCode.UnknownSagaDefinition)]
    [InlineData("long reason", ActorsErrorCode.InvalidRequest)]
    [InlineData("slash", ActorsErrorCode.InvalidKey)]
    [InlineData("large command", ActorsErrorCode.TooLarge)]
    public void A_message_that_can_never_arrive_is_refused_when_it_is_added(string mistake, ActorsErrorCode code)
    {
        using var books = _app.NewContext();

        Assert.Equal(code, Assert.Throws<ActorsException>(() => Mistakes[mistake](books)).Code);
        Assert.False(books.ChangeTracker.HasChanges());
    }

    [Fact]
    public async Task Work_that_is_repeated_in_the_context_of_a_failed_save_is_refused()
    {
        await using var books = _app.NewContext();
        books.Lines.Add(new Line { Text = null! });
        books.SendCommand("repeated", new Append("a"));
        await Assert.ThrowsAsync<DbUpdateException>(() => books.SaveChangesAsync(Cancel));

        var refusal = Assert.Throws<InvalidOperationException>(() => books.SendCommand("repeated", new Append("a")));

        Assert.Contains("ChangeTracker.Clear()", refusal.Message);
        books.ChangeTracker.Clear();
        books.SendCommand("repeated", new Append("a"));
    }

    [Fact]
    public void Work_that_is_repeated_after_a_validation_has_stopped_the_save_is_refused()
    {
        using var books = _app.NewContext();
        books.SendCommand("validated", new Append("a"));
        books.SavingChanges += (_, _) => throw new FormatException();
        Assert.Throws<FormatException>(() => books.SaveChanges());

        Assert.Throws<InvalidOperationException>(() => books.SendCommand("validated", new Append("a")));
    }

    [Fact]
    public async Task A_failed_save_keeps_its_messages_for_the_next_one()
    {
        await using var books = _app.NewContext();
        var line = books.Lines.Add(new Line { Text = null! }).Entity;
        books.SendCommand("saved-again", new Append("a"));
        Assert.Throws<DbUpdateException>(() => books.SaveChanges());

        line.Text = "mended";
        books.SaveChanges();

        await _app.Host.SettleAsync(cancellationToken: Cancel);
        Assert.Equal(["a"], await _app.EntriesAsync("saved-again"));
    }

    [Fact]
    public void A_context_that_has_no_relay_takes_no_messages()
    {
        using var books = new Books(new DbContextOptionsBuilder().UseSqlite("Data Source=never-opened.db").Options);

        var refusal = Assert.Throws<ActorsSetupException>(() => books.StartSaga("id", new Claim("a")));

        Assert.Contains("AddActorsOutbox<Books>()", refusal.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_context_in_the_database_of_an_ambient_tenant_saves_nothing(bool isAddedByInterceptor)
    {
        var tenant = new AsyncLocal<string> { Value = "tenant" };
        using var instance = _app.NewInstance(
            options => _app.Use(options, tenant.Value ?? "none"), new DomainEvents(isAddedByInterceptor));

        var refusal = await Assert.ThrowsAsync<DbUpdateException>(() => SaveAsync(instance, books =>
        {
            if (!isAddedByInterceptor) books.StartSaga("id", new Claim("a"));
        }));

        Assert.Contains("UseTenants", refusal.InnerException!.Message);
    }

    [Fact]
    public async Task The_relay_gives_a_pooled_context_back_with_a_closed_connection()
    {
        await DbContextOutbox.Find(_app.Host.Services, typeof(Books))!.Shards.CheckAsync(Cancel);
        Books[] pooled = [.. Enumerable.Range(0, 8).Select(_ => _app.NewContext())];

        foreach (var books in pooled) await books.Lines.AnyAsync(Cancel);

        Assert.All(pooled, books => Assert.Equal(ConnectionState.Closed, books.Database.GetDbConnection().State));
        foreach (var books in pooled) await books.DisposeAsync();
    }

    private sealed class DomainEvents(bool hasOne) : SaveChangesInterceptor
    {
        public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            if (hasOne) eventData.Context!.StartSaga("id", new Claim("a"));
            return new(result);
        }
    }
}

[Collection(nameof(SqliteBooks))]
public sealed class SqliteReceiptTests(SqliteBooks app) : ReceiptSpec(app);

[CollectionDefinition(nameof(SqliteBooks))]
public sealed class SqliteBooksUsers : ICollectionFixture<SqliteBooks>;
