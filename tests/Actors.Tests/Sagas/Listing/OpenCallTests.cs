using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.DoubtNode;

namespace Actors.Tests.Sagas;

/// <summary>What an operator sees of a saga in doubt.</summary>
public sealed class OpenCallTests(DoubtNode host) : IClassFixture<DoubtNode>
{
    private const string Pay = "{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay/{{input.to}}'},'retry':{'attempts':1}}";

    private GuardedSagaNode Node => host.Node;

    [Fact]
    public async Task A_pivot_in_doubt_shows_its_request_and_the_key_that_the_service_got()
    {
        host.Answer();
        await Node.OkAsync("PUT saga-definitions/shown/versions/1", $"{{'input':{{'to':'string'}},'steps':[{Pay}]}}");
        var alice = await Node.TokenAsync("alice", "sagas:write:*");
        await Node.OkAsync("PUT sagas/shown/1", "{'input':{'to':'bob'},'tags':['plan:pro']}", alice);

        var saga = await host.StuckAsync("shown/1");

        var key = Node.Sent("shown", "/pay/bob").Single();
        var call = Calls(saga, "step inDoubt kind method url idempotencyKey").Single();
        Assert.Equal($"pay true http POST {host.Service}/pay/bob {key}", call);
        var listed = (await Node.OkAsync("GET sagas?definition=shown"))["items"]![0]!;
        Assert.All([saga, listed], body => Assert.Equal("true alice plan:pro", $"{Line(body, "inDoubt startedBy")} {body["tags"]?[0]}"));
        Assert.Null(listed["calls"]);
        Assert.Null((await Node.OkAsync("GET sagas/shown/1/result"))["calls"]);
    }

    [Theory]
    [InlineData("see", "step inDoubt kind undo", false)]
    [InlineData("operate", "step inDoubt kind undo", false)]
    [InlineData("read", "step inDoubt kind undo method url", true)]
    [InlineData("write", "step inDoubt kind undo method url", true)]
    [InlineData("read operate", "step inDoubt kind undo method url idempotencyKey", true)]
    public async Task Rights_decide_what_is_shown(string verbs, string members, bool showsOrigin)
    {
        host.Answer();
        await Node.OkAsync("PUT saga-definitions/guarded/versions/1", $"{{'input':{{'to':'string'}},'steps':[{Pay}]}}");
        await Node.OkAsync("PUT sagas/guarded/1", "{'input':{'to':'bob'},'tags':['plan:pro']}");
        await host.StuckAsync("guarded/1");
        var token = await Node.TokenAsync("caller", [.. verbs.Split(' ').Select(verb => $"sagas:{verb}:guarded/*")]);

        var saga = await Node.OkAsync("GET sagas/guarded/1", token: token);
        var listed = (await Node.OkAsync("GET sagas?definition=guarded", token: token))["items"]![0]!;

        Assert.Equal(members.Split(' ').Order(), saga["calls"]![0]!.AsObject().Select(member => member.Key).Order());
        foreach (var body in new[] { saga, listed })
        {
            Assert.True((bool?)body["inDoubt"]);
            Assert.Equal((showsOrigin, showsOrigin), (body["startedBy"] is not null, body["tags"] is not null));
        }
    }

    [Fact]
    public async Task Each_open_step_of_a_group_is_shown_and_an_entity_step_has_no_key()
    {
        host.Answer(("/done", 200, ""));
        const string Unknown = "{'entity':'counter','id':'c-{{id}}','command':'add','body':{'amount':'{{input.to}}'}}";
        await Node.StartAsync("group", "{'name':'first','class':'pivot','do':{'url':'SERVICE/done'}},{'name':'all','parallel':["
            + $"{Retriable("a", "{'url':'SERVICE/a'}")},{Retriable("b", "{'url':'SERVICE/done'}")},{Retriable("c", Unknown)}]}}");

        var saga = await host.StuckAsync("group/1");

        string[] expected = [$"a http {Node.Sent("group", "/a").Single()}", "c entity/counter c-1 add"];
        Assert.Equal(expected, Calls(saga, "step kind entityId command idempotencyKey"));
        Assert.DoesNotMatch(@"saga/|""\d{19}|:\d{19}", saga.ToJsonString());

        static string Retriable(string name, string call)
            => $"{{'name':'{name}','class':'retriable','do':{call},'retry':{{'attempts':1}}}}";
    }

    [Fact]
    public async Task The_undo_of_an_item_in_doubt_is_shown_with_the_call_that_it_undoes()
    {
        host.Answer(("/do/x", 200, ""), ("/undo/y", 409, ""));
        const string Loop = "{'name':'pin','forEach':'{{input.all}}','parallelism':2,"
            + "'do':{'url':'SERVICE/do/{{item}}'},'undo':{'url':'SERVICE/undo/{{item}}','method':'DELETE'}," + Once + "}";
        await Node.OkAsync("PUT saga-definitions/loop/versions/1", $"{{'input':{{'all':'array'}},'steps':[{Loop}]}}");
        await Node.OkAsync("PUT sagas/loop/1", "{'input':{'all':['x','y']}}");
        await host.StuckAsync("loop/1");
        await Node.OkAsync("POST sagas/loop/1/actions/cancel");

        var saga = await host.StuckAsync("loop/1");

        string[] expected =
        [
            $"1 false true POST {host.Service}/do/y {Node.Sent("loop", "/do/y").Single()}",
            $"1 true false DELETE {host.Service}/undo/y {Node.Sent("loop", "/undo/y").Single()}",
        ];
        Assert.Equal(expected, Calls(saga, "item undo inDoubt method url idempotencyKey"));
        Assert.True((bool?)(await Node.OkAsync("GET sagas?definition=loop"))["items"]![0]!["inDoubt"]);
    }

