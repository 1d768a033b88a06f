using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Tests.Requests;

/// <summary>What conditions and repeats do on each route that writes. A new route fails here until it is in one of the lists.</summary>
public sealed class WritingRouteTests(WritingNode node) : IClassFixture<WritingNode>
{
    private const string Add = "{'amount':1}";
    private const string Why = "{'reason':'r'}";
    private const string Batch = "{'items':[{'type':'counter','id':'@','command':'add','body':{'amount':1}}]}";

    private static readonly string[] HonorKey =
    [
        "AcquireLock", "OpenSession", "PutDocument", "PatchDocument", "DeleteDocument", "ExecuteCommand", "ExecuteBatch", "ActOnTimer",
        "ActOnSaga", "ActOnSagas", "ActOnSchedule", "ActOnSubscription", "PurgeEntity", "PurgeSaga", "PurgeSagas", "PurgeTag",
        "EnqueueJobByKey", "ActOnJob", "RetryJobs", "CancelJobs",
    ];

    private static readonly string[] SafeToRepeat =
    [
        // They set a state.
        "SignIn", "Campaign", "Proclaim", "SetRolePolicy", "RenewLock", "ConvertLock", "SetLockPermits", "HeartbeatMember", "RenewSession",
        "PutSubscription", "PutSchedule", "PutSagaDefinition", "StartSaga", "SignalSaga", "PublishServiceKey", "AddDatabase",
        "DrainDatabase", "ResumeStore", "EnqueueJob", "ActOnJobClass",

        // They remove something.
        "SignOut", "Resign", "ReleaseLock", "LeaveGroup", "EndSession", "DeleteSubscription", "DeleteSchedule", "DeleteSagaDefinition",
        "RevokeToken", "DeleteServiceKey", "RemoveDatabase", "GiveUpDatabases", "CancelStorePlan",

        // They name the one lease, term, event or message that they end.
        "BreakLock", "RevokeLock", "BreakTerm", "HandOverRole", "AcknowledgeEvents", "ActOnOutboxMessage",

        // Events that are not acknowledged are offered again, and a read changes nothing.
        "PullEvents", "ReadBatch",
    ];

    private static readonly string[] NotRepeatable = ["CreateToken", "AcquirePermits", "AcceptServiceToken"];

    // Bodies that would change something, for the routes that evaluate a condition.
    private static readonly Dictionary<string, string> Bodies = new()
    {
        ["BreakLock"] = Why,
        ["BreakTerm"] = Why,
        ["HandOverRole"] = Why,
        ["ExecuteCommand"] = Add,
        ["PutDocument"] = "{'a':2}",
        ["PatchDocument"] = "{'a':3}",
        ["PutSchedule"] = WritingNode.Schedule.Replace("@yearly", "@monthly", StringComparison.Ordinal),
        ["PutSubscription"] = WritingNode.Subscription.Replace("lock", "role", StringComparison.Ordinal),
    };

    [Theory]
    [InlineData("If-Match", "\"987654321\"")]
    [InlineData("If-None-Match", "*")]
    [InlineData("If-Unmodified-Since", "Sat, 01 Jan 2000 00:00:00 GMT")]
    public async Task A_condition_that_cannot_hold_changes_nothing(string header, string value)
    {
        var name = NewName();
        await node.CreateAllAsync(name);
        var before = await node.DescribeAllAsync(name);
        List<string> ignoring = [];

        foreach (var route in node.Routes.Where(route => route.Name != "ReadBatch"))
        {
            var request = $"{route.Method} {route.PathOf(name)}";
            var (status, problem) = await node.SendAsync(request, Bodies.GetValueOrDefault(route.Name), $"{header}: {value}");

            // Any other reason for a 400, such as the body, would hide that the header is ignored.
            var isRefused = status == 400 && $"{problem!["detail"]}".Contains($"'{header}'", StringComparison.Ordinal);
            var isRight = route.Parameters.Contains(header) ? status == 412 : isRefused;
            if (!isRight) ignoring.Add($"{route.Name}: {status}");
        }

        Assert.True(ignoring.Count == 0, string.Join('\n', ignoring));
        Assert.Equal(before, await node.DescribeAllAsync(name));
    }

