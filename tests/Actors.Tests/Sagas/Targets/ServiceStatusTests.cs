using Actors.Sagas;
using Actors.Tests.Outbound;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.ServiceSaga;

namespace Actors.Tests.Sagas;

/// <summary>What the status of a service's response does to a saga.</summary>
[Collection(LongestFirst.Mark + nameof(ServiceStatusTests))]
public sealed class ServiceStatusTests(ServiceSagaHost host) : IClassFixture<ServiceSagaHost>
{
    [Fact]
    public async Task A_pivot_whose_service_dies_after_executing_it_is_not_compensated()
    {
        using var server = new RawServer();
        await using var saga = await CreateAsync(host, Pivot().Replace("SERVICE", $"http://{server.Authority}", StringComparison.Ordinal));
        var serving = server.ServeOnceAsync("");
        Assert.Equal(SagaStatus.Stuck, (await saga.RunAsync()).Status);
        await serving;
    }

    [Theory]
    [InlineData("", "Retry-After: 0", "", SagaStatus.Completed)]
    [InlineData("", "", "", SagaStatus.Stuck)]
    [InlineData("{'code':'request-in-progress'}", "", "", SagaStatus.Stuck)]
    [InlineData("{'code':'no-rooms'}", "", "", SagaStatus.Stuck)]
    [InlineData("{'code':'no-rooms'}", "", ",'refusedCodes':['SOLD_OUT']", SagaStatus.Stuck)]
    [InlineData("{'code':'SOLD_OUT'}", "", ",'refusedCodes':['SOLD_OUT']", SagaStatus.Compensated)]
    [InlineData("", "", ",'refusedStatuses':[409]", SagaStatus.Compensated)]
    [InlineData("", "Actors-Refused: true", "", SagaStatus.Compensated)]
    public async Task After_doubt_only_a_final_conflict_compensates(string body, string header, string more, SagaStatus expected)
    {
        await using var saga = await CreateAsync(host, Pivot(more));
        saga.Service.Answer = (_, http) => saga.Paths.Length switch
        {
            1 => ReplyAsync(http, 504),
            < 6 => ReplyAsync(http, 409, body, header),
            _ => ReplyAsync(http, 200),
        };
        Assert.Equal(expected, (await saga.RunAsync()).Status);
    }

    [Fact]
    public async Task The_settings_name_hosts_whose_conflicts_are_final()
    {
        await using var saga = await CreateAsync(host, Pivot().Replace("SERVICE", "http://localhost:PORT", StringComparison.Ordinal));
        saga.Service.Answer = (_, http) => ReplyAsync(http, saga.Paths.Length == 1 ? 504 : 409);
        Assert.Equal(SagaStatus.Compensated, (await saga.RunAsync()).Status);
    }

    [Theory]
    [InlineData(303, "", SagaStatus.Stuck)]
    [InlineData(303, ",'doneStatuses':[303]", SagaStatus.Completed)]
    [InlineData(202, ",'doneStatuses':[202]", SagaStatus.Completed)]
    [InlineData(501, ",'refusedStatuses':[501]", SagaStatus.Compensated)]
    [InlineData(409, "", SagaStatus.Compensated)]
    public async Task One_response_decides(int status, string more, SagaStatus expected)
    {
        await using var saga = await CreateAsync(host, Pivot(more));
        saga.Service.Answer = (_, http) => ReplyAsync(http, status);
        Assert.Equal(expected, (await saga.RunAsync()).Status);
        Assert.Single(saga.Paths);
    }

    [Theory]
    [InlineData(202, SagaStatus.Compensated)]
    [InlineData(409, SagaStatus.Stuck)]
    public async Task A_step_is_in_progress_no_longer_than_its_limit(int status, SagaStatus expected)
    {
        await using var saga = await CreateAsync(
            host, "{'name':'a','do':{'url':'SERVICE/do','inProgressMaxSeconds':1},'undo':{'url':'SERVICE/undo'}," + Quick + "}");
        saga.Service.Answer = (request, http) => request.Path switch
        {
            "/undo" => ReplyAsync(http, 200),
            _ when saga.Paths.Length == 1 => ReplyAsync(http, 504),
            _ => ReplyAsync(http, status, header: "Retry-After: 3600"),
        };
        var found = await saga.RunAsync();
        Assert.Equal((expected, "in-progress-expired"), (found.Status, found.Error?.Code));
        Assert.Equal(expected == SagaStatus.Compensated, saga.Paths.Contains("/undo"));
    }

