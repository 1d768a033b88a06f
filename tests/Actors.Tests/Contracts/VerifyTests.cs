using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Actors.Testing;
using Actors.Testing.Contracts;
using Actors.Tests.Support;

namespace Actors.Tests.Contracts;

public sealed class VerifyTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private ContractFile Contract => new(_folder.Combine("contracts.json"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_missing_file_fails_and_is_recorded_except_in_CI()
    {
        Assert.Contains("does not exist", Fails(typeof(First), mayRecord: false), StringComparison.Ordinal);
        Assert.False(File.Exists(Contract.Path));
        Assert.Contains("now recorded", Fails(typeof(First)), StringComparison.Ordinal);
        Verify(typeof(First), mayRecord: false);
    }

    [Fact]
    public void Undeclared_changes_fail_with_their_declarations_and_change_no_file()
    {
        Fails(typeof(First));
        var recorded = File.ReadAllText(Contract.Path);
        var message = Fails(typeof(Careless));

        string[] expected = ["GuestState no longer stores 'name'", "[WasNamed(\"gold\")]", "Pay requires 'amount'", "'event registered'"];
        Assert.All(expected, part => Assert.Contains(part, message, StringComparison.Ordinal));
        Assert.Equal(recorded, File.ReadAllText(Contract.Path));
    }

    [Fact]
    public void Declared_changes_are_recorded_and_must_be_committed()
    {
        Fails(typeof(First));
        Assert.Contains("lacks their latest changes", Fails(typeof(Careful), mayRecord: false), StringComparison.Ordinal);
        Verify(typeof(Careful));
        Verify(typeof(Careful), mayRecord: false);
        Assert.Superset(new HashSet<string> { "event signed-up", "saga tip 1: result of tip" }, Contract.Read()!.Stored.Keys.ToHashSet());
    }

    [Theory]
    [InlineData(typeof(Box<int>), typeof(Box<long?>), null)]
    [InlineData(typeof(Box<int[]>), typeof(Box<List<decimal>>), null)]
    [InlineData(typeof(Box<Guid>), typeof(Box<string>), null)]
    [InlineData(typeof(Box<Dictionary<int, Tree>>), typeof(Box<Dictionary<string, Tree>>), null)]
    [InlineData(typeof(Box<int>), typeof(Noted), null)]
    [InlineData(typeof(Box<int>), typeof(Converted), null)]
    [InlineData(typeof(Box<First.Level[]>), typeof(Emptied), null)]
    [InlineData(typeof(Box<long>), typeof(Box<int>), "was stored as long, and is now int")]
    [InlineData(typeof(Box<int?>), typeof(Box<int>), "can be stored as null")]
    [InlineData(typeof(Box<int>), typeof(Box<int[]>), "was stored as int")]
    [InlineData(typeof(Box<Dictionary<First.Level, int>>), typeof(Box<Dictionary<Careless.Level, int>>), "lacks the value 'gold'")]
    [InlineData(typeof(Box<List<string>>), typeof(Box<HashSet<string>>), "a set drops repeated items")]
    [InlineData(typeof(Box<HashSet<string>>), typeof(Box<SortedSet<string>>), null)]
    [InlineData(typeof(Box<HashSet<string>>), typeof(Box<string[]>), null)]
    [InlineData(typeof(Box<int>), typeof(Computed), "no longer stores 'value'")]
    [InlineData(typeof(Noted), typeof(Converted), "no longer stores 'note'")]
    [InlineData(typeof(Converted), typeof(Careless.Pay), "Keep IUpgradable")]
    [InlineData(typeof(Careful.Pay), typeof(Careless.Pay), "can still have 'total'")]
    [InlineData(typeof(StoredJsonTests.Pet), typeof(OnlyDogs), "has 'cat' as its '$type'")]
    public void A_change_passes_only_if_it_reads_what_was_stored(Type before, Type after, string? expected)
    {
        var recorded = ContractWriter.Describe(new() { ["state"] = before });
        var problems = new ContractComparison(recorded).Explain(new() { ["state"] = after });

        if (expected is null) Assert.Empty(problems);
        else Assert.Contains(problems, problem => problem.Contains(expected, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"stored":{},"types":{}}""")]
    [InlineData("""{"stored":{"a":null},"types":{}}""")]
    [InlineData("""{"stored":{"a":"A"},"types":{"A":null}}""")]
    [InlineData("<<<<<<< HEAD")]
    public void An_invalid_file_fails_and_is_not_replaced(string text)
    {
        File.WriteAllText(Contract.Path, text);
        Assert.Contains("is not a valid contract", Fails(typeof(First)), StringComparison.Ordinal);
        Assert.Equal(text, File.ReadAllText(Contract.Path));
    }

    [Fact]
    public void A_path_is_found_from_the_source_file_of_a_deterministic_build() => Assert.Equal(
        Path.Combine(Repository.Root, "tests", "contracts.json"), ContractFile.Locate("contracts.json", "/_/tests/Requires.cs").Path);

    [Fact]
    public void The_template_has_the_contract_of_its_types()
    {
        var types = typeof(Bank.Account).Assembly.GetTypes().Where(type => type.Namespace == "Bank").ToList();
        var path = Path.Combine(Repository.Root, "src/Actors.Templates/actors-app/Bank.App.Tests/contracts.json");
        ActorsContracts.Verify(types, new ContractFile(path), mayRecord: false);
    }

    private static IEnumerable<Type> TypesIn(Type type)
        => type.GetNestedTypes(BindingFlags.NonPublic | BindingFlags.Public).SelectMany(TypesIn).Append(type);

    private void Verify(Type build, bool mayRecord = true) => ActorsContracts.Verify([.. TypesIn(build)], Contract, mayRecord);

    private string Fails(Type build, bool mayRecord = true)
        => Assert.Throws<ActorsContractException>(() => Verify(build, mayRecord)).Message;

    internal sealed record Box<T>(T Value);

    internal sealed record Tree(Tree[] Branches);

    internal sealed record Noted(int Value, string? Note);

    internal sealed record Computed(int Half = 0)
    {
        public int Value => Half * 2;
    }

    internal sealed record Converted(long Amount) : IUpgradable
    {
        public static void Upgrade(JsonObject stored)
        {
            if (stored.Remove("value", out var value)) stored["amount"] = (long)value! * 100;
        }
    }

    internal sealed record Emptied(Careless.Level[] Value) : IUpgradable
    {
        public static void Upgrade(JsonObject stored) => stored["value"]!.AsArray().RemoveAll(level => (string?)level == "gold");
    }

    [JsonDerivedType(typeof(Dog), "dog")]
    internal abstract record OnlyDogs;

    internal sealed record Dog : OnlyDogs;
}
