using System.Text.Json;
using Actors.Entities;
using Actors.Entities.Documents;

namespace Actors.Tests.Security;

/// <summary>The JSON of these tests has ' for ", and # for the mark of a secret.</summary>
public sealed class DocumentSecretTests
{
    [Theory]
    [InlineData("{'card':{#:'42'}}", "{'card':{'x':1}}", "{'card':{'x':1}}")]
    [InlineData("{#:'42'}", "{'x':1}", "{'x':1}")]
    [InlineData("{'card':{'x':1}}", "{'card':{#:'42'}}", "{'card':{#:'42'}}")]
    [InlineData("{'x':1}", "{#:'42'}", "{#:'42'}")]
    [InlineData("{'card':{#:'42'}}", "{'card':'43'}", "{'card':{#:'43'}}")]
    [InlineData("{'cards':[{#:'42'}]}", "{'cards':['43']}", "{'cards':[{#:'43'}]}")]
    [InlineData("{'cards':[{#:'42'}]}", "{'cards':['43','42']}", "{'cards':[{#:'43'},{#:'42'}]}")]
    [InlineData("[{'n':'a'},{'n':'b','pin':{#:1}}]", "[{'n':'b','pin':1}]", "[{'n':'b','pin':{#:1}}]")]
    [InlineData("['visa',{#:'42'}]", "['42','visa']", "[{#:'42'},'visa']")]
    [InlineData("{'card':['visa',{#:'42'}]}", "{'x':1}", "{'card':['visa',{#:'42'}],'x':1}")]
    [InlineData("{'card':{#:'42'}}", "{'card':['42','43']}", "{'card':[{#:'42'},{#:'43'}]}")]
    [InlineData("{'card':{#:'42'}}", "{'card':null}", "{}")]
    [InlineData("{'card':{#:'42'},'stars':'***'}", "{'x':1}", "{'card':{#:'42'},'stars':'***','x':1}")]
    [InlineData("{}", "{'stars':'***'}", "{'stars':'***'}")]
    public void A_patch_treats_a_secret_as_one_value(string stored, string patch, string expected)
    {
        var state = (DocumentState)DocumentOf(stored).Handle(new Document.Patch(Json(patch))).State!;
        Assert.Equal(Json(expected).GetRawText(), state.Value.GetRawText());
    }

    [Theory]
    [InlineData("{'card':{#:'42'}}", "{'note':'***'}")]
    [InlineData("[{#:'1'},{#:'2'}]", "['***']")]
    [InlineData("[{'n':'a','pin':{#:1}},{'n':'b','pin':{#:2}}]", "[{'n':'b','pin':'***'},{'n':'a','pin':'***'}]")]
    [InlineData("[{'n':'a','pin':{#:1}},{'n':'b','pin':{#:2}}]", "[{'n':'b','pin':'***'}]")]
    [InlineData("[1,{#:'42'}]", "['***']")]
    public void What_is_shown_for_a_secret_does_not_overwrite_it(string stored, string written)
    {
        Assert.Equal("invalid-document", DocumentOf(stored).Handle(new Document.Put(Json(written))).Refusal?.Code);
        Assert.Equal("invalid-document", DocumentOf(stored).Handle(new Document.Patch(Json(written))).Refusal?.Code);
    }

    [Theory]
    [InlineData("{'card':{#:'42'},'x':1}", "{'x':2,'card':'***'}", "{'x':2,'card':{#:'42'}}")]
    [InlineData("{'card':{#:{'pin':7}}}", "{'card':'***'}", "{'card':{#:{'pin':7}}}")]
    [InlineData("[{#:'1'},{#:'2'}]", "['3','***']", "[{#:'3'},{#:'2'}]")]
    [InlineData("[{'n':'a','pin':{#:1}}]", "[{'n':'b','pin':'***'}]", "[{'n':'b','pin':{#:1}}]")]
    [InlineData("[{'n':'a','pin':{#:1}}]", "[{'n':'a','pin':'***'},{'n':'b'}]", "[{'n':'a','pin':{#:1}},{'n':'b'}]")]
    public void A_secret_that_was_not_edited_is_kept(string stored, string written, string expected)
    {
        var state = (DocumentState)DocumentOf(stored).Handle(new Document.Put(Json(written))).State!;
        Assert.Equal(Json(expected).GetRawText(), state.Value.GetRawText());
    }

    [Fact]
    public void A_secret_that_was_stored_beside_other_members_is_hidden()
        => Assert.Equal(Json("{#:'***','x':1}").GetRawText(), SecretJson.Hide(Json("{#:'42','x':1}").GetRawText()));

    private static Document DocumentOf(string json)
        => new() { Context = new EntityContext<DocumentState>("a", new DocumentState { Value = Json(json) }, DateTimeOffset.UnixEpoch) };

    private static JsonElement Json(string text)
        => JsonElement.Parse(text.Replace("#", "'$actors-secret'", StringComparison.Ordinal).Replace('\'', '"'));
}
