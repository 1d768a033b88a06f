using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Tests.Outbound;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Sagas;

/// <summary>A definition with a service of its own. Its JSON has ' for ", ` for ', and SERVICE for the service's address.</summary>
internal sealed class ServiceSaga(ServiceSagaHost host, Receiver service) : IAsyncDisposable
{
    internal const string Card = "4242424242424242";
    internal const string Quick = "'timeoutSeconds':60,'retry':{'attempts':3,'delaySeconds':0.01,'delayMaxSeconds':0.1}";

    internal string Name { get; } = $"s{Guid.NewGuid():N}";

    internal Receiver Service => service;

    internal string[] Paths => [.. service.Requests.Select(request => request.Path)];

    public ValueTask DisposeAsync() => service.DisposeAsync();

    internal static async Task<ServiceSaga> CreateAsync(ServiceSagaHost host, string steps)
    {
        var saga = new ServiceSaga(host, await Receiver.StartAsync());
        var (status, body) = await saga.DefineAsync(steps, version: 1);
        Assert.True(status is 200 or 201, body?.ToJsonString());
        return saga;
    }

    internal static string Pivot(string more = "") => $"{{'name':'pay','class':'pivot','do':{{'url':'SERVICE/pay'{more}}},{Quick}}}";

    internal static Task ReplyAsync(HttpContext http, int status, string json = "", string header = "")
    {
        http.Response.StatusCode = status;
        http.Response.ContentType = "application/json";
        if (header.Split(": ") is [var name, var value]) http.Response.Headers[name] = value;
        return http.Response.WriteAsync(json.Replace('\'', '"'));
    }

    internal static Task<SagaDescription> RestAsync(SagaHandle saga)
        => UntilAsync(saga, found => found.Status is SagaStatus.Completed or SagaStatus.Compensated or SagaStatus.Stuck);

    internal static async Task<SagaDescription> UntilAsync(SagaHandle saga, Func<SagaDescription, bool> holds)
    {
        SagaDescription found = null!;
        await Eventually.HoldsAsync(async () => holds(found = await saga.DescribeAsync(Cancel)));
        return found;
    }

    internal Task<(int Status, JsonNode? Body)> DefineAsync(string steps, int version)
        => SendAsync(HttpMethod.Put, $"saga-definitions/{Name}/versions/{version}", $"{{'input':{{'card':'secret'}},'steps':[{steps}]}}");

    internal async Task<SagaHandle> StartAsync(string id = "1")
        => (await host.Node.Client.Sagas.StartAsync(Name, id, $$"""{"card":"{{Card}}"}""", null, Cancel)).Handle;

    internal async Task<SagaDescription> RunAsync(string id = "1") => await RestAsync(await StartAsync(id));

    internal async Task<JsonNode> GetAsync(string path)
    {
        var (status, body) = await SendAsync(HttpMethod.Get, path);
        Assert.Equal(200, status);
        return body!;
    }

    internal Task<(int Status, JsonNode? Body)> SendAsync(HttpMethod method, string path, string? body = null)
    {
        var json = body?.Replace('\'', '"').Replace('`', '\'')
            .Replace("SERVICE", "http://127.0.0.1:PORT", StringComparison.Ordinal)
            .Replace("PORT", $"{service.Address.Port}", StringComparison.Ordinal);
        return HttpNode.SendAsync(host.Node, method, $"/v1/{path}", json);
    }
}
