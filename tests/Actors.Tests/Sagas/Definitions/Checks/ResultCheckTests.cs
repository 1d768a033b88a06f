using System.Collections.Immutable;
using Actors.Commands;
using Actors.Sagas;
using Actors.Sagas.Checks;
using Shop;
using Builder = Actors.Sagas.SagaBuilder<Actors.Tests.Sagas.Checks.Invoice>;
using Context = Actors.Sagas.SagaContext<Actors.Tests.Sagas.Checks.Invoice>;

namespace Actors.Tests.Sagas.Checks;

/// <summary>What a silo finds at its start in the lambdas of a saga class.</summary>
public sealed class ResultCheckTests
{
    private const string Fault = "fault";
    private const string Warning = "warning";

    private static readonly StepResult<long> Number = new("number");
    private static readonly StepResult<long> Misspelt = new("numbr");
    private static readonly StepResult<string> NumberAsText = new("number");
    private static readonly StepResult<int> NumberAsInt = new("number");
    private static readonly StepResult<StockLevel[]> Levels = new("levels");
    private static readonly StepResult<Invoice> WrongLevel = new("level");
    private static readonly SagaSignal<Invoice> Paid = new("paid");
    private static readonly ICommand<Stock> Shared = new Release("o");
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private static readonly Dictionary<string, (string Severity, string Text, Action<Builder> Build)> Mistakes = new()
    {
        ["unknown name"] = (Fault, "'send' reads 'numbr', but no step or signal has a result of that name. Use one of: number, send.",
            saga => Send(Count(saga), x => $"{x.Result<long>("numbr")}")),
        ["unknown name in a helper"] = (Fault, "reads 'numbr'", saga => Send(Count(saga), x => Twice(x))),
        ["unknown name after a test"] = (Warning, "reads 'numbr'", saga => Send(Count(saga), x => x.Id == "" ? Twice(x) : "")),
        ["unknown name that is caught"] = (Warning, "reads 'numbr'", saga => Send(Count(saga), Caught)),
        ["unknown name in a question"] = (Warning, "reads 'numbr'", saga => Send(Count(saga), x => $"{x.HasResult("numbr")}")),
        ["unknown name in a branch"] = (Warning, "reads 'numbr'", saga => Count(saga).When("never", _ => false, then => Send(then, Twice))),
        ["unknown name in an undo"] = (Warning, "The undo of the step 'hold' reads 'numbr'", saga => Count(saga)
            .Compensatable("hold", step => step.Do(x => HttpCommand.Get(x.Id)).Undo(x => HttpCommand.Get(Twice(x))))),
        ["unknown name in an async method"] = (Warning, "reads 'numbr'", saga => Count(saga)
            .Pivot("mail", step => step.Do<Numbers>(async (_, x, token) => await Task.Delay((int)x.Result<long>("numbr"), token)))),
        ["unknown name in a condition"] = (Fault, "'big' reads 'numbr'",
            saga => Count(saga).When("big", x => x.Result<long>("numbr") > 1, _ => { })),
        ["unknown handle"] = (Fault, "reads 'numbr'", saga => Send(Count(saga), x => x.HasResult(Misspelt) ? "" : "-")),
        ["unknown handle in a list"] = (Fault, "'levels' reads 'numbr'", saga => Count(saga)
            .Pivot("go", step => step.Do(x => HttpCommand.Get(x.Id)))
            .ForEach(Levels, x => x.Input.Lines.Where(_ => x.HasResult(Misspelt)), step => step
                .Do<Stock>(x => x.Item, _ => new Restock(1)))),
        ["later step"] = (Fault, "reads 'number', which comes later", saga => Count(Send(saga, x => $"{x.HasResult(Number)}"))),
        ["later signal"] = (Fault, "reads 'paid', which comes later", saga => Send(saga, x => x.Result(Paid).Id).WaitFor(Paid, Day)),
        ["own result"] = (Fault, "which it gives itself", saga => Send(saga, x => x.Result<string>("send"))),
        ["same group"] = (Fault, "runs at the same time",
            saga => saga.Parallel("all", all => Send(Count(all), x => $"{x.Result(Number)}"))),
        ["text for a number"] = (Fault, "has the type long, but is read as string",
            saga => Send(Count(saga), x => x.Result<string>("number"))),
        ["handle of another type"] = (Fault, "but is read as string",
            saga => Send(Count(saga), x => x.Id == "" ? x.Result(NumberAsText) : "")),
        ["handle of a similar type"] = (Fault, "but is read as int", saga => Send(Count(saga), x => $"{x.Result(NumberAsInt)}")),
        ["number for a reply"] = (Fault, "type StockLevel, but is read as long",
            saga => Send(Level(saga), x => $"{x.Result<long>("level")}")),
        ["handle for another reply"] = (Fault, "type StockLevel, but is read as Invoice",
            saga => Send(Level(saga), x => x.Result(WrongLevel).Id)),
        ["item for a loop"] = (Fault, "type StockLevel[], but",
            saga => Send(Loop(saga, x => x.Id), x => $"{x.Result<StockLevel>("levels")}")),
        ["loop in its own undo"] = (Fault, "Use ItemResult", saga => Loop(saga, x => $"{x.Result(Levels).Length}")),
        ["impossible refusal"] = (Fault, "never goes on after one", saga => Send(Count(saga), x => x.RefusalOf(Number) ?? "")),
    };

