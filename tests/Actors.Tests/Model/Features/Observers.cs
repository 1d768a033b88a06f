using Actors.Entities;
using Actors.Tests.Observing;

namespace Actors.Tests.Model.Features;

/// <summary>Observers of accounts, which read slowly, and stay through restarts, deployments and passing days.</summary>
internal sealed class Observers : Feature
{
    private readonly List<Observer> _open = [];

    [Step(2)]
    internal async Task Observe(ModelAccount account, int choice)
    {
        var target = choice % 3 == 0 ? World.Mirror : account;
        var observer = new Observer(target, Client.Entities.ObserveAsync("account", target.Id).Follow());
        _open.Add(observer);
        await ReadAsync(observer);
    }

    internal override async Task CheckAsync()
    {
        foreach (var observer in _open.ToList())
        {
            var current = (await Client.Entities.DescribeAsync("account", observer.Account.Id))?.Version;
            while (_open.Contains(observer) && !HasReached(observer, current)) await ReadAsync(observer);
            await observer.Items.DisposeAsync();
        }

        _open.Clear();

        static bool HasReached(Observer observer, long? current)
            => current is null ? observer.Version is null : observer.Version >= current;
    }

    private async Task ReadAsync(Observer observer)
    {
        try
        {
            var version = (await observer.Items.NextAsync())?.Version;
            World.Require(!(version <= observer.Version), "An observer gets only newer versions", $"{version} after {observer.Version}");
            observer.Version = version;
        }
        catch (ActorsException exception)
        {
            // The clock jumps while a node is down, which uses up the retries at once.
            var hasReason = exception.IsTransient || (exception.Code == ActorsErrorCode.Purged && observer.Account.Purges > 0);
            World.Require(hasReason, "Only a purge or an outage ends an observer", exception.Message);
            _open.Remove(observer);
        }
    }

    private sealed record Observer(ModelAccount Account, Follower<EntityDescription?> Items)
    {
        internal long? Version { get; set; }
    }
}
