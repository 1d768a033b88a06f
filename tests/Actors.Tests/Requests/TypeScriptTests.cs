using Actors.Testing;
using Actors.Tests.OpenApi;
using Actors.Tests.Support;

namespace Actors.Tests.Requests;

/// <summary>A TypeScript client, made from the OpenAPI document, takes the README's tour and uses the application's own types.</summary>
[SecondTier]
[Collection(LongestFirst.BesideLast)]
public sealed class TypeScriptTests
{
    private static readonly NodeJs Node = new("typescript");

    [Fact]
    public async Task A_client_made_from_the_openapi_document_takes_the_tour()
    {
        if (Node.Missing is { } missing) Assert.Skip(missing);
        await using var host = await ActorsTestHost.StartAsync(Depot.AddWithShop);
        var url = host.Http.BaseAddress!.AbsoluteUri.TrimEnd('/');
        var cancel = TestContext.Current.CancellationToken;
        await host.Client.Sagas.DefineAsync("count", 1, Depot.Definition, cancel);
        await Node.RunAsync(["node_modules/openapi-typescript/bin/cli.js", $"{url}/openapi/v1.json", "--output", "api.d.ts"], cancel);
        await Node.RunAsync(["node_modules/typescript/bin/tsc"], cancel);
        await Node.RunAsync(["out/tour.js", url], cancel);
        await Node.RunAsync(["out/typed.js", url], cancel);
    }
}
