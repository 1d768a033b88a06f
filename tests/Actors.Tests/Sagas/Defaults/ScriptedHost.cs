using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Sagas;

/// <summary>A node whose sagas call methods that each test scripts.</summary>
public class ScriptedHost : MoneyHost
{
    internal WarningLog Warnings { get; } = new();

    internal Script Methods => Node.Services.GetRequiredService<Script>();

    private protected override (string Name, string Value)[] Options => [("Actors:Sagas:TakeOversMax", "10")];

    private protected override void Configure(ActorsBuilder actors)
    {
        actors.AddEntity<Coupon>().AddSaga<Plain>().AddSaga<Guarded>().AddSaga<Credited>().AddSaga<Discount>().AddSaga<Restocked>();
        actors.AddSaga<Buggy>().AddSaga<Funded>().AddSaga<Moved>().AddSaga<Slow>().AddSaga<Hourly>().AddSaga<Unread>();
        actors.Services.AddSingleton<Script>().AddSingleton<Ledger>().AddSingleton<ILoggerProvider>(Warnings);
    }

    /// <summary>Starts a saga whose method of this name has a script.</summary>
    internal Task<SagaHandle> StartAsync<TSaga>(string name, Func<StepInvocation, CancellationToken, Task> method)
        where TSaga : SagaDefinition<Sale>
    {
        var id = $"{Guid.NewGuid():N}";
        Methods.Set(id, name, method);
        return Node.Client.Sagas.StartAsync<TSaga>(id, new Sale("http://127.0.0.1", []), cancellationToken: Cancel);
    }

    /// <summary>Moves the clock in steps until a saga is in a state.</summary>
    internal async Task<SagaDescription> PassUntilAsync(SagaHandle saga, TimeSpan step, Func<SagaDescription, bool> holds)
    {
        SagaDescription found = null!;
        await Eventually.HoldsAsync(async () =>
        {
            if (holds(found = await saga.DescribeAsync(Cancel))) return true;
            await Node.AdvanceAsync(step);
            return false;
        });
        return found;
    }

    /// <summary>The methods of one saga, by name. One without a script succeeds.</summary>
    internal sealed class Script
    {
        private readonly ConcurrentDictionary<(string Saga, string Name), Func<StepInvocation, CancellationToken, Task>> _methods = [];
        private readonly ConcurrentQueue<(string Saga, string Name, string Key)> _calls = [];

        internal void Set(string saga, string name, Func<StepInvocation, CancellationToken, Task> method)
            => _methods[(saga, name)] = method;

        internal string[] CallsOf(string saga) => [.. _calls.Where(call => call.Saga == saga).Select(call => call.Name)];

        internal string[] KeysOf(string saga, string name)
            => [.. _calls.Where(call => call.Saga == saga && call.Name == name).Select(call => call.Key)];

        internal Task<Receipt> CallAsync(SagaContext<Sale> x, string name) => RunAsync(x, name, CancellationToken.None);

        internal async Task<Receipt> RunAsync(SagaContext<Sale> x, string name, CancellationToken cancellationToken)
        {
            _calls.Enqueue((x.Id, name, x.Invocation.IdempotencyKey));
            if (_methods.TryGetValue((x.Id, name), out var method)) await method(x.Invocation, cancellationToken);
            return new Receipt("c1");
        }
    }

    /// <summary>Another service than <see cref="Script"/>.</summary>
    internal sealed class Ledger(Script script)
    {
        internal Task CreditAsync(SagaContext<Sale> x) => script.CallAsync(x, "credit");
    }

    /// <summary>It declares nothing about retries or keys.</summary>
    [Saga("plain")]
    public sealed class Plain : SagaDefinition<Sale>
    {
        private static readonly StepResult<Receipt> Charge = new("charge");

        protected override void Build(SagaBuilder<Sale> saga) => saga
            .Compensatable(Charge, step => step
                .Do<Script>((script, x, token) => script.RunAsync(x, "charge", token))
                .Undo<Script>((script, x, _) => script.CallAsync(x, "refund")))
            .Pivot("ship", step => step.Do<Script>((script, x, _) => script.CallAsync(x, $"ship-{x.Result(Charge).Id}")));
    }

    [Saga("slow")]
    public sealed class Slow : SagaDefinition<Sale>
    {
        protected override void Build(SagaBuilder<Sale> saga) => saga.Compensatable("charge", step => step
            .Do<Script>((script, x, token) => script.RunAsync(x, "charge", token))
            .Undo<Script>((script, x, _) => script.CallAsync(x, "refund"))
            .Timeout(TimeSpan.FromHours(1)));
    }

    [Saga("hourly")]
    public sealed class Hourly : SagaDefinition<Sale>
    {
        protected override void Build(SagaBuilder<Sale> saga) => saga.Pivot("charge", step => step
            .Do<Script>((script, x, _) => script.CallAsync(x, "charge"))
            .Retry(new SagaRetry { Delay = TimeSpan.FromHours(1), DelayMax = TimeSpan.FromHours(1) }));
    }