    [Fact]
    public async Task The_time_before_a_service_has_the_request_is_not_time_in_progress()
    {
        await using var saga = await CreateAsync(host, Pivot(",'inProgressMaxSeconds':1"));
        saga.Service.Answer = (_, http) => saga.Paths.Length switch
        {
            1 => ReplyAsync(http, 429, header: "Retry-After: 2"),
            2 => ReplyAsync(http, 202),
            _ => ReplyAsync(http, 200),
        };
        Assert.Equal(SagaStatus.Completed, (await saga.RunAsync()).Status);
    }

    [Fact]
    [SecondTier]
    public async Task A_step_is_not_charged_for_the_time_that_another_of_its_group_is_in_progress()
    {
        await using var saga = await CreateAsync(host, Group());
        saga.Service.Answer = (request, http) => (request.Path, saga.Paths.Count(path => path == request.Path)) switch
        {
            ("/a", < 3) => ReplyAsync(http, 202, header: "Retry-After: 2"),
            ("/b", 1) => ReplyAsync(http, 500),
            ("/b", 2) => ReplyAsync(http, 202),
            _ => ReplyAsync(http, 200),
        };
        Assert.Equal(SagaStatus.Completed, (await saga.RunAsync()).Status);
    }

    [Fact]
    public async Task The_end_of_another_step_of_its_group_gives_a_step_no_more_time()
    {
        await using var saga = await CreateAsync(host, Group());
        saga.Service.Answer = (request, http) => (request.Path, saga.Paths.Count(path => path == request.Path)) switch
        {
            ("/a", 1) => ReplyAsync(http, 202),
            ("/a", _) => Task.Delay(TimeSpan.FromSeconds(1.5), http.RequestAborted),
            _ => ReplyAsync(http, 202),
        };
        Assert.Equal("in-progress-expired", (await saga.RunAsync()).Error?.Code);
        Assert.InRange(saga.Paths.Count(path => path == "/b"), 2, 3);
    }

    [Fact]
    public async Task A_step_in_progress_is_listed_as_retrying()
    {
        await using var saga = await CreateAsync(host, Pivot());
        saga.Service.Answer = (_, http) => ReplyAsync(http, 202, header: "Retry-After: 3600");
        await UntilAsync(await saga.StartAsync(), found => found.NextAttemptAt is not null);
        Assert.Single((await saga.GetAsync($"sagas?definition={saga.Name}&retrying=true"))["items"]!.AsArray());
    }

    [Fact]
    public async Task A_very_long_retry_after_is_shortened_and_not_ignored()
    {
        await using var saga = await CreateAsync(host, Pivot());
        saga.Service.Answer = (_, http) => ReplyAsync(http, 500, header: "Retry-After: 86400");
        await UntilAsync(await saga.StartAsync(), found => found.NextAttemptAt is not null || found.Status == SagaStatus.Stuck);
        Assert.Single(saga.Paths);
    }

    [Fact]
    public async Task An_undo_that_accepts_404_waits_for_its_step_in_doubt()
    {
        await using var saga = await CreateAsync(
            host, "{'name':'a','do':{'url':'SERVICE/do'},'undo':{'url':'SERVICE/undo','doneStatuses':[404]}," + Quick + "}");
        saga.Service.Answer = (request, http) => saga.Paths.Length switch
        {
            >= 5 => ReplyAsync(http, 200),
            _ => ReplyAsync(http, request.Path == "/do" ? 500 : 404),
        };
        Assert.Equal(SagaStatus.Compensated, (await saga.RunAsync()).Status);
        Assert.Equal(["/do", "/do", "/do", "/do", "/do", "/undo"], saga.Paths);
    }

