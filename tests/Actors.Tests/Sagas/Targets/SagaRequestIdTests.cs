using Actors.Records;
using Actors.Sagas;
using Actors.Tests.Outbound;

namespace Actors.Tests.Sagas;

public sealed class SagaRequestIdTests(GuardedSagaNode node) : IClassFixture<GuardedSagaNode>
{
    private const string Wait = "{'name':'go','signal':{'total':'number'},'timeoutSeconds':3600}";
    private const string Pay = "{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay'},'timeoutSeconds':60}";
    private const string Ship = "{'name':'ship','class':'retriable','timeoutSeconds':60,"
        + "'do':{'url':'SERVICE/ship','body':'{{input}}','refusedStatuses':[422]}}";

    [Fact]
    [SecondTier]
    public async Task Sagas_with_one_id_in_two_clusters_send_different_keys()
    {
        Refuse();
        await using var other = new GuardedSagaNode();
        await other.InitializeAsync();
        foreach (var cluster in new[] { node, other })
        {
            await cluster.StartAsync("twin", Pay);
            await cluster.ReachesAsync("twin", "completed");
        }

        Assert.NotEqual(node.Sent("twin", "/pay")[0], other.Sent("twin", "/pay")[0]);
    }

    [Fact]
    public async Task The_name_and_version_of_a_saga_do_not_give_its_request_ids()
    {
        const string Debit = "{'name':'debit','class':'pivot','do':{'entity':'counter','id':'a','command':'add','body':{'amount':-100}}}";
        await node.StartAsync("take", $"{Wait},{Debit}");
        var version = (long)(await node.OkAsync("GET sagas/take/1"))["version"]!;
        await node.OkAsync("POST entities/counter/a/commands/add", "{'amount':1}", key: SagaKeys.Do("take", "1", version, "debit"));
        await node.OkAsync("POST sagas/take/1/signals/go", "{'payload':{'total':1}}");
        await node.ReachesAsync("take", "completed");
        Assert.Equal(-99, (int)(await node.OkAsync("GET entities/counter/a"))["state"]!["value"]!);
    }

    [Fact]
    public async Task A_refused_step_is_retried_under_a_new_key_which_survives_a_crash()
    {
        Refuse("/ship");
        await node.StartAsync("renew", $"{Pay},{Ship}");
        await node.ReachesAsync("renew", "stuck", "ship");
        node.Service.Answer = (_, http) => Receiver.StatusAsync(http, node.Sent("renew", "/ship").Length == 2 ? 500 : 422);
        await node.OkAsync("POST sagas/renew/1/actions/retry", "{'input':{'to':'Oak Street'}}");
        await node.ReachesAsync("renew", "stuck", "ship");

        // The attempt that got the 500 may still be executed, so the refusal after it is not final.
        await node.Host.RestartAsync(crash: true);
        Refuse();
        await node.OkAsync("POST sagas/renew/1/actions/retry");
        await node.ReachesAsync("renew", "completed");
        Assert.Equal([1, 3], node.Sent("renew", "/ship").CountBy(key => key).Select(key => key.Value));
    }

    [Fact]
    public async Task A_refused_undo_is_retried_under_a_new_key_and_still_names_its_step()
    {
        Refuse("/pay", "/undo-b");
        await node.StartAsync("undo", $"{Hold("a")},{Hold("b")},{Pay}");
        await node.ReachesAsync("undo", "stuck", "b");
        Refuse();
        await node.OkAsync("POST sagas/undo/1/actions/retry");
        await node.ReachesAsync("undo", "compensated");
        Assert.Equal(2, node.Sent("undo", "/undo-b").Distinct().Count());
        Assert.Equal(node.Sent("undo", "/b"), node.Sent("undo", "/undo-b", "Actors-Undoes").Distinct());
        Assert.Equal(node.Sent("undo", "/a"), node.Sent("undo", "/undo-a", "Actors-Undoes"));
    }

    [Theory]
    [InlineData("running", "abc+2")]
    [InlineData("completed", "abc")]
    public void A_saga_with_new_keys_has_a_plan_that_earlier_releases_do_not_know_until_it_ends(string status, string stored)
    {
        var saga = StateJson.Read<SagaState>($$"""{"planHash":"abc+2","status":"{{status}}","input":1}""");
        Assert.Equal(("abc", 2), (saga.PlanHash, saga.Renewals));
        Assert.Contains($"\"planHash\":\"{stored}\"", StateJson.Write(saga), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_action_that_is_repeated_after_another_one_skips_no_second_undo()
    {
        Refuse("/pay", "/undo-a", "/undo-b");
        await node.StartAsync("skip", $"{Hold("a")},{Hold("b")},{Pay}");
        await node.ReachesAsync("skip", "stuck", "b");
        await node.OkAsync("POST sagas/skip/1/actions/mark-done", key: "first");
        await node.ReachesAsync("skip", "stuck", "a");
        await node.OkAsync("POST sagas/skip/1/actions/retry");
        await node.ReachesAsync("skip", "stuck", "a");
        var repeated = await node.OkAsync("POST sagas/skip/1/actions/mark-done", key: "first");
        Assert.Equal("stuck", (string?)repeated["status"]);
    }

    [Fact]
    public async Task The_key_of_one_action_is_refused_for_another()
    {
        await node.StartAsync("reuse", Wait);
        await node.OkAsync("POST sagas/reuse/1/actions/pause", key: "k");
        var (_, problem) = await node.SendAsync("POST sagas/reuse/1/actions/cancel", key: "k");
        Assert.Equal("request-id-reused", (string?)problem!["code"]);
    }

    [Fact]
    public async Task A_signal_is_compared_by_its_values()
    {
        await node.StartAsync("equal", Wait);
        await node.OkAsync("POST sagas/equal/1/signals/go", "{'payload':{'total':9.50}}");
        await node.OkAsync("POST sagas/equal/1/signals/go", "{'payload':{'total':9.5}}");
        Assert.Equal(409, (await node.SendAsync("POST sagas/equal/1/signals/go", "{'payload':{'total':9.51}}")).Status);
    }

    private static string Hold(string name)
        => $"{{'name':'{name}','do':{{'url':'SERVICE/{name}'}},'undo':{{'url':'SERVICE/undo-{name}'}},'timeoutSeconds':60}}";

    private void Refuse(params string[] paths)
        => node.Service.Answer = (request, http) => Receiver.StatusAsync(http, paths.Contains(request.Path) ? 422 : 200);
}
