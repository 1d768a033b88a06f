using System.Net;
using System.Text.Json;
using Actors.Tests.Support;

namespace Actors.Faults.Growth;

/// <summary>
/// Adds the second and the third database, and drains the first. For as long as more plans are wanted, it adds the drained one again and
/// drains the next, so that slots also return to where they were. Locks move too.
/// </summary>
internal sealed class GrowthOperator(GrowthCluster cluster, Action<string> say)
{
    private const int FirstDrain = 2;

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    private int _plans;
    private string _refusal = "";

    /// <summary>The database that the last plan drains; null if it adds one.</summary>
    internal StoreDatabase? Drained { get; private set; }

    private HttpClient Http => cluster.Silos[0].Http;

    internal static async Task<(HttpStatusCode Status, JsonElement Body)> PlanAsync(HttpClient http, string action, StoreDatabase database)
        => await http.SendAsync(
            HttpMethod.Post, $"/v1/store/databases/{await database.IdAsync()}/actions/{action}", new { locks = "with-slots" });

    /// <summary>Whether there is no plan. One may be in a database that does not answer.</summary>
    internal static async Task<bool> IsIdleAsync(HttpClient http)
    {
        if (await http.TryGetAsync("/v1/store", AnswerWithin) is not { } store) return false;
        if (store.TryGetProperty("plan", out var plan) && plan.ValueKind == JsonValueKind.Object) return false;

        return store.GetProperty("databases").EnumerateArray().All(database => database.GetProperty("healthy").GetBoolean());
    }

    /// <summary>Starts the next plan, if the last one is complete. Call it again if the cluster refuses for now.</summary>
    internal async Task ContinueAsync()
    {
        if (!await IsIdleAsync(Http)) return;

        var isDrain = _plans >= FirstDrain && _plans % 2 == 0;
        var database = cluster.Databases[_plans < FirstDrain ? _plans + 1 : (_plans - FirstDrain) / 2 % cluster.Databases.Count];
        var action = isDrain ? "drain" : "add";
        var (status, body) = await PlanAsync(Http, action, database);
        if (status is HttpStatusCode.Conflict or HttpStatusCode.ServiceUnavailable)
        {
            _refusal = $"{action} {database} answered {(int)status}: {body}";
            return;
        }

        // 200 if an earlier request, whose outcome was unknown, has done it all.
        Assert.True(status is HttpStatusCode.Accepted or HttpStatusCode.OK, $"{action} {database} answered {(int)status}: {body}");
        say($"{action} {database}");
        _plans++;
        _refusal = "";
        Drained = isDrain ? database : null;
    }

    /// <summary>Goes on until a drain is complete.</summary>
    internal async Task FinishAsync()
    {
        try
        {
            await Eventually.HoldsAsync(IsFinishedAsync, "the last drain is complete", GrowthCluster.Patience);
        }
        catch (TimeoutException timeout)
        {
            Assert.Fail($"{timeout.Message} {await DescribeAsync()}");
        }
    }

    /// <summary>For the message of a failure.</summary>
    internal async Task<string> DescribeAsync() => $"The store is {await Http.TryGetAsync("/v1/store", AnswerWithin)}. {_refusal}";

    private async Task<bool> IsFinishedAsync()
    {
        cluster.Revive();
        if (Drained is not null) return await IsIdleAsync(Http);

        await ContinueAsync();
        return false;
    }
}
