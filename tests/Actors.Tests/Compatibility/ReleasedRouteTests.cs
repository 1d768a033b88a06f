using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Actors.Tests.Requests;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Compatibility;

/// <summary><see cref="OpenApiDocumentTests"/> holds the document against the endpoints; this holds it against the last release.</summary>
public sealed partial class ReleasedRouteTests(HttpNode node) : IClassFixture<HttpNode>
{
    private const string DocumentFile = "openapi.json";
    private const string RoutesFile = "routes.txt";

    // It hid the entity with the id 'count'.
    private const string MovedCount = "/v1/entities/{type}/count";

    [Fact]
    public async Task The_api_keeps_what_the_last_release_documented()
    {
        var released = JsonNode.Parse(Recordings.Read(Recordings.Last, DocumentFile))!;
        released["paths"]!.AsObject().Remove(MovedCount);
        var breaks = OpenApiComparison.FindBreaks(released, JsonNode.Parse(await ReadDocumentAsync())!);
        Recordings.AssertNoBreaks(DocumentFile, breaks.Where(found => !DeliberateBreak().IsMatch(found)));
    }

    [Fact]
    public void Every_released_route_is_mapped()
        => Recordings.AssertKept(RoutesFile, ReadRoutes(), route => !route.EndsWith(MovedCount, StringComparison.Ordinal));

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

    // The last release's document calls these members deprecated, except a silo's defaults, of which only one set is left.
    // A class of jobs lacks its numbers only for callers who got 403 before. No saga is a job any more.
    [GeneratedRegex(@"\b(holds|firstSeconds|factor|maxSeconds|codes|defaults|jobStatus)\b|GET /v1/job-classes: .* may now be missing")]
    private static partial Regex DeliberateBreak();
}
