using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Cli.Store;
using Actors.Hosting;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Backups;
using Actors.Tests.Cli;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Growth;

/// <summary>One store gets each symptom of the table in docs/scaling.md, and the command of that row as it is written.</summary>
[SecondTier]
public sealed class SymptomTableTests(SharedPostgres postgres) : IDisposable
{
    private const string Full =
        """
        create function refuse() returns trigger language plpgsql
            as $$ begin raise disk_full using message = 'could not extend file'; end $$;
        create trigger full_disk before insert on actors.record execute function refuse()
        """;

    private readonly TempFolder _backup = new();
    private readonly Script _script = new();

    private readonly List<string[]> _rows =
    [
        .. File.ReadLines(Path.Combine(Repository.Root, "docs/scaling.md"))
            .SkipWhile(line => !line.StartsWith("| symptom |", StringComparison.Ordinal))
            .Skip(2)
            .TakeWhile(line => line.StartsWith('|'))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)),
    ];

    private Uri _server = null!;

    public void Dispose()
    {
        _script.Dispose();
        _backup.Dispose();
    }

    [Fact]
    public async Task Each_command_ends_its_symptom()
    {
        await using var store = await GrowingStore.CreateAsync(postgres, spares: 2);
        var key = GrowingStore.MovedFirst().First();
        await store.Silo.WriteAsync(key);
        BackupCommand.Run(StoreLocation.Find(null, [store.Addresses[0]]), _backup.Path, TestLocation.Silent);
        await store.MoveAsync(from: 0, to: 1, UnitSet.Between(1024, 1087));
        await using (var host = await ActorsTestHost.StartAsync(actors => Array.ForEach(store.Addresses, one => actors.UsePostgres(one))))
        {
            _server = host.Http.BaseAddress!;
            await RemoveAfterDrainAsync(store, host);
            await CancelAndGiveUpAsync(store, host);
        }

        await store.LoseAsync(0);
        var restored = await postgres.CreateDatabaseAsync(Cancel);
        var settings = $"export Actors__Storage__Provider=Postgres Actors__Storage__Databases__0='{restored}'";
        await RunAsync("with slots is lost", "DIR", _backup.Path, settings);

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => OpenStore.OnPostgresAsync(restored, store.Addresses[1]));
        Assert.Contains("changes that were undone", refusal.Message, StringComparison.Ordinal);
        var later = new NpgsqlConnectionStringBuilder(store.Addresses[1]);
        var address = $"postgres://{later.Username}:{later.Password}@{later.Host}:{later.Port}/{later.Database}";
        await RunAsync("were undone", "ADDRESS", address);

        await using var silo = await OpenStore.OnPostgresAsync(restored, store.Addresses[1]);
        Assert.Equal([DatabaseRole.Member, DatabaseRole.Spare], (await silo.Store.DescribeAsync(Cancel)).Databases.Select(one => one.Role));
        Assert.NotNull((await silo.Store.ReadAsync(OpenStore.Key(key), Cancel)).Record);
        Assert.Empty(_rows);
    }

    private async Task RemoveAfterDrainAsync(GrowingStore store, ActorsTestHost host)
    {
        using var refused = await host.Http.DeleteAsync($"/v1/store/databases/{store.Ids[1]}", Cancel);
        Assert.Contains("has locks", await refused.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);

        await RunAsync("has locks", "ID", store.Ids[1]);

        await Eventually.HoldsAsync(async () => (await store.ViewAsync()).IsAtRest);
        using var removed = await host.Http.DeleteAsync($"/v1/store/databases/{store.Ids[1]}", Cancel);
        removed.EnsureSuccessStatusCode();
    }

    private async Task CancelAndGiveUpAsync(GrowingStore store, ActorsTestHost host)
    {
        await store.SqlAsync(2, Full);
        await store.PlanAsync(PlanAction.Add, 2);
        await Eventually.HoldsAsync(async () => $"{(await PlanAsync())?["obstacle"]}".Contains("space", StringComparison.Ordinal));

        await RunAsync("is full", "ID", store.Ids[2]);

        await Eventually.HoldsAsync(async () => await PlanAsync() is null);
        await store.LoseAsync(2);

        await RunAsync("without slots, is lost", "ID", store.Ids[2]);

        await Eventually.HoldsAsync(async () => await store.Silo.Store.Growth.Views.ReadOthersAsync([store.Ids[2]], Cancel) is
        {
            IsAtRest: true,
            Roster.Members.Length: 1,
        });

        async Task<JsonNode?> PlanAsync() => (await host.Http.GetFromJsonAsync<JsonNode>("/v1/store", Cancel))!["plan"];
    }

    private async Task RunAsync(string symptom, string placeholder, string value, string settings = "")
    {
        var row = Assert.Single(_rows, cells => cells[0].Contains(symptom, StringComparison.Ordinal));
        _rows.Remove(row);
        var command = row[1].Trim('`').Replace(placeholder, value, StringComparison.Ordinal);
        Assert.EndsWith("exit 0\n", await _script.RunAsync(_server, $"{settings}\n{command}; echo exit $?"), StringComparison.Ordinal);
    }
}
