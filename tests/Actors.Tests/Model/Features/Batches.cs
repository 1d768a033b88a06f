using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Tests.Model.Builds;

namespace Actors.Tests.Model.Features;

/// <summary>Batches over HTTP, sent again in the ways that callers choose.</summary>
internal sealed class Batches : Feature
{
    private const string Claim = "An item of a batch happens once";

    private (string Key, List<Item> Items, DateTimeOffset At)? _last;

    [Step(2)]
    internal Task Send(ModelAccount account, int choice)
    {
        var items = new List<Item>();
        for (var index = 0; index <= choice % 4; index++)
        {
            var target = (choice >> index) % 3 == 0 ? World.Customers[0] : account;
            items.Add(new Item(target, index == choice % 5 ? Bugs.Poison : World.NewName("item")));
        }

        // Several commands for one entity need their own keys.
        var sharing = items.FindAll(item => items.Count(other => other.Account == item.Account) > 1);
        foreach (var item in sharing) item.FixedKey = World.NewName("key");

        _last = (World.NewName("batch"), items, World.Now);
        return PostAsync(_last.Value.Key, items, World.CallerOf(choice), withOwnKeys: false);
    }

    [Step(3)]
    internal Task SendAgain(ModelAccount account, int choice)
    {
        if (_last is not var (key, items, at) || World.Now - at > TimeSpan.FromHours(20)) return Task.CompletedTask;
        var caller = World.CallerOf(choice / 3);
        var healthy = items.FindAll(item => item.Token != Bugs.Poison);
        return (choice % 3) switch
        {
            0 => PostAsync(key, items, caller, withOwnKeys: false),
            1 => PostAsync(key, healthy, caller, withOwnKeys: false),
            _ => PostAsync(key, healthy.FindAll(item => item.OwnKey is not null), caller, withOwnKeys: true),
        };
    }

    /// <summary>As a caller that takes its items from a set.</summary>
    [Step]
    internal async Task SendInTwoOrders(ModelAccount account, int choice)
    {
        await Send(account, choice);
        var (key, items, _) = _last!.Value;
        await PostAsync(key, [.. Enumerable.Reverse(items)], World.CallerOf(choice / 3), withOwnKeys: false);
    }

    private static JsonObject BodyOf(Item item, Build caller, bool withOwnKey)
    {
        var (type, id, command, json, _) = caller.ItemOf(item.Account.Id, item.Token);
        var body = new JsonObject { ["type"] = type, ["id"] = id, ["command"] = command, ["body"] = JsonNode.Parse(json) };
        if ((withOwnKey ? item.OwnKey : item.FixedKey) is { } key) body["idempotencyKey"] = key;
        return body;
    }

    private async Task PostAsync(string key, List<Item> items, Build caller, bool withOwnKeys)
    {
        var batch = new { items = items.Select(item => BodyOf(item, caller, withOwnKeys)) };
        using var response = await World.Host.Http.RequestAsync(HttpMethod.Post, "/v1/batch/execute", batch, ("Idempotency-Key", key));
        var outcomes = (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!["items"]!.AsArray();
        foreach (var (item, outcome) in items.Zip(outcomes).Where(pair => pair.First.Token != Bugs.Poison))
        {
            var effect = item.Account.Ask(item.Token, Claim);
            var problem = outcome!["problem"];
            if (problem is null) effect.Acknowledge();
            var code = $"{problem?["code"]}";
            if (code == "outcome-unknown") effect.Doubt();

            var ownItems = items.FindAll(other => other.Account == item.Account);
            var hasBug = Bugs.Has(item.Account.Id) || ownItems.Exists(other => other.Token == Bugs.Poison);
            var hasReason = code switch
            {
                "handler-failed" => hasBug && effect.Least == 0,
                "not-attempted" => ownItems[0] != item,
                "purged" => item.Account.Purges > 0,
                _ => problem is null || (bool)problem["retryable"]!,
            };
            World.Require(hasReason, "An item of a batch is refused only for a reason", $"{item.Token}: {problem}");

            // As the manual says: what is retryable is sent again with the key of its outcome.
            var isRetryable = problem is not null && (bool)problem["retryable"]!;
            item.OwnKey = isRetryable ? $"{outcome["idempotencyKey"]}" : null;
        }
    }

    private sealed class Item(ModelAccount account, string token)
    {
        internal ModelAccount Account => account;

        internal string Token => token;

        /// <summary>The key that its caller has given it; null if it has that of its batch.</summary>
        internal string? FixedKey { get; set; }

        internal string? OwnKey { get; set; }
    }
}
