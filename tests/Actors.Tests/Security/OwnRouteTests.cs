using Actors.Hosting;
using Actors.Security;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Actors.Tests.Security;

/// <summary>Endpoints of the application that ask for a right.</summary>
public sealed class OwnRouteTests
{
    [Fact]
    public async Task The_history_of_an_order_needs_the_same_right_as_the_order()
    {
        using var folder = new TempFolder();
        await File.WriteAllTextAsync(folder.Combine("owner"), GuardedNode.Owner, Cancel);
        await using var node = await ShopNode.StartAsync(
            new Dictionary<string, string> { ["Actors:Security:OwnerTokenFile"] = folder.Combine("owner") });
        (string? Token, int Status)[] callers =
        [
            (null, 401),
            ("act_wrong", 401),
            (await CreateTokenAsync("entities:see:order/*"), 403),
            (await CreateTokenAsync("entities:read:order/o-2"), 403),
            (await CreateTokenAsync("entities:read:order/o-1"), 200),
            (GuardedNode.Owner, 200),
        ];

        foreach (var (token, expected) in callers)
        {
            var history = await node.Http.RequestJsonAsync(HttpMethod.Get, "/orders/o-1/history", null, TestHttp.Bearer(token));
            var order = await node.Http.RequestJsonAsync(HttpMethod.Get, "/v1/entities/order/o-1", null, TestHttp.Bearer(token));
            Assert.Equal(expected, history.Status);

            // The order does not exist.
            Assert.Equal(expected == 200 ? 404 : expected, order.Status);
        }

        async Task<string> CreateTokenAsync(string right)
        {
            var request = new { name = "reader", can = new[] { right } };
            var (_, body) = await node.Http.RequestJsonAsync(HttpMethod.Post, "/v1/tokens", request, TestHttp.Bearer(GuardedNode.Owner));
            return (string)body!["token"]!;
        }
    }

    [Theory]
    [InlineData("entities:read:order/{id}", "*", "order/*", false)]
    [InlineData("entities:read:{id}/*", "order", "order/", true)]
    public void Only_the_application_can_ask_for_a_prefix(string right, string id, string names, bool isPrefix)
    {
        var request = new DefaultHttpContext().Request;
        request.RouteValues["id"] = id;

        var need = new RouteRight(Right.Parse(right)).NeedOf(request);

        Assert.Equal(new Need(Need.Entities, Verb.Read, names, isPrefix), need);
    }

    [Theory]
    [InlineData(true, "the route '/orders/{key}' has no such parameter")]
    [InlineData(false, "Call builder.AddActorsServer()")]
    public async Task A_right_that_cannot_be_checked_is_refused(bool hasActors, string message)
    {
        var builder = WebApplication.CreateBuilder();
        if (hasActors) builder.AddActorsServer(actors => actors.UseMemory());
        await using var application = builder.Build();
        application.MapGet("/orders/{key}", (string key) => key).RequireActorsRight("entities:read:order/{id}");

        var failure = Assert.Throws<ActorsSetupException>(() => ((IEndpointRouteBuilder)application).DataSources.Single().Endpoints);

        Assert.Contains(message, failure.Message, StringComparison.Ordinal);
    }
}
