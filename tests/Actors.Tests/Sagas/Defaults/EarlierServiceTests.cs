using Actors.Sagas;
using Actors.Tests.Outbound;
using static Actors.Tests.Sagas.ServiceSaga;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>What a service's response does to a saga with the defaults of 0.5.</summary>
[Collection(nameof(EarlierHost))]
public sealed class EarlierServiceTests(EarlierHost host)
{
    private const string Thrice = ServiceSaga.Quick;

    [Theory]
    [InlineData("{'title':'A request is outstanding for this Idempotency-Key'}", SagaStatus.Completed)]
    [InlineData("{'code':'request-in-progress'}", SagaStatus.Completed)]
    [InlineData("{'code':'key-reused','detail':'It is currently processing.'}", SagaStatus.Completed)]
    [InlineData("{'code':'operation-ongoing'}", SagaStatus.Completed)]
    [InlineData("{'code':'payment-exists','error':{'message':'The request is in progress.'}}", SagaStatus.Completed)]
    [InlineData("{'code':'payment-exists','errors':[{'detail':'Idempotency-Key in use'}]}", SagaStatus.Completed)]
    [InlineData("{'code':'payment-exists','status':'PROCESSING'}", SagaStatus.Completed)]
    [InlineData("{'code':'payment-exists','inProgress':true}", SagaStatus.Completed)]
    [InlineData("{'code':'keyboard-sold-out'}", SagaStatus.Compensated)]
    [InlineData("{'code':'not-finished'}", SagaStatus.Stuck)]
    [InlineData("{'code':'already-paid'}", SagaStatus.Stuck)]
    [InlineData("{'code':'no-rooms','idempotencyKey':'1'}", SagaStatus.Compensated)]
    [InlineData("{'code':'conflict'}", SagaStatus.Stuck)]
    [InlineData("{'code':'no-rooms'}", SagaStatus.Compensated)]
    public async Task After_doubt_the_wording_of_a_conflict_decides(string body, SagaStatus expected)
    {
        await using var till = await OpenAsync(host, Pivot());
        till.Answer([(504, ""), .. Enumerable.Repeat((409, body), 4)]);

        Assert.Equal(expected, (await EndAsync(await till.StartAsync())).Status);
    }

    [Fact]
    public async Task After_doubt_a_422_without_a_code_is_a_refusal()
    {
        await using var till = await OpenAsync(host, Pivot());
        till.Answer((500, ""), (422, ""));

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(await till.StartAsync())).Status);
    }

    [Theory]
    [InlineData(302)]
    [InlineData(401)]
    public async Task An_undeclared_status_makes_a_saga_compensate(int status)
    {
        await using var till = await OpenAsync(host, Pivot());
        till.Answer((status, ""));

        Assert.Equal((SagaStatus.Compensated, $"http-{status}"), await EndAsync(await till.StartAsync()));
    }

    [Theory]
    [InlineData(200, 1)]
    [InlineData(422, 0)]
    public async Task A_step_in_doubt_is_repeated_if_the_host_of_its_undo_has_no_receipt(int status, int undos)
    {
        await using var other = await Receiver.StartAsync();
        await using var till = await OpenAsync(
            host, $"{{'name':'a','do':{{'url':'SERVICE'}},'undo':{{'url':'{other.Address}'}},{Thrice}}}");
        till.Service.Answer = (_, http) => ReplyAsync(http, till.Paths.Length <= 3 ? 500 : status);
        other.Answer = (request, http)
            => request.Headers.ContainsKey("Actors-Other-Host") ? ReplyAsync(http, 424, "{'code':'no-receipt'}") : ReplyAsync(http, 200);
        Assert.Equal(SagaStatus.Compensated, (await EndAsync(await till.StartAsync())).Status);
        Assert.Equal(undos, other.Requests.Count(request => !request.Headers.ContainsKey("Actors-In-Doubt")));
    }

    [Theory]
    [InlineData(500, 3)]
    [InlineData(303, 1)]
    public async Task Another_host_gets_the_undo_of_a_step_in_doubt_without_a_repeat(int status, int steps)
    {
        await using var other = await Receiver.StartAsync();
        await using var till = await OpenAsync(
            host, $"{{'name':'a','do':{{'url':'SERVICE'}},'undo':{{'url':'{other.Address}'}},'undoRetry':{{'attempts':1}},{Thrice}}}");
        till.Service.Answer = (_, http) => ReplyAsync(http, status);
        Assert.Equal(SagaStatus.Compensated, (await EndAsync(await till.StartAsync())).Status);
        var undo = Assert.Single(other.Requests);
        Assert.Equal(("true", "true"), (undo.Headers["Actors-In-Doubt"], undo.Headers["Actors-Other-Host"]));
        Assert.Equal(steps, till.Paths.Length);
    }

    [Fact]
    public async Task The_repeat_of_an_old_doubt_is_logged()
    {
        await using var till = await OpenAsync(host, Pivot());

        var saga = await RetryDoubtAsync(till, "old-doubt", age: TimeSpan.FromDays(2));

        Assert.Equal(SagaStatus.Completed, (await EndAsync(saga)).Status);
        Assert.Contains("old-doubt", Assert.Single(host.Warnings.With("may have forgotten")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_doubt_of_90_days_is_not_repeated()
    {
        await using var till = await OpenAsync(host, Pivot());

        var saga = await RetryDoubtAsync(till, "expired-doubt", age: TimeSpan.FromDays(90));

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DoubtExpired), await EndAsync(saga));
    }

    private async Task<SagaHandle> RetryDoubtAsync(Till till, string id, TimeSpan age)
    {
        till.Answer((504, ""), (504, ""), (504, ""));
        var saga = await till.StartAsync(id);
        await EndAsync(saga);
        await host.Node.AdvanceAsync(age);
        await ActAsync(saga, SagaVerb.Retry);
        return saga;
    }
}