    [Fact]
    public async Task Only_the_items_that_may_have_run_are_in_doubt()
    {
        host.Answer(("/first", 200, ""), ("/do/x", 422, ""));
        const string Steps = "{'name':'first','class':'pivot','do':{'url':'SERVICE/first'}},{'name':'pin','class':'retriable',"
            + "'forEach':'{{input.all}}','parallelism':2,'do':{'url':'SERVICE/do/{{item}}'},'retry':{'attempts':1}}";
        await Node.OkAsync("PUT saga-definitions/items/versions/1", $"{{'input':{{'all':'array'}},'steps':[{Steps}]}}");
        await Node.OkAsync("PUT sagas/items/1", "{'input':{'all':['x','y','z']}}");

        Assert.Equal(["0 false", "1 true"], Calls(await host.StuckAsync("items/1"), "item inDoubt"));
    }

    [Fact]
    public async Task A_query_without_a_reply_is_not_in_doubt()
    {
        host.Answer(("/ask", 504, ""));
        await Node.StartAsync("query", "{'name':'ask','class':'query','do':{'url':'SERVICE/ask'},'retry':{'delaySeconds':600}}");

        var saga = await host.UntilAsync("query/1", found => found["error"] is not null);

        Assert.Equal(["ask false"], Calls(saga, "step inDoubt"));
        Assert.Null(saga["inDoubt"] ?? (await Node.OkAsync("GET sagas?definition=query"))["items"]![0]!["inDoubt"]);
    }

    [Fact]
    public async Task A_secret_of_the_input_is_hidden_in_an_address()
    {
        host.Answer();
        await host.BillAsync("secret", "/cards/CARD/pay?invoice=i-7&card=CARD");

        Assert.Equal([$"{host.Service}/cards/***/pay?invoice=i-7&card=***"], Calls(await host.StuckAsync("bill/secret"), "url"));
    }

    [Fact]
    public async Task A_lambda_that_throws_costs_the_description_only_its_address()
    {
        host.Answer();
        await host.BillAsync("broken", "/broken");
        await host.StuckAsync("bill/broken");
        Bill.Broken[$"{host.Service}/broken"] = true;

        var saga = await Node.Host.Client.Sagas.Get("bill", "broken").DescribeAsync(TestContext.Current.CancellationToken);

        Assert.Equal((true, "owner"), (saga.IsInDoubt, saga.StartedBy));
        Assert.Equal(new SagaCall { Step = "pay", Kind = "http", IsInDoubt = true, Fault = "definition-failed" }, saga.Calls.Single());
    }

    [Fact]
    public async Task An_own_key_is_shown_as_it_is_sent_and_the_plan_says_how_a_step_can_end()
    {
        host.Answer(("/ask", 409, "{'code':'no'}"));
        const string Ask = "{'name':'ask','class':'pivot','do':{'url':'SERVICE/ask'},'continueOn':['no']}";
        const string Own = "{'name':'pay','class':'retriable','until':{'name':'paid','signal':{}},"
            + "'do':{'url':'SERVICE/pay','headers':{'Idempotency-Key':'invoice-{{id}}','Authorization':'Bearer {{secrets.key}}'}}}";
        await Node.StartAsync("own", $"{Ask},{Own},{{'name':'rate','signal':{{}},'timeoutSeconds':60,'optional':true}}");

        var saga = await host.StuckAsync("own/1");

        Assert.Equal(Node.Sent("own", "/pay"), Calls(saga, "idempotencyKey"));
        Assert.DoesNotContain("canary", saga.ToJsonString(), StringComparison.Ordinal);
        var steps = (await Node.OkAsync("GET sagas/own/1/plan"))["steps"]!.AsArray();
        var ends = steps.Select(step => $"{Line(step!, "name status until optional")}{step!["continueOn"]?.ToJsonString()}");
        Assert.Equal(["ask not-done[\"no\"]", "pay current paid", "rate pending true"], ends);
    }

    [Fact]
    public async Task A_secret_result_is_hidden_and_a_call_that_cannot_be_made_is_still_listed()
    {
        host.Answer(("/login", 200, "{'token':'a b/c'}"));
        await Node.StartAsync("marked", "{'name':'login','class':'pivot','do':{'url':'SERVICE/login','secretResults':['token']}},"
            + "{'name':'all','parallel':["
            + "{'name':'a','class':'retriable','do':{'url':'SERVICE/t-{{results.login.token}}/a'},'retry':{'attempts':1}},"
            + "{'name':'b','class':'retriable','do':{'url':'SERVICE/{{results.login.missing}}'},'retry':{'attempts':1}}]}");

        Assert.Equal([$"a {host.Service}/***/a", "b definition-failed"], Calls(await host.StuckAsync("marked/1"), "step url fault"));
    }

