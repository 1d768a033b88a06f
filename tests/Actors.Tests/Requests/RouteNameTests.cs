using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Tests.Sagas;
using Actors.Tests.Security;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Requests;

/// <summary>Every valid name can be reached over HTTP.</summary>
public sealed class RouteNameTests(GuardedSagaNode node) : IClassFixture<GuardedSagaNode>
{
    public static TheoryData<string> OddNames => [".", "..", "...", "Count", "%2F", "%2e", "%1B.", "a.", " a ", "a\\b", "a?b#c+;"];

    /// <summary>Routing prefers a literal to a parameter, whatever its case. So two routes must never match the same request.</summary>
    [Fact]
    public void No_route_hides_a_name_from_another()
    {
        var routes = node.Host.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(route => route.RoutePattern.RawText!.StartsWith("/v1/", StringComparison.Ordinal))
            .ToList();
        Assert.Contains(routes, route => route.RoutePattern.RawText == "/v1/entities/{type}/{id}");
        Assert.All(routes.SelectMany(route => route.RoutePattern.Parameters), AssertIsOneName);

        var overlaps = from first in routes
                       from second in routes.TakeWhile(route => route != first)
                       where MethodsOf(first).Intersect(MethodsOf(second)).Any()
                       where Overlap(first.RoutePattern, second.RoutePattern)
                       select $"{first.RoutePattern.RawText} and {second.RoutePattern.RawText}";
        Assert.Empty(overlaps);
    }

    [Theory]
    [MemberData(nameof(OddNames))]
    public async Task An_entity_and_its_history_are_reached_with_a_right_on_its_name(string name)
    {
        var path = $"entities/document/{PathNames.Escape(name)}";
        await node.OkAsync($"PUT {path}", "7");
        Assert.NotNull(await node.Host.Client.Entities.DescribeAsync("document", name, Cancel));

        var right = new JsonObject { ["name"] = "reader", ["can"] = new JsonArray($"entities:read:document/{name}") };
        var token = (string)(await node.OkAsync("POST tokens", right.ToJsonString()))["token"]!;
        Assert.Equal(name, (string?)(await node.OkAsync($"GET {path}", token: token))["id"]);
        var history = await node.OkAsync($"GET events/history?kind=entity/document&key={Uri.EscapeDataString(name)}", token: token);
        Assert.Equal(name, (string?)Assert.Single(history["items"]!.AsArray())!["key"]);
    }

    [Theory]
    [MemberData(nameof(OddNames))]
    public async Task Sagas_roles_groups_and_rate_limits_are_reached(string name)
    {
        var segment = PathNames.Escape(name);
        const string Definition = "{'input':{},'steps':[{'name':'count','signal':{},'timeoutSeconds':60}]}";
        await node.OkAsync("PUT saga-definitions/actions/versions/1", Definition);
        Assert.Equal(name, (string?)(await node.OkAsync($"PUT sagas/actions/{segment}", "{'input':{}}"))["id"]);
        await node.OkAsync($"POST sagas/actions/{segment}/signals/count", "{'payload':{}}");

        await node.OkAsync($"PUT roles/{segment}/candidates/{segment}", "{'ttlSeconds':60}");
        Assert.Equal(name, (string?)(await node.OkAsync($"GET roles/{segment}"))["role"]);
        await node.OkAsync($"PUT groups/{segment}/members/{segment}", "{'partitions':1,'ttlSeconds':60}");
        Assert.Equal(name, (string?)(await node.OkAsync($"GET groups/{segment}"))["group"]);
        await node.OkAsync($"POST rate-limits/{segment}/permits", "{'key':'k','limit':1,'periodSeconds':1}");
        await node.OkAsync($"POST tags/{segment}/purge");
    }

    [Theory]
    [InlineData(".")]
    [InlineData("..")]
    [InlineData("%2F")]
    public async Task The_location_of_a_lease_leads_to_it(string name)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/v1/locks/{PathNames.Escape(name)}/leases");
        request.Headers.Authorization = new("Bearer", GuardedNode.Owner);
        request.Headers.Add("Idempotency-Key", name);
        request.Content = JsonContent.Create(new { owner = "ada", ttlSeconds = 60 });
        using var response = await node.Host.Http.SendAsync(request, Cancel);
        Assert.Single((await node.Host.Client.Locks.DescribeAsync(name, cancellationToken: Cancel)).Holders);

        await node.OkAsync($"DELETE {response.Headers.Location!.OriginalString["/v1/".Length..]}");
        Assert.Empty((await node.Host.Client.Locks.DescribeAsync(name, cancellationToken: Cancel)).Holders);
    }

    // A constraint would refuse names, and the other forms match paths of several lengths, which Overlap does not compare.
    private static void AssertIsOneName(RoutePatternParameterPart parameter)
        => Assert.True(parameter is { ParameterKind: RoutePatternParameterKind.Standard, ParameterPolicies: [] }, parameter.Name);

    private static IReadOnlyList<string> MethodsOf(RouteEndpoint route) => route.Metadata.GetMetadata<IHttpMethodMetadata>()!.HttpMethods;

    private static bool Overlap(RoutePattern first, RoutePattern second)
        => first.PathSegments.Count == second.PathSegments.Count && first.PathSegments.Zip(second.PathSegments, Overlap).All(both => both);

    private static bool Overlap(RoutePatternPathSegment first, RoutePatternPathSegment second)
    {
        if (first.Parts is not [RoutePatternLiteralPart one] || second.Parts is not [RoutePatternLiteralPart other]) return true;
        return one.Content.Equals(other.Content, StringComparison.OrdinalIgnoreCase);
    }
}
