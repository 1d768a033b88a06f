using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Actors.Tests.Support;

namespace Actors.Tests.Releases;

/// <summary>The program in silo/ with the settings of a recording.</summary>
internal static class RecordedSilo
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Returns a silo on these databases. It is not started yet.</summary>
    internal static NodeProcess Create(IReadOnlyList<StoreCopy> databases, Recording recording)
    {
        var folder = Path.GetDirectoryName(databases[0].SqlitePath)!;
        var silo = NodeProcess.Silo(recording.Settings);
        silo.Set("Actors:Data", folder);

        // On a busy machine, the silo would send a call again, and answer it as a repeat.
        silo.Set("Actors:Client:AttemptTimeout", "00:01:00");
        silo.Set("Actors:Client:CallTimeout", "00:01:00");
        foreach (var (index, address) in databases.Select(database => database.Postgres).OfType<string>().Index())
        {
            silo.Set("Actors:Storage:Provider", "Postgres");
            silo.Set($"Actors:Storage:Databases:{index}", address);
        }

        if (recording.OwnerToken is { } token)
        {
            var file = Path.Combine(folder, "owner.token");
            File.WriteAllText(file, token);
            silo.Set("Actors:Security:OwnerTokenFile", file);
        }

        return silo;
    }

    /// <summary>Starts a silo, checks the stories, and kills the silo.</summary>
    internal static async Task PlayAsync(IReadOnlyList<StoreCopy> databases, Recording recording, bool isOfFirstTier = false)
    {
        await using var silo = Create(databases, recording);
        silo.IsOfFirstTier = isOfFirstTier;
        await silo.StartAsync(Cancel);
        await new StoryPlayer(silo.Http, recording.OwnerToken).PlayAsync(recording.Stories);

        var sagas = await ListSagasAsync(silo.Http, recording, "");
        var newestFirst = await ListSagasAsync(silo.Http, recording, "&order=started-last");
        Assert.NotEmpty(sagas);
        Assert.Equal(sagas.OrderDescending(), newestFirst);
        foreach (var database in databases)
        {
            Assert.Empty(await database.QueryAsync("select key from record where kind like 'saga/%' and start = 0 and status = 'completed'"));
        }
    }

    private static async Task<List<(DateTimeOffset StartedAt, string Id)>> ListSagasAsync(
        HttpClient http, Recording recording, string order)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/v1/sagas?view=summary&limit=1000{order}");
        if (recording.OwnerToken is { } token) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var response = await http.SendAsync(request, Cancel);
        var page = JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Cancel))!;
        return [.. page["items"]!.AsArray().Select(saga => ((DateTimeOffset)saga!["startedAt"]!, (string)saga["id"]!))];
    }
}
