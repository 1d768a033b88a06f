using System.Text.Json;
using Actors.Entities.Documents;
using Actors.Feed;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Recipes;

/// <summary>The recipe for projections in docs/recipes.md.</summary>
[SecondTier]
public sealed class ProjectionTests
{
    [Fact]
    public async Task A_rebuild_needs_no_events_and_keeps_the_changes_that_overtake_it()
    {
        using var sql = new Sql();
        await using var host = await StartAsync(sql);
        var start = DateTimeOffset.UtcNow.AddMinutes(-1);
        foreach (var id in (string[])["changed", "deleted", "kept", "recreated"]) await PutAsync(host, id, 1);
        await host.SettleAsync();
        Assert.Equal("changed=1 deleted=1 kept=1 recreated=1", sql.Rows());
        await host.AdvanceAsync(TimeSpan.FromDays(32));

        // Old events are deleted in the background, and settling does not wait for that.
        await Eventually.StepAsync(
            async () => (await host.Client.Events.ReadAsync(new ReadFeed { After = "", Prefix = "changed" })).Events.IsEmpty,
            () => host.AdvanceAsync(TimeSpan.FromMinutes(1)));
        await host.SettleAsync();
        var replay = new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = $"{start:O}" };
        var refused = await Assert.ThrowsAsync<ActorsException>(() => host.Client.Subscriptions.ActAsync("document-table", replay));
        Assert.Equal(ActorsErrorCode.CursorExpired, refused.Code);
        await sql.ExecuteAsync("update document set version = 99, body = 'wrong'");

        // The rebuild has read its page, and writes it after the subscriber has written these changes.
        sql.BeforeNextInsert = async () =>
        {
            await PutAsync(host, "changed", 2);
            await PutAsync(host, "created", 2);
            await host.Client.Entities.Get<Document>("deleted").ExecuteAsync(new Document.Delete());
            await host.Client.Entities.Get<Document>("recreated").ExecuteAsync(new Document.Delete());
            await host.SettleAsync();
            await PutAsync(host, "recreated", 2);
            await host.SettleAsync();
        };
        await RebuildAsync(host);
        await host.SettleAsync();

        Assert.Equal("changed=2 created=2 kept=1 recreated=2", sql.Rows());
    }

    [Fact]
    public async Task A_write_that_was_under_way_before_a_rebuild_brings_no_deleted_document_back()
    {
        using var sql = new Sql();
        await using var host = await StartAsync(sql);
        var rebuilt = new TaskCompletionSource();
        sql.BeforeNextInsert = async () =>
        {
            await host.Client.Entities.Get<Document>("deleted").ExecuteAsync(new Document.Delete());
            await RebuildAsync(host);
            rebuilt.SetResult();
        };

        await PutAsync(host, "deleted", 1);
        await rebuilt.Task.WaitAsync(Eventually.DefaultTimeout);

        await Eventually.HoldsAsync(() => sql.Run("select count(*) from document where body is null") is 1L);
        await host.SettleAsync();
        Assert.Null(sql.Rows());
    }

    [Fact]
    public async Task A_purge_removes_the_body_of_a_document()
    {
        using var sql = new Sql();
        await using var host = await StartAsync(sql);
        await PutAsync(host, "purged", 1);
        await host.SettleAsync();

        await host.Client.Entities.PurgeAsync("document", "purged");
        await host.SettleAsync();

        Assert.Null(sql.Rows());
    }

    private static Task<ActorsTestHost> StartAsync(Sql sql) => ActorsTestHost.StartAsync(silo: builder =>
    {
        builder.Services.AddSingleton<ISql>(sql);
        builder.Services.AddTransient<DocumentTable>();
        builder.Services.AddSubscriber<DocumentTable>("document-table", options =>
            options.On("entity/document").On("entity/document", FeedEvent.PurgedType).FromOldest());
    });

    private static Task RebuildAsync(ActorsTestHost host) => host.Services.GetRequiredService<DocumentTable>().RebuildAsync();

    private static async Task PutAsync(ActorsTestHost host, string id, int value)
        => await host.Client.Entities.Get<Document>(id).ExecuteAsync(new Document.Put(JsonSerializer.SerializeToElement(value)));

    private sealed class Sql : ISql, IDisposable
    {
        private readonly SqliteConnection _connection = new("Data Source=:memory:");
        private Func<Task>? _beforeNextInsert;

        public Sql()
        {
            _connection.Open();
            Run("create table document (id text primary key, version bigint not null, body text)");
        }

        internal Func<Task> BeforeNextInsert { set => _beforeNextInsert = value; }

        public async Task ExecuteAsync(string statement, params object?[] parameters)
        {
            var isInsert = statement.StartsWith("insert", StringComparison.Ordinal);
            if (isInsert && Interlocked.Exchange(ref _beforeNextInsert, null) is { } before) await before();
            Run(statement, parameters);
        }

        public void Dispose() => _connection.Dispose();

        internal string? Rows() => Run("select group_concat(id || '=' || body, ' ' order by id) from document") as string;

        internal object? Run(string statement, params object?[] parameters)
        {
            lock (_connection)
            {
                using var command = new SqliteCommand(statement, _connection);
                foreach (var (index, value) in parameters.Index()) command.Parameters.AddWithValue($"@p{index}", value ?? DBNull.Value);
                return command.ExecuteScalar();
            }
        }
    }
}
