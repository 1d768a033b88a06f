using Actors.Commands;
using Actors.Outbound;
using Actors.Sagas;
using Actors.Sagas.Targets;

namespace Actors.Tests.Sagas;

/// <summary>What the body of a response proves. Its JSON has ' for ".</summary>
public sealed class ServiceReplyTests
{
    private const string Done = "done";
    private const string Unexpected = "doubt unexpected-reply";
    private const string Page = "<!DOCTYPE html><html>We are back soon.</html>";
    private const string InUse = "{'error':{'code':'idempotency_key_in_use'}}";

    private static readonly HttpCommand Plain = HttpCommand.Post("https://a.example/");
    private static readonly HttpCommand WithErrors = Plain with { RefusalCodePath = "error.code", RefusedCodes = ["card_declined"] };

    private static readonly HttpCommand Declared = WithErrors with
    {
        DoneCodePath = "status",
        DoneCodes = ["succeeded", "0", "true"],
        DoneStatuses = [404],
        RefusedCodes = ["failed", "card_declined"],
    };

    private static readonly HttpAttempt First = new()
    {
        IdempotencyKey = "k",
        Destination = "pay/charge/do/a.example",
        Timeout = TimeSpan.FromSeconds(1),
        InDoubt = false,
        IsRetry = false,
        IsForced = false,
        InProgressFor = TimeSpan.Zero,
        ResultUse = ResultUse.Stored,
        Values = [],
    };

    private static readonly HttpAttempt Repeat = First with { InDoubt = true };
    private static readonly HttpAttempt Undo = First with { ResultUse = ResultUse.Discarded };

    [Theory]
    [InlineData(200, "{'status':'succeeded'}", Done)]
    [InlineData(201, "{'status':0}", Done)]
    [InlineData(200, "{'status':true}", Done)]
    [InlineData(404, "", Done)]
    [InlineData(200, "{'status':'failed'}", "refused failed")]
    [InlineData(200, "{'status':'failed','error':{'code':'no_funds'}}", "refused no_funds")]
    [InlineData(200, "{'error':{'code':'card_declined'}}", "refused card_declined")]
    [InlineData(200, "{'status':'pending'}", Unexpected)]
    [InlineData(200, "{'status':'Succeeded'}", Unexpected)]
    [InlineData(200, "{'status':false}", Unexpected)]
    [InlineData(200, "{'status':['succeeded']}", Unexpected)]
    [InlineData(200, "{'status':'failed','status':'succeeded'}", Unexpected)]
    [InlineData(200, "{'status':'succeeded','error':{'code':'card_declined'}}", Unexpected)]
    [InlineData(200, "{'status':'succeeded'", Unexpected)]
    [InlineData(200, "{}", Unexpected)]
    [InlineData(200, Page, Unexpected)]
    [InlineData(204, "", Unexpected)]
    [InlineData(202, "{'status':'succeeded'}", "doubt under-way")]
    [InlineData(500, "{'status':'succeeded'}", "doubt http-500")]
    public void Only_a_declared_success_is_done_for_steps_and_undos(int status, string body, string expected)
    {
        foreach (var attempt in new[] { First, Repeat, Undo }) Assert.Equal(expected, Read(Declared, attempt, status, body));
    }

    [Fact]
    public void A_status_that_is_listed_as_done_needs_no_body()
        => Assert.Equal(Done, Read(Declared with { DoneStatuses = [204] }, Undo, 204, ""));

    [Fact]
    public void A_refused_code_counts_in_a_200_without_a_path()
        => Assert.Equal("refused failed", Read(Plain with { RefusedCodes = ["failed"] }, First, 200, "{'code':'failed'}"));

    [Fact]
    public void An_undo_without_a_path_for_refusals_needs_its_success_too()
        => Assert.Equal(Unexpected, Read(Declared with { RefusalCodePath = null }, Undo, 200, "{'code':'failed'}"));

    [Fact]
    public void The_outcome_of_a_success_ends_no_doubt_in_an_error()
        => Assert.Equal("doubt http-409", Read(Declared, Repeat, 409, "{'status':'failed'}"));

    [Fact]
    public void A_refusal_has_the_code_that_its_step_lists()
    {
        var attempt = First with { ListedCodes = ["failed"] };

        Assert.Equal("refused failed", Read(Declared, attempt, 200, "{'status':'failed','error':{'code':'no_funds'}}"));
    }

    [Theory]
    [InlineData("{'id':'c1'}", Done)]
    [InlineData("{'error':null}", Done)]
    [InlineData("{'error':{'code':''}}", Done)]
    [InlineData("", Done)]
    [InlineData("{'error':{'code':'insufficient_funds'}}", Unexpected)]
    [InlineData("OK", Unexpected)]
    [InlineData(Page, Unexpected)]
    public void A_request_that_only_locates_its_refusals_needs_a_body_without_a_code(string body, string expected)
    {
        foreach (var attempt in new[] { First, Undo }) Assert.Equal(expected, Read(WithErrors, attempt, 200, body));
    }

    [Fact]
    public void A_declared_status_accepts_a_body_that_is_no_JSON()
        => Assert.Equal(Done, Read(WithErrors with { DoneStatuses = [200] }, First, 200, Page));

    [Theory]
    [InlineData(409, "{'code':'invoice-paid'}")]
    [InlineData(409, "{'code':'already-locked'}")]
    [InlineData(409, "{'detail':'The request is in progress.'}")]
    [InlineData(409, InUse)]
    [InlineData(422, "{'code':'no-rooms'}")]
    [InlineData(422, "")]
    public void No_wording_changes_what_an_undeclared_conflict_means(int status, string body)
        => Assert.Equal($"doubt http-{status}", Read(Plain, Repeat, status, body));

    [Fact]
    public void An_undeclared_402_is_a_refusal_but_ends_no_doubt()
    {
        Assert.Equal("refused http-402", Read(Plain, First, 402, ""));
        Assert.Equal("turned away http-402", Read(Plain, Repeat, 402, ""));
    }

    [Fact]
    public void Wording_keeps_a_request_in_progress_from_counting_as_done()
        => Assert.Equal("doubt under-way", Read(Plain with { DoneStatuses = [409] }, Repeat, 409, InUse));

    [Theory]
    [InlineData(409, "doubt under-way")]
    [InlineData(422, "doubt request-changed")]
    public void Wording_keeps_the_key_of_an_earlier_saga_from_counting_as_refused(int status, string expected)
        => Assert.Equal(expected, Read(Plain, First with { HasStableKey = true }, status, InUse));

    private static ServiceReply ReplyOf(HttpCommand request, HttpAttempt attempt, int status, string body)
    {
        using var response = new HttpResponseMessage();
        var reply = new OutboundReply(status, body.Replace('\'', '"')) { Headers = response.Headers };
        var sent = new SagaCommand(SagaCommand.HttpKind, request.Address, request.Method, "") { Http = request, Attempt = attempt };
        return new ServiceReply(reply, sent, new SagaOptions());
    }

    private static string Read(HttpCommand request, HttpAttempt attempt, int status, string body)
    {
        if (ReplyOf(request, attempt, status, body).Read() is not CommandReply.Refused { Refusal: var refusal }) return Done;

        return refusal.Code switch
        {
            ActorsErrorCode.OutcomeUnknown => $"doubt {refusal.Reason}",
            ActorsErrorCode.CommandRefused => $"refused {refusal.Reason}",
            _ => $"turned away {refusal.Reason}",
        };
    }
}
