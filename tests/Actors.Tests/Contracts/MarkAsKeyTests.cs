using System.Collections.Immutable;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Actors.Entities;

namespace Actors.Tests.Contracts;

/// <summary>Users' text can be the name that marks a secret. JSON has # for that name, and ' for ".</summary>
public sealed class MarkAsKeyTests
{
    private const JsonIgnoreCondition IfSet = JsonIgnoreCondition.WhenWritingDefault;

    [Theory]
    [InlineData("{'votes':{#:1}}")]
    [InlineData("{'votes':{#:1,'a':2}}")]
    [InlineData("{'places':{#:{'city':'c'}}}")]
    [InlineData("{'places':{#:{'city':'c','zip':1}}}")]
    [InlineData("{'places':{#:null}}")]
    [InlineData("{'cards':{#:{'pin':{#:'1'}}}}")]
    [InlineData("{'nested':{#:{#:1}}}")]
    [InlineData("{'rounds':[{#:1}]}")]
    [InlineData("{'hiddenVotes':{#:{#:1}}}")]
    [InlineData("{'hiddenVotes':{#:{#:1,'a':2}}}")]
    [InlineData("{'hiddenPlaces':{#:{#:{'city':'c','zip':1}}}}")]
    public void A_key_stays_a_key(string stored) => AssertRewritten(stored, stored);

    [Theory]
    [InlineData("{'votes':{#:{'a':1}}}", "{'votes':{'a':1}}")]
    [InlineData("{'votes':{#:{#:1}}}", "{'votes':{#:1}}")]
    [InlineData("{'votes':{#:{}}}", "{'votes':{}}")]
    [InlineData("{'places':{#:{}}}", "{'places':{}}")]
    [InlineData("{'places':{#:{'a':{'city':'c'}}}}", "{'places':{'a':{'city':'c'}}}")]
    [InlineData("{'places':{#:{'city':{'city':'c'}}}}", "{'places':{'city':{'city':'c'}}}")]
    [InlineData("{'nested':{#:{'a':{'b':1}}}}", "{'nested':{'a':{'b':1}}}")]
    public void A_dictionary_that_was_secret_is_read(string stored, string expected) => AssertRewritten(stored, expected);

    [Theory]
    [InlineData("{'tally':{#:1}}", "{'votes':{#:1}}")]
    [InlineData("{'votes':{#:1},'bonus':2}", "{'votes':{#:3}}")]
    [InlineData("{'hiddenVotes':{#:{#:1}},'bonus':2}", "{'hiddenVotes':{#:{#:3}}}")]
    [InlineData("{'votes':{#:1},'title':{#:'t'}}", "{'votes':{#:1},'title':'t'}")]
    public void A_key_outlasts_changes_of_the_type(string stored, string expected) => AssertRewritten(stored, expected);

    private static void AssertRewritten(string stored, string expected)
    {
        var value = EntityValue.Parse(Json(stored));
        Assert.Null(value.Validate<Poll>());
        for (var i = 0; i < 2; i++) value = EntityValue.Of(value.As<Poll>() with { }, value);

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(Json(expected)), JsonNode.Parse(value.Json)), value.Json);
    }

    private static string Json(string text) => text.Replace("#", "'$actors-secret'", StringComparison.Ordinal).Replace('\'', '"');

    internal sealed record Place(string City);

    internal sealed record Card([Secret] string Pin);

    internal sealed record Poll : IUpgradable
    {
        [JsonIgnore(Condition = IfSet), WasNamed("tally")] public ImmutableDictionary<string, int>? Votes { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableDictionary<string, Place?>? Places { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableDictionary<string, Card>? Cards { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableDictionary<string, ImmutableDictionary<string, int>>? Nested { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableList<ImmutableDictionary<string, int>>? Rounds { get; init; }

        [JsonIgnore(Condition = IfSet), Secret] public ImmutableDictionary<string, int>? HiddenVotes { get; init; }

        [JsonIgnore(Condition = IfSet), Secret] public ImmutableDictionary<string, Place>? HiddenPlaces { get; init; }

        [JsonIgnore(Condition = IfSet)] public string? Title { get; init; }

        public static void Upgrade(JsonObject stored)
        {
            if (!stored.Remove("bonus", out var bonus)) return;
            var votes = (stored["votes"] ?? stored["hiddenVotes"])!.AsObject();
            foreach (var (name, count) in votes.ToList()) votes[name] = (int)count! + (int)bonus!;
        }
    }
}
