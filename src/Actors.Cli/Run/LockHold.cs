using System.Globalization;
using System.Text.Json.Nodes;
using Actors.Cli.Api;

namespace Actors.Cli.Run;

/// <summary>A lock that is held while a command runs.</summary>
internal sealed class LockHold(ApiClient api, string name, string owner, TimeSpan ttl) : IHold
{
    private const int WaitSeconds = 30;

    private string _lease = Guid.NewGuid().ToString("N");
    private string? _told;
    private long _token;

    public string Name => $"lock '{name}'";

    public IEnumerable<(string Name, string Value)> Variables =>
        [("ACTORS_LOCK", name), ("ACTORS_FENCING_TOKEN", _token.ToString(CultureInfo.InvariantCulture))];

    public async Task<bool> AcquireAsync(bool waits, CancellationToken cancellationToken)
    {
        // The first request does not wait, so that its answer says who holds the lock.
        for (var seconds = 0; ; seconds = WaitSeconds)
        {
            var request = new ApiRequest(HttpMethod.Post, ApiRequest.PathOf("locks", name, "leases"), new JsonObject { ["owner"] = owner, ["ttlSeconds"] = ttl.TotalSeconds })
            {
                Headers = new Dictionary<string, string> { ["Idempotency-Key"] = _lease, ["Prefer"] = $"wait={seconds}" },
            };
            try
            {
                var answer = await api.SendAsync(request, cancellationToken, TimeSpan.FromSeconds(seconds + 10)).ConfigureAwait(false);
                _token = answer.With("fencingToken")["fencingToken"]!.GetValue<long>();
                return true;
            }
            catch (ApiException refusal) when (refusal.Code == "lock-held")
            {
                Tell($"{refusal.Problem["holder"]} holds the {Name}{(waits ? ". Waiting." : ".")}");
                if (!waits) return false;
            }
            catch (ApiException refusal) when (refusal.Code == "recovering" && waits)
            {
                Tell($"The store was restored, and grants no locks for a while. Waiting for the {Name}.");
            }
            catch (ApiException refusal) when (refusal.Code == "lease-expired")
            {
                // It was granted in an answer that was lost, and has expired since.
                _lease = Guid.NewGuid().ToString("N");
            }
        }
    }

    public async Task<string?> RenewAsync(TimeSpan patience)
    {
        try
        {
            var answer = await api.SendAsync(Lease(HttpMethod.Put), default, patience).ConfigureAwait(false);
            return answer.With("leaseId")["revocation"]?["reason"]?.ToString();
        }
        catch (ApiException refusal) when (refusal.Code == "lease-expired")
        {
            throw new HoldEndedException(refusal.Message);
        }
    }

    public async Task ReleaseAsync()
    {
        try
        {
            await api.SendAsync(Lease(HttpMethod.Delete), default, TimeSpan.FromSeconds(5)).ConfigureAwait(false);
        }
        catch (ApiException refusal) when (refusal.Code == "lease-expired")
        {
            // It has ended already.
        }
    }

    private ApiRequest Lease(HttpMethod method) => new(method, ApiRequest.PathOf("locks", name, "leases", _lease));

    private void Tell(string message)
    {
        if (_told == message) return;
        _told = message;
        Messages.Write(message);
    }
}
