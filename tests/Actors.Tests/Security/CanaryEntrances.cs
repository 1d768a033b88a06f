using System.Text.Json.Nodes;
using Actors.Tests.Outbound;
using Actors.Tests.Sagas;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Security;

/// <summary>
/// Plants a canary at each entrance of a node, also with requests that fail. Its prefix says who may see it: HIDDEN nobody, READ callers
/// who may read, and OPERATE operators.
/// </summary>
internal sealed class CanaryEntrances(GuardedSagaNode node)
{
    private const string Call = "'headers':{'Key':'Bearer {{secrets.api}}'},'body':'{{input}}'},'timeoutSeconds':60";

    /// <summary>The replies to the requests that planted them.</summary>
    internal List<string> Replies { get; } = [];

    internal async Task PlantAsync()
    {
        node.Service.Answer = EchoAsync;
        await SendAsync("POST locks/1/leases", "{'owner':'me','ttlSeconds':600}", key: "OPERATE-lease");
        Assert.Equal(401, (await node.SendAsync("GET locks", token: "HIDDEN-wrong-token")).Status);
        await PlantInEntitiesAsync();
        await PlantInCompiledSagaAsync();
        await PlantInJsonSagaAsync();
        await PlantInJobAsync();
        await PlantInDocumentAsync();
        await PlantInSchedulesAsync();
        await PlantInSubscriptionsAsync();
    }

    /// <summary>A service that quotes all that it gets, and escapes '/' as PHP does.</summary>
    private static Task EchoAsync(Received request, HttpContext http)
    {
        var echo = new JsonObject
        {
            ["key"] = request.Headers.GetValueOrDefault("Key"),
            ["issued"] = request.Path == "/echo" ? "HIDDEN-result" : null,
            ["path"] = request.Path,
            ["got"] = request.Body.Length == 0 ? null : JsonNode.Parse(request.Body),
        };
        var status = request.Path.StartsWith("/refuse", StringComparison.Ordinal) ? 422 : 200;
        var text = echo.ToJsonString().Replace("/", "\\/", StringComparison.Ordinal);
        return Results.Content(text, "application/json", statusCode: status).ExecuteAsync(http);
    }

    private async Task PlantInEntitiesAsync()
    {
        await SendAsync("PUT entities/vault/1", "{'label':'READ-state','code':'HIDDEN-state','keys':[{'of':'a','cut':'HIDDEN-nested'}]}");
        await SendAsync("PUT entities/vault/2", "{'code':'HIDDEN-receipt'}", key: "once");
        await SendAsync("POST entities/vault/1/commands/open", "{'code':'HIDDEN-command'}");
        await RefusedAsync(422, "POST entities/vault/1/commands/open", "{'code':'HIDDEN-invalid','unknown':'HIDDEN-unknown'}");
        await RefusedAsync(422, "POST entities/vault/1/commands/open", "{'code':['HIDDEN-wrong-type']}");
    }

    private async Task PlantInCompiledSagaAsync()
    {
        const string Order = "{'input':{'orderId':'1','sku':'apple','quantity':1,'total':1,'card':";
        await SendAsync("POST entities/stock/apple/commands/restock", "{'quantity':5}");
        await SendAsync("PUT sagas/place-order/1", Order + "'4242-HIDDEN-order'}}");
        await RefusedAsync(409, "PUT sagas/place-order/1", Order + "'4242-HIDDEN-other-order'}}");
        await node.ReachesAsync("place-order", "completed");
    }

