using System.Text;
using Actors.Feed;
using Actors.Tests.Model.Builds;

namespace Actors.Tests.Model.Features;

/// <summary>Purges of accounts, whose holders' names are in their events and in the errors of their handlers.</summary>
internal sealed class Purges : Feature
{
    private readonly List<string> _purged = [];

    [Step(2)]
    internal async Task Purge(ModelAccount account, int choice)
    {
        var target = choice % 3 == 0 ? World.Mirror : account;

        // A purge does not reach the error of a delivery that is in flight.
        if (Bugs.Has(target.Id)) await World.SettleAsync();
        await Client.Entities.PurgeAsync("account", target.Id);
        _purged.AddRange(target.Holders);
        target.Purge();
        await CheckAsync();
    }

    internal override async Task CheckAsync()
    {
        if (_purged.Count == 0) return;
        var text = new StringBuilder();
        foreach (var path in (string[])["entities/account", "subscriptions", "schedules"])
        {
            text.AppendLine(await World.Host.Http.GetStringAsync($"/v1/{path}"));
        }

        // Sagas are records of their own, which must be purged themselves.
        var events = await ReadAllEventsAsync(new ReadFeed());
        foreach (var read in events.Where(read => read.Kind != "saga/order")) text.AppendLine(read.Data);

        var left = text.ToString().Split('\n').Where(line => _purged.Exists(line.Contains)).ToList();
        World.Require(left.Count == 0, "Purged text is gone", string.Join('\n', left));
    }
}
