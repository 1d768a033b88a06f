using System.Collections.Concurrent;
using Actors.Sagas;

namespace Actors.Tests.Sagas;

/// <summary>An operator names the step that an action is meant for.</summary>
public sealed class NamedStepTests
{
    [Fact]
    public async Task The_names_in_the_body_reach_the_saga()
    {
        var actions = new ConcurrentQueue<ActOnSaga>();
        await using var node = new GuardedSagaNode();
        await node.InitializeAsync(_ => { }, silo => silo.AddIncomingGrainCallFilter(call =>
        {
            if (call.MethodName == nameof(ISagaGrain.ActAsync)) actions.Enqueue((ActOnSaga)call.Request.GetArgument(0)!);
            return call.Invoke();
        }));
        await node.StartAsync("named", "{'name':'approve','signal':{},'timeoutSeconds':3600}");

        await node.SendAsync("POST sagas/named/1/actions/mark-done", "{'step':'ship','item':2}");
        await node.SendAsync("POST sagas/named/1/actions/retry", "{'notExecuted':'pay'}");

        Assert.Equal(["ship 2 ", "  pay"], actions.Select(action => $"{action.Step} {action.Item} {action.NotExecuted}"));
    }
}