    [Fact]
    public async Task A_busy_step_does_not_stop_another_at_its_host()
    {
        await using var saga = await CreateAsync(host, Pivot());
        saga.Service.Answer = (request, http) => ReplyAsync(http, request.Path == "/pay" ? 429 : 200, header: "Retry-After: 3600");
        await UntilAsync(await saga.StartAsync(), found => found.NextAttemptAt is not null);
        await saga.DefineAsync(
            "{'name':'b','class':'pivot','do':{'url':'SERVICE/b'},'timeoutSeconds':60,'retry':{'attempts':1}}", version: 2);
        Assert.Equal(SagaStatus.Completed, (await saga.RunAsync("2")).Status);
    }

    [Fact]
    public async Task A_call_that_is_held_back_uses_no_attempt_and_an_operator_can_send_it()
    {
        await using var saga = await CreateAsync(host, Pivot());
        saga.Service.Answer = (_, http) => ReplyAsync(http, saga.Paths.Length == 1 ? 429 : 200, header: "Retry-After: 3600");
        await UntilAsync(await saga.StartAsync(), found => found.NextAttemptAt is not null);
        var held = await saga.StartAsync("2");
        Assert.Equal(0, (await UntilAsync(held, found => found.NextAttemptAt is not null)).Attempts);
        Assert.Single(saga.Paths);
        await saga.SendAsync(HttpMethod.Post, $"sagas/{saga.Name}/2/actions/retry");
        Assert.Equal(SagaStatus.Completed, (await RestAsync(held)).Status);
    }

    [Fact]
    public async Task A_service_that_hangs_is_spared()
    {
        await using var saga = await CreateAsync(
            host, "{'name':'a','class':'pivot','do':{'url':'SERVICE'},'timeoutSeconds':0.3,'retry':{'delaySeconds':0.01,'delayFactor':1,'attempts':40}}");
        saga.Service.Answer = (_, http) => Task.Delay(Timeout.Infinite, http.RequestAborted);
        var handle = await saga.StartAsync();
        var found = await UntilAsync(handle, found => found.NextAttemptAt is not null || found.Status == SagaStatus.Stuck);
        await saga.SendAsync(HttpMethod.Post, $"sagas/{saga.Name}/1/actions/terminate");
        Assert.Equal("held-back", found.Error?.Code);
    }

    [Fact]
    public async Task Calls_beyond_a_steps_limit_wait_and_hold_back_nothing_else()
    {
        await using var saga = await CreateAsync(
            host, "{'name':'a','do':{'url':'SERVICE/do/{{id}}','concurrencyMax':2},'undo':{'url':'SERVICE/undo'}," + Quick + "}");
        var release = new TaskCompletionSource();
        saga.Service.Answer = (request, http) => request.Path == "/undo" ? Task.CompletedTask : release.Task.WaitAsync(http.RequestAborted);
        var handles = await Task.WhenAll(Enumerable.Range(0, 6).Select(i => saga.StartAsync($"{i}")));
        await Eventually.HoldsAsync(() => saga.Paths.Length >= 2, "the limit is reached");

        var cancelled = await saga.StartAsync("cancelled");
        await cancelled.CancelAsync(cancellationToken: TestContext.Current.CancellationToken);
        Assert.Equal(SagaStatus.Compensated, (await RestAsync(cancelled)).Status);
        Assert.Equal(2, saga.Paths.Count(path => path != "/undo"));

        release.SetResult();
        Assert.All(await Task.WhenAll(handles.Select(RestAsync)), found => Assert.Equal(SagaStatus.Completed, found.Status));
        Assert.DoesNotContain("/do/cancelled", saga.Paths);
    }

    /// <summary>The steps 'a' and 'b', of which the second may be in progress for a second.</summary>
    private static string Group()
    {
        return $"{{'name':'both','parallel':[{Query("a", "")},{Query("b", ",'inProgressMaxSeconds':1")}]}}";

        static string Query(string name, string more)
            => $"{{'name':'{name}','class':'query','do':{{'url':'SERVICE/{name}'{more}}},{Quick}}}";
    }
}
