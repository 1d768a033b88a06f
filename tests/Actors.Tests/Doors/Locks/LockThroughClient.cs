using Actors.Locks;

namespace Actors.Tests.Doors.Locks;

/// <summary>Locks by the .NET client.</summary>
internal sealed class LockThroughClient(IClientCaller caller) : ILockDoor
{
    public Task<Answer<LockGranted>> AcquireAsync(LockAsk ask) => Answer.CatchAsync(async () =>
    {
        var request = new AcquireLock
        {
            RequestId = ask.RequestId,
            Owner = ask.Owner,
            Ttl = TimeSpan.FromSeconds(ask.TtlSeconds),
            Mode = ask.Mode,
            Permits = ask.Permits,
        };
        var wait = TimeSpan.FromSeconds(ask.WaitSeconds);
        return Granted(await caller.CallAsync(actors => actors.Locks.AcquireLeaseAsync(ask.Name, request, wait, Cancel)));
    });

    public Task<Answer<LockGranted>> RenewAsync(string name, string leaseId) => Answer.CatchAsync(async ()
        => Granted(await caller.CallAsync(actors => actors.Locks.RenewLeaseAsync(name, leaseId, cancellationToken: Cancel))));

    public Task<Answer<LockGranted>> ConvertAsync(string name, LockGranted grant, LockMode mode, int waitSeconds)
        => Answer.CatchAsync(async () => Granted(await caller.CallAsync(actors => actors.Locks.ConvertLeaseAsync(
            name, grant.LeaseId, grant.Token, mode, TimeSpan.FromSeconds(waitSeconds), Cancel))));

    public Task<Answer<bool>> SetPermitsAsync(string name, int permits) => Answer.CatchAsync(async () =>
    {
        await caller.CallAsync(actors => actors.Locks.SetPermitsAsync(name, permits, Cancel));
        return true;
    });

    public Task<Answer<bool>> ReleaseAsync(string name, string leaseId) => Answer.CatchAsync(async () =>
    {
        await caller.CallAsync(actors => actors.Locks.ReleaseLeaseAsync(name, leaseId, Cancel));
        return true;
    });

    public Task<Answer<bool>> BreakAsync(string name, long token, string reason) => Answer.CatchAsync(async () =>
    {
        await caller.CallAsync(actors => actors.Locks.BreakAsync(name, token, reason, Cancel));
        return true;
    });

    public async Task<Answer<bool>> CheckAsync(string name, long token)
        => await caller.CallAsync(actors => actors.Locks.CheckAsync(name, token, Cancel)) is { } refusal
            ? Answer.Refused<bool>(refusal)
            : Answer.Of(true);

    public async Task<LockSeen> DescribeAsync(string name)
    {
        var seen = await caller.CallAsync(actors => actors.Locks.DescribeAsync(name, cancellationToken: Cancel));
        return LockSeen.Of([.. seen.Holders.Select(holder => holder.Owner)], seen.LastToken, seen.Waiting ?? 0);
    }

    public async Task<IReadOnlyList<string>> HistoryAsync(string name)
    {
        var seen = await caller.CallAsync(actors => actors.Locks.DescribeAsync(name, new DescribeLock(History: true), Cancel));
        return [.. seen.History.Select(grant => WireNames.Of(grant.How))];
    }

    private static LockGranted Granted(LockGrant lease) => new(lease.LeaseId, lease.FencingToken);
}
