using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;

namespace Actors.Tests.Entities;

/// <summary>JSON does not store the comparer of a set or a dictionary.</summary>
public sealed class LostComparerTests
{
    private static readonly EntityType Type = EntityTypeReader.Read(typeof(Glossary), new EntityOptions(), [])!;

    [Theory]
    [InlineData("member", "'Words' of GlossaryState")]
    [InlineData("last-item", "'Names' of Chapter")]
    public void A_state_whose_comparer_would_be_lost_is_never_stored(string place, string expected)
    {
        Handle("none");

        foreach (var _ in Enumerable.Range(0, 2))
        {
            Assert.Contains(expected, Assert.Throws<InvalidOperationException>(() => Handle(place)).Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("none")]
    [InlineData("restored")]
    [InlineData("ordinal")]
    public void A_comparer_that_is_restored_or_the_default_is_allowed(string place) => Assert.NotNull(Handle(place).State);

    [Fact]
    public void A_comparer_in_the_initial_state_stops_the_start()
    {
        List<string> wrong = [];

        EntityTypeReader.Read(typeof(Careless), new EntityOptions(), wrong);

        Assert.Contains("'Words' of CarelessState", Assert.Single(wrong), StringComparison.Ordinal);
    }

    private static EntityOutcome Handle(string place)
        => Type.Read("fill", $$"""{"place":"{{place}}"}""", out _)!.Handle("a", state: null, DateTimeOffset.UnixEpoch);

    internal sealed record Fill(string Place) : ICommand<Glossary>;

    internal sealed record Touch : ICommand<Careless>;

    internal sealed record Chapter(ImmutableHashSet<string> Names);

    internal sealed record GlossaryState
    {
        public ImmutableDictionary<string, int> Words { get; init; } = [];

        public ImmutableHashSet<string> Tags { get; init => field = value.WithComparer(StringComparer.OrdinalIgnoreCase); } = [];

        public ImmutableList<Chapter> Chapters { get; init; } = [];
    }

    internal sealed class CarelessState
    {
        public Dictionary<string, int> Words { get; init; } = new(StringComparer.OrdinalIgnoreCase);
    }

    [Entity("glossary")]
    internal sealed class Glossary : Entity<GlossaryState>, IHandle<Fill>
    {
        public HandlerResult Handle(Fill command)
        {
            var plain = State with { Tags = [], Chapters = [.. Enumerable.Repeat(new Chapter([]), 100)] };
            var ignoringCase = ImmutableHashSet.Create<string>(StringComparer.OrdinalIgnoreCase);
            return Update(command.Place switch
            {
                "member" => plain with { Words = plain.Words.WithComparers(StringComparer.OrdinalIgnoreCase) },
                "ordinal" => plain with { Words = plain.Words.WithComparers(StringComparer.Ordinal) },
                "last-item" => plain with { Chapters = plain.Chapters.Add(new Chapter(ignoringCase)) },
                "restored" => plain with { Tags = ["a"] },
                _ => State,
            });
        }
    }

    [Entity("careless-glossary")]
    internal sealed class Careless : Entity<CarelessState>, IHandle<Touch>
    {
        public HandlerResult Handle(Touch command) => Update(State);
    }
}
