using Actors.Commands;
using Actors.Subscriptions;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Subscriptions;

/// <summary>A user's own grain as the target of a subscriber's commands.</summary>
public sealed class OwnGrainTests
{
    [Fact]
    public async Task It_gets_the_same_request_id_when_an_event_is_repeated()
    {
        var forwarder = new Forwarder();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Note>(),
            silo => silo.Services.AddSingleton(forwarder).AddSubscriber<Forwarder>("forward", options => options.On<Note, Noted>().FromOldest()));
        await host.Client.Entities.Get<Note>("a").ExecuteAsync(new Write(7), cancellationToken: TestContext.Current.CancellationToken);
        Assert.Equal(1, await forwarder.Repeated.Task.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
    }

    private sealed class Forwarder : ISubscriber
    {
        private int _attempts;

        internal TaskCompletionSource<int> Repeated { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            var letters = await context.SendAsync(context.Event.Key, new PostLetter("hello"), cancellationToken);
            if (++_attempts == 1) throw new IOException("The handler fails after its command.");
            Repeated.TrySetResult(letters);
        }
    }
}

public sealed record PostLetter(string Text) : ICommand<LetterBoxGrain, int>;

[GrainType("letter-box"), Target("letter-box")]
public sealed class LetterBoxGrain([PersistentState("letters", "actors")] IPersistentState<Dictionary<string, string>> letters) : Grain, ICommandGrain
{
    public async Task<CommandReply> ExecuteAsync(CommandCall call, CancellationToken cancellationToken)
    {
        var isNew = letters.State.TryAdd(call.RequestId!, ActorsJson.Read<PostLetter>(call.Body).Text);
        await letters.WriteStateAsync(cancellationToken);
        return new CommandReply.Done(ActorsJson.Write(letters.State.Count), Version: 0, Replayed: !isNew);
    }
}
