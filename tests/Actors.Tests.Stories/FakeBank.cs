using Actors.Entities;
using Actors.Entities.Counters;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;

namespace Actors.Tests.Stories;

/// <summary>
/// A bank on the node's own port, which executes each key once. Its books are the counters <c>ORDER-charges</c> and
/// <c>ORDER-refunds</c>, so they are recorded with the sagas.
/// </summary>
internal sealed class FakeBank(IConfiguration configuration, ActorsClient actors) : IStartupFilter
{
    internal const string Charges = "/bank/charges";
    internal const string Refunds = "/bank/refunds";
    internal const string Declined = "card-declined";

    private bool IsFilling => configuration.GetValue<bool>(FakeProvider.Fails);

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Map(Charges, bank => bank.Run(http => RespondAsync(http, ChargeAsync)));
        app.Map(Refunds, bank => bank.Run(http => RespondAsync(http, RefundAsync)));
        next(app);
    };

    private async Task RespondAsync(HttpContext http, Func<string, string, Task<IResult>> execute)
    {
        var request = (await http.Request.ReadFromJsonAsync<BankRequest>(ActorsJson.Options))!;
        var key = http.Request.Headers["Idempotency-Key"].ToString();
        var result = (IsFilling ? request.Before : request.After) switch
        {
            BankBehavior.Works => await execute(request.Order, key),
            BankBehavior.LosesReplies => await LoseReplyAsync(),
            BankBehavior.DeclinesWith200 => Results.Ok(new { Code = Declined }),
            BankBehavior.DeclinesWith402 => Results.StatusCode(StatusCodes.Status402PaymentRequired),
            BankBehavior.SaysPaid => Results.Conflict(new { Code = "invoice-paid" }),
            BankBehavior.LosesReplyAndSaysPaid => await LoseFirstReplyAsync(),
            BankBehavior.HasMoved => Results.NotFound(),
            _ => Results.InternalServerError(),
        };
        await result.ExecuteAsync(http);

        async Task<IResult> LoseReplyAsync()
        {
            await execute(request.Order, key);
            return Results.InternalServerError();
        }

        async Task<IResult> LoseFirstReplyAsync()
            => await IsChargedAsync(request.Order) ? Results.Conflict(new { Code = "invoice-paid" }) : await LoseReplyAsync();
    }

    private Task<IResult> ChargeAsync(string order, string key) => BookAsync($"{order}-charges", key);

    private async Task<IResult> RefundAsync(string order, string key)
    {
        if (await IsChargedAsync(order)) return await BookAsync($"{order}-refunds", key);
        return Results.Json(new { Code = "no-receipt" }, statusCode: StatusCodes.Status424FailedDependency);
    }

    private async Task<bool> IsChargedAsync(string order)
        => await actors.Entities.Get<Counter>($"{order}-charges").DescribeAsync() is not null;

    private async Task<IResult> BookAsync(string book, string key)
    {
        var options = new ExecuteOptions { RequestId = Uri.EscapeDataString(key) };
        return Results.Ok(await actors.Entities.Get<Counter>(book).ExecuteAsync(new Counter.Add(1), options));
    }
}

internal sealed record BankRequest(string Order, BankBehavior Before, BankBehavior After);

public enum BankBehavior
{
    IsDown,
    Works,
    LosesReplies,
    DeclinesWith200,
    DeclinesWith402,
    SaysPaid,
    LosesReplyAndSaysPaid,
    HasMoved,
}