    [Theory]
    [InlineData("schedules", WritingNode.Schedule)]
    [InlineData("subscriptions", WritingNode.Subscription)]
    public async Task A_match_replaces_or_deletes_and_never_creates(string kind, string body)
    {
        Assert.Equal(412, (await node.SendAsync($"PUT {kind}/any", body, "If-Match: *")).Status);
        Assert.Equal(201, (await node.SendAsync($"PUT {kind}/any", body)).Status);

        var other = Bodies[kind == "schedules" ? "PutSchedule" : "PutSubscription"];
        Assert.Equal(200, (await node.SendAsync($"PUT {kind}/any", other, "If-Match: *")).Status);

        var version = (await node.OkAsync($"GET {kind}/any"))["version"];
        Assert.Equal(204, (await node.SendAsync($"DELETE {kind}/any", null, $"If-Match: \"{version}\"")).Status);
        Assert.Equal(412, (await node.SendAsync($"DELETE {kind}/any", null, "If-Match: *")).Status);
    }

    [Fact]
    public async Task A_schedule_can_be_created_only_if_it_is_absent()
    {
        const string Put = "PUT schedules/absent";
        Assert.Equal(400, (await node.SendAsync(Put, WritingNode.Schedule, "If-None-Match: \"1\"")).Status);
        Assert.Equal(400, (await node.SendAsync(Put, WritingNode.Schedule, "If-None-Match: *", "If-Match: *")).Status);
        Assert.Equal(201, (await node.SendAsync(Put, WritingNode.Schedule, "If-None-Match: *")).Status);
        Assert.Equal(412, (await node.SendAsync(Put, Bodies["PutSchedule"], "If-None-Match: *")).Status);
    }

    [Fact]
    public async Task A_batch_refuses_a_fencing_token_for_all_its_items()
    {
        var (status, _) = await node.SendAsync("POST batch/execute", Batch.Replace('@', 'f'), "Actors-Fencing-Token: 1;lock=\"a\"");

        Assert.Equal(400, status);
    }

    [Fact]
    public async Task Each_write_that_cannot_store_a_fencing_token_refuses_it()
    {
        const string Header = "Actors-Fencing-Token";
        List<string> ignoring = [];

        foreach (var route in node.Routes.Where(route => route.Name != "ReadBatch" && !route.Parameters.Contains(Header)))
        {
            var (status, problem) = await node.SendAsync($"{route.Method} {route.PathOf("a")}", body: null, $"{Header}: 1;lock=\"a\"");
            if (status != 400 || !$"{problem!["detail"]}".Contains($"'{Header}'", StringComparison.Ordinal)) ignoring.Add(route.Name);
        }

        Assert.Empty(ignoring);
    }

    [Fact]
    public async Task A_batch_of_reads_is_no_write()
        => Assert.Equal(200, (await node.SendAsync("POST batch/read", "{'items':[{'type':'counter','id':'a'}]}", "If-Match: *")).Status);

    [Fact]
    public void Each_route_says_what_a_repeat_does()
    {
        var keyed = node.Routes.Where(route => route.Parameters.Contains("Idempotency-Key"));

        Assert.Equal(HonorKey.Concat(SafeToRepeat).Concat(NotRepeatable).Order(), node.Routes.Select(route => route.Name).Order());
        Assert.Equal(HonorKey.Order(), keyed.Select(route => route.Name).Order());
    }

