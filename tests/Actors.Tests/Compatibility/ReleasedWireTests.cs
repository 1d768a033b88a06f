using System.Reflection;
using System.Text.Json.Nodes;
using Actors.Tests.Requests;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace Actors.Tests.Compatibility;

/// <summary>Silos and .NET clients of a release talk to this build through Orleans.</summary>
public sealed class ReleasedWireTests(HttpNode node) : IClassFixture<HttpNode>
{
    private const string ContractFile = "wire.txt";
    private const string MessagesFile = "wire.jsonl";

    // 0.2.0 gave methods of 0.1.0 other reply types under the same aliases, so no build can serve both.
    public static TheoryData<string> Releases => Recordings.Since("0.2.0");

    private Serializer Serializer => node.Host.Services.GetRequiredService<Serializer>();

    [Theory]
    [MemberData(nameof(Releases))]
    public void The_released_contract_is_kept(string release) => Recordings.AssertKept(release, ContractFile, WireContract.Describe());

    [Theory]
    [MemberData(nameof(Releases))]
    public void The_bytes_of_a_release_are_read_as_it_meant_them(string release)
    {
        var messages = File.ReadAllLines(Recordings.PathOf(release, MessagesFile));
        Assert.NotEmpty(messages);
        Recordings.AssertNoBreaks(release, MessagesFile, messages.SelectMany(FindMisreadings));
    }

    // Orleans numbers the other parameters of a record by their position, which the recordings would not see.
    [Fact]
    public void Every_positional_member_has_an_explicit_number()
    {
        var unnumbered = from message in WireContract.Messages
                         from method in message.GetMember("Deconstruct", WireContract.OwnMembers).Cast<MethodInfo>()
                         from parameter in method.GetParameters()
                         where WireContract.MembersOf(message).All(member => member.Name != parameter.Name)
                         select $"{message}.{parameter.Name}";
        Assert.Empty(unnumbered);
    }

    [Fact]
    [Trait("Category", "Record")]
    public void The_recorded_contract_has_every_kind_of_line()
    {
        var contract = WireContract.Describe();
        Assert.Equal(["enum", "grain", "interface", "message"], contract.Select(line => line.Split(' ')[0]).Distinct().Order());
        Assert.Contains("message Actors.Locks.ContendedLock [2] Waiting: Int32", contract);
        Recordings.Write(ContractFile, contract);
    }

    [Fact]
    [Trait("Category", "Record")]
    public void The_recorded_bytes_carry_every_member()
    {
        var messages = WireContract.Messages.Where(type => !type.IsAbstract).Select(WireSamples.Create).Select(Serialize).ToList();
        Assert.NotEmpty(messages);
        Assert.Empty(messages.SelectMany(FindMisreadings));
        Recordings.Write(MessagesFile, messages);
    }

    private string Serialize(object message) => ActorsJson.Write(
        new RecordedMessage(WireContract.NameOf(message.GetType()), WireSamples.Show(message)!, Serializer.SerializeToArray(message)));

    private IEnumerable<string> FindMisreadings(string line)
    {
        var recorded = ActorsJson.Read<RecordedMessage>(line);
        object? message = null;
        var failure = Record.Exception(() => message = Serializer.Deserialize<object>(recorded.Bytes));
        if (failure is not null) return [$"{recorded.Type} cannot be read: {failure.Message}"];
        return Compare(recorded.Type, recorded.Value, WireSamples.Show(message));
    }

    // Members that were added since the release are not compared.
    private static IEnumerable<string> Compare(string path, JsonNode? sent, JsonNode? read) => (sent, read) switch
    {
        (JsonObject members, JsonObject) => members.SelectMany(member => Compare($"{path}.{member.Key}", member.Value, read[member.Key])),
        (JsonArray and [var sentItem], JsonArray and [var readItem]) => Compare($"{path}[0]", sentItem, readItem),
        _ when JsonNode.DeepEquals(sent, read) => [],
        _ => [$"{path} was sent as {sent?.ToJsonString()}, and is read as {read?.ToJsonString() ?? "null"}"],
    };

    private sealed record RecordedMessage(string Type, JsonNode Value, byte[] Bytes);
}
