using System.Text.Json.Nodes;
using Actors.Cli.Store;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Subscriptions;
using Actors.Tests.Support;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Restores;

/// <summary>A node on an SQLite file that is copied, and put back while the node is stopped or while it runs.</summary>
internal sealed class RestoredNode : IAsyncDisposable
{
    /// <summary>Longer than any test, so that only <see cref="EndHoldAsync"/> ends it.</summary>
    internal static readonly TimeSpan Hold = TimeSpan.FromMinutes(10);

    private readonly TempFolder _folder = new();
    private Action<ISiloBuilder>? _configure;

    internal ActorsTestHost Host { get; private set; } = null!;

    internal ActorsClient Client => Host.Client;

    private string Live => _folder.Combine("actors.db");

    private string Backup => _folder.Combine("backup.db");

    internal static async Task<RestoredNode> StartAsync(Action<ISiloBuilder>? configure = null)
    {
        var node = new RestoredNode { _configure = configure };
        await node.StartHostAsync();
        return node;
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        _folder.Dispose();
    }

    internal void BackUp() => Execute($"vacuum into '{Backup}'");

    /// <summary>Puts the backup back, and resumes the store. Its hold goes on.</summary>
    internal async Task RestoreAsync()
    {
        await PutBackAsync();
        await ResumeAsync();
    }

    internal Task ResumeAsync() => new StorePause(Host.Services.GetRequiredService<RecordStore>()).ResumeAsync(Cancel);

    /// <summary>Stops the node, puts the backup with its mark in place, and starts a new node.</summary>
    internal async Task PutBackAsync()
    {
        await Host.DisposeAsync();
        foreach (var file in new DirectoryInfo(_folder.Path).GetFiles("actors.db*")) file.Delete();
        File.Copy(Backup, Live);
        Execute($"insert into meta values ('{MetaKeys.Restored}', 'yes')");
        await StartHostAsync();
    }

    /// <summary>Stops the node, and starts a new one on the backup after 'actors store restored', without a hold.</summary>
    internal async Task RestorePausedAsync()
    {
        await Host.DisposeAsync();
        foreach (var file in new DirectoryInfo(_folder.Path).GetFiles("actors.db*")) file.Delete();
        File.Copy(Backup, Live);
        var recovery = new Recovery(TimeSpan.Zero);
        await RestoredCommand.RunAsync(StoreLocation.Find(_folder.Path, []), recovery, Backups.TestLocation.Silent);
        await StartHostAsync();
    }

    /// <summary>Moves the clock without waiting for what is due, which a paused store never handles.</summary>
    internal void MoveClock(TimeSpan time) => ((TestClock)Host.Services.GetRequiredService<TimeProvider>()).Advance(time);

    /// <summary>Puts the backup's rows back while activations and clients go on, as in a failover to a standby that was behind.</summary>
    internal Task<long> RestoreBeneathAsync(TimeSpan hold)
    {
        string[] tables = ["record", "slot_floor", "receipt", "event"];
        var copies = string.Concat(tables.Select(table => $"delete from {table}; insert into {table} select * from old.{table}; "));
        Execute($"attach '{Backup}' as old; begin immediate; {copies} commit");
        return RecoverAsync(hold);
    }

    internal Task<long> RecoverAsync(TimeSpan hold) => Host.Services.GetRequiredService<RecordStore>().RecoverAsync(hold, null, Cancel);

    internal async Task EndHoldAsync()
    {
        var store = Host.Services.GetRequiredService<StoreAdministration>();
        await Support.Eventually.StepAsync(
            async () => (await store.DescribeAsync(Cancel)).HoldLeft == TimeSpan.Zero, () => Host.AdvanceAsync(Hold), "the hold has ended");
    }

    internal void Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Live};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    internal async Task<Answer> SendAsync(HttpMethod method, string path, object? body = null, string? ifMatch = null)
    {
        using var response = await Host.Http.RequestAsync(method, $"/v1/{path}", body, ("If-Match", ifMatch));
        var text = await response.Content.ReadAsStringAsync(Cancel);
        var json = JsonNode.Parse(text.Length == 0 ? "{}" : text)!;
        return new Answer((int)response.StatusCode, json, response.Headers.ETag?.Tag, response.Headers.RetryAfter?.Delta);
    }

    private async Task StartHostAsync() => Host = await ActorsTestHost.StartAsync(
        actors => actors.UseSqlite(Live).AddEntity<Note>().AddEntity<Copy>().AddEntity<Trial>().AddSaga<ArchiveNote>(),
        silo =>
        {
            silo.Configuration["Actors:Storage:RestoreHold"] = $"{Hold}";
            _configure?.Invoke(silo);
        });

    internal sealed record Answer(int Status, JsonNode Body, string? ETag, TimeSpan? RetryAfter)
    {
        internal string? Code => Body["code"]?.ToString();

        internal long Number(string member) => Body[member]?.GetValue<long>() ?? throw new InvalidOperationException($"{Status} {Body}");
    }
}
