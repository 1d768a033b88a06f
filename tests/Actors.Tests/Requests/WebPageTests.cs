using System.Net;
using System.Text.Json.Nodes;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Requests;

/// <summary>A browser sends requests for every page that it shows, and each of them can reach this machine: only our own may use the API.</summary>
public sealed class WebPageTests(HttpNode node) : IClassFixture<HttpNode>
{
    [Theory]
    [InlineData("evil.example")]
    [InlineData("localhost.evil.example")]
    [InlineData("evil.example:7400")]
    [InlineData("192.168.0.7")]
    [InlineData("[2001:db8::1]:7400")]
    public async Task Another_hosts_name_is_refused(string host)
    {
        // What DNS rebinding does: the name of the page's own site, with the address of this machine.
        var (status, problem) = await SendAsync(node.Host, HttpMethod.Get, "/v1/sagas", ("Host", host));
        Assert.Equal((HttpStatusCode.Forbidden, "host-not-allowed"), (status, (string?)problem!["code"]));
        Assert.Contains("AllowedHosts", (string?)problem["detail"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("localhost")]
    [InlineData("LOCALHOST:7400")]
    [InlineData("actors.localhost:7400")]
    [InlineData("127.0.0.1")]
    [InlineData("127.8.9.10:80")]
    [InlineData("[::1]:7400")]
    public async Task This_machines_names_are_served(string host)
        => Assert.Equal(HttpStatusCode.OK, (await SendAsync(node.Host, HttpMethod.Get, "/v1/sagas", ("Host", host))).Status);

    [Theory]
    [SecondTier]
    [InlineData("AllowedHosts", "actors.example", HttpStatusCode.OK)]
    [InlineData("AllowedHosts", "*", HttpStatusCode.Forbidden)]
    [InlineData("Actors:Http:AllowUnauthenticated", "true", HttpStatusCode.OK)]
    public async Task The_operator_can_allow_other_names(string key, string value, HttpStatusCode expected)
    {
        await using var host = await ActorsTestHost.StartAsync(silo: silo => silo.Configuration[key] = value);
        Assert.Equal(expected, (await SendAsync(host, HttpMethod.Get, "/v1/sagas", ("Host", "actors.example"))).Status);
    }

    [Theory]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    [InlineData("Sec-Fetch-Site", "same-site")]
    [InlineData("Origin", "https://evil.example")]
    [InlineData("Origin", "http://127.0.0.1:1")]
    [InlineData("Origin", "null")]
    public async Task A_page_of_another_site_can_neither_read_nor_act(string header, string value)
    {
        foreach (var (method, path) in new[] { (HttpMethod.Get, "/v1/sagas"), (HttpMethod.Post, "/v1/sagas/place-order/o-1/actions/terminate") })
        {
            var (status, problem) = await SendAsync(node.Host, method, path, (header, value), ("Sec-Fetch-Mode", "no-cors"));
            Assert.Equal((HttpStatusCode.Forbidden, "cross-site-request"), (status, (string?)problem!["code"]));
        }
    }

    [Theory]
    [SecondTier]
    [InlineData("https://spa.example", "https://spa.example", HttpStatusCode.OK)]
    [InlineData("https://spa.example", "https://evil.example", HttpStatusCode.Forbidden)]
    [InlineData("*", "https://evil.example", HttpStatusCode.Forbidden)]
    public async Task The_application_can_allow_the_pages_of_a_site_by_name(string allowed, string origin, HttpStatusCode expected)
    {
        await using var host = await ActorsTestHost.StartAsync(
            silo: silo => silo.Services.AddCors(cors => cors.AddDefaultPolicy(policy => policy.WithOrigins(allowed))));
        Assert.Equal(expected, (await SendAsync(host, HttpMethod.Get, "/v1/sagas", ("Origin", origin), ("Sec-Fetch-Site", "cross-site"))).Status);
    }

    [Fact]
    public async Task A_link_to_what_can_be_read_works_and_a_form_or_frame_does_not()
    {
        (string, string)[] link = [("Sec-Fetch-Site", "cross-site"), ("Sec-Fetch-Mode", "navigate"), ("Sec-Fetch-Dest", "document")];
        (string, string)[] frame = [("Sec-Fetch-Site", "cross-site"), ("Sec-Fetch-Mode", "navigate"), ("Sec-Fetch-Dest", "iframe")];
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(node.Host, HttpMethod.Get, "/v1/sagas", link)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await SendAsync(node.Host, HttpMethod.Get, "/v1/sagas", frame)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await SendAsync(node.Host, HttpMethod.Post, "/v1/sagas/place-order/o-1/actions/terminate", link)).Status);
    }

    [Fact]
    public async Task Our_own_pages_and_typed_addresses_are_served()
    {
        var own = node.Host.Http.BaseAddress!.GetLeftPart(UriPartial.Authority);
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(node.Host, HttpMethod.Get, "/v1/sagas", ("Sec-Fetch-Site", "same-origin"), ("Origin", own))).Status);
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(node.Host, HttpMethod.Get, "/v1/sagas", ("Origin", own))).Status);
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(node.Host, HttpMethod.Get, "/v1/sagas", ("Sec-Fetch-Site", "none"))).Status);
    }

    private static async Task<(HttpStatusCode Status, JsonNode? Body)> SendAsync(
        ActorsTestHost host, HttpMethod method, string path, params (string Name, string Value)[] headers)
    {
        var (status, body) = await HttpNode.SendAsync(host, method, path, null, headers);
        return ((HttpStatusCode)status, body);
    }
}
