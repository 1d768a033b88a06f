using Actors.Security;

namespace Actors.Tests.Security;

public sealed class RightTests
{
    [Theory]
    [InlineData("locks:write:orders.*", "locks:write:orders.7", true)]
    [InlineData("locks:write:orders.*", "locks:read:orders.7", true)]
    [InlineData("locks:write:orders.*", "locks:see:orders.*", true)]
    [InlineData("locks:write:orders.*", "locks:see:orders", false)]
    [InlineData("locks:write:orders.*", "locks:see:*", false)]
    [InlineData("locks:write:orders.*", "locks:operate:orders.7", false)]
    [InlineData("locks:write:orders.*", "roles:write:orders.7", false)]
    [InlineData("locks:write:orders", "locks:write:orders", true)]
    [InlineData("locks:write:orders", "locks:write:orders.7", false)]
    [InlineData("locks:write:orders", "locks:see:orders*", false)]
    [InlineData("sagas:operate:*", "sagas:see:place-order/7", true)]
    [InlineData("sagas:operate:*", "sagas:read:place-order/7", false)]
    [InlineData("*:read:*", "entities:read:stock/apple", true)]
    [InlineData("entities:read:*", "*:read:*", false)]
    public void A_right_covers_what_it_says_and_no_more(string right, string other, bool covers)
    {
        // The other one stands for what a request needs, which can also be about a prefix such as "orders".
        var parts = other.Split(':');
        var need = new Need(parts[0], Enum.Parse<Verb>(parts[1], ignoreCase: true), parts[2].TrimEnd('*'), IsPrefix: parts[2].EndsWith('*'));
        Assert.Equal(covers, Right.Parse(right).Covers(need));
    }

    [Theory]
    [InlineData("locks:write", "Write it as 'area:verb:names'")]
    [InlineData(
        "lock:write:*",
        "Use *, cluster, entities, groups, locks, outboxes, rate-limits, roles, sagas, schedules, services, sessions, signals, "
        + "subscriptions.")]
    [InlineData("locks:wirte:*", "Use 'see', 'read', 'write', 'operate', 'start' or 'purge'.")]
    [InlineData("locks:write:", "End it with a name")]
    [InlineData("locks:write:*.orders", "End it with a name")]
    [InlineData("locks:write:orders*", "or 'orders.*' for all that begin with 'orders.'.")]
    public void A_right_with_a_typo_is_refused_with_what_is_allowed(string right, string allowed)
        => Assert.Contains(allowed, Assert.Throws<FormatException>(() => Right.Parse(right)).Message, StringComparison.Ordinal);
}
