using Actors.Sagas;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>An undo that reads the result of its step gets it, also if the step was in doubt.</summary>
public sealed class UndoResultTests(MoneyHost host) : IClassFixture<MoneyHost>
{
    private const string Calls = "'do':{'url':'SERVICE/pay','refusedStatuses':[402]},'undo':{'url':'SERVICE/refund/{{results.pay.id}}'}";

    [Theory]
    [InlineData("", 200, "/pay /pay /refund/c1")]
    [InlineData("", 402, "/pay /pay")]
    [InlineData(",'forEach':'{{input.list}}'", 200, "/pay /pay /refund/c1")]
    [InlineData(",'forEach':'{{input.list}}'", 402, "/pay /pay")]
    public async Task The_doubt_is_decided_first(string more, int status, string expected)
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay',{Calls},{Once}{more}}}");
        till.Answer((504, ""), (status, "{'id':'c1'}"));

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(await till.StartAsync(input: "{'list':[1]}"))).Status);
        Assert.Equal(expected.Split(' '), till.Paths);
    }

    [Fact]
    public async Task A_doubt_that_stays_sends_no_undo()
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay',{Calls},{Once}}}");
        till.Answer((504, ""), (401, ""));

        Assert.Equal((SagaStatus.Stuck, "http-401"), await EndAsync(await till.StartAsync()));
        Assert.Equal(["/pay", "/pay"], till.Paths);
    }

    [Fact]
    public async Task An_undo_that_asks_whether_there_is_a_result_gets_that_of_the_repeat()
    {
        await using var till = await OpenAsync(host);
        till.Answer((504, ""));
        var saga = await till.StartAsync<MoneyHost.Purchase>();
        await AsleepAsync(saga);

        await ActAsync(saga, SagaVerb.Cancel);

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(saga)).Status);
        Assert.Equal(["/charge", "/charge", "/refund/c1"], till.Paths);
    }

    [Fact]
    public async Task A_method_that_undoes_gets_the_result_too()
    {
        await using var till = await OpenAsync(host);

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(await till.StartAsync<MoneyHost.Booking>())).Status);
        Assert.Empty(host.Node.Services.GetRequiredService<MoneyHost.Desk>().Bookings);
    }
}
