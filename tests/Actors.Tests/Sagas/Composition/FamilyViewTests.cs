using System.Text.Json;
using Actors.Cli.Nouns;
using Actors.Requests;
using Actors.Sagas;

namespace Actors.Tests.Sagas;

/// <summary>What the HTTP API and the command line show of a saga's parent, children and locks.</summary>
public sealed class FamilyViewTests
{
    private static readonly SagaBodies.SagaBody Saga = SagaBodies.Of(new SagaDescription
    {
        Definition = "line",
        Id = "7",
        Status = SagaStatus.Running,
        Direction = SagaDirection.Forward,
        Version = 1,
        DefinitionVersion = 1,
        Input = "{}",
        StartedAt = DateTimeOffset.UnixEpoch,
        UpdatedAt = DateTimeOffset.UnixEpoch,
        Parent = new SagaParent("order", "ada-1", "lines", Item: 2),
        ChildTag = "parent:12",
        Locks = [new SagaLock("oven", "ada-oven", FencingToken: 41), new SagaLock("pan", "ada-pan", FencingToken: null)],
        Calls = [new SagaCall { Step = "pay", Kind = "saga/payment", ChildId = "ada-payment" }],
    });

    [Fact]
    public void A_caller_who_may_not_read_the_saga_sees_no_name_that_can_come_from_its_input()
    {
        var hidden = SagaRights.HideContents(Saga);

        Assert.Equal("ada-payment", Saga.Calls![0].ChildId);
        Assert.DoesNotContain("ada", JsonSerializer.Serialize(hidden, JsonReplies.Options), StringComparison.Ordinal);
        Assert.Equal([new("oven", Held: true), new SagaBodies.SagaLockBody("pan", Held: false)], hidden.Locks);
    }

    [Fact]
    public void The_command_line_puts_the_parent_and_the_locks_on_one_line_each()
    {
        var view = SagaView.Of(JsonSerializer.SerializeToNode(Saga, JsonReplies.Options)!);

        Assert.Equal("order/ada-1 at lines, item 2", $"{view["parent"]}");
        Assert.Equal("ada-oven at oven: held with token 41; ada-pan at pan: waiting", $"{view["locks"]}");
        Assert.Equal("actors saga list --tag parent:12", $"{view["children"]}");
    }
}
