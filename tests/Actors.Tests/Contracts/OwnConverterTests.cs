using System.Text.Json;
using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Sagas;
using Actors.Testing;
using Actors.Testing.Contracts;
using Actors.Tests.Support;
using NodaTime;

namespace Actors.Tests.Contracts;

/// <summary>This assembly registers Noda Time's converters with <see cref="NodaConvertersAttribute"/>.</summary>
public sealed class OwnConverterTests
{
    private static readonly Instant Noon = Instant.FromUtc(2031, 5, 4, 12, 0);
    private static readonly LocalDate Day = new(2031, 5, 4);

    [Fact]
    public void A_process_without_a_silo_writes_and_reads_with_the_converters()
    {
        var json = ActorsJson.WriteRequest(new Visit(Noon, Until: Noon, new() { [Day] = Duration.FromHours(1) }));
        var read = ActorsJson.Read<Visit>(json);

        Assert.Equal("""{"at":"2031-05-04T12:00:00Z","until":"2031-05-04T12:00:00Z","stays":{"2031-05-04":"1:00:00"}}""", json);
        Assert.Equal((Noon, Noon, Duration.FromHours(1)), (read.At, read.Until, read.Stays[Day]));
    }

    [Fact]
    [SecondTier]
    public async Task Entities_and_sagas_keep_the_values_also_in_a_second_host()
    {
        await using var first = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Diary>());
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Diary>().AddSaga<Plan>());

        var saga = await host.Client.Sagas.StartAsync("p", new PlanInput([Noon]), cancellationToken: Cancel);
        await saga.SignalAsync(Plan.Moved, new Holder<Instant>(Noon + Duration.FromDays(1)), Cancel);
        var ended = await saga.ResultAsync(Cancel).WaitAsync(TimeSpan.FromMinutes(1), Cancel);
        await host.RestartAsync(crash: true);

        Assert.Equal(Noon + Duration.FromDays(1), ended.ResultOf(Plan.Entered));
        Assert.Equal(Noon, (await host.Client.Entities.Get<Diary>("item").DescribeAsync(Cancel))!.State.Last);
        var events = await host.Client.Events.ReadAsync(new() { After = "", Kind = "entity/noda-diary" }, Cancel);
        Assert.Equal("""{"at":"2031-05-04T12:00:00Z"}""", events.Events[0].Data);
        Assert.Contains("2031-05-04T12:00:00Z", await host.Http.GetStringAsync("/v1/entities/noda-diary/item", Cancel));
        Assert.Contains("noda-diary", await host.Http.GetStringAsync("/v1/entity-types", Cancel));
    }

    [Fact]
    public void The_contract_test_takes_the_values_for_single_ones()
    {
        using var folder = new TempFolder();
        var file = new ContractFile(folder.Combine("contracts.json"));
        Type[] types = [typeof(Diary), typeof(Plan)];
        Assert.Throws<ActorsContractException>(() => ActorsContracts.Verify(types, file, mayRecord: true));

        ActorsContracts.Verify(types, file, mayRecord: false);

        Assert.Equal("custom(Instant)", file.Read()!.Types[nameof(DiaryState)].Members!["last"]);
    }

    [Theory]
    [InlineData(typeof(Starts<long>), typeof(Starts<Instant>), "replace 'long' with 'custom(Instant)'")]
    [InlineData(typeof(Starts<int>), typeof(Starts<LocalDate?>), "replace 'int' with 'custom(LocalDate)'")]
    [InlineData(typeof(Starts<Instant>), typeof(Starts<LocalDate>), "replace 'custom(Instant)' with 'custom(LocalDate)'")]
    [InlineData(typeof(Starts<Instant[]>), typeof(Starts<List<LocalDate>>), "replace 'custom(Instant)' with 'custom(LocalDate)'")]
    [InlineData(typeof(Starts<Dictionary<int, int>>), typeof(Starts<Dictionary<LocalDate, int>>), "A key of")]
    [InlineData(typeof(Starts<Instant?>), typeof(Starts<Instant>), "can be stored as null")]
    public void A_change_to_a_type_with_a_converter_fails_the_contract_test(Type before, Type after, string expected)
    {
        using var folder = new TempFolder();
        var file = new ContractFile(folder.Combine("contracts.json"));
        Assert.Throws<ActorsContractException>(() => ActorsContracts.Verify([before], file, mayRecord: true));

        var failure = Assert.Throws<ActorsContractException>(() => ActorsContracts.Verify([after], file, mayRecord: true));

        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("custom")]
    [InlineData("custom(Instant)")]
    [InlineData("Instant")]
    public void A_contract_that_has_the_same_type_or_an_unnamed_one_passes(string recorded)
    {
        using var folder = new TempFolder();
        var file = new ContractFile(folder.Combine("contracts.json"));
        File.WriteAllText(file.Path, $$"""
            {"stored": {"saga starts 1: input": "Input"}, "types": {"Instant": {}, "Input": {
                "members": {"value": "{{recorded}}"}, "required": ["value"] } } }
            """);

        ActorsContracts.Verify([typeof(Starts<Instant>)], file, mayRecord: true);
    }

    [Theory]
    [InlineData(typeof(Holder<Instant>))]
    [InlineData(typeof(Holder<LocalDate?>))]
    [InlineData(typeof(Holder<Interval[]>))]
    [InlineData(typeof(Holder<ZonedDateTime>))]
    [InlineData(typeof(Holder<Period>))]
    [InlineData(typeof(Holder<DateTimeZone>))]
    public void A_type_of_a_library_is_refused_by_the_name_of_the_own_member_until_it_has_a_converter(Type type)
    {
        var fault = Assert.Single(JsonRoundTrip.Explain(type, JsonSerializerOptions.Web));

        Assert.StartsWith("'Value' of Holder", fault, StringComparison.Ordinal);
        Assert.Contains(nameof(JsonConvertersAttribute), fault, StringComparison.Ordinal);
        Assert.Empty(JsonRoundTrip.Explain(type, StateJson.Options));
    }

    internal sealed record Holder<T>(T Value);

    internal sealed record Visit(Instant At, Instant? Until, Dictionary<LocalDate, Duration> Stays);

    internal sealed record DiaryState(Instant Last)
    {
        public DiaryState() : this(default(Instant))
        {
        }
    }

    internal sealed record Enter(Instant At) : ICommand<Diary, Instant>;

    internal sealed record DiaryEntered(Instant At);

    internal sealed record PlanInput(Instant[] Times) : ISagaInput<Plan>;

    [Saga("starts")]
    private sealed class Starts<T> : SagaDefinition<Holder<T>>
    {
        protected override void Build(SagaBuilder<Holder<T>> saga)
            => saga.Pivot("call", step => step.Do(_ => HttpCommand.Post("https://a.example/")));
    }

    [Entity("noda-diary")]
    internal sealed class Diary : Entity<DiaryState>, IHandle<Enter, Instant>
    {
        public HandlerResult<Instant> Handle(Enter command)
            => Update(new DiaryState(command.At), command.At).Emit(new DiaryEntered(command.At));
    }

    [Saga("noda-plan")]
    internal sealed class Plan : SagaDefinition<PlanInput>
    {
        internal static readonly SagaSignal<Holder<Instant>> Moved = new("moved");
        internal static readonly StepResult<Instant> Entered = new("enter");

        protected override void Build(SagaBuilder<PlanInput> saga) => saga
            .ForEach("each", x => x.Input.Times, step => step
                .Do<Diary>(_ => "item", x => new Enter(x.Item))
                .Undo<Diary>(_ => "item", x => new Enter(default)))
            .WaitFor(Moved, TimeSpan.FromDays(1))
            .Pivot(Entered, step => step.Do(_ => "signal", x => new Enter(x.Result(Moved).Value)));
    }
}
