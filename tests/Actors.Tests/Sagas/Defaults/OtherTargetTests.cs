using Actors.Sagas;
using static Actors.Tests.Sagas.ScriptedHost;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>Another service is not trusted to know whether a step in doubt has run.</summary>
[Collection(nameof(ScriptedHost))]
public sealed class OtherTargetTests(ScriptedHost host)
{
    [Fact]
    public async Task Another_service_does_not_undo_a_method_that_never_ran()
    {
        var saga = await host.StartAsync<Moved>(
            "charge", (call, _) => throw (call.IsInDoubt ? new StepRefusedException("declined", "No.") : new IOException("Down.")));

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(saga)).Status);
        Assert.Equal(["charge", "charge"], host.Methods.CallsOf(saga.Id));
    }

    [Fact]
    public async Task Another_host_does_not_undo_a_request_that_never_ran()
    {
        await using var other = await OpenAsync(host);
        var calls = $"'do':{{'url':'SERVICE/pay','refusedStatuses':[402]}},'undo':{{'url':'{other.Service.Address}'}}";
        await using var till = await OpenAsync(host, $"{{'name':'pay',{calls},{Once}}}");
        till.Answer((503, ""), (402, ""));

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(await till.StartAsync())).Status);
        Assert.Empty(other.Paths);
    }

    [Fact]
    public async Task Another_host_undoes_a_request_after_its_repeat_has_succeeded()
    {
        await using var other = await OpenAsync(host);
        var calls = $"'do':{{'url':'SERVICE/pay'}},'undo':{{'url':'{other.Service.Address}'}}";
        await using var till = await OpenAsync(host, $"{{'name':'pay',{calls},{Once}}}");
        till.Answer((503, ""));

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(await till.StartAsync())).Status);
        Assert.Equal(["/pay", "/pay"], till.Paths);
        Assert.DoesNotContain("Actors-In-Doubt", Assert.Single(other.Service.Requests).Headers.Keys);
    }
}
