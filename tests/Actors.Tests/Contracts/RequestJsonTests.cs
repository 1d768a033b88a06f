using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Actors.Contracts;

namespace Actors.Tests.Contracts;

/// <summary>Which members a command or an input uses, and what a build does that lacks one.</summary>
public sealed class RequestJsonTests
{
    [Fact]
    public void A_request_that_uses_all_members_has_an_empty_list()
        => Assert.Equal("""{"count":0,"$actors-unused":[]}""", RequestJson.Write(new Plain(0)));

    [Fact]
    public void Every_kind_of_default_is_unused()
    {
        Assert.Equal(
            ["day", "=doubled", "label", "level", "note", "size", "tags", "twice", "wait"],
            UnusedIn(new Defaults(2, Note: null)));
    }

    [Fact]
    public void Zero_null_and_empty_are_used_where_the_default_is_another_value()
    {
        var request = new Defaults(2, "", Size: 0, Day: null, TimeSpan.FromDays(1), Tags: ["a"]) { Label = null, Twice = 0, Level = [] };

        Assert.Equal(["=doubled"], UnusedIn(request));
    }

    [Fact]
    public void A_member_of_items_is_used_if_one_item_uses_it()
    {
        Assert.Equal(["lines.size"], UnusedIn(new Order([new(1), new(2)], new() { ["a"] = new(1, Size: 3) })));
        Assert.Equal(["named.size"], UnusedIn(new Order([new(1), new(2, Size: 3)], new() { ["a"] = new(1) })));
    }

    [Fact]
    public void An_older_type_reads_a_request_without_its_unused_members_at_any_depth()
    {
        var json = RequestJson.Write(new Order([new(1), new(2)], new() { ["a"] = new(3) }));

        foreach (var read in new[] { ActorsJson.Read<OlderOrder>(json), ReadStored<OlderOrder>(json) })
        {
            Assert.Equal([1, 2, 3], read.Lines.Append(read.Named["a"]).Select(line => line.Count));
        }
    }

    [Fact]
    public void Derived_types_and_secrets_have_unused_members_too()
    {
        var json = RequestJson.Write(new Wrapped(new Box(1), new Line(2)));

        Assert.Equal(new OlderWrapped(new OlderBox(1), new Plain(2)), ReadStored<OlderWrapped>(json));
        Assert.Equal(new OlderWrapped(new OlderBox(1), new Plain(2)), ActorsJson.Read<OlderWrapped>(json));
    }

    [Theory]
    [InlineData("""{"count":1,"size":12}""")]
    [InlineData("""{"count":1,"size":null}""")]
    [InlineData("""{"count":1,"size":12,"other":1,"$actors-unused":["other"]}""")]
    public void Stored_work_that_uses_an_unknown_member_is_refused(string json)
        => Assert.Contains("uses 'size'", Assert.Throws<JsonException>(() => ReadStored<Plain>(json)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_member_that_is_declared_as_removed_may_be_used()
        => Assert.Equal(new Removed(1), ReadStored<Removed>(RequestJson.Write(new Line(1, Size: 12))));

    [Fact]
    public void An_unused_member_is_not_dropped_from_a_request_that_looks_renamed()
    {
        var json = RequestJson.Write(new Line(1));

        Assert.Throws<JsonException>(() => ReadStored<Renamed>(json));
        Assert.Throws<JsonException>(() => ActorsJson.Read<Renamed>(json));
    }

    [Fact]
    public void An_older_type_accepts_a_signal_only_without_a_use_of_the_member()
    {
        var older = SagaJson.Of(typeof(Plain));

        Assert.Equal("""{"count":1}""", older.Normalize(SagaJson.WriteSignal(new Line(1))));
        Assert.Throws<JsonException>(() => older.Normalize(SagaJson.WriteSignal(new Line(1, Size: 12))));
    }

    [Fact]
    public void An_upgrade_gets_the_unused_members() => Assert.Equal(10, ReadStored<Upgraded>(RequestJson.Write(new Line(1))).Tenths);

    [Fact]
    public void Stored_work_is_not_rounded() => Assert.Throws<JsonException>(() => ReadStored<Narrow>("""{"amount":1234567.891}"""));

    [Theory]
    [InlineData("""{"a":{"b":1,"$actors-unused":["b"]},"c":[]}""")]
    [InlineData("""{"a":",\"$actors-unused\":","c":[]}""")]
    [InlineData("""{"a":1,"$actors-unused":[1]}""")]
    public void Only_the_end_of_the_outer_object_can_be_a_list(string json) => Assert.Equal(json, RequestJson.WithoutList(json));

    [Fact]
    public void A_list_does_not_keep_a_secret_from_being_marked()
    {
        const string Sent = """{"pin":"1234","newer":1,"$actors-unused":["newer"]}""";

        var stored = RequestJson.Normalize(Sent, ActorsJson.Read<Card>(Sent));

        Assert.DoesNotContain("1234", SecretJson.Hide(stored), StringComparison.Ordinal);
    }

    private static string[] UnusedIn(object request) => RequestJson.Split(RequestJson.Write(request)).Unused!;

    private static T ReadStored<T>(string json) => StoredJson.Default.Read<T>(json, JsonOrigin.Work);

    internal sealed record Plain(int Count);

    internal sealed record Line(int Count, int Size = 1);

    internal sealed record Renamed(int Count, int PackSize = 6);

    [RemovedMember("size")]
    internal sealed record Removed(int Count);

    internal sealed record Narrow(float Amount);

    internal sealed record Card([Secret] string Pin);

    internal sealed record Upgraded(int Count, int Tenths = 0) : IUpgradable
    {
        public static void Upgrade(JsonObject stored)
        {
            if (stored.Remove("size", out var size)) stored["tenths"] = (int)size! * 10;
        }
    }

    internal sealed record Order(ImmutableArray<Line> Lines, Dictionary<string, Line> Named);

    internal sealed record OlderOrder(ImmutableArray<Plain> Lines, Dictionary<string, Plain> Named);

    [JsonDerivedType(typeof(Box), "box")]
    internal abstract record Parcel;

    internal sealed record Box(int Count, int Size = 1) : Parcel;

    internal sealed record Wrapped(Parcel Parcel, [Secret] Line Line);

    [JsonDerivedType(typeof(OlderBox), "box")]
    internal abstract record OlderParcel;

    internal sealed record OlderBox(int Count) : OlderParcel;

    internal sealed record OlderWrapped(OlderParcel Parcel, [Secret] Plain Line);

    internal sealed record Defaults(
        int Count, string? Note, long Size = 1, DayOfWeek? Day = DayOfWeek.Monday, TimeSpan Wait = default, string[]? Tags = null)
    {
        public string[]? Tags { get; } = Tags ?? [];

        public string? Label { get; init; } = "none";

        public int Twice { get; init; } = 2 * Count;

        public ImmutableList<int> Level { get; init; } = [1];

        public int Doubled => 2 * Count;
    }
}
