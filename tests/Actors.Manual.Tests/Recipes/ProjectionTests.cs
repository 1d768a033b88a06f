using System.Text.Json;
using Actors.Entities;
using Actors.Entities.Documents;
using Actors.Subscriptions;
using Actors.Testing;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Recipes;

/// <summary>The recipe of docs/projections.md.</summary>
[SecondTier]
public sealed class ProjectionTests
{
    [Fact]
    public async Task A_rebuild_needs_no_events_and_keeps_the_changes_that_overtake_it()
    {
        using var sql = new Sql();
        await using var host = await ActorsTestHost.StartAsync(silo: silo =>
        {
            silo.Services.AddSingleton<ISql>(sql);
            silo.Services.AddSubscriber<DocumentTable>("document-table", options => options.On("entity/document").FromOldest());
        });
        var start = DateTimeOffset.UtcNow.AddMinutes(-1);
        foreach (var id in (string[])["changed", "deleted", "kept", "recreated"]) await PutAsync(id, 1);
        await host.SettleAsync();
        Assert.Equal("changed=1 deleted=1 kept=1 recreated=1", sql.Rows());
        await host.AdvanceAsync(TimeSpan.FromDays(32));
        await host.SettleAsync();
        var replay = new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = $"{start:O}" };
        var refused = await Assert.ThrowsAsync<ActorsException>(() => host.Client.Subscriptions.ActAsync("document-table", replay));
        Assert.Equal(ActorsErrorCode.CursorExpired, refused.Code);
        await sql.ExecuteAsync("update document set version = 99, body = 'wrong'");

        // The rebuild has read its page, and writes it after the subscriber has written these changes.
        sql.BeforeNextInsert = async () =>
        {
            await PutAsync("changed", 2);
            await PutAsync("created", 2);
            await host.Client.Entities.Get<Document>("deleted").ExecuteAsync(new Document.Delete());
            await host.Client.Entities.Get<Document>("recreated").ExecuteAsync(new Document.Delete());
            await host.SettleAsync();
            await PutAsync("recreated", 2);
            await host.SettleAsync();
        };
        await new DocumentTable(host.Client, sql).RebuildAsync();
        await host.SettleAsync();

        Assert.Equal("changed=2 created=2 kept=1 recreated=2", sql.Rows());

        Task PutAsync(string id, int value)
            => host.Client.Entities.Get<Document>(id).ExecuteAsync(new Document.Put(JsonSerializer.SerializeToElement(value)));
    }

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

        private object? Run(string statement, params object?[] parameters)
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
