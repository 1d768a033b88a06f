using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Actors.OpenApi;
using Actors.Tests.Support;
using Microsoft.OpenApi;

namespace Actors.Tests.OpenApi;

/// <summary>The OpenAPI document describes the application's own commands, replies, saga inputs and signals.</summary>
public sealed partial class TypedDocumentTests(DescribedNode node) : IClassFixture<DescribedNode>, IDisposable
{
    private const string Restock = "/v1/entities/depot/{id}/commands/restock";
    private const string Box = """{"$ref":"a","items":[{"$ref":"b","items":[],"lid":{"$ref":"c","items":[],"lid":null}}]}""";
    private const string Required = $$"""{"box":{{Box}},"speed":"next-day","pin":7""";

    private readonly TaskCompletionSource _ended = new();

    public void Dispose()
    {
        node.OnList = null;
        _ended.SetResult();
    }

    [Theory]
    [InlineData(true, Required + "}")]
    [InlineData(true, Required + ""","note":null,"priority":2,"extra":[1]}""")]
    [InlineData(true, Required + ""","carrier":{"$type":"van","plate":"x","trailer":{"$type":"van","plate":"y","trailer":null}}}""")]
    [InlineData(true, Required + ""","carrier":{"gears":3,"$type":"bike"}}""")]
    [InlineData(true, Required + ""","carrier":null}""")]
    [InlineData(true, Required + $$$""","spares":{"one":{{{Box}}} }}""")]
    [InlineData(false, Required + ""","spares":{"one":{"$ref":"a","items":[{"$ref":1,"items":[]}]}}}""")]
    [InlineData(false, Required + ""","carrier":{"$type":"bike","plate":"x"}}""")]
    [InlineData(false, Required + ""","carrier":{"gears":3}}""")]
    [InlineData(false, Required + ""","priority":null}""")]
    [InlineData(false, Required + ""","quantity":1}""")]
    [InlineData(false, $$"""{"box":{{Box}},"speed":"fast","pin":7}""")]
    [InlineData(false, $$"""{"box":{{Box}},"speed":"slow","pin":"7"}""")]
    [InlineData(false, $$"""{"box":{{Box}},"speed":"slow"}""")]
    public async Task A_command_fits_its_schema_exactly_if_the_silo_takes_it_and_its_reply_fits_too(bool isValid, string json)
    {
        var document = await node.First;
        var operation = document["paths"]![Restock]!["post"]!;

        var (status, reply) = await node.SendAsync(HttpMethod.Post, "/v1/entities/depot/d/commands/restock", json);

        Assert.Equal((isValid, isValid), (status == 200, DescribedNode.Fits(document, operation["requestBody"], json)));
        Assert.Equal(isValid, DescribedNode.Fits(document, operation["responses"]!["200"], reply!.ToJsonString()));
    }

    [Fact]
    public async Task A_reply_requires_what_is_always_there_and_allows_the_members_of_a_later_build()
    {
        var reply = (await node.First)["components"]!["schemas"]!["Depot_Restock_Reply"]!;
        Assert.Equal(["box", "speed", "pin", "boxes"], reply["required"]!.AsArray().GetValues<string>());
        Assert.Null(reply["additionalProperties"]);
    }

    [Fact]
    public async Task The_numbers_of_a_definition_in_JSON_have_the_format_that_the_silo_reads()
    {
        var definition = Depot.Definition.Replace("string?", "number?", StringComparison.Ordinal);
        await node.Host.Client.Sagas.DefineAsync("weigh", 1, definition, Cancel);
        var schemas = (await node.ReadAsync())["components"]!["schemas"]!;

        Assert.Equal("decimal", (string?)schemas["Weigh_Input"]!["properties"]!["note"]!["format"]);
        Assert.Equal("int64", (string?)schemas["Weigh_Counted_Signal"]!["properties"]!["pieces"]!["format"]);
    }

    [Fact]
    [SecondTier]
    public async Task The_document_is_valid_and_has_all_of_the_recorded_one()
    {
        await node.Host.Client.Sagas.DefineAsync("actions", 1, Depot.Definition, Cancel);
        var document = await node.ReadAsync();

        Assert.Empty(OpenApiDocument.Parse(document.ToJsonString(), "json").Diagnostic!.Errors);
        var schemas = document["components"]!["schemas"]!.AsObject();
        var referenced = Reference().Matches(document.ToJsonString()).Select(found => found.Groups[1].Value);
        Assert.Empty(referenced.Except(schemas.Select(schema => schema.Key)));
        var paths = document["paths"]!.AsObject();
        Assert.Distinct(paths.SelectMany(path => path.Value!.AsObject()).Select(operation => (string?)operation.Value!["operationId"]));
        var recorded = JsonNode.Parse(new ApiDocument().ToUtf8())!;
        Assert.All(recorded["paths"]!.AsObject(), path => Assert.True(JsonNode.DeepEquals(path.Value, paths[path.Key]), path.Key));
        Assert.All(recorded["components"]!["schemas"]!.AsObject(), one => Assert.True(JsonNode.DeepEquals(one.Value, schemas[one.Key])));
    }

