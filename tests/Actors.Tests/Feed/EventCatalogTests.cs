using System.Text.RegularExpressions;
using Actors.Subscriptions;
using Actors.Tests.Records;
using Actors.Tests.Support;

namespace Actors.Tests.Feed;

public sealed partial class EventCatalogTests
{
    private static IEnumerable<string> Types => EventCatalog.Kinds.SelectMany(kind => kind.Types);

    [Theory]
    [InlineData("order", "", "'entity/order'")]
    [InlineData("Lock", "", "'lock'")]
    [InlineData("", "", "'entity/{type}'")]
    [InlineData("a\0b", "", "'entity/{type}'")]
    [InlineData("entity/", "", "'entity/{type}'")]
    [InlineData("entity/Order", "", "lower case")]
    [InlineData("entity/order/7", "", "'entity/{type}'")]
    [InlineData("lock/nightly", "", "'lock'")]
    [InlineData("lock", "lock-granted", "'lock-expired'")]
    [InlineData("saga", "completed", "'saga-completed'")]
    [InlineData("saga/trip", "saga-complete", "'saga-completed'")]
    [InlineData("session", "audit", "'session-ended'")]
    public async Task A_selection_that_can_never_match_is_refused_with_what_exists(string kind, string types, string advice)
        => Assert.Contains(advice, (await ValidateAsync(kind, types))?.Detail, StringComparison.Ordinal);

    [Theory]
    [InlineData(null, "anything")]
    [InlineData("entity", "")]
    [InlineData("entity/not-deployed", "anything")]
    [InlineData("saga/not-deployed", "saga-stuck")]
    [InlineData("saga/trip", "completed")]
    [InlineData("saga", "cooking")]
    [InlineData("stream/pages", "page-viewed")]
    [InlineData("lock", "audit")]
    [InlineData("lock", "lock-granted,lock-expired")]
    [InlineData("tally", "anything")]
    public async Task A_selection_that_can_match_later_is_accepted(string? kind, string types)
        => Assert.Null(await ValidateAsync(kind, types));

    [Fact]
    public void The_catalog_has_every_type_that_the_machines_name()
    {
        var named = from path in Repository.Files("*.cs")
                    where Repository.Under(path, "src/Actors.Runtime") && Emitter().IsMatch(path)
                    from Match match in EventType().Matches(File.ReadAllText(path))
                    select match.Groups[1].Value;
        Assert.Contains("saga-stuck", named);
        Assert.Empty(named.Except(Types));
    }

    [Fact]
    public void The_guide_lists_every_type()
    {
        var guide = File.ReadAllText(Path.Combine(Repository.Root, "docs/events.md"));
        Assert.All(Types, type => Assert.Contains($"`{type}`", guide, StringComparison.Ordinal));
    }

    private static async Task<Refusal?> ValidateAsync(string? kind, string types)
    {
        await using var bench = new CellBench();
        await bench.StartAsync();
        await (await bench.ActivateAsync()).AddAsync(1);
        var events = new EventSelection(kind, [.. types.Split(',', StringSplitOptions.RemoveEmptyEntries)]);
        return await EventCatalog.ValidateAsync(events, new(bench.Store), TestContext.Current.CancellationToken);
    }

    [GeneratedRegex(@"(Events|Machine|Draft|Decisions|Waits)\.cs$|Sagas.Machine.")]
    private static partial Regex Emitter();

    [GeneratedRegex("\"((?:lock|leader|member|partitions|session|saga|subscription|event)-[a-z-]+)\"")]
    private static partial Regex EventType();
}