    /// <summary>Its result has a handle, through which a parent or a caller can read it.</summary>
    [Saga("unread")]
    public sealed class Unread : SagaDefinition<Sale>
    {
        protected override void Build(SagaBuilder<Sale> saga) => saga.Pivot(new StepResult<Receipt>("charge"), step => step
            .Do(x => HttpCommand.Post($"{x.Input.Service}/charge"))
            .Retry(new SagaRetry { Attempts = 1 }));
    }

    [Saga("guarded")]
    public sealed class Guarded : SagaDefinition<Sale>
    {
        private static readonly StepResult<Receipt> Charge = new("charge");

        protected override void Build(SagaBuilder<Sale> saga) => saga.Compensatable(Charge, step => step
            .Do<Script>((script, x, _) => script.CallAsync(x, "charge"))
            .Undo<Script>((script, x, _) => x.HasResult(Charge) ? script.CallAsync(x, $"refund-{x.Result(Charge).Id}") : Task.CompletedTask)
            .Retry(new SagaRetry { Attempts = 1 }));
    }

    /// <summary>A request that a method undoes.</summary>
    [Saga("credited")]
    public sealed class Credited : SagaDefinition<Sale>
    {
        protected override void Build(SagaBuilder<Sale> saga) => saga.Compensatable("charge", step => step
            .Do(x => HttpCommand.Post($"{x.Input.Service}/charge") with { RefusedStatuses = [402] })
            .Undo<Ledger>((ledger, x, _) => ledger.CreditAsync(x))
            .Retry(new SagaRetry { Attempts = 1 }));
    }

    /// <summary>A method that another service undoes.</summary>
    [Saga("moved")]
    public sealed class Moved : SagaDefinition<Sale>
    {
        protected override void Build(SagaBuilder<Sale> saga) => saga.Compensatable("charge", step => step
            .Do<Script>((script, x, _) => script.CallAsync(x, "charge"))
            .Undo<Ledger>((ledger, x, _) => ledger.CreditAsync(x))
            .Retry(new SagaRetry { Attempts = 1 }));
    }

    [Saga("discount")]
    public sealed class Discount : SagaDefinition<Sale>
    {
        protected override void Build(SagaBuilder<Sale> saga) => saga
            .Compensatable("coupon", step => step
                .Do<Coupon>(x => x.Input.Payees[0], _ => new UseCoupon())
                .Undo<Ledger>((ledger, x, _) => ledger.CreditAsync(x)))
            .FailIf("sold-out", _ => true);
    }

    [Saga("restocked")]
    public sealed class Restocked : SagaDefinition<Sale>
    {
        protected override void Build(SagaBuilder<Sale> saga) => saga.Pivot("ship", step => step
            .Do<Script>((script, x, _) => script.CallAsync(x, "ship"))
            .Retry(new SagaRetry { Attempts = 3, Delay = TimeSpan.FromMilliseconds(1), RetriedCodes = ["out-of-stock"] }));
    }

    /// <summary>It retries a refusal, and leaves the number of attempts open.</summary>
    [Saga("funded")]
    public sealed class Funded : SagaDefinition<Sale>
    {
        private static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(1);

        protected override void Build(SagaBuilder<Sale> saga) => saga.Compensatable("charge", step => step
            .Do<Script>((script, x, _) => script.CallAsync(x, "charge"))
            .Undo<Script>((script, x, _) => script.CallAsync(x, "refund"))
            .Retry(new SagaRetry { Delay = Quick, DelayMax = Quick, RetriedCodes = ["no-funds"] }));
    }

    [Saga("buggy")]
    public sealed class Buggy : SagaDefinition<Sale>
    {
        protected override void Build(SagaBuilder<Sale> saga) => saga
            .Compensatable("charge", step => step
                .Do<Script>((script, x, _) => script.CallAsync(x, "charge"))
                .Undo<Script>((script, x, _) => script.CallAsync(x, "refund")))
            .Pivot("ship", step => step.Do(x => HttpCommand.Post($"{x.Input.Service}/ship/{x.Input.Payees[0]}")));
    }

    public sealed record CouponState
    {
        public bool IsUsed { get; init; }
    }

    public sealed record UseCoupon : ICommand<Coupon, bool>;

    [Entity("coupon")]
    public sealed class Coupon : Entity<CouponState>, IHandle<UseCoupon, bool>
    {
        public HandlerResult<bool> Handle(UseCoupon command)
            => State.IsUsed ? Reply(false) : Update(new CouponState { IsUsed = true }, true);
    }
}

[CollectionDefinition(nameof(ScriptedHost))]
public sealed class ScriptedHostUsers : ICollectionFixture<ScriptedHost>;
