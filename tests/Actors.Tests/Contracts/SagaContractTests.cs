using System.Text.Json.Nodes;
using Actors.Entities;
using Actors.Sagas;
using Actors.Testing;
using Actors.Testing.Contracts;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Contracts;

/// <summary>What the contract test finds in saga classes.</summary>
public sealed class SagaContractTests : IDisposable
{
    private static readonly HttpCommand Request = HttpCommand.Post("https://a.example/");

    private readonly TempFolder _folder = new();

    private ContractFile Contract => new(_folder.Combine("contracts.json"));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(typeof(OneStep), typeof(TwoSteps), "The steps of 'saga signup 1' have changed")]
    [InlineData(typeof(OneStep), typeof(WithServices), "The steps of 'saga signup 1' have changed")]
    [InlineData(typeof(OneStep), typeof(SecondVersion), "Keep the class of version 1 while its sagas run")]
    [InlineData(typeof(Superseded), typeof(SecondVersion), "Keep the class of version 1 while its sagas run")]
    [InlineData(typeof(OneStep), typeof(Demanding), "can no longer be checked")]
    [InlineData(typeof(Handled<Before>), typeof(Handled<After>), "no longer stores 'cents'")]
    [InlineData(typeof(Called<Before>), typeof(Called<After>), "no longer stores 'cents'")]
    [InlineData(typeof(Called<FieldBefore>), typeof(Called<FieldAfter>), "no longer stores 'cents'")]
    [InlineData(typeof(Called<(long, string)>), typeof(Called<(string, long)>), "was stored as long")]
    [InlineData(typeof(Signalled<Before>), typeof(Signalled<After>), "no longer stores 'cents'")]
    [InlineData(typeof(Signalled<FieldBefore>), typeof(Signalled<FieldAfter>), "no longer stores 'cents'")]
    [InlineData(typeof(Looped<Before>), typeof(Looped<After>), "no longer stores 'cents'")]
    [InlineData(typeof(Emitting<Before>), typeof(Emitting<After>), "'event before' was not found")]
    public void A_change_that_running_sagas_cannot_follow_fails(Type before, Type after, string expected)
    {
        Fails(before);

        Assert.Contains(expected, Fails(after), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(typeof(Retimed))]
    [InlineData(typeof(OneStep), typeof(SecondVersion))]
    [InlineData(typeof(Superseded), typeof(TwoSteps))]
    public void A_change_that_keeps_the_old_steps_passes(params Type[] build)
    {
        Fails(typeof(OneStep));

        ActorsContracts.Verify(build, Contract, mayRecord: true);
        ActorsContracts.Verify(build, Contract, mayRecord: false);
    }

    [Fact]
    public void The_file_of_a_release_passes_and_gains_the_new_entries()
    {
        File.WriteAllText(Contract.Path, """{"stored": {"saga signup 1: input": "Empty"}, "types": {"Empty": {}}}""");

        ActorsContracts.Verify([typeof(Signalled<Before>)], Contract, mayRecord: true);

        var recorded = JsonNode.Parse(File.ReadAllText(Contract.Path))!;
        Assert.Equal("Before", (string?)recorded["stored"]!["saga signup 1: signal paid"]);
        Assert.Equal("paid, mail", (string?)Assert.Single(recorded["steps"]!.AsObject()).Value);
    }

    [Fact]
    public void A_class_that_cannot_be_created_is_reported_once_and_stays_listed()
    {
        File.WriteAllText(Contract.Path, """{"stored": {"saga signup 1: input": "Empty"}, "types": {"Empty": {}}}""");

        Assert.Contains("Pass the application's services", Fails(typeof(Demanding)), StringComparison.Ordinal);

        ActorsContracts.Verify([typeof(Demanding)], Contract, mayRecord: false);
        Assert.NotNull(JsonNode.Parse(File.ReadAllText(Contract.Path))!["unchecked"]!["saga signup 1"]);
    }

    [Fact]
    public void A_class_is_created_with_the_services_that_the_test_passes()
    {
        using var services = new ServiceCollection().AddSingleton(new Mailer()).BuildServiceProvider();
        Fails(typeof(OneStep));

        ActorsContracts.Verify([typeof(Demanding)], Contract, mayRecord: false, services);
    }

    [Fact]
    public void An_event_without_a_record_is_listed_as_unchecked()
    {
        Assert.Throws<ActorsContractException>(() => ActorsContracts.Verify([typeof(OneStep), typeof(Vague)], Contract, mayRecord: true));

        Assert.EndsWith(nameof(Vague), Assert.Single(Contract.Read()!.Unchecked!).Key, StringComparison.Ordinal);
    }

    private string Fails(Type saga)
        => Assert.Throws<ActorsContractException>(() => ActorsContracts.Verify([saga], Contract, mayRecord: true)).Message;

    internal sealed record Before(long Cents);

    internal sealed record After(long Amount);

    internal sealed class FieldBefore
    {
        public long Cents = 1;
    }

    internal sealed class FieldAfter
    {
        public long Amount = 1;
    }

    internal static class Vague
    {
        internal static HandlerResult<int> Tell(HandlerResult<int> result, object data) => result.Emit(data);
    }

    internal sealed class Mailer
    {
        public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(5);
    }

    [Saga("signup")]
    private sealed class OneStep : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga) => saga.Pivot("bill", step => step.Do(_ => Request));
    }

    [Saga("signup", Superseded = true)]
    private sealed class Superseded : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga) => saga.Pivot("bill", step => step.Do(_ => Request));
    }

    [Saga("signup")]
    private sealed class Retimed(IOptions<Mailer> options) : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga)
            => saga.Pivot("bill", step => step.Do(_ => Request).Timeout(options.Value.Timeout));
    }

    [Saga("signup")]
    private sealed class Demanding(Mailer mailer) : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga) => saga.Pivot("bill", step => step.Do(_ => Request).Timeout(mailer.Timeout));
    }

    [Saga("signup")]
    private sealed class WithServices(Mailer mailer) : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga) => saga.Pivot("mail", step => step.Do(_ => Request with { Body = mailer }));
    }

    [Saga("signup")]
    private class TwoSteps : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga) => saga
            .Pivot("bill", step => step.Do(_ => Request))
            .Retriable("mail", step => step.Do(_ => Request));
    }

    [Saga("signup", Version = 2)]
    private sealed class SecondVersion : TwoSteps;

    [Saga("signup")]
    private sealed class Handled<T> : SagaDefinition<Empty>
        where T : notnull
    {
        protected override void Build(SagaBuilder<Empty> saga) => saga.Pivot(new StepResult<T>("bill"), step => step.Do(_ => Request));
    }

    [Saga("signup")]
    private sealed class Called<T> : SagaDefinition<Empty>
    {
        protected override void Build(SagaBuilder<Empty> saga)
            => saga.Pivot("bill", step => step.Do<Mailer, T>((_, _, _) => Task.FromResult(default(T)!)));
    }

    [Saga("signup")]
    private sealed class Signalled<T> : SagaDefinition<Empty>
        where T : class
    {
        protected override void Build(SagaBuilder<Empty> saga) => saga
            .WaitFor(new SagaSignal<T>("paid"), TimeSpan.FromDays(1))
            .Pivot("mail", step => step.Do(_ => Request));
    }

    [Saga("signup")]
    private sealed class Looped<T> : SagaDefinition<Empty>
        where T : notnull
    {
        protected override void Build(SagaBuilder<Empty> saga)
            => saga.ForEach("bill", _ => Array.Empty<T>(), step => step.Do(_ => Request).Undo(_ => Request));
    }

    [Saga("signup")]
    private sealed class Emitting<T> : SagaDefinition<Empty>
        where T : notnull
    {
        protected override void Build(SagaBuilder<Empty> saga) => saga.Emit(_ => default(T)!, "tell");
    }
}
