using System.ComponentModel.Design;
using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Entities.Documents;
using Actors.Hosting;
using Microsoft.Extensions.Options;
using Shop;

namespace Actors.Tests.Entities;

public sealed class EntityRegistryTests
{
    [Fact]
    public void Every_fault_of_every_class_is_told_at_once()
    {
        var wrong = Check(typeof(Nameless), typeof(BadName), typeof(Idle), typeof(Twice), typeof(NotMade), typeof(Counter), typeof(OtherCounter), typeof(BadTtl), typeof(Stranger), typeof(Half), typeof(string));
        Assert.Contains(wrong, fault => fault.Contains("Nameless", StringComparison.Ordinal) && fault.Contains("has no [Entity] attribute", StringComparison.Ordinal));
        Assert.Contains(wrong, fault => fault.Contains("'Bad Name'", StringComparison.Ordinal));
        Assert.Contains(wrong, fault => fault.Contains("Idle", StringComparison.Ordinal) && fault.Contains("handles no command", StringComparison.Ordinal));
        Assert.Contains(wrong, fault => fault.Contains("2 commands named 'count'", StringComparison.Ordinal));
        Assert.Contains(wrong, fault => fault.Contains("NotMade", StringComparison.Ordinal) && fault.Contains("no public constructor without parameters", StringComparison.Ordinal));
        Assert.Contains(wrong, fault => fault.Contains("both named 'counter'", StringComparison.Ordinal));
        Assert.Contains(wrong, fault => fault.Contains("TtlSeconds of -1", StringComparison.Ordinal));
        Assert.Contains(wrong, fault => fault.Contains("handles Count, which does not implement ICommand<Stranger, CounterValue>", StringComparison.Ordinal));
        Assert.Contains(wrong, fault => fault.Contains("Half does not handle its command Ignored. Implement IHandle<Ignored, int>", StringComparison.Ordinal));
        Assert.Contains("The entity class System.String does not derive from Entity<TState>. Let it derive from that class.", wrong);
        Assert.Equal(10, wrong.Count);
    }

    [Fact]
    public void A_state_that_is_also_a_reply_is_explained_once()
        => Assert.Contains("'Any' of LeakyState is an object", Assert.Single(Check(typeof(Leaky))), StringComparison.Ordinal);

    [Fact]
    public void The_worked_example_is_sound() => Assert.Empty(Check(typeof(Stock), typeof(Payment), typeof(Order)));