    private static readonly Dictionary<string, Action<Builder>> Correct = new()
    {
        ["handle"] = saga => Send(Count(saga), x => $"{x.Result(Number)}"),
        ["name with a type that fits"] = saga => Send(Count(saga), x => $"{x.Result<decimal>("number")} {x.Result<object>("number")}"),
        ["part of a reply"] = saga => Send(Level(saga), x => $"{x.Result<Invoice>("level")}"),
        ["computed name"] = saga => Send(Count(saga), x => $"{x.Result<long>(x.Id)} {x.Result<long>(x.Id + "r")}"),
        ["helper that asks first"] = saga => Count(Send(saga, x => Careful(x))),
        ["item in its own undo"] = saga => Loop(saga, x => $"{x.ItemResult(Levels)} {x.Result<StockLevel>("levels")}"),
        ["signal that ends attempts"] = saga => Send(
            saga.Query(Number, step => step.Do(x => HttpCommand.Get(x.Id)).Until(Paid)), x => $"{x.Result(Paid)} {x.RefusalOf(Number)}"),
        ["optional signal"] = saga => Send(saga.WaitForOptional(Paid, Day), x => $"{x.RefusalOf(Paid)}"),
        ["other command in the key"] = saga => Send(
            saga.Query("level", step => step.Do<Stock>(_ => $"{new Restock(1)}", _ => Shared)), x => $"{x.Result<long>("level")}"),
        ["other command that is only read"] = saga => Send(
            saga.Query("level", step => step.Do<Stock>(x => x.Id, _ => Usual is { Quantity: > 0 } ? Shared : null!)),
            x => $"{x.Result<long>("level")}"),
        ["recursive list"] = saga => Send(
            saga.Query("tree", step => step.Do<Numbers, Tree>((_, _, _) => Task.FromResult(new Tree()))), x => $"{x.Result<Bush>("tree")}"),
        ["command that is computed"] = saga => Send(
            saga.Query("level", step => step.Do<Stock>(x => x.Id, x => Choose(x.Id) ?? new Restock(1))), x => $"{x.Result<long>("level")}"),
    };

    private static Restock Usual { get; } = new(1);

    public static TheoryData<string> MistakeNames => [.. Mistakes.Keys];

    public static TheoryData<string> CorrectNames => [.. Correct.Keys];

    [Theory]
    [MemberData(nameof(MistakeNames))]
    public void A_mistake_is_a_fault_unless_a_released_saga_can_work_with_it(string name)
    {
        var finding = Assert.Single(Check(Mistakes[name].Build));
        Assert.Contains(Mistakes[name].Text, finding.Text, StringComparison.Ordinal);
        Assert.Equal(Mistakes[name].Severity, finding.IsFault ? Fault : Warning);
    }

