using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Actors.Tests.Requests;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Compatibility;

/// <summary><see cref="OpenApiDocumentTests"/> holds the document against the endpoints; this holds it against the releases.</summary>
public sealed class ReleasedRouteTests(HttpNode node) : IClassFixture<HttpNode>
{
    private const string DocumentFile = "openapi.json";
    private const string RoutesFile = "routes.txt";

    public static TheoryData<string> Releases => Recordings.Since("0.1.0");

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task The_api_keeps_what_a_release_documented(string release)
    {
        var released = JsonNode.Parse(Recordings.Read(release, DocumentFile))!;
        var breaks = OpenApiComparison.FindBreaks(released, JsonNode.Parse(await ReadDocumentAsync())!);

        // Errata are mistakes of the release's document. Superseded is what the next release contradicted.
        Regex[] known = [.. ReadPatterns(release, "errata.json"), .. ReadPatterns(release, "superseded.json")];
        Recordings.AssertNoBreaks(release, DocumentFile, breaks.Where(found => !known.Any(pattern => pattern.IsMatch(found))));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void Every_released_route_is_mapped(string release) => Recordings.AssertKept(release, RoutesFile, ReadRoutes());

    [Fact]
    [Trait("Category", "Record")]
    public async Task The_recorded_document_has_the_operations()
    {
        var document = await ReadDocumentAsync();
        Assert.NotNull(JsonNode.Parse(document)!["paths"]!["/v1/locks/{name}"]!["get"]);
        Recordings.Write(DocumentFile, document);
    }

    [Fact]
    [Trait("Category", "Record")]
    public void The_recorded_routes_include_those_outside_the_document()
    {
        Assert.Contains("GET /readyz", ReadRoutes());
        Recordings.Write(RoutesFile, ReadRoutes());
    }

    private Task<string> ReadDocumentAsync() => node.Host.Http.GetStringAsync("/openapi/v1.json", TestContext.Current.CancellationToken);

    private IEnumerable<string> ReadRoutes()
        => from endpoint in node.Host.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
           from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["*"]
           select $"{method} /{endpoint.RoutePattern.RawText!.Trim('/')}";

    private static IEnumerable<Regex> ReadPatterns(string release, string file)
    {
        if (!File.Exists(Recordings.PathOf(release, file))) return [];
        return JsonNode.Parse(Recordings.Read(release, file))!.AsObject().Select(entry => new Regex($"^(?:{entry.Key})$"));
    }
}
