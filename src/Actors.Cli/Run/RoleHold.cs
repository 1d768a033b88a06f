using System.Globalization;
using System.Text.Json.Nodes;
using Actors.Cli.Api;

namespace Actors.Cli.Run;

/// <summary>A role that this process leads while a command runs.</summary>
internal sealed class RoleHold(ApiClient api, string role, string candidate, TimeSpan ttl) : IHold
{
    private readonly string _instance = Guid.NewGuid().ToString("N");
    private string? _leader;
    private long? _term;

    public string Name => $"role '{role}'";

    public IEnumerable<(string Name, string Value)> Variables =>
        [("ACTORS_ROLE", role), ("ACTORS_FENCING_TOKEN", _term!.Value.ToString(CultureInfo.InvariantCulture))];

    public async Task<bool> AcquireAsync(bool waits, CancellationToken cancellationToken)
    {
        _term = null;
        string? version = null;
        while (true)
        {
            var standing = await CampaignAsync(TimeSpan.FromSeconds(10), cancellationToken).ConfigureAwait(false);
            if (standing["isLeader"]!.GetValue<bool>())
            {
                _term = standing["term"]!.GetValue<long>();
                return true;
            }

            var leader = standing["leader"]!.ToString();
            var obstacle = leader.Length == 0 ? $"The store was restored, so nobody can lead the {Name} yet" : $"{leader} leads the {Name}";
            if (leader != _leader) Messages.Write($"{obstacle}{(waits ? ". Waiting." : ".")}");
            _leader = leader;
            if (!waits) return false;

            // Waits for a change, and sends the next heartbeat in time.
            var headers = new Dictionary<string, string> { ["Prefer"] = $"wait={(int)Math.Clamp(ttl.TotalSeconds / 3, 1, 60)}" };
            if (version is not null) headers["If-None-Match"] = version;
            var answer = await api.SendAsync(
                new ApiRequest(HttpMethod.Get, ApiRequest.PathOf("roles", role)) { Headers = headers }, cancellationToken, TimeSpan.FromSeconds(70)).ConfigureAwait(false);
            version = answer.ETag;
        }
    }

    public async Task<string?> RenewAsync(TimeSpan patience)
    {
        try
        {
            var standing = await CampaignAsync(patience, default).ConfigureAwait(false);
            if (!standing["isLeader"]!.GetValue<bool>()) throw new HoldEndedException($"{standing["leader"]} leads the {Name} now.");
            return standing["yieldRequested"]?["reason"]?.ToString();
        }
        catch (ApiException refusal) when (refusal.Code == "not-leader")
        {
            throw new HoldEndedException(refusal.Message);
        }
    }

    public Task ReleaseAsync()
    {
        var term = _term is null ? "" : string.Create(CultureInfo.InvariantCulture, $"&term={_term}");
        return api.SendAsync(new ApiRequest(HttpMethod.Delete, $"{Candidate}?instance={_instance}{term}"), default, TimeSpan.FromSeconds(5));
    }

    private string Candidate => ApiRequest.PathOf("roles", role, "candidates", candidate);

    private async Task<JsonNode> CampaignAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        var body = new JsonObject { ["ttlSeconds"] = ttl.TotalSeconds, ["instance"] = _instance, ["expectedTerm"] = _term };
        if (_term is null) body.Remove("expectedTerm");
        return (await api.SendAsync(new ApiRequest(HttpMethod.Put, Candidate, body), cancellationToken, patience).ConfigureAwait(false)).With("isLeader");
    }
}