    [Theory]
    [MemberData(nameof(CorrectNames))]
    public void A_correct_read_raises_no_alarm(string name) => Assert.Empty(Check(Correct[name]));

    [Fact]
    public void A_name_in_an_earlier_version_only_warns_because_its_sagas_can_be_past_it()
        => Assert.False(Assert.Single(Check(Mistakes["unknown name"].Build, isNewest: false)).IsFault);

    [Fact]
    public void A_helper_can_ask_for_the_result_of_another_version()
    {
        var (without, with) = (Make(saga => Send(saga, x => Careful(x))), Make(saga => Count(saga)));
        Assert.Single(new ResultCheck(without, isNewest: true, [without]).Run());
        Assert.Empty(new ResultCheck(without, isNewest: true, [without, with]).Run());
    }

    [Fact]
    public void A_handle_gives_the_same_plan_as_its_name()
    {
        var named = Make(saga => saga
            .Query("number", step => step.Do<Numbers, long>((_, _, _) => Task.FromResult(7L)))
            .WaitFor<Invoice>("paid", Day));
        Assert.Equal(named.Plan.Hash, Make(saga => Count(saga).WaitFor(Paid, Day)).Plan.Hash);
    }

    [Theory]
    [InlineData("numbr", "No step or signal has a result named 'numbr'. Use one of: number, level, send.")]
    [InlineData("send", "The step 'send' has no result, because it was not done. Ask HasResult first.")]
    [InlineData("number", "The result of 'number' has the type long, but is read as string. Use one type.")]
    [InlineData("level", "The result of 'level' has the type StockLevel, but is read as string. Use one type.")]
    public void A_computed_name_fails_at_run_time_with_the_names_or_the_types(string name, string message)
    {
        var blueprint = Make(saga => Send(Level(Count(saga)), x => x.Result<string>(x.Id)));
        Assert.Empty(new ResultCheck(blueprint, isNewest: true, []).Run());
        var results = ImmutableDictionary<string, string>.Empty.Add("number", "7").Add("level", "{}");
        var context = new SagaContext(name, """{"id":"i","lines":[]}""", results, Error: null);

        Assert.Equal(message, Assert.ThrowsAny<Exception>(() => blueprint.Command(2, undo: false, context)).Message);
    }

    private static List<ResultFinding> Check(Action<Builder> build, bool isNewest = true)
        => new ResultCheck(Make(build), isNewest, []).Run();

    private static SagaBlueprint Make(Action<Builder> build)
    {
        var saga = new Builder();
        build(saga);
        var blueprint = saga.ToBlueprint(new SagaAttribute("test"));
        Assert.Empty(blueprint.Faults);
        return blueprint;
    }

    private static Builder Count(Builder saga) => saga.Query(Number, step => step.Do<Numbers>((_, _, _) => Task.FromResult(7L)));

    private static Builder Level(Builder saga) => saga.Query("level", step => step.Do<Stock>(x => x.Id, _ => new Restock(1)));

    private static Builder Send(Builder saga, Func<Context, string> key)
        => saga.Query("send", step => step.Do<Stock>(key, _ => new Restock(1)));

    private static Builder Loop(Builder saga, Func<SagaContext<Invoice, string>, string> undoKey) => saga
        .ForEach(Levels, x => x.Input.Lines, step => step
            .Do<Stock>(x => x.Item, _ => new Restock(1))
            .Undo<Stock>(undoKey, _ => new Restock(1)));

    private static ICommand<Stock>? Choose(string id) => id == "" ? null : new Release(id);

    private static string Twice(Context x) => $"{2 * x.Result<long>("numbr")}";

    private static string Careful(Context x) => x.HasResult(Number) ? $"{x.Result(Number)}" : "";

    private static string Caught(Context x)
    {
        try
        {
            return Twice(x);
        }
        catch (InvalidOperationException)
        {
            return "";
        }
    }

    private sealed class Tree : List<Tree>;

    private sealed class Bush : List<Bush>;
}
