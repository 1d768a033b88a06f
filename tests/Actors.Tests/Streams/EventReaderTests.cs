using System.Collections.Immutable;
using System.Text.Json;
using Actors.Feed;
using Actors.Streams;
using Microsoft.Extensions.Logging.Testing;

namespace Actors.Tests.Streams;

/// <summary>What a grain that reads a base type gets of an entity's events, which have only a name.</summary>
public sealed class EventReaderTests
{
    private readonly FakeLogger<EventBatch> _log = new();

    [Theory]
    [InlineData("click")]
    [InlineData("opaque-visit")]
    public void An_event_of_a_derived_type_that_is_ambiguous_or_unreadable_fails(string type)
        => Assert.ThrowsAny<Exception>(() => Read<Visit>(type));

    [Theory]
    [InlineData("of-a-newer-build", 1)]
    [InlineData("noted", 0)]
    [InlineData("expired", 0)]
    [InlineData("timer-failed", 0)]
    public void Only_the_skip_of_an_event_without_any_type_is_reported(string type, int warnings)
    {
        Assert.Null(Read<Visit>(type));
        Assert.Equal(warnings, _log.Collector.Count);
    }

    [Fact]
    public void A_derived_type_is_found_by_its_former_name() => Assert.Equal(new Greeted("/a"), Read<IGreeting>("welcomed"));

    [Fact]
    public void An_event_that_a_newer_build_has_renamed_is_found_by_the_name_in_this_one()
    {
        Assert.Equal(new Greeted("/a"), Read<Greeted>("saluted", ["greeted"]));
        Assert.Equal(new Greeted("/a"), Read<IGreeting>("saluted", ["greeted"]));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void A_grain_gets_a_purge_only_if_the_subscription_has_selected_it(bool isSelected, int events)
    {
        var batch = new EventBatch(_log) { Event = EventOf(FeedEvent.PurgedType), IsSelected = isSelected };

        Assert.Equal(events, batch.GetEvents<FeedEvent>().Count());
        Assert.Empty(batch.GetEvents<Visit>());
    }

    [Fact]
    public void A_grains_own_copy_of_a_type_rounds_no_number()
    {
        Assert.Equal(new Ours.Quoted(2.5f), ReadCopy("""{"price":2.5}"""));
        Assert.ThrowsAny<JsonException>(() => ReadCopy("""{"price":1234567.891}"""));

        object? ReadCopy(string data) => new EventReader(EventOf("quoted") with { Data = data }, typeof(Ours.Quoted), _log)
            .ReadTyped(typeof(Theirs.Quoted).AssemblyQualifiedName);
    }

    private static FeedEvent EventOf(string type) => new()
    {
        Cursor = "",
        Kind = "entity/page",
        Key = "a",
        Version = 1,
        Type = type,
        At = default,
        Id = Guid.NewGuid(),
        Data = """{"url":"/a"}""",
    };

    private object? Read<T>(string type, ImmutableList<string>? otherTypes = null)
        => new EventReader(EventOf(type) with { OtherTypes = otherTypes }, typeof(T), _log).ReadUntyped();

    private interface IGreeting;

    private static class Ours
    {
        internal sealed record Quoted(float Price);
    }

    private static class Theirs
    {
        internal sealed record Quoted(double Price);
    }

    [WasNamed("Welcomed")]
    private sealed record Greeted(string Url) : IGreeting;
}
