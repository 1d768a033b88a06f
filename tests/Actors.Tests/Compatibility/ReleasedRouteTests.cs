using System.Text.Json.Nodes;
using Actors.Tests.Requests;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Compatibility;

/// <summary><see cref="OpenApiDocumentTests"/> holds the document against the endpoints; this holds it against the last release.</summary>
public sealed class ReleasedRouteTests(HttpNode node) : IClassFixture<HttpNode>
{
    private const string DocumentFile = "openapi.json";
    private const string RoutesFile = "routes.txt";

    [Fact]
    public async Task The_api_keeps_what_the_last_release_documented()
    {
        var released = JsonNode.Parse(Recordings.Read(Recordings.Last, DocumentFile))!;
        var breaks = OpenApiComparison.FindBreaks(released, JsonNode.Parse(await ReadDocumentAsync())!);
        Recordings.AssertNoBreaks(DocumentFile, breaks);
    }

    [Fact]
    public void Every_released_route_is_mapped() => Recordings.AssertKept(RoutesFile, ReadRoutes());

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
}
