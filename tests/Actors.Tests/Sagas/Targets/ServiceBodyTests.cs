using System.IO.Compression;
using System.Text;
using Actors.Sagas;
using Microsoft.AspNetCore.Http;
using static Actors.Tests.Sagas.ServiceSaga;

namespace Actors.Tests.Sagas;

/// <summary>The bodies that sagas send to services, and those that they get.</summary>
public sealed class ServiceBodyTests(ServiceSagaHost host) : IClassFixture<ServiceSagaHost>
{
    private const string Branch = """
        ,{'name':'c','when':{'value':'{{results.pay.name}}','equals':'Müller'},
        'then':[{'name':'yes','class':'query','do':{'url':'SERVICE/yes'}}],'otherwise':[{'name':'no','class':'query','do':{'url':'SERVICE/no'}}]}
        """;

    [Theory]
    [InlineData("utf-8", "", false)]
    [InlineData("utf-16", "", false)]
    [InlineData("utf-16BE", "; charset=utf-16", false)]
    [InlineData("latin1", "; charset=\"windows-1252\"", false)]
    [InlineData("utf-8", "; charset=utf8", true)]
    public async Task A_reply_is_decoded_as_it_says(string encodingName, string charset, bool isCompressed)
    {
        await using var saga = await CreateAsync(host, Pivot() + Branch);
        saga.Service.Answer = async (_, http) =>
        {
            var encoding = Encoding.GetEncoding(encodingName);
            byte[] bytes = [.. encoding.GetPreamble(), .. encoding.GetBytes("""{"name":"Müller"}""")];
            http.Response.ContentType = $"application/json{charset}";
            if (isCompressed) http.Response.Headers.ContentEncoding = "gzip";
            await using var body = isCompressed ? new GZipStream(http.Response.Body, CompressionMode.Compress) : http.Response.Body;
            await body.WriteAsync(bytes);
        };
        await saga.RunAsync();
        Assert.Equal("/yes", saga.Paths[^1]);
    }

    [Theory]
    [InlineData("application/json", "{'name':")]
    [InlineData("application/json", "")]
    [InlineData("application/json", "{'name':'Müller'}")]
    [InlineData("application/json", "{'$actors-\\u0073ecret':{'name':'x'}}")]
    [InlineData("text/html", "<p>Maintenance</p>")]
    public async Task A_reply_that_cannot_be_read_decides_nothing_until_an_operator_supplies_it(string type, string latin1)
    {
        await using var saga = await CreateAsync(host, Pivot().Replace("pivot", "query", StringComparison.Ordinal) + Branch);
        saga.Service.Answer = (_, http) => Results.Bytes(Encoding.Latin1.GetBytes(latin1.Replace('\'', '"')), type).ExecuteAsync(http);
        var handle = await saga.StartAsync();
        var found = await RestAsync(handle);
        Assert.Equal((SagaStatus.Stuck, "unreadable-reply"), (found.Status, found.Error?.Code));
        await saga.SendAsync(HttpMethod.Post, $"sagas/{saga.Name}/1/actions/mark-done", "{'result':{'name':'Müller'}}");
        Assert.Equal(SagaStatus.Completed, (await RestAsync(handle)).Status);
        Assert.Equal("/yes", saga.Paths[^1]);
    }

    [Theory]
    [InlineData(59)]
    [InlineData(61)]
    [InlineData(63)]
    public async Task A_deep_reply_leaves_its_saga_and_lists_readable(int depth)
    {
        await using var saga = await CreateAsync(host, Pivot());
        saga.Service.Answer = (_, http) => ReplyAsync(http, 200, new string('[', depth) + Card + new string(']', depth));
        Assert.Equal(SagaStatus.Completed, (await saga.RunAsync()).Status);
        await saga.GetAsync($"sagas/{saga.Name}/1");
        await saga.GetAsync($"sagas?definition={saga.Name}&view=full");
    }

    [Theory]
    [InlineData(200, "{'card':'" + Card + "','number':" + Card + "}")]
    [InlineData(200, "{'cards':{'" + Card + "':true}}")]
    [InlineData(200, "Charged " + Card)]
    [InlineData(200, "{'key':'canary\\/key\\u002b4711'}")]
    [InlineData(401, "{'error':'canary\\/key+4711'}")]
    [InlineData(401, "key=canary%2fkey%2B4711")]
    [InlineData(401, "<p>canary&#x2F;key&#43;4711</p>")]
    [InlineData(422, "{'code':'bad-" + Card + "'}")]
    public async Task A_secret_that_a_service_quotes_is_not_shown(int status, string body)
    {
        await using var saga = await CreateAsync(host, Pivot(",'headers':{'X':'v={{secrets.key}}'},'body':'{{input}}'"));
        saga.Service.Answer = (_, http) => ReplyAsync(http, status, body);
        await saga.RunAsync();
        var shown = $"{await saga.GetAsync($"sagas/{saga.Name}/1")}{await saga.GetAsync($"sagas/{saga.Name}/1/history")}";
        Assert.DoesNotMatch($"canary|{Card}", shown);
    }

