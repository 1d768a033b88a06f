using System.Text.Json.Nodes;
using Actors.Tests.Stories;
using Actors.Tests.Support;

namespace Actors.Tests.Releases;

/// <summary>The program in silo/ with the settings of a recording.</summary>
internal static class RecordedSilo
{
    /// <summary>Returns a silo on these databases. It is not started yet.</summary>
    internal static NodeProcess Create(IReadOnlyList<StoreCopy> databases, Recording recording)
    {
        var silo = NodeProcess.Silo(SettingsOf(databases, recording));
        var stories = typeof(StoryStartup).Assembly;
        silo.Set("DOTNET_STARTUP_HOOKS", stories.Location);
        silo.Set("ASPNETCORE_HOSTINGSTARTUPASSEMBLIES", stories.GetName().Name!);
        return silo;
    }

    /// <summary>Starts a node on these databases in this process.</summary>
    internal static Task<ShopNode> StartNodeAsync(IReadOnlyList<StoreCopy> databases, Recording recording)
    {
        var settings = SettingsOf(databases, recording);

        // No other node is about to join. The silo program, which also continues a store, keeps the default.
        settings["Actors:Leaders:Partitions:RebalanceDelay"] = "00:00:00";
        return ShopNode.StartAsync(settings, StoryStartup.AddTo);
    }

    /// <summary>Checks the stories on a node in this process.</summary>
    internal static async Task PlayAsync(IReadOnlyList<StoreCopy> databases, Recording recording)
    {
        await using var node = await StartNodeAsync(databases, recording);
        await CheckAsync(node.Http, databases, recording);
    }

    /// <summary>Checks the stories on a node that runs on these databases.</summary>
    internal static async Task CheckAsync(HttpClient http, IReadOnlyList<StoreCopy> databases, Recording recording)
    {
        await new StoryPlayer(http, recording.OwnerToken).PlayAsync(recording.Stories);

        var sagas = await ListSagasAsync(http, recording, "");
        var newestFirst = await ListSagasAsync(http, recording, "&order=started-last");
        Assert.NotEmpty(sagas);
        Assert.Equal(sagas.OrderDescending(), newestFirst);
        foreach (var database in databases)
        {
            const string unsorted = "select key from record where kind like 'saga/%' and start = 0 and status = 'completed'";
            Assert.Empty(await database.QueryAsync(unsorted));
        }
    }

    private static Dictionary<string, string> SettingsOf(IReadOnlyList<StoreCopy> databases, Recording recording)
    {
        var folder = Path.GetDirectoryName(databases[0].SqlitePath)!;
        var settings = new Dictionary<string, string>(recording.Settings)
        {
            ["Actors:Data"] = folder,

            // On a busy machine, the silo would send a call again, and answer it as a repeat.
            ["Actors:Client:AttemptTimeout"] = "00:01:00",
            ["Actors:Client:CallTimeout"] = "00:01:00",
        };
        foreach (var (index, address) in databases.Select(database => database.Postgres).OfType<string>().Index())
        {
            settings["Actors:Storage:Provider"] = "Postgres";
            settings[$"Actors:Storage:Databases:{index}"] = address;
        }

        if (recording.OwnerToken is { } token)
        {
            var file = Path.Combine(folder, "owner.token");
            File.WriteAllText(file, token);
            settings["Actors:Security:OwnerTokenFile"] = file;
        }

        return settings;
    }

    private static async Task<List<(DateTimeOffset StartedAt, string Id)>> ListSagasAsync(
        HttpClient http, Recording recording, string order)
    {
        using var response = await http.RequestAsync(
            HttpMethod.Get, $"/v1/sagas?view=summary&limit=1000{order}", body: null, TestHttp.Bearer(recording.OwnerToken));
        var page = JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Cancel))!;
        return [.. page["items"]!.AsArray().Select(saga => ((DateTimeOffset)saga!["startedAt"]!, (string)saga["id"]!))];
    }
}
