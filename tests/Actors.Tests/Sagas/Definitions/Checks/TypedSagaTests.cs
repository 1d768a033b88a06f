using Actors.Commands;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Security;
using Actors.Tests.Support;
using Microsoft.CSharp.RuntimeBinder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Shop;

namespace Actors.Tests.Sagas.Checks;

/// <summary>Sagas with a typed input, and with handles for their results and signals.</summary>
public sealed class TypedSagaTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_saga_is_started_signalled_and_read_by_its_types_beside_one_with_a_warning()
    {
        using var log = new Telltale();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Stock>().AddSaga<Bill>().AddSaga<Doubtful>(),
            silo => silo.Services.AddSingleton<Numbers>().AddSingleton<ILoggerProvider>(log));
        var invoice = new Invoice("i-1", ["apple", "pear"]);
        var early = host.Client.Sagas.Get<Bill>("early");

        await early.SignalOrStartAsync(Bill.Paid, new Transfer(5), invoice with { Lines = [] }, cancellationToken: Cancel);
        var late = await host.Client.Sagas.StartAsync("late", invoice, cancellationToken: Cancel);
        var waiting = await Eventually.ReadAsync(() => late.DescribeAsync(Cancel), saga => saga.Step == Bill.Paid.Name);
        await late.SignalAsync(Bill.Paid, new Transfer(3), Cancel);

        var done = await late.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal((7, 3), (done.ResultOf(Bill.Number), done.ResultOf(Bill.Paid).Cents));
        Assert.Equal([10, 10], done.ResultOf(Bill.Levels).Select(level => level.Available));
        Assert.Equal(5, (await early.WaitAsync(Eventually.DefaultTimeout, Cancel)).ResultOf(Bill.Paid).Cents);
        Assert.Equal((true, false), (waiting.HasResult(Bill.Number), waiting.HasResult(Bill.Paid)));
        var absent = Assert.Throws<InvalidOperationException>(() => waiting.ResultOf(Bill.Paid));
        Assert.Contains("has no result 'paid'", absent.Message, StringComparison.Ordinal);
        var mistyped = Assert.Throws<InvalidOperationException>(() => done.ResultOf(new StepResult<string>("number")));
        Assert.Contains("is no string", mistyped.Message, StringComparison.Ordinal);
        var warning = Assert.Single(host.SagaWarnings);
        Assert.Contains("Doubtful has a mistake. The step 'ask' reads 'aproval'", warning, StringComparison.Ordinal);
        Assert.Contains(log.Told, line => line.Contains(warning, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(typeof(Misspelt), "Misspelt is invalid. The step 'mail' reads 'numbr'")]
    [InlineData(typeof(Stray), "has the input Invoice, which starts another saga: Bill. Let it implement ISagaInput<Stray>.")]
    public void A_silo_does_not_start_with_a_class_whose_sagas_cannot_work(Type saga, string fault)
        => Assert.Contains(fault, Assert.Single(SuiteSagas.Register(saga).Faults), StringComparison.Ordinal);

    [Fact]
    public void Versions_of_a_saga_share_an_input()
        => Assert.Empty(SuiteSagas.Register(typeof(Bill), typeof(FirstBill)).Faults);

    [Fact]
    public void The_sample_has_no_finding()
    {
        var classes = typeof(Stock).Assembly.GetTypes().Where(SagaActorsBuilderExtensions.IsDefinition);
        var registry = SuiteSagas.Register(classes);
        Assert.Empty(registry.Faults.Concat(registry.Warnings));
    }

    /// <summary>The binder of <c>dynamic</c> resolves overloads by the compiler's rules.</summary>
    [Fact]
    public void A_command_with_another_reply_than_the_handle_does_not_compile()
    {
        Func<SagaContext<Invoice>, string> key = x => x.Id;
        Func<SagaContext<Invoice>, ICommand<Stock, StockLevel>> restock = _ => new Restock(1);
        new SagaBuilder<Invoice>()
            .Query(new StepResult<StockLevel>("right"), step => ((dynamic)step).Do<Stock>(key, restock))
            .Query(new StepResult<long>("wrong"), step
                => Assert.Throws<RuntimeBinderException>(() => ((dynamic)step).Do<Stock>(key, restock)));
    }

    public sealed record Transfer(int Cents);

    [Saga("bill", Version = 2)]
    public sealed class Bill : SagaDefinition<Invoice>
    {
        public static readonly StepResult<long> Number = new("number");
        public static readonly SagaSignal<Transfer> Paid = new("paid");
        public static readonly StepResult<StockLevel[]> Levels = new("levels");

        protected override void Build(SagaBuilder<Invoice> saga) => saga
            .Pivot(Number, step => step.Do<Numbers>((numbers, _, _) => Task.FromResult(numbers.Next)))
            .WaitFor(Paid, TimeSpan.FromDays(1))
            .ForEach(Levels, x => x.Input.Lines, step => step
                .Do<Stock>(x => x.Item, x => new Restock((int)x.Result(Number) + x.Result(Paid).Cents)));
    }

    [Saga("bill")]
    private sealed class FirstBill : SagaDefinition<Invoice>
    {
        protected override void Build(SagaBuilder<Invoice> saga) => saga.WaitFor(Bill.Paid, TimeSpan.FromDays(1));
    }

    [Saga("stray")]
    private sealed class Stray : SagaDefinition<Invoice>
    {
        protected override void Build(SagaBuilder<Invoice> saga) => saga.WaitFor(Bill.Paid, TimeSpan.FromDays(1));
    }

    [Saga("misspelt")]
    private sealed class Misspelt : SagaDefinition<Transfer>
    {
        protected override void Build(SagaBuilder<Transfer> saga) => saga
            .Pivot("number", step => step.Do<Numbers, long>((numbers, _, _) => Task.FromResult(numbers.Next)))
            .Retriable("mail", step => step.Do(x => HttpCommand.Post("http://127.0.0.1/mails", new { Number = x.Result<long>("numbr") })));
    }

    [Saga("doubtful")]
    private sealed class Doubtful : SagaDefinition<Transfer>
    {
        protected override void Build(SagaBuilder<Transfer> saga) => saga.When("ask", x => x.HasResult("aproval"), _ => { });
    }
}

public sealed record Invoice(string Id, string[] Lines) : ISagaInput<TypedSagaTests.Bill>;

public sealed class Numbers
{
    public long Next { get; } = 7;
}