    /// <summary>Another request comes between the two, so that a second execution would show. @ is the name of the test's things.</summary>
    [Theory]
    [InlineData("PUT entities/document/@", "{'a':2}", "PUT entities/document/@", "{'a':3}")]
    [InlineData("PATCH entities/document/@", "{'a':2}", "PUT entities/document/@", "{'a':3}")]
    [InlineData("DELETE entities/document/@", null, "PUT entities/document/@", "{'a':3}")]
    [InlineData("POST entities/document/@/purge", null, "PUT entities/document/@", "{'a':3}")]
    [InlineData("POST entities/counter/@/commands/add", Add, "POST entities/counter/@/commands/add", Add)]
    [InlineData("POST batch/execute", Batch, "POST entities/counter/@/commands/add", Add)]
    [InlineData("POST sagas/wait/@/actions/pause", null, "POST sagas/wait/@/actions/resume", null)]
    [InlineData("POST sagas/actions/pause?status=running,waiting&prefix=@", null, "POST sagas/wait/@/actions/resume", null)]
    [InlineData("POST sagas/purge?prefix=@", null, "POST sagas/wait/@/actions/terminate", null)]
    [InlineData("POST schedules/@/actions/pause", null, "POST schedules/@/actions/resume", null)]
    [InlineData("POST subscriptions/@/actions/pause", null, "POST subscriptions/@/actions/resume", null)]
    public async Task A_repeat_with_the_same_key_has_no_effect(string request, string? body, string between, string? betweenBody)
    {
        var name = NewName();
        await node.CreateAllAsync(name);
        await node.OkAsync(Named(request)!, Named(body), key: name);
        await node.OkAsync(Named(between)!, Named(betweenBody));
        var before = await node.DescribeAllAsync(name);

        await node.OkAsync(Named(request)!, Named(body), key: name);

        Assert.Equal(before, await node.DescribeAllAsync(name));

        string? Named(string? text) => text?.Replace("@", name, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repeat_does_not_cancel_a_later_timer()
    {
        const string Cancel = "POST entities/alarm/a/timers/t0/actions/cancel";
        for (var i = 0; i < 2; i++)
        {
            await node.OkAsync("POST entities/alarm/a/commands/set-alarms", "{'count':1}");
            await node.OkAsync(Cancel, key: "cancel");
        }

        Assert.Single((await node.OkAsync("GET entities/alarm/a/timers"))["items"]!.AsArray());
    }

    [Theory]
    [InlineData("POST locks/twice/leases", WritingNode.Lease, "fencingToken", true)]
    [InlineData("POST sessions", WritingNode.Lease, "sessionId", true)]
    [InlineData("POST tokens", "{'name':'a','can':['locks:read:*']}", "id", false)]
    [InlineData("POST rate-limits/a/permits", "{'key':'a','limit':5,'periodSeconds':86400}", "remaining", false)]
    public async Task A_repeat_gets_the_same_thing_only_where_the_key_is_honored(string request, string body, string member, bool isSame)
    {
        var first = await node.OkAsync(request, body, key: "twice");
        var second = await node.OkAsync(request, body, key: "twice");

        Assert.Equal(isSame, first[member]!.ToJsonString() == second[member]!.ToJsonString());
    }

    [Fact]
    public void The_load_balancer_repeats_exactly_the_routes_that_allow_it()
    {
        var configuration = File.ReadAllText(Path.Combine(Repository.Root, "deploy", "nginx", "actors.conf"));
        var location = configuration.Split("location ~* ").ElementAtOrDefault(1)?.Split('}')[0] ?? "^$ {";
        var paths = new Regex(location.Split(" {")[0], RegexOptions.IgnoreCase, TimeSpan.FromSeconds(10));

        var sentOnce = node.Routes.Where(route => paths.IsMatch($"/v1/{route.PathOf("a")}"));

        Assert.Equal(NotRepeatable.Order(), sentOnce.Select(route => route.Name).Order());
        Assert.Contains("proxy_next_upstream error timeout http_504;", location, StringComparison.Ordinal);
    }

    private static string NewName() => $"n{Guid.NewGuid():N}";
}