    [Fact]
    public async Task Secret_results_are_hidden_and_later_steps_can_use_them()
    {
        await using var saga = await CreateAsync(host, Pivot(",'secretResults':['grant','pins.*.pin']") + """
            ,{'name':'c','when':{'value':'{{results.pay.pins.0.pin}}','greaterThan':1},'then':[{'name':'use','class':'query','do':
            {'url':'SERVICE/{{results.pay.grant.token}}','body':['{{results.pay.grant.token}}','is {{results.pay.grant.token}}']}}]}
            """);
        saga.Service.Answer = (request, http)
            => ReplyAsync(http, 200, request.Path == "/pay" ? "{'id':7,'grant':{'token':'canary'},'pins':[{'pin':2}]}" : request.Body);
        await saga.RunAsync();
        Assert.Equal(("/canary", """["canary","is canary"]"""), (saga.Paths[^1], saga.Service.Requests.Last().Body));
        Assert.Equal(
            """{"pay":{"id":7,"grant":"***","pins":[{"pin":"***"}]},"c":true,"use":["***","***"]}""",
            (await saga.GetAsync($"sagas/{saga.Name}/1"))["result"]!.ToJsonString());
    }

    [Fact]
    public async Task An_undo_reads_a_reply_that_has_an_invalid_byte_elsewhere()
    {
        await using var saga = await CreateAsync(
            host, "{'name':'a','do':{'url':'SERVICE/a'},'undo':{'url':'SERVICE/undo/{{results.a.id}}'}}," + Pivot());
        var booking = Results.Bytes(Encoding.Latin1.GetBytes("""{"id":"b1","name":"Müller"}"""), "application/json");
        saga.Service.Answer = (request, http) => request.Path == "/pay" ? ReplyAsync(http, 422) : booking.ExecuteAsync(http);
        await saga.RunAsync();
        Assert.Equal("/undo/b1", saga.Paths[^1]);
    }

    [Fact]
    public async Task An_error_that_is_no_JSON_is_left_out_if_it_may_have_secret_results()
    {
        await using var saga = await CreateAsync(host, Pivot(",'secretResults':['token']"));
        saga.Service.Answer = (_, http) => ReplyAsync(http, 402, "token=canary");
        Assert.Equal("The service returned 402. ***", (await saga.RunAsync()).Error?.Detail);
    }

    [Theory]
    [InlineData("X-Key")]
    [InlineData("X-Private-Key")]
    [InlineData("X-Session-Id")]
    public async Task The_value_of_a_header_that_may_be_a_credential_is_a_secret_in_a_result(string header)
    {
        await using var saga = await CreateAsync(host, Pivot($",'headers':{{'{header}':'canary-12345'}}"));
        saga.Service.Answer = (_, http) => ReplyAsync(http, 200, "{'sent':'canary-12345'}");
        await saga.RunAsync();
        Assert.Equal("***", (string?)(await saga.GetAsync($"sagas/{saga.Name}/1"))["result"]!["pay"]!["sent"]);
    }

    [Fact]
    public async Task The_value_of_an_ordinary_header_is_no_secret_in_a_result()
    {
        await using var saga = await CreateAsync(host, Pivot(",'headers':{'X-Partition-Key':'order-12345'}"));
        saga.Service.Answer = (_, http) => ReplyAsync(http, 200, "{'order':'order-12345'}");
        await saga.RunAsync();
        Assert.Equal("order-12345", (string?)(await saga.GetAsync($"sagas/{saga.Name}/1"))["result"]!["pay"]!["order"]);
    }

    [Fact]
    public void A_short_secret_does_not_uncover_a_longer_one_that_contains_it()
        => Assert.Equal("*** ***", new Actors.Outbound.SecretScrubber(["123", "canary/12345"]).Scrub(@"canary\/12345 123"));

    [Fact]
    public async Task A_secret_that_an_operator_quotes_in_a_result_is_not_shown()
    {
        await using var saga = await CreateAsync(host, Pivot());
        saga.Service.Answer = (_, http) => ReplyAsync(http, 303);
        await saga.RunAsync();
        await saga.SendAsync(HttpMethod.Post, $"sagas/{saga.Name}/1/actions/mark-done", "{'result':{'card':'" + Card + "'}}");
        Assert.Equal("***", (string?)(await saga.GetAsync($"sagas/{saga.Name}/1"))["result"]!["pay"]!["card"]);
    }

    [Fact]
    public async Task A_form_is_encoded_and_braces_can_be_escaped()
    {
        await using var saga = await CreateAsync(
            host, Pivot(",'form':{'card':'{{input.card}}','a':{'b':'ü &'},'to':[1,true],'none':null,'t':'{{`{{`}}id}}','u':'{{`{{`}}'}"));
        await saga.RunAsync();
        var sent = saga.Service.Requests.First();
        Assert.Equal("application/x-www-form-urlencoded", sent.Headers["Content-Type"]);
        Assert.Equal($"card={Card}&a%5Bb%5D=%C3%BC+%26&to=1&to=true&t=%7B%7Bid%7D%7D&u=%7B%7B", sent.Body);
    }

    [Theory]
    [InlineData("'body':{'$actors-secret':'{{input.card}}','x':1}", "reserved")]
    [InlineData("'body':{},'form':{}", "either")]
    [InlineData("'form':[1]", "an object")]
    [InlineData("'doneStatuses':[99]", "200 to 599")]
    [InlineData("'doneStatuses':[404],'refusedStatuses':[404]", "both")]
    [InlineData("'secretResults':['a..b']", "no path")]
    [InlineData("'concurrencyMax':0", "from 1 to")]
    public async Task A_request_that_cannot_work_is_not_defined(string member, string detail)
    {
        await using var saga = await CreateAsync(host, Pivot());
        var (status, problem) = await saga.DefineAsync(Pivot($",{member}"), version: 2);
        Assert.Equal(400, status);
        Assert.Contains(detail, (string?)problem!["detail"], StringComparison.Ordinal);
    }
}
