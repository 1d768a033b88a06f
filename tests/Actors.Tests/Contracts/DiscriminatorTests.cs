using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Contracts;
using Actors.Entities;

namespace Actors.Tests.Contracts;

public sealed class DiscriminatorTests
{
    private const string Allowed = "Use one of: 'card', 'transfer'.";

    [Theory]
    [InlineData("""{"methods":[{"iban":"DE02","$type":"transfer"}]}""")]
    [InlineData("""{"methods":[{"iban":{"$actors-secret":"DE02"},"$type":"transfer"}]}""")]
    public void A_discriminator_is_read_wherever_it_stands(string json)
    {
        Pay[] read =
        [
            (Pay)ActorsJson.ReadSent(json, typeof(Pay)),
            ActorsJson.ReadStored<Pay>(json),
            StoredJson.Default.Read<Pay>(json),
            StoredJson.Default.Read<Pay>(json, JsonOrigin.Response),
            EntityValue.Parse(json).As<Pay>(),
        ];

        Assert.All(read, pay => Assert.Equal([new Transfer("DE02")], pay.Methods));
    }

    [Theory]
    [InlineData("""{"iban":"DE02"}""", "The value at '$.methods[0]' lacks '$type'. " + Allowed)]
    [InlineData("""{"iban":"DE02","$type":"cash"}""", "The value at '$.methods[0]' has an unknown '$type'. " + Allowed)]
    public void A_missing_or_unknown_one_is_named_with_its_place_and_the_allowed_values(string method, string expected)
    {
        var json = $$"""{"methods":[{{method}}]}""";

        Assert.Equal(expected, Explain(json));
        Assert.Equal(expected, Assert.Throws<JsonException>(() => StoredJson.Default.Read<Pay>(json, JsonOrigin.Response)).Message);
    }

    [Theory]
    [InlineData("""{"$type":"card","last":1,"iban":"x"}""", "The member 'iban' is unknown. Allowed members in $.methods[0]: last: ")]
    [InlineData("""{"$type":"card"}""", "lacks 'last' in $.methods[0].")]
    public void A_mistake_in_a_derived_type_is_explained_with_its_members(string method, string expected)
        => Assert.Contains(expected, Explain($$"""{"methods":[{{method}}]}"""), StringComparison.Ordinal);

    private static string Explain(string json)
        => JsonErrors.ExplainSent(typeof(Pay), "body", json, Assert.Throws<JsonException>(() => ActorsJson.ReadSent(json, typeof(Pay))));

    internal sealed record Pay(Method[] Methods);

    [JsonDerivedType(typeof(Card), "card"), JsonDerivedType(typeof(Transfer), "transfer")]
    internal abstract record Method;

    internal sealed record Card(int Last) : Method;

    internal sealed record Transfer([Secret] string Iban) : Method;
}