    [Fact]
    public async Task A_start_has_the_input_of_the_newest_version_and_each_signal_that_of_the_newest_that_takes_it()
    {
        var document = await node.First;

        Assert.True(Takes(document, "deliver/{id}", """{"input":{"sku":"a"},"tags":["web"]}"""));
        Assert.False(Takes(document, "deliver/{id}", """{"input":{"count":1}}"""));
        Assert.True(Takes(document, "deliver/{id}/signals/approval", """{"payload":{"by":"Ada"}}"""));
        Assert.False(Takes(document, "deliver/{id}/signals/approval", """{"payload":{"sku":"a"}}"""));
        Assert.True(Takes(document, "deliver/{id}/signals/picked", """{"payload":{"sku":"a"}}"""));
        Assert.True(Takes(document, "deliver/{id}/signals/approval", """{"payload":{"by":"Ada"},"start":{"input":{"sku":"a"}}}"""));
        Assert.False(Takes(document, "deliver/{id}/signals/approval", """{"payload":{"by":"Ada"},"start":{"input":{}}}"""));
        Assert.False(Takes(document, "deliver/{id}/signals/cancelled", """{"payload":{"sku":"a"}}"""));
    }

    [Fact]
    public async Task A_definition_in_JSON_is_described_from_its_upload_until_its_deletion()
    {
        await node.Host.Client.Sagas.DefineAsync("count", 1, Depot.Definition, Cancel);
        var document = await node.ReadAsync();
        Assert.True(Takes(document, "count/{id}", """{"input":{"sku":"a","extras":{"any":1}}}"""));
        Assert.False(Takes(document, "count/{id}", """{"input":{"note":"a"}}"""));
        Assert.True(Takes(document, "count/{id}/signals/counted", """{"payload":{"pieces":1}}"""));
        Assert.False(Takes(document, "count/{id}/signals/counted", """{"payload":{"pieces":"1"}}"""));

        await node.Host.Client.Sagas.DeleteDefinitionAsync("count", 1, Cancel);

        Assert.Null((await node.ReadAsync())["paths"]!["/v1/sagas/count/{id}"]);
    }

    [Fact]
    public async Task Only_callers_who_may_list_the_types_get_them()
    {
        string?[] strangers = [null, "act_wrong", await TokenAsync("entities:write:depot/*")];
        foreach (var token in strangers) AssertGeneral(await node.ReadAsync(token), "'cluster:see:*'");

        Assert.NotNull((await node.ReadAsync(await TokenAsync("cluster:see:*")))["paths"]![Restock]);
    }

    [Fact]
    public async Task The_document_has_the_commands_and_signals_of_the_lists_and_no_others()
    {
        var types = (await node.SendAsync(HttpMethod.Get, "/v1/entity-types")).Body!["items"]!.AsArray();
        var definitions = (await node.SendAsync(HttpMethod.Get, "/v1/saga-definitions")).Body!["items"]!.AsArray();
        var commands = types.SelectMany(type => type!["commands"]!.AsArray().Select(one => $"{type["type"]}.{one!["name"]}.command"));
        var signals = definitions.SelectMany(
            saga => saga!["signalSchemas"]!.AsObject().Select(one => $"{saga["definition"]}.{one.Key}.signal"));

        var described = (await node.ReadAsync())["components"]!["schemas"]!.AsObject().Select(schema => schema.Key);

        var typed = described.Where(name => name.Split('_') is [_, _, "Command" or "Signal"]);
        Assert.Equal(commands.Union(signals).Select(LettersOf).Order(), typed.Select(LettersOf).Order());

        static string LettersOf(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToUpperInvariant();
    }

    [Fact]
    public async Task A_silo_that_does_not_answer_leaves_the_general_document()
    {
        var asked = new TaskCompletionSource();
        node.OnList = async call =>
        {
            asked.TrySetResult();
            await _ended.Task;
            await call.Invoke();
        };
        var reading = node.ReadAsync();
        await asked.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        await node.Host.AdvanceAsync(OpenApiEndpoint.SiloWait);

        AssertGeneral(await reading, "could not be read from a silo");
    }

    [Fact]
    public async Task A_silo_that_fails_leaves_the_general_document()
    {
        node.OnList = _ => throw new InvalidOperationException("A type cannot be described.");
        AssertGeneral(await node.ReadAsync(), "could not be read from a silo");
    }

    private static bool Takes(JsonNode document, string path, string json)
        => DescribedNode.Fits(document, document["paths"]![$"/v1/sagas/{path}"]!.AsObject().Single().Value!["requestBody"], json);

    private static void AssertGeneral(JsonNode document, string advice)
    {
        Assert.Contains(advice, (string)document["info"]!["description"]!, StringComparison.Ordinal);
        Assert.NotNull(document["paths"]!["/v1/entities/{type}/{id}/commands/{command}"]);
        Assert.DoesNotMatch("depot|sagas/deliver", document.ToJsonString());
    }

    private async Task<string> TokenAsync(string right)
        => (string)(await node.SendAsync(HttpMethod.Post, "/v1/tokens", $$"""{"name":"t","can":["{{right}}"]}""")).Body!["token"]!;

    [GeneratedRegex("\"\\$ref\":\"(?:#/components/schemas/)?([^\"]+)\"")]
    private static partial Regex Reference();
}