    [Theory]
    [InlineData("json", "", "\"refusedStatuses\": [409] in a new version")]
    [InlineData("json", "'code':'conflict',", "\"refusedCodes\": [\"conflict\"] in a new version")]
    [InlineData("bill", "", "RefusedStatuses = [409] in the step's HttpCommand")]
    [InlineData("bill", "'code':'SOLD_OUT',", "RefusedCodes = [\"SOLD_OUT\"] in the step's HttpCommand")]
    public async Task A_bare_409_after_a_lost_reply_is_explained_at_once(string definition, string code, string declaration)
    {
        var id = $"conflict-{code.Length}";
        var attempts = 0;
        var third = new TaskCompletionSource();
        Node.Service.Answer = async (_, http) =>
        {
            var attempt = Interlocked.Increment(ref attempts);
            if (attempt == 1) http.Abort();
            if (attempt == 2) await ServiceSaga.ReplyAsync(http, 409, $"{{{code}'detail':'{new string('x', 600)}'}}");
            if (attempt == 3) await third.Task;
        };
        const string Quick = "{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay'}," + ServiceSaga.Quick + "}";
        await Node.OkAsync("PUT saga-definitions/json/versions/1", $"{{'input':{{}},'steps':[{Quick}]}}");
        await (definition == "bill" ? host.BillAsync(id, "/pay") : Node.OkAsync($"PUT sagas/json/{id}", "{'input':{}}"));
        await Eventually.HoldsAsync(() => Task.FromResult(Volatile.Read(ref attempts) == 3));

        var saga = await Node.OkAsync($"GET sagas/{definition}/{id}");
        third.SetResult();

        var detail = $"{saga["error"]!["detail"]}";
        Assert.StartsWith("The service returned 409. xxx", detail, StringComparison.Ordinal);
        Assert.Contains("is retried until no attempts are left", detail, StringComparison.Ordinal);
        Assert.Contains(declaration, detail, StringComparison.Ordinal);
        Assert.EndsWith("Actors:Sagas:FinalConflictHosts.", detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_saga_names_the_subscriber_subscription_or_schedule_that_has_started_it()
    {
        const string Waits = "'steps':[{'name':'go','signal':{},'timeoutSeconds':3600}]}";
        await Node.OkAsync("PUT saga-definitions/by-subscriber/versions/1", "{'input':{}," + Waits);
        await Node.OkAsync("PUT saga-definitions/by-schedule/versions/1", "{'input':{}," + Waits);
        const string Data = "'input':{'status':'string','step':'string','error':'object?'},";
        await Node.OkAsync("PUT saga-definitions/by-subscription/versions/1", "{" + Data + Waits);
        const string Events = "'events':{'kind':'saga/by-subscriber','types':['saga-started']}";
        await Node.OkAsync("PUT subscriptions/follow", "{" + Events + ",'to':{'saga':{'definition':'by-subscription'}}}");
        await Node.OkAsync("PUT schedules/monthly", "{'cron':'0 0 1 1 *','to':{'saga':{'definition':'by-schedule','input':{}}}}");

        await Node.OkAsync("POST entities/counter/due/commands/add", "{'amount':1}");
        var run = (await Node.OkAsync("POST schedules/monthly/actions/run"))["runs"]![0]!["id"];

        Assert.Equal("subscription/biller", await StarterOfAsync("by-subscriber/due"));
        Assert.Equal("subscription/follow", await StarterOfAsync("by-subscription/due"));
        Assert.Equal("schedule/monthly", await StarterOfAsync($"by-schedule/{run}"));

        async Task<string?> StarterOfAsync(string saga) => (string?)(await host.UntilAsync(saga, _ => true))["startedBy"];
    }

    [Fact]
    public async Task A_full_history_keeps_who_has_started_the_saga()
    {
        await Node.StartAsync("long", "{'name':'go','signal':{},'timeoutSeconds':3600}");
        var reason = $"{{'reason':'{new string('x', 500)}'}}";
        for (var i = 0; i < 42; i++) await Node.OkAsync($"POST sagas/long/1/actions/{(i % 2 == 0 ? "pause" : "resume")}", reason);

        Assert.Equal(41, (await Node.OkAsync("GET sagas/long/1/history"))["items"]!.AsArray().Count);
        Assert.Equal("owner", (string?)(await Node.OkAsync("GET sagas/long/1"))["startedBy"]);
    }

    private static string[] Calls(JsonNode saga, string members)
        => [.. (saga["calls"]?.AsArray() ?? []).Select(call => Line(call!, members))];

    private static string Line(JsonNode thing, string members)
        => string.Join(' ', members.Split(' ').Select(member => thing[member]).OfType<JsonNode>());
}
