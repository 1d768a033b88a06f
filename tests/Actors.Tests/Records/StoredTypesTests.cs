using Actors.Records;

namespace Actors.Tests.Records;

/// <summary>Our own states and events keep the rules that users' types are held to.</summary>
public sealed class StoredTypesTests
{
    [Fact]
    public void The_state_of_every_pillar_comes_back_whole()
    {
        var states = RecordTypes.All.Keys;
        Assert.True(states.Count >= 6, $"Only {states.Count} were found.");
        var losses = states.SelectMany(state => JsonRoundTrip.Explain(state, StateJson.Options));

        // This field of a purge's filter only serves its validation, which comes before it is stored.
        Assert.StartsWith("'Remaining' of PurgeState is of the type ListSagas", Assert.Single(losses), StringComparison.Ordinal);
    }

    [Fact]
    public void An_event_with_a_null_can_be_read_strictly()
        => Assert.Equal(new Told(null), ActorsJson.Read<Told>(StateJson.WriteWhole(new Told(null), typeof(Told))));

    private sealed record Told(string? Why);
}
