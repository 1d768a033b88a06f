using System.Text.Json.Nodes;
using Actors.Jobs;
using Actors.Requests;
using Actors.Tests.Sagas;
using Actors.Tests.Security;
using Actors.Tests.Timers;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Requests;

/// <summary>A node on which a test can create one thing of each kind. JSON has ' for ".</summary>
public sealed class WritingNode : IAsyncLifetime
{
    internal const string Schedule = "{'cron':'@yearly','to':{'command':{'type':'counter','id':'run','name':'add','body':{'amount':1}}}}";
    internal const string Subscription = "{'events':{'kind':'lock'},'to':{'pull':{}}}";
    internal const string Lease = "{'owner':'a','ttlSeconds':300}";

    private readonly GuardedSagaNode _node = new();

    /// <summary>The routes of the API with another method than GET.</summary>
    internal IEnumerable<WritingRoute> Routes
        => from endpoint in _node.Host.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
           let name = endpoint.Metadata.GetMetadata<OperationName>()?.Name
           where name is not null
           let method = endpoint.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods[0]
           where method != "GET"
           let headers = endpoint.Metadata.OfType<ParameterDescription>().Select(parameter => parameter.Name).ToList()
           select new WritingRoute(name, method, endpoint.RoutePattern.RawText!["/v1/".Length..].TrimEnd('/'), headers);

    public async ValueTask InitializeAsync()
    {
        await _node.InitializeAsync(actors => actors.AddEntity<Alarm>().AddJob<Chore>(), _ => { });
        await OkAsync("PUT saga-definitions/wait/versions/1", "{'input':{},'steps':[{'name':'z','delaySeconds':3600}]}");
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    internal Task<JsonNode> OkAsync(string request, string? body = null, string? key = null) => _node.OkAsync(request, body, key: key);

    /// <summary>Sends a request such as "GET sagas" with headers such as "If-Match: *".</summary>
    internal Task<(int Status, JsonNode? Body)> SendAsync(string request, string? body, params string[] headers)
    {
        var parts = request.Split(' ');
        var pairs = headers.Append($"Authorization: Bearer {GuardedNode.Owner}")
            .Select(header => header.Split(": "))
            .Select(header => (header[0], header[1]));
        return HttpNode.SendAsync(_node.Host, HttpMethod.Parse(parts[0]), $"/v1/{parts[1]}", body?.Replace('\'', '"'), [.. pairs]);
    }

    internal async Task CreateAllAsync(string name)
    {
        await OkAsync($"POST locks/{name}/leases", Lease);
        await OkAsync($"PUT roles/{name}/candidates/{name}", "{'ttlSeconds':300}");
        await OkAsync($"PUT entities/document/{name}", "{'a':1}");
        await OkAsync($"POST entities/counter/{name}/commands/add", "{'amount':1}");
        await OkAsync($"PUT sagas/wait/{name}", "{'input':{}}");
        await OkAsync($"PUT jobs/chore/{name}", "{'input':{},'delaySeconds':3600}");
        await OkAsync($"PUT schedules/{name}", Schedule);
        await OkAsync($"PUT subscriptions/{name}", Subscription);
    }

    /// <summary>Describes what <see cref="CreateAllAsync"/> has created, without the members that change by themselves.</summary>
    internal async Task<List<string>> DescribeAllAsync(string name)
    {
        List<string> all = [];
        foreach (var kind in "locks roles entities/document entities/counter sagas/wait jobs/chore schedules subscriptions".Split(' '))
        {
            var (status, body) = await SendAsync($"GET {kind}/{name}", body: null);
            all.Add($"{kind}: {status} {body!["version"]} {body["state"]?.ToJsonString()} {body["status"]} {body["leader"]}");
        }

        return all;
    }

    internal sealed class Chore : IJob<Chore>
    {
        public Task RunAsync(Chore input, JobContext job, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

/// <summary>A route, with the headers and query parameters that it declares.</summary>
internal sealed record WritingRoute(string Name, string Method, string Pattern, List<string> Parameters)
{
    /// <summary>The path for the things of <see cref="WritingNode.CreateAllAsync"/>.</summary>
    internal string PathOf(string name) => string.Join('/', Pattern.Split('/').Select(part => part switch
    {
        "{type}" => Name == "ExecuteCommand" ? "counter" : "document",
        "{command}" => "add",
        "{definition}" => "wait",
        "{name}" when Name is "EnqueueJob" or "EnqueueJobByKey" or "ActOnJob" => "chore",
        "{verb}" => Name == "ActOnJob" ? "cancel" : "pause",
        "{version}" => "1",
        ['{', ..] => name,
        _ => part,
    }));
}