    [Theory]
    [InlineData("{}", "lacks 'orderId', 'quantity'")]
    [InlineData("""{"orderId":"o","quantity":1,"quanity":2}""", "'quanity' is unknown")]
    [InlineData("""{"orderId":"o","quantity":"1"}""", "$.quantity")]
    [InlineData("""{"orderId":"o","quantity":1.5}""", "$.quantity")]
    [InlineData("""{"orderId":"o","quantity":99999999999999999999}""", "$.quantity")]
    [InlineData("""{"orderId":null,"quantity":1}""", "$.orderId")]
    [InlineData("""{"orderId":"\ud800","quantity":1}""", "$.orderId")]
    [InlineData("""{"orderId":"o","orderId":"p","quantity":1}""", "no repeated members")]
    [InlineData("[]", "not a JSON object")]
    [InlineData("null", "not a JSON object")]
    [InlineData("{", "not valid JSON")]
    [InlineData("", "not valid JSON")]
    public void A_body_that_does_not_fit_is_refused_in_words_of_JSON(string body, string expected)
    {
        var type = EntityTypeReader.Read(typeof(Stock), new EntityOptions(), [])!;
        Assert.Null(type.Read("reserve", body, out var refusal));
        Assert.Equal(ActorsErrorCode.InvalidCommand, refusal!.Code);
        Assert.Contains(expected, refusal.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("System.", refusal.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("Shop.", refusal.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_command_is_told_which_there_are()
    {
        var type = EntityTypeReader.Read(typeof(Stock), new EntityOptions(), [])!;
        Assert.Null(type.Read("explode", "{}", out var refusal));
        Assert.Equal(ActorsErrorCode.UnknownCommand, refusal!.Code);
        Assert.Contains("release, reserve, restock, sell", refusal.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Settings_of_a_type_replace_those_of_its_class()
    {
        var options = new EntityOptions { Types = { ["counter"] = new EntityTypeOptions { Ttl = TimeSpan.FromMinutes(1), Sliding = true } } };
        Assert.Equal(new EntityLifetime(TimeSpan.FromMinutes(1), Sliding: true), EntityTypeReader.Read(typeof(Counter), options, [])!.Lifetime);
    }

    [Theory]
    [InlineData("legacy_parcel")]
    [InlineData("LEGACY_PARCEL")]
    public void Settings_name_a_type_as_a_shell_can(string name)
    {
        var options = new EntityOptions { Types = { [name] = new EntityTypeOptions { Ttl = TimeSpan.FromMinutes(1) } } };
        Assert.Equal(TimeSpan.FromMinutes(1), EntityTypeReader.Read(typeof(Hyphenated), options, [])!.Lifetime.Ttl);
    }

    [Fact]
    public void Settings_out_of_range_are_told_with_their_key_and_variable()
    {
        var options = new EntityOptions
        {
            RequestRetention = TimeSpan.Zero,
            Types = { ["counter"] = new EntityTypeOptions { Ttl = TimeSpan.FromDays(4000) } },
        };
        var warnings = new SettingsWarnings(new ServiceContainer());
        var validator = new EntityOptionsValidator([new(typeof(Counter))], Options.Create(new ActorsClientOptions()), warnings);
        var failures = validator.Validate(null, options).Failures!.ToList();
        Assert.Contains(failures, failure => failure.Contains("Actors__Entities__RequestRetention", StringComparison.Ordinal));
        Assert.Contains(failures, failure => failure.Contains("Actors:Entities:Types:counter:Ttl", StringComparison.Ordinal));
        Assert.Equal(2, failures.Count);
    }

    private static List<string> Check(params Type[] types) => EntityRegistry.Check(types.Select(type => new EntityRegistration(type)), new EntityOptions());

    private sealed class Nameless : Entity<CounterState>, IHandle<Count, CounterValue>
    {
        public HandlerResult<CounterValue> Handle(Count command) => Reply(new CounterValue(0));
    }

    [Entity("legacy-parcel")]
    private sealed class Hyphenated : Entity<CounterState>, IHandle<Hyphenated.Look, CounterValue>
    {
        public HandlerResult<CounterValue> Handle(Look command) => Reply(new CounterValue(0));

        public sealed record Look : ICommand<Hyphenated, CounterValue>;
    }

    [Entity("Bad Name")]
    private sealed class BadName : Entity<CounterState>, IHandle<Count, CounterValue>
    {
        public HandlerResult<CounterValue> Handle(Count command) => Reply(new CounterValue(0));
    }

    [Entity("idle")]
    private sealed class Idle : Entity<CounterState>;

    [Entity("twice")]
    private sealed class Twice : Entity<CounterState>, IHandle<Count, CounterValue>, IHandle<Inner.Count, CounterValue>
    {
        public HandlerResult<CounterValue> Handle(Count command) => Reply(new CounterValue(0));

        public HandlerResult<CounterValue> Handle(Inner.Count command) => Reply(new CounterValue(0));
    }

    [Entity("not-made")]
    private sealed class NotMade(int value) : Entity<CounterState>, IHandle<Count, CounterValue>
    {
        public HandlerResult<CounterValue> Handle(Count command) => Reply(new CounterValue(value));
    }

    [Entity("counter")]
    private sealed class OtherCounter : Entity<CounterState>, IHandle<Count, CounterValue>
    {
        public HandlerResult<CounterValue> Handle(Count command) => Reply(new CounterValue(0));
    }

    [Entity("bad-ttl", TtlSeconds = -1)]
    private sealed class BadTtl : Entity<CounterState>, IHandle<Count, CounterValue>
    {
        public HandlerResult<CounterValue> Handle(Count command) => Reply(new CounterValue(0));
    }

    [Entity("other")]
    private sealed class Stranger : Entity<DocumentState>, IHandle<Count, CounterValue>
    {
        public HandlerResult<CounterValue> Handle(Count command) => Reply(new CounterValue(0));
    }

    [Entity("half")]
    private sealed class Half : Entity<CounterState>, IHandle<Count, CounterValue>
    {
        public HandlerResult<CounterValue> Handle(Count command) => Reply(new CounterValue(0));
    }

    private sealed record Ignored : ICommand<Half, int>;

    internal sealed record Count(int Amount) : ICommand<Entity<CounterState>, CounterValue>;

    [Entity("leaky")]
    private sealed class Leaky : Entity<LeakyState>, IHandle<Leak, LeakyState>
    {
        public HandlerResult<LeakyState> Handle(Leak command) => Reply(State);
    }

    private sealed record Leak : ICommand<Leaky, LeakyState>;

    private sealed record LeakyState
    {
        public object? Any { get; init; }
    }

    private static class Inner
    {
        internal sealed record Count(int Amount) : ICommand<Entity<CounterState>, CounterValue>;
    }
}
