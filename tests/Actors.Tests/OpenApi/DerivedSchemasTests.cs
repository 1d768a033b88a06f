using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Actors.OpenApi;
using Actors.Records;

namespace Actors.Tests.OpenApi;

/// <summary>Base types other than an abstract one with named derived types.</summary>
public sealed class DerivedSchemasTests
{
    [Theory]
    [InlineData(true, """{"cents":1}""")]
    [InlineData(true, """{"kind":"cash","cents":1}""")]
    [InlineData(true, """{"cents":1,"iban":"DE02","kind":"bank transfer"}""")]
    [InlineData(false, """{"cents":1,"iban":"DE02"}""")]
    [InlineData(false, """{"kind":"cash"}""")]
    public void A_base_type_that_is_not_abstract_is_a_choice_too(bool fits, string json)
        => Assert.Equal(fits, Fits(typeof(Payment), json));

    [Fact]
    public void A_derived_type_has_only_the_members_that_it_adds()
    {
        var schemas = Describe(typeof(Payment)).Document["components"]!["schemas"]!;

        Assert.Equal(["cents", "kind"], MembersOf(schemas["Depot_Input"]));
        Assert.Equal(["iban"], MembersOf(schemas["Depot_Input_BankTransfer"]!["allOf"]![1]));

        static IEnumerable<string> MembersOf(JsonNode? schema) => schema!["properties"]!.AsObject().Select(member => member.Key);
    }

    // The keys of a mapping are strings, and generated clients would send them so.
    [Fact]
    public void Numbers_as_discriminators_get_no_mapping()
    {
        Assert.Null(Describe(typeof(Numbered)).Document["components"]!["schemas"]!["Depot_Input"]!["discriminator"]);
        Assert.True(Fits(typeof(Numbered), """{"$type":2,"size":1}"""));
    }

    private static bool Fits(Type type, string json)
    {
        var (document, reference) = Describe(type);
        return DescribedNode.Fits(document, JsonNode.Parse($$"""{"content":{"application/json":{"schema":{{reference}} } } }"""), json);
    }

    private static (JsonNode Document, JsonNode Reference) Describe(Type type)
    {
        var document = new ApiDocument();
        var reference = SchemaImport.AddRequest(document, ["depot", "input"], JsonSchemas.OfRequest(type));
        return (JsonNode.Parse(document.ToUtf8())!, reference);
    }

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Cash), "cash"), JsonDerivedType(typeof(Transfer), "bank transfer")]
    internal record Payment(long Cents);

    internal sealed record Cash(long Cents) : Payment(Cents);

    internal sealed record Transfer(long Cents, string Iban) : Payment(Cents);

    [JsonDerivedType(typeof(One), 1), JsonDerivedType(typeof(Two), 2)]
    internal abstract record Numbered;

    internal sealed record One : Numbered;

    internal sealed record Two(int Size) : Numbered;
}
