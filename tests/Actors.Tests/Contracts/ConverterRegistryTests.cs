using System.Text.Json.Serialization;
using Actors.Contracts;
using Actors.Hosting;
using NodaTime;
using NodaTime.Serialization.SystemTextJson;

namespace Actors.Tests.Contracts;

public sealed class ConverterRegistryTests
{
    private readonly List<JsonConvertersAttribute> _loaded = [];
    private readonly ConverterRegistry _registry;

    public ConverterRegistryTests() => _registry = new ConverterRegistry(() => _loaded);

    [Fact]
    public void An_assembly_that_is_loaded_later_can_register_types_that_were_not_used()
    {
        Assert.False(_registry.CanConvert(typeof(Guid)));

        _loaded.AddRange([new NodaConvertersAttribute(), new NodaConvertersAttribute()]);

        Assert.True(_registry.CanConvert(typeof(Instant)));
        Assert.Empty(_registry.FindFaults());
    }

    [Fact]
    public void A_converter_for_a_type_that_was_used_without_it_is_refused()
    {
        Assert.False(_registry.CanConvert(typeof(Instant)));

        _loaded.Add(new NodaConvertersAttribute());

        AssertRefused("for Instant, but its assembly was loaded after");
    }

    [Fact]
    public void Two_converters_for_one_type_are_refused()
    {
        _loaded.AddRange([new NodaConvertersAttribute(), new OneConverterAttribute(() => NodaConverters.InstantConverter)]);

        AssertRefused("both register a JSON converter for Instant");
    }

    [Fact]
    public void A_converter_that_would_change_the_rows_of_Actors_is_refused()
    {
        _loaded.Add(new OneConverterAttribute(() => new JsonStringEnumConverter()));

        AssertRefused("which Actors stores in its own format");
    }

    [Fact]
    public void An_attribute_that_throws_fails_each_use()
    {
        _loaded.Add(new OneConverterAttribute(() => throw new InvalidOperationException("No zones.")));

        AssertRefused("cannot create its JSON converters: No zones.");
    }

    private void AssertRefused(string fault)
    {
        Assert.Contains(fault, Assert.Single(_registry.FindFaults()), StringComparison.Ordinal);
        Assert.Throws<ActorsSetupException>(() => _registry.CanConvert(typeof(ConverterRegistryTests)));
        Assert.False(_registry.CanConvert(typeof(ActorsErrorCode)));
    }

    private sealed class OneConverterAttribute(Func<JsonConverter> create) : JsonConvertersAttribute
    {
        public override IEnumerable<JsonConverter> CreateConverters() => [create()];
    }
}
