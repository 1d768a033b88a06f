using Actors.Sagas;
using Actors.Sagas.Definitions;

namespace Actors.Tests.Sagas;

public sealed class LoopDefinitionTests
{
    private const string Call = "{'entity':'counter','id':'a','command':'get'}";
    private const string Calls = $"'do':{Call},'undo':{Call}";

    [Fact]
    public void A_loop_changes_the_hash_and_its_parallelism_does_not()
    {
        var plain = HashOf(saga => saga.Compensatable(
            "pin", step => step.Do<Account>(x => x.Id, _ => new Do("", 1)).Undo<Account>(x => x.Id, _ => new Undo(""))));

        Assert.NotEqual(plain, HashOf(saga => Loop(saga, 1)));
        Assert.Equal(HashOf(saga => Loop(saga, 1)), HashOf(saga => Loop(saga, 100)));

        // SHA-256 of the text that 0.2.0 hashes for this step.
        Assert.Equal("527400c39b05f5500a0c7bbba9fa2c44", plain);
    }

    [Fact]
    public void Mistakes_in_a_loop_are_named()
    {
        Assert.Contains("parallelism of 0. Use 1 to 100.", FaultOf(saga => Loop(saga, 0)), StringComparison.Ordinal);
        Assert.Contains("Move it out of the group", FaultOf(saga => saga.Parallel("all", all => Loop(all, 1))), StringComparison.Ordinal);
        var withoutUndo = FaultOf(saga => saga.ForEach("pin", x => x.Id, step => step.Do<Account>(x => x.Id, _ => new Do("", 1))));
        Assert.Contains("has no undo", withoutUndo, StringComparison.Ordinal);
    }

    [Fact]
    public void Items_that_JSON_would_lose_keep_the_silo_from_starting()
    {
        var fault = Assert.Single(SuiteSagas.Register(typeof(WithTuples)).Faults);

        Assert.Contains("has items in the step 'pin' that cannot be stored as JSON", fault, StringComparison.Ordinal);
    }

    [Fact]
    public void An_item_that_this_build_cannot_read_is_reported_like_an_input()
    {
        var context = new SagaContext("id", ActorsJson.Write(SagaWorld.Input), [], Error: null) { Item = new LoopItem(2, "[]") };

        var unreadable = Assert.Throws<SagaDataException>(() => new SeatsSaga().ToBlueprint().Command(1, undo: false, context));

        Assert.StartsWith("Item 2 does not match", unreadable.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'forEach':'{{input.name}}'," + Calls, "/steps/0/forEach", "is not an array")]
    [InlineData("'forEach':'{{id}}'," + Calls, "/steps/0/forEach", "is not an array")]
    [InlineData("'forEach':['a']," + Calls, "/steps/0/forEach", "Use one placeholder")]
    [InlineData("'forEach':'input.lines'," + Calls, "/steps/0/forEach", "Use one placeholder")]
    [InlineData("'forEach':'{{item}}'," + Calls, "/steps/0/forEach", "exists only in")]
    [InlineData("'forEach':'{{input.lines}}','parallelism':101," + Calls, "/steps/0/parallelism", "from 1 to 100")]
    [InlineData("'parallelism':2," + Calls, "/steps/0/parallelism", "Add 'forEach'")]
    [InlineData("'forEach':'{{input.lines}}','class':'pivot','do':" + Call, "/steps/0", "is a loop")]
    [InlineData("'class':'pivot','do':{'entity':'counter','id':'{{index}}','command':'get'}", "/steps/0/do/id", "exists only in")]
    public void A_wrong_loop_in_JSON_is_refused_with_its_place(string members, string place, string detail)
    {
        var document = $"{{'input':{{'name':'string','lines':'array'}},'steps':[{{'name':'a',{members}}}]}}".Replace('\'', '"');

        var wrong = Assert.Throws<DefinitionException>(() => DefinitionReader.Read("test", 1, document, new Dictionary<string, string>()));

        Assert.Equal(place, wrong.Pointer);
        Assert.Contains(detail, wrong.Message, StringComparison.Ordinal);
    }

    private static void Loop(SagaBuilder<Order> saga, int parallelism) => saga.ForEach("pin", x => x.Id, step => step
        .Do<Account>(x => x.Id, _ => new Do("", 1)).Undo<Account>(x => x.Id, _ => new Undo("")).Parallelism(parallelism));

    private static string HashOf(Action<SagaBuilder<Order>> build) => Build(build).Plan.Hash;

    private static string FaultOf(Action<SagaBuilder<Order>> build) => Assert.Single(Build(build).Faults);

    private static SagaBlueprint Build(Action<SagaBuilder<Order>> build)
    {
        var saga = new SagaBuilder<Order>();
        build(saga);
        return saga.ToBlueprint(new SagaAttribute("test"));
    }

    [Saga("with-tuples")]
    private sealed class WithTuples : SagaDefinition<Order>
    {
        protected override void Build(SagaBuilder<Order> saga) => saga.ForEach("pin", x => x.Id.Index(), step => step
            .Do<Account>(x => x.Id, _ => new Do("", 1)).Undo<Account>(x => x.Id, _ => new Undo("")));
    }
}
