using Actors.Sagas;

namespace Actors.Tests.Model.Payments;

/// <summary>The sagas in C#. <see cref="PaymentDocuments"/> has the same in JSON.</summary>
internal static class PaymentClasses
{
    internal const string PlainOrderName = "class-plain-order";

    private static readonly SagaRetry ForDays = new()
    {
        Attempts = 3,
        Delay = TimeSpan.FromDays(1),
        DelayMax = TimeSpan.FromDays(2),
        RetriedCodes = [PaymentBuild.Declined],
    };

    private static readonly SagaRetry ForMinutes = new()
    {
        Attempts = 3,
        Delay = TimeSpan.FromMinutes(30),
        DelayMax = TimeSpan.FromMinutes(30),
    };

    internal static void AddTo(ActorsBuilder actors)
        => actors.AddSaga<Invoice>().AddSaga<OrderById>().AddSaga<OrderByReference>().AddSaga<Payouts>().AddSaga<PlainOrder>();

    private static void BuildOrder(SagaBuilder<Terms> saga, PaymentBuild build, Func<SagaContext<Terms>, HttpCommand> refund) => saga
        .Deadline(TimeSpan.FromDays(2.5))
        .WaitForOptional<Receipt>("confirmed", TimeSpan.FromHours(2))
        .Compensatable("charge", step => step
            .Do(x => build.Charge(x.Id, x.Input.Amount, $"{x.Id}-{x.Refusals}"))
            .Undo(refund)
            .Timeout(PaymentBuild.Timeout)
            .Retry(ForDays)
            .RetryUndo(ForMinutes)
            .ContinueOn(PaymentBuild.Declined))
        .WaitForOptional<Receipt>("packed", TimeSpan.FromHours(5))
        .Pivot("ship", step => step
            .Do(x => build.Charge($"{x.Id}-shipping", x.Input.Amount, $"{x.Id}-shipping"))
            .Timeout(PaymentBuild.Timeout)
            .Retry(ForMinutes));

    [Saga("class-invoice", RetentionDays = 400)]
    private sealed class Invoice(PaymentBuild build) : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga) => saga
            .Pivot("charge", step => step
                .Do(x => build.Charge(x.Id, x.Input.Amount, $"{x.Id}-{x.Refusals}"))
                .Timeout(PaymentBuild.Timeout)
                .Retry(ForDays)
                .Until<Receipt>("paid")
                .ContinueOn(PaymentBuild.Declined));
    }

    [Saga("class-order-by-id", RetentionDays = 400)]
    private sealed class OrderById(PaymentBuild build) : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga)
            => BuildOrder(saga, build, x => build.RefundCharge(x.Result<Receipt>("charge").Id, $"{x.Id}-refund"));
    }

    [Saga("class-order-by-reference", RetentionDays = 400)]
    private sealed class OrderByReference(PaymentBuild build) : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga)
            => BuildOrder(saga, build, x => build.RefundReference(x.Id, $"{x.Id}-refund"));
    }

    /// <summary>An order as one would write it first: it leaves retries to the defaults, and its undo asks before it reads.</summary>
    [Saga(PlainOrderName, RetentionDays = 400)]
    private sealed class PlainOrder(PaymentBuild build) : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga) => saga
            .WaitForOptional<Receipt>("confirmed", TimeSpan.FromSeconds(1))
            .Compensatable("charge", step => step
                .Do(x => Plain(build.Charge(x.Id, x.Input.Amount, x.Id)))
                .Undo(x => Plain(build.RefundCharge(x.HasResult("charge") ? x.Result<Receipt>("charge").Id : "none", $"{x.Id}-refund")))
                .Timeout(PaymentBuild.Timeout))
            .WaitForOptional<Receipt>("packed", TimeSpan.FromHours(5))
            .Pivot("ship", step => step
                .Do(x => Plain(build.Charge($"{x.Id}-shipping", x.Input.Amount, $"{x.Id}-shipping")))
                .Timeout(PaymentBuild.Timeout));

        private static HttpCommand Plain(HttpCommand request) => request with { KeyLifetime = null };
    }

    [Saga("class-payouts", RetentionDays = 400)]
    private sealed class Payouts(PaymentBuild build) : SagaDefinition<Terms>
    {
        protected override void Build(SagaBuilder<Terms> saga) => saga
            .ForEach("payouts", x => x.Input.Items, step => step
                .Do(x => build.Charge(x.Id, x.Item.Amount, $"{x.Id}-{x.Item.Key}"))
                .Undo(x => build.RefundCharge(x.Result<Receipt>("payouts").Id, $"{x.Id}-refund-{x.Index}"))
                .Parallelism(2)
                .Timeout(PaymentBuild.Timeout)
                .Retry(ForMinutes)
                .RetryUndo(ForMinutes))
            .Pivot("fee", step => step
                .Do(x => build.Charge(x.Id, x.Input.Amount, $"{x.Id}-{x.Input.FeeKey}"))
                .Timeout(PaymentBuild.Timeout)
                .Retry(ForMinutes));
    }
}