    private async Task PlantInJsonSagaAsync()
    {
        await SendAsync("PUT saga-definitions/json/versions/1", """
            {'input':{'card':'secret','note':'string'},'steps':[
              {'name':'given','signal':{'pin':'secret'},'timeoutSeconds':3600},
              {'name':'sent','signal':{'pin':'secret'},'timeoutSeconds':3600},
              {'name':'store','class':'pivot','do':{'entity':'document','id':'1','command':'put',
                'body':{'value':{'a':'{{input.card}}','b':'{{results.sent.pin}}','c':'{{results.given.pin}}'}}}},
              {'name':'echo','class':'retriable','do':{'url':'SERVICE/echo','secretResults':['issued'],CALL},
              {'name':'quote','class':'retriable','do':{'url':'SERVICE/refuse',CALL}]}
            """.Replace("CALL", Call, StringComparison.Ordinal));
        await SendAsync("PUT sagas/json/1", "{'input':{'card':'a/HIDDEN-input','note':'READ-input'}}");
        await SendAsync("POST sagas/json/1/signals/sent", "{'payload':{'pin':'HIDDEN-signal'}}");
        await RefusedAsync(409, "POST sagas/json/1/signals/sent", "{'payload':{'pin':'HIDDEN-other-signal'}}");
        await SendAsync("POST sagas/json/1/actions/pause");
        await RefusedAsync(400, "POST sagas/json/1/actions/mark-done", "{'result':{'typo':'HIDDEN-invalid-result'}}");
        await SendAsync("POST sagas/json/1/actions/mark-done", "{'result':{'pin':'HIDDEN-mark-done'}}");
        await node.ReachesAsync("json", "stuck", "quote");
        await SendAsync("POST sagas/json/1/actions/retry", "{'input':{'card':'a/HIDDEN-retry','note':'READ-retry'}}");
        await node.ReachesAsync("json", "stuck", "quote");
    }

    private async Task PlantInJobAsync()
    {
        await SendAsync("PUT jobs/combination/1", "{'input':{'label':'READ-job','code':'HIDDEN-job'}}");
        await RefusedAsync(409, "PUT jobs/combination/1", "{'input':{'label':'READ-job','code':'HIDDEN-other-job'}}");
        await Eventually.HoldsAsync(async () => (string?)(await node.OkAsync("GET jobs/combination/1"))["status"] == "failed");
    }

    private async Task PlantInDocumentAsync()
        => await SendAsync("POST entities/document/1/commands/patch", "{'value':{'a':{'x':1},'b':'HIDDEN-patch'}}");

    private async Task PlantInSchedulesAsync()
    {
        await SendAsync("PUT schedules/command", """
            {'intervalSeconds':86400,
             'to':{'command':{'type':'vault','id':'4','name':'put','body':{'value':{'label':'READ-body','code':'HIDDEN-schedule'}}}}}
            """);
        await SendAsync("PUT schedules/saga", """
            {'intervalSeconds':86400,'to':{'saga':{'definition':'json','input':{'card':'HIDDEN-scheduled-input','note':'READ-input'}}}}
            """);
    }

    private async Task PlantInSubscriptionsAsync()
    {
        const string Vaults = "{'events':{'kind':'entity/vault'},'from':'','attempts':1,'to':";
        const string Headers = "'headers':{'Key':'Bearer a/HIDDEN-webhook-header'}";
        await SendAsync("PUT subscriptions/webhook", "{'events':{},'from':'','to':{'webhook':{'url':'SERVICE/all'}}}");
        await SendAsync("PUT subscriptions/pull", "{'events':{},'from':'','to':{'pull':{}}}");
        await SendAsync("PUT subscriptions/dead", Vaults + "{'webhook':{'url':'SERVICE/refuse/READ-path'," + Headers + "}}}");
        await SendAsync("PUT subscriptions/command", """
            {'events':{'kind':'entity/document'},'from':'',
             'to':{'command':{'type':'vault','id':'3','name':'put','body':{'value':{'label':'READ-body','code':'HIDDEN-subscription'}}}}}
            """);
        await Eventually.HoldsAsync(async () => (await node.OkAsync("GET subscriptions/dead"))["failed"]!.AsArray().Count > 0);
        await Eventually.HoldsAsync(async () => (await node.SendAsync("GET entities/vault/3")).Status == 200);
    }

    private async Task SendAsync(string request, string? body = null, string? key = null)
        => Replies.Add($"{request}: {await node.OkAsync(request, body, key: key)}");

    private async Task RefusedAsync(int expected, string request, string body)
    {
        var (status, problem) = await node.SendAsync(request, body);
        Assert.Equal(expected, status);
        Replies.Add($"{request}: {problem}");
    }
}
