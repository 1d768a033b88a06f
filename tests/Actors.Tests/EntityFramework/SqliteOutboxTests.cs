using Actors.Hosting;
using Actors.Sagas;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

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
        var line = books.Lines.Add(new Line { Text = null! }).Entity;
        books.SendCommand("repeated", new Append("a"));
        await Assert.ThrowsAsync<DbUpdateException>(() => books.SaveChangesAsync(Cancel));
        line.Text = "mended";

        books.SendCommand("repeated", new Append("a"));

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => books.SaveChangesAsync(Cancel));
        Assert.Contains("ChangeTracker.Clear()", refusal.Message);
        await Assert.ThrowsAsync<InvalidOperationException>(() => books.SaveChangesAsync(Cancel));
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
        using var books = new Books(new DbContextOptionsBuilder().UseSqlite("Data Source=:memory:").Options);

        var refusal = Assert.Throws<ActorsSetupException>(() => books.StartSaga("id", new Claim("a")));

        Assert.Contains("AddActorsOutbox<Books>()", refusal.Message);
    }

    [Fact]
    public async Task A_context_in_another_database_than_the_relay_saves_nothing()
    {
        await using var books = _app.NewContext();
        books.Database.SetConnectionString("Data Source=tenant;Mode=Memory");
        books.StartSaga("id", new Claim("a"));

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => books.SaveChangesAsync(Cancel));

        Assert.Contains("'tenant'", refusal.Message);
    }

    [Fact]
    public async Task An_application_whose_contexts_share_one_connection_does_not_start()
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        using var instance = _app.NewInstance(options => options.UseSqlite(connection));

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => instance.StartAsync(Cancel));

        Assert.Contains("connections of its own", refusal.Message);
    }
}

[Collection(nameof(SqliteBooks))]
public sealed class SqliteReceiptTests(SqliteBooks app) : ReceiptSpec(app);

[CollectionDefinition(nameof(SqliteBooks))]
public sealed class SqliteBooksUsers : ICollectionFixture<SqliteBooks>;
